package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.GroupingSet;
import dev.mainstay.sql.ast.Expression.GroupingSetKind;
import dev.mainstay.sql.ast.PreparableStmt.LimitOption;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.SetOperation;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.Persistence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses SELECT, VALUES, TABLE and set operations.
final class SelectParser {

    private SelectParser() {}

    /// Returns true if the keyword can begin a query.
    static boolean isStart(Token token) {
        return token == SELECT || token == VALUES || token == WITH || token == TABLE;
    }

    /// Returns true if a query begins after the opening parentheses at the current token.
    static boolean isQueryAfterParentheses(Tokens t) {
        var i = t.index();
        while (t.kind(i) == LPAREN) {
            i++;
        }
        return isStart(t.kind(i));
    }

    /// Returns true if the token continues a query after its closing parenthesis.
    static boolean isContinued(Token token) {
        return switch (token) {
            case UNION, INTERSECT, EXCEPT, ORDER, LIMIT, OFFSET, FETCH, FOR -> true;
            default -> false;
        };
    }

    /// Returns true if the token can follow an item of the select list.
    static boolean isTargetEnd(Token token) {
        return switch (token) {
            case COMMA, RPAREN, SEMICOLON, EOF, FROM, WHERE, INTO, GROUP, HAVING, WINDOW -> true;
            case RETURNING, WITH, ON -> true;
            default -> isContinued(token);
        };
    }

    /// `(SELECT …)`
    static SelectStmt inParentheses(Tokens t) {
        t.expect(LPAREN);
        t.enter();
        var select = t.is(LPAREN) || isStart(t.peek()) ? read(t) : null;
        t.leave();
        if (select == null) {
            throw t.syntaxError();
        }
        t.expect(RPAREN);
        return select;
    }

    /// Parses a query with all its clauses.
    static SelectStmt read(Tokens t) {
        if (!t.is(WITH)) {
            return follow(t, simple(t));
        }
        var with = CteParser.with(t);
        return SelectOptionParser.add(follow(t, simple(t)), with);
    }

    /// Parses a query whose WITH clause, if any, is already parsed.
    static SelectStmt readAfterWith(Tokens t) {
        return follow(t, simple(t));
    }

    /// Parses the rest of a query whose first operand is already parsed.
    static SelectStmt follow(Tokens t, SelectStmt first) {
        return SelectOptionParser.read(t, operations(t, first, false));
    }

    /// Parses set operations. INTERSECT binds tighter than UNION and EXCEPT.
    private static SelectStmt operations(Tokens t, SelectStmt first, boolean isIntersectOnly) {
        var left = first;
        while (t.is(INTERSECT) || (!isIntersectOnly && (t.is(UNION) || t.is(EXCEPT)))) {
            var op =
                    switch (t.peek()) {
                        case UNION -> SetOperation.UNION;
                        case EXCEPT -> SetOperation.EXCEPT;
                        default -> SetOperation.INTERSECT;
                    };
            t.skip();
            var isAll = t.accept(ALL);
            if (!isAll) {
                t.accept(DISTINCT);
            }
            var right = simple(t);
            if (op != SetOperation.INTERSECT && t.is(INTERSECT)) {
                right = operations(t, right, true);
            }
            left = combine(op, isAll, left, right);
        }
        return left;
    }

    /// Parses one operand of a set operation, without a trailing ORDER BY, LIMIT or locking clause.
    private static SelectStmt simple(Tokens t) {
        return switch (t.peek()) {
            case SELECT -> select(t);
            case VALUES -> values(t);
            case TABLE -> {
                t.skip();
                var star = new ColumnRef(List.of(), true, -1);
                var table = FromParser.relation(t);
                yield from(List.of(new ResTarget(null, List.of(), star, -1)), table);
            }
            case LPAREN -> inParentheses(t);
            default -> throw t.syntaxError();
        };
    }

    /// `SELECT targets FROM table`
    static SelectStmt from(List<ResTarget> targets, TableRef table) {
        return SelectStmt.of(targets, List.of(table));
    }

    private record Grouping(List<Expression> items, boolean isDistinct) {}

    private static SelectStmt select(Tokens t) {
        t.skip();
        var distinct = distinct(t);
        var targets = distinct == null && isTargetEnd(t.peek()) ? List.<ResTarget>of() : targets(t);
        var into = t.accept(INTO) ? DefinitionParser.into(temporary(t)) : null;
        var from = t.accept(FROM) ? FromParser.list(t) : List.<TableRef>of();
        var where = t.accept(WHERE) ? ExpressionParser.any(t) : null;
        var grouping = t.accept(GROUP) ? groupBy(t) : new Grouping(List.of(), false);
        var having = t.accept(HAVING) ? ExpressionParser.any(t) : null;
        var windows = WindowParser.clause(t);
        return new SelectStmt(
                distinct,
                into,
                targets,
                from,
                where,
                grouping.items,
                grouping.isDistinct,
                having,
                windows,
                List.of(),
                List.of(),
                null,
                null,
                LimitOption.DEFAULT,
                List.of(),
                null,
                SetOperation.NONE,
                false,
                null,
                null);
    }

    private static SelectStmt values(Tokens t) {
        t.skip();
        var rows = new ArrayList<List<Expression>>();
        do {
            t.expect(LPAREN);
            rows.add(ExpressionParser.list(t));
            t.expect(RPAREN);
        } while (t.accept(COMMA));
        return SelectStmt.of(List.of(), List.of()).withValuesLists(rows);
    }

    /// `left op right`
    static SelectStmt combine(SetOperation op, boolean isAll, SelectStmt left, SelectStmt right) {
        return SelectStmt.of(List.of(), List.of())
                .with()
                .op(op)
                .all(isAll)
                .larg(left)
                .rarg(right)
                .build();
    }

    private static @Nullable List<Expression> distinct(Tokens t) {
        if (!t.accept(DISTINCT)) {
            t.accept(ALL);
            return null;
        }
        if (!t.accept(ON)) {
            return List.of();
        }
        t.expect(LPAREN);
        var list = ExpressionParser.list(t);
        t.expect(RPAREN);
        return list;
    }

    /// Parses a select list.
    static List<ResTarget> targets(Tokens t) {
        var first = target(t);
        if (!t.is(COMMA)) {
            return List.of(first);
        }
        var list = new ArrayList<ResTarget>();
        list.add(first);
        while (t.accept(COMMA)) {
            list.add(target(t));
        }
        return list;
    }

    private static ResTarget target(Tokens t) {
        var location = t.location();
        if (t.accept(STAR)) {
            return new ResTarget(
                    null, List.of(), new ColumnRef(List.of(), true, location), location);
        }
        var outer = t.beginTarget();
        var value = ExpressionParser.any(t);
        t.endTarget(outer);
        var name = t.accept(AS) ? NameParser.label(t) : t.peek().isBareLabel() ? t.take() : null;
        return new ResTarget(name, List.of(), value, location);
    }

    /// Parses the table name after INTO, with an optional TEMPORARY or UNLOGGED.
    static RangeVar temporary(Tokens t) {
        var persistence = DefinitionParser.persistence(t);
        if (persistence != Persistence.PERMANENT || t.is(TABLE)) {
            t.accept(TABLE);
        }
        return NameParser.relation(t).withPersistence(persistence);
    }

    private static Grouping groupBy(Tokens t) {
        t.expect(BY);
        var isDistinct = t.accept(DISTINCT);
        if (!isDistinct) {
            t.accept(ALL);
        }
        return new Grouping(groupings(t), isDistinct);
    }

    private static List<Expression> groupings(Tokens t) {
        var items = new ArrayList<Expression>();
        do {
            items.add(grouping(t));
        } while (t.accept(COMMA));
        return items;
    }

    private static Expression grouping(Tokens t) {
        var location = t.location();
        if (t.accept(LPAREN, RPAREN)) {
            return new GroupingSet(GroupingSetKind.EMPTY, List.of(), location);
        }
        if (t.is(GROUPING, SETS)) {
            t.skip(2);
            t.expect(LPAREN);
            t.enter();
            var sets = groupings(t);
            t.leave();
            t.expect(RPAREN);
            return new GroupingSet(GroupingSetKind.SETS, sets, location);
        }
        if (t.is(ROLLUP, LPAREN) || t.is(CUBE, LPAREN)) {
            var kind = t.is(CUBE) ? GroupingSetKind.CUBE : GroupingSetKind.ROLLUP;
            t.skip(2);
            var items = ExpressionParser.list(t);
            t.expect(RPAREN);
            return new GroupingSet(kind, items, location);
        }
        return ExpressionParser.any(t);
    }

    /// Parses ORDER BY with its items.
    static List<SortBy> orderBy(Tokens t) {
        t.expect(ORDER, BY);
        var first = sortKey(t);
        if (!t.is(COMMA)) {
            return List.of(first);
        }
        var list = new ArrayList<SortBy>();
        list.add(first);
        while (t.accept(COMMA)) {
            list.add(sortKey(t));
        }
        return list;
    }

    private static SortBy sortKey(Tokens t) {
        var node = ExpressionParser.any(t);
        var location = t.location();
        if (t.accept(USING)) {
            var operator = NameParser.operatorOrQualified(t);
            return new SortBy(node, SortBy.Dir.USING, nulls(t), operator, location);
        }
        return new SortBy(node, direction(t), nulls(t), List.of(), -1);
    }

    /// Parses an optional ASC or DESC.
    static SortBy.Dir direction(Tokens t) {
        return t.accept(ASC)
                ? SortBy.Dir.ASC
                : t.accept(DESC) ? SortBy.Dir.DESC : SortBy.Dir.DEFAULT;
    }

    /// Parses an optional NULLS FIRST or NULLS LAST.
    static SortBy.Nulls nulls(Tokens t) {
        if (t.accept(NULLS, FIRST)) {
            return SortBy.Nulls.FIRST;
        }
        return t.accept(NULLS, LAST) ? SortBy.Nulls.LAST : SortBy.Nulls.DEFAULT;
    }
}
