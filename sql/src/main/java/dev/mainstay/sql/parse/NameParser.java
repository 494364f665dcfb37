package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Persistence;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Names of all kinds. Which keywords can be one depends on what is named.
final class NameParser {

    private NameParser() {}

    /// A column's, a table's or most other things' name: `ColId`.
    static String column(Tokens t) {
        if (!t.peek().isColumnName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Any word, as after AS or a dot: `ColLabel`.
    static String label(Tokens t) {
        if (!t.peek().isWord()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// A type's or a function's unqualified name.
    static String typeOrFunction(Tokens t) {
        if (!t.peek().isTypeName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Fails behind a word that could only be the first part of a longer name.
    static void refuseColumn(Tokens t) {
        if (t.peek().isColumnName() && !t.peek().isTypeName()) {
            t.skip();
            throw t.syntaxError();
        }
    }

    /// Any word but a reserved one.
    static String notReserved(Tokens t) {
        if (!t.peek().isColumnName() && !t.peek().isTypeName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// A name with any number of dots.
    static List<String> any(Tokens t) {
        return attributes(t, column(t));
    }

    private static List<String> attributes(Tokens t, String first) {
        if (!t.is(DOT)) {
            return List.of(first);
        }
        var names = new ArrayList<String>();
        names.add(first);
        while (t.accept(DOT)) {
            names.add(label(t));
        }
        return names;
    }

    /// A function's name, perhaps qualified.
    static List<String> function(Tokens t) {
        if (t.peek(1) == DOT) {
            return any(t);
        }
        refuseColumn(t);
        return List.of(typeOrFunction(t));
    }

    /// A type's name, perhaps qualified: its first word is of another kind than a function's.
    static List<String> type(Tokens t) {
        return attributes(t, typeOrFunction(t));
    }

    /// Names of columns with commas between them.
    static List<String> list(Tokens t) {
        var names = new ArrayList<String>();
        do {
            names.add(column(t));
        } while (t.accept(COMMA));
        return names;
    }

    static List<String> inParentheses(Tokens t) {
        t.expect(LPAREN);
        var names = list(t);
        t.expect(RPAREN);
        return names;
    }

    /// `(a, b)` or nothing.
    static List<String> optionalColumns(Tokens t) {
        return t.is(LPAREN) ? inParentheses(t) : List.of();
    }

    /// A relation's name.
    static RangeVar relation(Tokens t) {
        var location = t.location();
        var name =
                t.peek(1) == DOT
                        ? relation(any(t), location)
                        : relation(null, null, column(t), location);
        if (t.is(LBRACKET)) {
            OperandParser.subscripts(t);
            throw t.syntaxError();
        }
        return name;
    }

    static RangeVar relation(List<String> names, int location) {
        return switch (names.size()) {
            case 1 -> relation(null, null, names.getFirst(), location);
            case 2 -> relation(null, names.getFirst(), names.get(1), location);
            case 3 -> relation(names.getFirst(), names.get(1), names.get(2), location);
            default ->
                    throw Tokens.error(
                            "improper qualified name (too many dotted names): "
                                    + String.join(".", names),
                            location);
        };
    }

    private static RangeVar relation(
            @Nullable String catalog, @Nullable String schema, String name, int location) {
        return new RangeVar(catalog, schema, name, true, Persistence.PERMANENT, null, location);
    }

    static List<RangeVar> relations(Tokens t) {
        var list = new ArrayList<RangeVar>();
        do {
            list.add(relation(t));
        } while (t.accept(COMMA));
        return list;
    }

    /// An operator's name, perhaps qualified, as in `OPERATOR(pg_catalog.+)`; this also takes the
    /// word and the parentheses.
    static List<String> qualifiedOperator(Tokens t) {
        t.expect(OPERATOR, LPAREN);
        var name = operator(t);
        t.expect(RPAREN);
        return name;
    }

    /// An operator's name, perhaps behind a schema's.
    static List<String> operator(Tokens t) {
        var names = new ArrayList<String>();
        while (t.peek().isColumnName()) {
            names.add(t.take());
            t.expect(DOT);
        }
        if (!t.peek().isOperator()) {
            throw t.syntaxError();
        }
        names.add(t.take());
        return names;
    }

    /// `+`, or with the word OPERATOR a qualified one.
    static List<String> operatorOrQualified(Tokens t) {
        if (t.is(OPERATOR, LPAREN)) {
            return qualifiedOperator(t);
        }
        if (!t.peek().isOperator()) {
            throw t.syntaxError();
        }
        return List.of(t.take());
    }

    /// A role's name or a word that stands for one.
    static RoleSpec role(Tokens t) {
        var location = t.location();
        var type =
                switch (t.peek()) {
                    case CURRENT_ROLE -> RoleSpec.Type.CURRENT_ROLE;
                    case CURRENT_USER -> RoleSpec.Type.CURRENT_USER;
                    case SESSION_USER -> RoleSpec.Type.SESSION_USER;
                    default -> RoleSpec.Type.NAMED;
                };
        if (type != RoleSpec.Type.NAMED) {
            t.skip();
            return new RoleSpec(type, null, location);
        }
        var name = notReserved(t);
        if (name.equals("public")) {
            return new RoleSpec(RoleSpec.Type.PUBLIC, null, location);
        }
        if (name.equals("none")) {
            throw new SqlException(SqlState.RESERVED_NAME, "role name \"none\" is reserved")
                    .at(location + 1);
        }
        return new RoleSpec(RoleSpec.Type.NAMED, name, location);
    }

    static List<RoleSpec> roles(Tokens t) {
        var list = new ArrayList<RoleSpec>();
        do {
            list.add(role(t));
        } while (t.accept(COMMA));
        return list;
    }

    /// A role's name where no other word may stand.
    static String roleName(Tokens t) {
        var role = role(t);
        var name = role.rolename();
        if (name != null) {
            return name;
        }
        throw new SqlException(
                        SqlState.RESERVED_NAME,
                        role.roletype() == RoleSpec.Type.PUBLIC
                                ? "role name \"public\" is reserved"
                                : role.roletype() + " cannot be used as a role name here")
                .at(role.location() + 1);
    }

    /// CASCADE, RESTRICT or nothing.
    static DropBehavior behavior(Tokens t) {
        if (t.accept(CASCADE)) {
            return DropBehavior.CASCADE;
        }
        t.accept(RESTRICT);
        return DropBehavior.RESTRICT;
    }

    /// IF EXISTS or nothing.
    static boolean ifExists(Tokens t) {
        if (t.is(IF, EXISTS)) {
            t.skip(2);
            return true;
        }
        return false;
    }

    /// IF NOT EXISTS or nothing.
    static boolean ifNotExists(Tokens t) {
        if (t.is(IF, NOT)) {
            t.skip(2);
            t.expect(EXISTS);
            return true;
        }
        return false;
    }
}
