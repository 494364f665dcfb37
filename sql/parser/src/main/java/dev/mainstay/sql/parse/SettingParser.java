package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Constant.IntegerValue;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.TypeCast;
import dev.mainstay.sql.ast.SessionStmt.VariableSetKind;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableShowStmt;
import dev.mainstay.sql.ast.TypeName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses SET, RESET, SHOW and transaction modes.
final class SettingParser {

    private SettingParser() {}

    /// Parses a SET statement.
    static VariableSetStmt set(Tokens t) {
        t.expect(SET);
        var isLocal = t.is(LOCAL) && t.peek(1).isWord() && t.peek(1) != TO;
        var isSession =
                t.is(SESSION)
                        && t.peek(1).isWord()
                        && t.peek(1) != TO
                        && t.peek(1) != AUTHORIZATION;
        if (isLocal || isSession) {
            t.skip();
        }
        if (isSession && t.accept(CHARACTERISTICS)) {
            t.expect(AS, TRANSACTION);
            return multi("SESSION CHARACTERISTICS", modes(t), false);
        }
        if (t.is(TRANSACTION) && t.peek(1) != TO && t.peek(1) != EQUALS) {
            t.skip();
            if (t.accept(SNAPSHOT)) {
                var location = t.location();
                var id = OperandParser.string(t.expect(SCONST), location);
                return new VariableSetStmt(
                        VariableSetKind.MULTI,
                        "TRANSACTION SNAPSHOT",
                        List.of(id),
                        List.of(),
                        isLocal);
            }
            return multi("TRANSACTION", modes(t), isLocal);
        }
        return rest(t, isLocal);
    }

    private static VariableSetStmt multi(String name, List<DefElem> modes, boolean isLocal) {
        return new VariableSetStmt(VariableSetKind.MULTI, name, List.of(), modes, isLocal);
    }

    private static VariableSetStmt value(String name, List<Expression> args, boolean isLocal) {
        return new VariableSetStmt(VariableSetKind.VALUE, name, args, List.of(), isLocal);
    }

    private static VariableSetStmt plain(
            VariableSetKind kind, @Nullable String name, boolean isLocal) {
        return new VariableSetStmt(kind, name, List.of(), List.of(), isLocal);
    }

    /// Parses SET or RESET of one setting, as in the definition of a function or a role.
    static VariableSetStmt setOrReset(Tokens t) {
        if (t.is(RESET)) {
            return reset(t);
        }
        t.expect(SET);
        return rest(t, false);
    }

    private static VariableSetStmt rest(Tokens t, boolean isLocal) {
        var next = t.peek(1);
        if (next == TO || next == EQUALS || next == DOT || next == FROM) {
            return variable(t, isLocal);
        }
        return switch (t.peek()) {
            case TIME -> {
                t.skip();
                t.expect(ZONE);
                yield timeZone(t, isLocal);
            }
            case CATALOG -> {
                t.skip();
                var at = t.location();
                t.expect(SCONST);
                throw Tokens.unsupported("current database cannot be changed", at);
            }
            case SCHEMA -> {
                t.skip();
                yield string(t, "search_path", isLocal);
            }
            case NAMES -> {
                t.skip();
                yield t.is(SCONST)
                        ? string(t, "client_encoding", isLocal)
                        : encodingDefault(t, isLocal);
            }
            case ROLE -> {
                t.skip();
                yield word(t, "role", isLocal);
            }
            case SESSION -> {
                t.skip();
                t.expect(AUTHORIZATION);
                yield t.accept(DEFAULT)
                        ? plain(VariableSetKind.DEFAULT, "session_authorization", isLocal)
                        : word(t, "session_authorization", isLocal);
            }
            case XML -> {
                t.skip();
                t.expect(OPTION);
                if (!t.is(DOCUMENT) && !t.is(CONTENT)) {
                    throw t.syntaxError();
                }
                yield word(t, "xmloption", isLocal);
            }
            default -> variable(t, isLocal);
        };
    }

    private static VariableSetStmt encodingDefault(Tokens t, boolean isLocal) {
        t.accept(DEFAULT);
        return plain(VariableSetKind.DEFAULT, "client_encoding", isLocal);
    }

    private static VariableSetStmt string(Tokens t, String name, boolean isLocal) {
        var location = t.location();
        return value(name, List.of(OperandParser.string(t.expect(SCONST), location)), isLocal);
    }

    private static VariableSetStmt word(Tokens t, String name, boolean isLocal) {
        var location = t.location();
        return value(name, List.of(OperandParser.string(wordOrString(t), location)), isLocal);
    }

    private static VariableSetStmt variable(Tokens t, boolean isLocal) {
        var name = String.join(".", variableName(t));
        if (t.accept(FROM)) {
            t.expect(CURRENT);
            return plain(VariableSetKind.CURRENT, name, isLocal);
        }
        if (!t.accept(TO)) {
            t.expect(EQUALS);
        }
        if (t.accept(DEFAULT)) {
            return plain(VariableSetKind.DEFAULT, name, isLocal);
        }
        var values = new ArrayList<Expression>();
        do {
            var location = t.location();
            var isNumber = t.is(ICONST) || t.is(FCONST) || t.is(PLUS) || t.is(MINUS);
            values.add(
                    isNumber
                            ? new AConst(DefinitionParser.number(t), location)
                            : OperandParser.string(word(t), location));
        } while (t.accept(COMMA));
        return value(name, values, isLocal);
    }

    /// Parses the dotted name of a setting. No part may be a reserved keyword.
    private static List<String> variableName(Tokens t) {
        var parts = new ArrayList<String>();
        do {
            parts.add(NameParser.column(t));
        } while (t.accept(DOT));
        return parts;
    }

    /// Parses a string, or a word that is not reserved.
    static String wordOrString(Tokens t) {
        return t.is(SCONST) ? t.take() : NameParser.notReserved(t);
    }

    /// Parses a string, a word that is not reserved, TRUE, FALSE or ON.
    static String word(Tokens t) {
        return t.is(TRUE) || t.is(FALSE) || t.is(ON) ? t.take() : wordOrString(t);
    }

    private static VariableSetStmt timeZone(Tokens t, boolean isLocal) {
        var location = t.location();
        if (t.accept(DEFAULT) || t.accept(LOCAL)) {
            return plain(VariableSetKind.DEFAULT, "timezone", isLocal);
        }
        Expression zone;
        if (t.is(SCONST) || t.is(IDENT)) {
            zone = OperandParser.string(t.take(), location);
        } else if (t.is(INTERVAL)) {
            var interval = TypeNameParser.literal(t);
            if (interval == null) {
                t.skip();
                throw t.syntaxError();
            }
            zone = interval;
            refuseOtherFields(zone);
        } else {
            zone = new AConst(DefinitionParser.number(t), location);
        }
        return value("timezone", List.of(zone), isLocal);
    }

    private static void refuseOtherFields(Expression zone) {
        if (zone instanceof TypeCast(_, TypeName type, _)
                && !type.typmods().isEmpty()
                && type.typmods().getFirst() instanceof AConst(IntegerValue(int mask), int location)
                && location >= 0
                && !TypeNameParser.isHourToMinute(mask)) {
            throw Tokens.error("time zone interval must be HOUR or HOUR TO MINUTE", location);
        }
    }

    static VariableSetStmt reset(Tokens t) {
        t.expect(RESET);
        if (t.accept(ALL)) {
            return plain(VariableSetKind.RESET_ALL, null, false);
        }
        return plain(VariableSetKind.RESET, shownName(t), false);
    }

    static VariableShowStmt show(Tokens t) {
        t.expect(SHOW);
        return new VariableShowStmt(t.is(ALL) ? t.take() : shownName(t));
    }

    private static String shownName(Tokens t) {
        if (t.is(TIME, ZONE)) {
            t.skip(2);
            return "timezone";
        }
        if (t.is(TRANSACTION, ISOLATION)) {
            t.skip(2);
            t.expect(LEVEL);
            return "transaction_isolation";
        }
        if (t.is(SESSION, AUTHORIZATION)) {
            t.skip(2);
            return "session_authorization";
        }
        return String.join(".", variableName(t));
    }

    /// Parses one or more transaction modes.
    static List<DefElem> modes(Tokens t) {
        var modes = new ArrayList<DefElem>();
        do {
            modes.add(mode(t));
        } while (t.accept(COMMA) || isMode(t));
        return modes;
    }

    static boolean isMode(Tokens t) {
        return t.is(ISOLATION) || t.is(READ) || t.is(DEFERRABLE) || t.is(NOT);
    }

    private static DefElem mode(Tokens t) {
        var location = t.location();
        if (t.accept(ISOLATION)) {
            t.expect(LEVEL);
            return DefinitionParser.option("transaction_isolation", isolation(t), location);
        }
        if (t.accept(READ)) {
            var isReadOnly = t.accept(ONLY);
            if (!isReadOnly) {
                t.expect(WRITE);
            }
            return DefinitionParser.option("transaction_read_only", isReadOnly, location);
        }
        var isNot = t.accept(NOT);
        t.expect(DEFERRABLE);
        return DefinitionParser.option("transaction_deferrable", !isNot, location);
    }

    private static String isolation(Tokens t) {
        if (t.accept(READ)) {
            var isCommitted = t.accept(COMMITTED);
            if (!isCommitted) {
                t.expect(UNCOMMITTED);
            }
            return isCommitted ? "read committed" : "read uncommitted";
        }
        if (t.accept(REPEATABLE)) {
            t.expect(READ);
            return "repeatable read";
        }
        return t.expect(SERIALIZABLE);
    }
}
