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

/// Parses names. Which keywords may serve as a name depends on the kind of object.
final class NameParser {

    private NameParser() {}

    /// Parses the name of a column, a table or most other objects: `ColId`.
    static String column(Tokens t) {
        if (!t.peek().isColumnName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Parses any identifier or keyword, as allowed after AS or a dot: `ColLabel`.
    static String label(Tokens t) {
        if (!t.peek().isWord()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Parses the unqualified name of a type or a function.
    static String typeOrFunction(Tokens t) {
        if (!t.peek().isTypeName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Throws if the current keyword could only begin a qualified name. The error points at the
    /// next token.
    static void refuseColumn(Tokens t) {
        if (t.peek().isColumnName() && !t.peek().isTypeName()) {
            t.skip();
            throw t.syntaxError();
        }
    }

    /// Parses any word that is not reserved.
    static String notReserved(Tokens t) {
        if (!t.peek().isColumnName() && !t.peek().isTypeName()) {
            throw t.syntaxError();
        }
        return t.take();
    }

    /// Parses a name with any number of dots.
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

    /// Parses an optionally qualified function name.
    static List<String> function(Tokens t) {
        if (t.peek(1) == DOT) {
            return any(t);
        }
        refuseColumn(t);
        return List.of(typeOrFunction(t));
    }

    /// Parses an optionally qualified type name. Its first part allows other keywords than a
    /// function's.
    static List<String> type(Tokens t) {
        return attributes(t, typeOrFunction(t));
    }

    /// Parses a comma-separated list of column names.
    static List<String> list(Tokens t) {
        return t.list(() -> column(t));
    }

    static List<String> inParentheses(Tokens t) {
        return t.inParentheses(() -> column(t));
    }

    /// Parses an optional column list: `(a, b)`.
    static List<String> optionalColumns(Tokens t) {
        return t.is(LPAREN) ? inParentheses(t) : List.of();
    }

    /// Parses an optionally qualified relation name.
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
        return t.list(() -> relation(t));
    }

    /// Parses `OPERATOR(pg_catalog.+)`, including the keyword and the parentheses.
    static List<String> qualifiedOperator(Tokens t) {
        t.expect(OPERATOR, LPAREN);
        var name = operator(t);
        t.expect(RPAREN);
        return name;
    }

    /// Parses `OPERATOR(schema.+)` in an expression, and appends its binding to the symbol.
    static List<String> boundOperator(Tokens t) {
        t.expect(OPERATOR);
        var binding = FunctionCallParser.binding(t);
        t.expect(LPAREN);
        var name = new ArrayList<>(operator(t));
        t.expect(RPAREN);
        name.add(name.removeLast() + binding);
        return name;
    }

    /// Parses an optionally qualified operator name.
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

    /// Parses `+` or `OPERATOR(schema.+)`.
    static List<String> operatorOrQualified(Tokens t) {
        if (t.is(OPERATOR, LPAREN)) {
            return qualifiedOperator(t);
        }
        if (!t.peek().isOperator()) {
            throw t.syntaxError();
        }
        return List.of(t.take());
    }

    /// Parses a role name, or a keyword such as CURRENT_USER.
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
        return t.list(() -> role(t));
    }

    /// Parses a role name, and rejects PUBLIC and keywords such as CURRENT_USER.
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

    /// Parses an optional CASCADE or RESTRICT.
    static DropBehavior behavior(Tokens t) {
        if (t.accept(CASCADE)) {
            return DropBehavior.CASCADE;
        }
        t.accept(RESTRICT);
        return DropBehavior.RESTRICT;
    }

    /// Parses an optional IF EXISTS.
    static boolean ifExists(Tokens t) {
        if (t.is(IF, EXISTS)) {
            t.skip(2);
            return true;
        }
        return false;
    }

    /// Parses an optional IF NOT EXISTS.
    static boolean ifNotExists(Tokens t) {
        if (t.is(IF, NOT)) {
            t.skip(2);
            t.expect(EXISTS);
            return true;
        }
        return false;
    }
}
