package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.AS;
import static dev.mainstay.sql.parse.Token.CHECK;
import static dev.mainstay.sql.parse.Token.EXISTS;
import static dev.mainstay.sql.parse.Token.FOR;
import static dev.mainstay.sql.parse.Token.IDENT;
import static dev.mainstay.sql.parse.Token.IF;
import static dev.mainstay.sql.parse.Token.ON;
import static dev.mainstay.sql.parse.Token.POLICY;
import static dev.mainstay.sql.parse.Token.RENAME;
import static dev.mainstay.sql.parse.Token.TO;
import static dev.mainstay.sql.parse.Token.USING;
import static dev.mainstay.sql.parse.Token.WITH;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.ObjectStmt.AlterPolicyStmt;
import dev.mainstay.sql.ast.ObjectStmt.CreatePolicyStmt;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.kind.PolicyCommand;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses CREATE POLICY and ALTER POLICY.
final class PolicyParser {

    private PolicyParser() {}

    /// Parses the statement, starting at POLICY.
    static CreatePolicyStmt create(Tokens t) {
        t.expect(POLICY);
        var name = NameParser.column(t);
        t.expect(ON);
        var table = NameParser.relation(t);
        boolean isPermissive = !t.accept(AS) || isPermissive(t);
        var command = t.accept(FOR) ? command(t) : PolicyCommand.ALL;
        return new CreatePolicyStmt(
                name, table, command, isPermissive, roles(t), using(t), check(t));
    }

    /// Parses the statement, starting after POLICY. Returns null, and consumes nothing, for RENAME.
    static @Nullable AlterPolicyStmt alter(Tokens t) {
        if (t.is(IF, EXISTS)) {
            return null;
        }
        int from = t.index();
        var name = NameParser.column(t);
        t.expect(ON);
        var table = NameParser.relation(t);
        if (t.is(RENAME)) {
            t.rewind(from);
            return null;
        }
        return new AlterPolicyStmt(name, table, roles(t), using(t), check(t));
    }

    private static boolean isPermissive(Tokens t) {
        if (!t.is(IDENT)) {
            throw t.syntaxError();
        }
        int location = t.location();
        var word = t.take();
        if (!word.equals("permissive") && !word.equals("restrictive")) {
            throw Tokens.error("unrecognized row security option \"" + word + "\"", location)
                    .withHint("Only PERMISSIVE or RESTRICTIVE policies are supported currently.");
        }
        return word.equals("permissive");
    }

    private static PolicyCommand command(Tokens t) {
        var command =
                switch (t.peek()) {
                    case ALL -> PolicyCommand.ALL;
                    case SELECT -> PolicyCommand.SELECT;
                    case INSERT -> PolicyCommand.INSERT;
                    case UPDATE -> PolicyCommand.UPDATE;
                    case DELETE -> PolicyCommand.DELETE;
                    default -> throw t.syntaxError();
                };
        t.skip();
        return command;
    }

    private static List<RoleSpec> roles(Tokens t) {
        return t.accept(TO) ? NameParser.roles(t) : List.of();
    }

    private static @Nullable Expression using(Tokens t) {
        return t.accept(USING) ? ExpressionParser.inParentheses(t) : null;
    }

    private static @Nullable Expression check(Tokens t) {
        if (!t.accept(WITH)) {
            return null;
        }
        t.expect(CHECK);
        return ExpressionParser.inParentheses(t);
    }
}
