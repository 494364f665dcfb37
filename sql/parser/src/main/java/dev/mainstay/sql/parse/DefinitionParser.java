package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.ast.Constant.BooleanValue;
import dev.mainstay.sql.ast.Constant.FloatValue;
import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.Constant.StringValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.DefElem.Scalar;
import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.PreparableStmt.IntoClause;
import dev.mainstay.sql.ast.PreparableStmt.OnCommitAction;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Persistence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses options such as `WITH (fillfactor = 70)`, and other small clauses that DDL statements
/// share.
final class DefinitionParser {

    private DefinitionParser() {}

    static DefElem option(String name, @Nullable Constant value, int location) {
        return new DefElem(null, name, value == null ? null : new Scalar(value), location);
    }

    static DefElem option(String name, boolean value, int location) {
        return option(name, new BooleanValue(value), location);
    }

    static DefElem option(String name, String value, int location) {
        return option(name, new StringValue(value), location);
    }

    /// `(a = 1, b)`
    static List<DefElem> list(Tokens t) {
        return list(t, false);
    }

    /// Parses storage parameters, whose names may have a prefix: `(toast.fillfactor = 70)`.
    static List<DefElem> storage(Tokens t) {
        return list(t, true);
    }

    private static List<DefElem> list(Tokens t, boolean isPrefixed) {
        return t.inParentheses(() -> {
            var location = t.location();
            var name = NameParser.label(t);
            String prefix = null;
            if (isPrefixed && t.accept(DOT)) {
                prefix = name;
                name = NameParser.label(t);
            }
            var value = t.accept(EQUALS) ? value(t) : null;
            return new DefElem(prefix, name, value, location);
        });
    }

    private static DefElem.Value value(Tokens t) {
        var token = t.peek();
        if (token == SCONST || token == NONE) {
            return new Scalar(new StringValue(t.take()));
        }
        if (token == ICONST || token == FCONST || isSignedNumber(t)) {
            return new Scalar(number(t));
        }
        if (token.isReserved()) {
            return new Scalar(new StringValue(t.take()));
        }
        if (token.isOperator() || t.is(OPERATOR, LPAREN)) {
            return new DefElem.Names(NameParser.operatorOrQualified(t));
        }
        return TypeNameParser.ofFunction(t);
    }

    private static boolean isSignedNumber(Tokens t) {
        return (t.is(PLUS) || t.is(MINUS)) && (t.peek(1) == ICONST || t.peek(1) == FCONST);
    }

    /// Parses a number with an optional sign.
    static Constant number(Tokens t) {
        var isNegative = t.accept(MINUS);
        if (!isNegative) {
            t.accept(PLUS);
        }
        if (t.is(FCONST)) {
            var digits = t.take();
            return new FloatValue(isNegative ? "-" + digits : digits);
        }
        var value = TypeNameParser.integer(t);
        return new IntegerValue(isNegative ? -value : value);
    }

    static int signedInteger(Tokens t) {
        var isNegative = t.accept(MINUS);
        if (!isNegative) {
            t.accept(PLUS);
        }
        var value = TypeNameParser.integer(t);
        return isNegative ? -value : value;
    }

    /// Parses an optional TEMPORARY or UNLOGGED.
    static Persistence persistence(Tokens t) {
        switch (t.peek()) {
            case TEMPORARY, TEMP -> {
                if (isFollowed(t.peek(1))) {
                    t.skip();
                    return Persistence.TEMPORARY;
                }
            }
            case LOCAL, GLOBAL -> {
                if (t.peek(1) == TEMPORARY || t.peek(1) == TEMP) {
                    t.skip(2);
                    return Persistence.TEMPORARY;
                }
            }
            case UNLOGGED -> {
                if (isFollowed(t.peek(1))) {
                    t.skip();
                    return Persistence.UNLOGGED;
                }
            }
            default -> {}
        }
        return Persistence.PERMANENT;
    }

    private static boolean isFollowed(Token next) {
        return next == TABLE || next.isColumnName();
    }

    /// Returns the target of SELECT INTO.
    static IntoClause into(RangeVar table) {
        return new IntoClause(table, List.of(), List.of(), OnCommitAction.NOOP, false);
    }

    /// Parses a name, a type and an optional collation.
    static ColumnDef plainColumn(Tokens t) {
        var location = t.location();
        var name = NameParser.column(t);
        var type = TypeNameParser.read(t);
        return new ColumnDef(name, type, null, null, null, collation(t), List.of(), location);
    }

    /// Parses an optional COLLATE clause.
    static @Nullable CollateClause collation(Tokens t) {
        var location = t.location();
        return t.accept(COLLATE) ? new CollateClause(null, NameParser.any(t), location) : null;
    }

    /// Parses `word name`. Returns null if `word` does not follow.
    static @Nullable String name(Tokens t, Token word) {
        return t.accept(word) ? NameParser.column(t) : null;
    }

    /// Skips and checks an optional TABLESPACE clause.
    static void skipTablespace(Tokens t) {
        if (t.accept(TABLESPACE)) {
            tablespace(t);
        }
    }

    /// Skips and checks the optional USING clause of a table.
    static void skipTableMethod(Tokens t) {
        if (t.accept(USING)) {
            tableMethod(t);
        }
    }

    /// Parses the name of a relation's tablespace. No other than the default one can exist.
    static String tablespace(Tokens t) {
        var name = NameParser.column(t);
        if (name.equals("pg_global")) {
            throw SqlErrors.invalidParameter(
                    "only shared relations can be placed in pg_global tablespace");
        } else if (!name.equals("pg_default")) {
            throw ObjectErrors.noTablespace(name);
        }
        return name;
    }

    /// Parses the name of a table's access method. No other than the default one can exist.
    static String tableMethod(Tokens t) {
        var name = NameParser.column(t);
        if (!name.equals("heap")) {
            throw SqlErrors.undefinedObject("access method \"" + name + "\" does not exist");
        }
        return name;
    }

    static OnCommitAction onCommit(Tokens t) {
        if (!t.accept(ON)) {
            return OnCommitAction.NOOP;
        }
        t.expect(COMMIT);
        if (t.accept(DROP)) {
            return OnCommitAction.DROP;
        }
        var isDelete = t.accept(DELETE);
        if (!isDelete) {
            t.expect(PRESERVE);
        }
        t.expect(ROWS);
        return isDelete ? OnCommitAction.DELETE_ROWS : OnCommitAction.PRESERVE_ROWS;
    }

    /// Parses all options of a sequence.
    static List<DefElem> sequence(Tokens t) {
        var list = new ArrayList<DefElem>();
        for (var option = sequenceOption(t); option != null; option = sequenceOption(t)) {
            list.add(option);
        }
        return list;
    }

    static boolean isSequenceOption(Tokens t) {
        return switch (t.peek()) {
            case AS, CACHE, MAXVALUE, MINVALUE, CYCLE, NO, INCREMENT, START, RESTART, OWNED ->
                    t.peek(1) != DEPENDS;
            default -> false;
        };
    }

    /// Parses the next option of a sequence. Returns null if none follows.
    static @Nullable DefElem sequenceOption(Tokens t) {
        var location = t.location();
        return switch (t.peek()) {
            case AS -> {
                t.skip();
                yield new DefElem(null, "as", TypeNameParser.simple(t), location);
            }
            case CACHE, MAXVALUE, MINVALUE -> option(t.take(), number(t), location);
            case CYCLE -> option(t.take(), true, location);
            case NO -> {
                t.skip();
                if (t.is(MAXVALUE) || t.is(MINVALUE)) {
                    yield option(t.take(), (Constant) null, location);
                }
                yield option(t.expect(CYCLE), false, location);
            }
            case INCREMENT -> {
                t.skip();
                t.accept(BY);
                yield option("increment", number(t), location);
            }
            case START -> {
                t.skip();
                t.accept(WITH);
                yield option("start", number(t), location);
            }
            case RESTART -> {
                t.skip();
                var hasValue =
                        t.accept(WITH) || t.is(ICONST) || t.is(FCONST) || t.is(PLUS) || t.is(MINUS);
                yield option("restart", hasValue ? number(t) : null, location);
            }
            case OWNED -> {
                t.skip();
                t.expect(BY);
                yield new DefElem(null, "owned_by", new DefElem.Names(NameParser.any(t)), location);
            }
            case SEQUENCE -> {
                t.skip();
                t.expect(NAME);
                yield new DefElem(
                        null, "sequence_name", new DefElem.Names(NameParser.any(t)), location);
            }
            default -> null;
        };
    }
}
