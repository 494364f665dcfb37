package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.CurrentOfExpr;
import dev.mainstay.sql.ast.Expression.MultiAssignRef;
import dev.mainstay.sql.ast.PreparableStmt.DeleteStmt;
import dev.mainstay.sql.ast.PreparableStmt.InferClause;
import dev.mainstay.sql.ast.PreparableStmt.InsertStmt;
import dev.mainstay.sql.ast.PreparableStmt.MergeAction;
import dev.mainstay.sql.ast.PreparableStmt.MergeStmt;
import dev.mainstay.sql.ast.PreparableStmt.MergeWhenClause;
import dev.mainstay.sql.ast.PreparableStmt.OnConflictClause;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.ast.PreparableStmt.ReturningClause;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.UpdateStmt;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.MergeMatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Parses INSERT, UPDATE, DELETE and MERGE.
final class DmlParser {

    private DmlParser() {}

    static InsertStmt insert(Tokens t, @Nullable WithClause with) {
        t.expect(INSERT, INTO);
        var table = NameParser.relation(t);
        if (t.accept(AS)) {
            table = withAlias(table, NameParser.column(t));
        }
        var columns = hasColumns(t) ? columns(t) : List.<ResTarget>of();
        var override = overriding(t);
        SelectStmt select = null;
        if (columns.isEmpty() && override == OverridingKind.NOT_SET && t.accept(DEFAULT)) {
            t.expect(VALUES);
        } else if (t.is(LPAREN) || SelectParser.isStart(t.peek())) {
            select = SelectParser.read(t);
        } else {
            throw t.syntaxError();
        }
        return new InsertStmt(
                table,
                columns,
                select,
                t.is(ON) ? onConflict(t) : null,
                returning(t),
                with,
                override);
    }

    private static boolean hasColumns(Tokens t) {
        return t.is(LPAREN)
                && t.peek(1) != LPAREN
                && (!SelectParser.isStart(t.peek(1))
                        || (t.peek(1) == VALUES && t.peek(2) != LPAREN));
    }

    private static List<ResTarget> columns(Tokens t) {
        return t.inParentheses(() -> column(t));
    }

    /// Parses a target column with its subscripts and fields.
    private static ResTarget column(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        return new ResTarget(name, OperandParser.subscripts(t), null, location);
    }

    private static OverridingKind overriding(Tokens t) {
        if (!t.accept(OVERRIDING)) {
            return OverridingKind.NOT_SET;
        }
        var kind = t.accept(USER) ? OverridingKind.USER_VALUE : OverridingKind.SYSTEM_VALUE;
        if (kind == OverridingKind.SYSTEM_VALUE) {
            t.expect(SYSTEM);
        }
        t.expect(VALUE);
        return kind;
    }

    private static RangeVar withAlias(RangeVar table, String name) {
        return table.withAlias(new Alias(name, List.of()));
    }

    private static ReturningClause returning(Tokens t) {
        if (!t.accept(RETURNING)) {
            return new ReturningClause(List.of(), null, null);
        }
        var aliases = new HashMap<String, String>(2);
        if (t.accept(Token.WITH, LPAREN)) {
            do {
                var location = t.location();
                var row = t.value().toUpperCase(Locale.ROOT);
                if (!t.peek().isColumnName()
                        || !(t.value().equals("old") || t.value().equals("new"))) {
                    throw t.syntaxError();
                }
                t.skip();
                t.expect(AS);
                if (aliases.put(row, NameParser.column(t)) != null) {
                    throw Tokens.error(row + " cannot be specified multiple times", location);
                }
            } while (t.accept(COMMA));
            t.expect(RPAREN);
        }
        return new ReturningClause(SelectParser.targets(t), aliases.get("OLD"), aliases.get("NEW"));
    }

    private static OnConflictClause onConflict(Tokens t) {
        var location = t.location();
        t.expect(ON, CONFLICT);
        var infer = t.is(DO) ? null : arbiter(t);
        t.expect(DO);
        if (t.accept(NOTHING)) {
            return new OnConflictClause(false, infer, List.of(), null, location);
        }
        t.expect(UPDATE, SET);
        var assignments = assignments(t);
        var where = t.accept(WHERE) ? ExpressionParser.any(t) : null;
        return new OnConflictClause(true, infer, assignments, where, location);
    }

    private static InferClause arbiter(Tokens t) {
        var location = t.location();
        if (t.accept(ON)) {
            t.expect(CONSTRAINT);
            return new InferClause(List.of(), null, NameParser.column(t), location);
        }
        var elements = IndexParser.elements(t);
        var where = t.accept(WHERE) ? ExpressionParser.any(t) : null;
        return new InferClause(elements, where, null, location);
    }

    static DeleteStmt delete(Tokens t, @Nullable WithClause with) {
        t.expect(DELETE, FROM);
        var table = target(t);
        var using = t.accept(USING) ? FromParser.list(t) : List.<TableRef>of();
        return new DeleteStmt(table, using, where(t), returning(t), with);
    }

    static UpdateStmt update(Tokens t, @Nullable WithClause with) {
        t.expect(UPDATE);
        var table = target(t);
        t.expect(SET);
        var assignments = assignments(t);
        var from = t.accept(FROM) ? FromParser.list(t) : List.<TableRef>of();
        return new UpdateStmt(table, assignments, where(t), from, returning(t), with);
    }

    /// Parses the target table with its alias. SET is an alias only after AS.
    private static RangeVar target(Tokens t) {
        var table = FromParser.relation(t);
        return t.accept(AS) || (t.peek().isColumnName() && !t.is(SET))
                ? withAlias(table, NameParser.column(t))
                : table;
    }

    private static @Nullable Expression where(Tokens t) {
        if (!t.accept(WHERE)) {
            return null;
        }
        if (t.is(CURRENT, OF)) {
            var location = t.location();
            t.skip(2);
            return new CurrentOfExpr(NameParser.column(t), location);
        }
        return ExpressionParser.any(t);
    }

    private static List<ResTarget> assignments(Tokens t) {
        var list = new ArrayList<ResTarget>();
        do {
            if (t.is(LPAREN)) {
                var columns = columns(t);
                t.expect(EQUALS);
                var source = ExpressionParser.any(t);
                for (var i = 0; i < columns.size(); i++) {
                    var value = new MultiAssignRef(source, i + 1, columns.size());
                    list.add(withValue(columns.get(i), value));
                }
            } else {
                var column = column(t);
                t.expect(EQUALS);
                list.add(withValue(column, ExpressionParser.any(t)));
            }
        } while (t.accept(COMMA));
        return list;
    }

    private static ResTarget withValue(ResTarget column, Expression value) {
        return new ResTarget(column.name(), column.indirection(), value, column.location());
    }

    static MergeStmt merge(Tokens t, @Nullable WithClause with) {
        t.expect(MERGE, INTO);
        var table = target(t);
        t.expect(USING);
        var source = FromParser.read(t);
        t.expect(ON);
        var condition = ExpressionParser.any(t);
        var clauses = new ArrayList<MergeWhenClause>();
        do {
            clauses.add(mergeWhen(t));
        } while (t.is(WHEN));
        return new MergeStmt(table, source, condition, clauses, returning(t), with);
    }

    private static MergeWhenClause mergeWhen(Tokens t) {
        t.expect(WHEN);
        var match = mergeMatch(t);
        var condition = t.accept(AND) ? ExpressionParser.any(t) : null;
        t.expect(THEN);
        if (t.accept(DO)) {
            t.expect(NOTHING);
            return when(match, MergeAction.NOTHING, condition, List.of());
        }
        if (!match.hasTarget()) {
            return mergeInsert(t, condition);
        }
        if (t.accept(DELETE)) {
            return when(match, MergeAction.DELETE, condition, List.of());
        }
        t.expect(UPDATE, SET);
        return when(match, MergeAction.UPDATE, condition, assignments(t));
    }

    private static MergeMatch mergeMatch(Tokens t) {
        var isMatched = !t.accept(NOT);
        t.expect(MATCHED);
        if (isMatched || !t.accept(Token.BY)) {
            return isMatched ? MergeMatch.MATCHED : MergeMatch.NOT_MATCHED_BY_TARGET;
        }
        var match =
                switch (t.is(Token.IDENT) ? t.value() : "") {
                    case "source" -> MergeMatch.NOT_MATCHED_BY_SOURCE;
                    case "target" -> MergeMatch.NOT_MATCHED_BY_TARGET;
                    default -> throw t.syntaxError();
                };
        t.skip();
        return match;
    }

    private static MergeWhenClause when(
            MergeMatch match,
            MergeAction action,
            @Nullable Expression condition,
            List<ResTarget> targets) {
        return new MergeWhenClause(
                match, action, OverridingKind.NOT_SET, condition, targets, List.of());
    }

    private static MergeWhenClause mergeInsert(Tokens t, @Nullable Expression condition) {
        t.expect(INSERT);
        if (t.accept(DEFAULT)) {
            t.expect(VALUES);
            return when(MergeMatch.NOT_MATCHED_BY_TARGET, MergeAction.INSERT, condition, List.of());
        }
        var columns = t.is(LPAREN) ? columns(t) : List.<ResTarget>of();
        var override = overriding(t);
        t.expect(VALUES, LPAREN);
        var values = ExpressionParser.list(t);
        t.expect(RPAREN);
        return new MergeWhenClause(
                MergeMatch.NOT_MATCHED_BY_TARGET,
                MergeAction.INSERT,
                override,
                condition,
                columns,
                values);
    }
}
