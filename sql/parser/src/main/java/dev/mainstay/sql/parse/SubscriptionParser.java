package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.CONNECTION;
import static dev.mainstay.sql.parse.Token.LPAREN;
import static dev.mainstay.sql.parse.Token.OWNER;
import static dev.mainstay.sql.parse.Token.PUBLICATION;
import static dev.mainstay.sql.parse.Token.RENAME;
import static dev.mainstay.sql.parse.Token.SCONST;
import static dev.mainstay.sql.parse.Token.SUBSCRIPTION;
import static dev.mainstay.sql.parse.Token.WITH;

import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.AlterSubscriptionAction;
import dev.mainstay.sql.ast.ObjectStmt.AlterSubscriptionStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;
import java.util.List;

/// Parses CREATE, ALTER and DROP SUBSCRIPTION.
final class SubscriptionParser {
    private SubscriptionParser() {}

    /// Parses CREATE SUBSCRIPTION, starting at SUBSCRIPTION.
    static Statement create(Tokens t) {
        t.expect(SUBSCRIPTION);
        var name = NameParser.column(t);
        t.expect(CONNECTION);
        var connInfo = t.expect(SCONST);
        return new ObjectStmt.CreateSubscriptionStmt(name, connInfo, publications(t), options(t));
    }

    /// Parses DROP SUBSCRIPTION, starting after SUBSCRIPTION.
    static Statement drop(Tokens t) {
        var ifExists = NameParser.ifExists(t);
        var name = NameParser.column(t);
        NameParser.behavior(t);
        return new ObjectStmt.DropSubscriptionStmt(name, ifExists);
    }

    /// Parses ALTER SUBSCRIPTION, starting at the name.
    static Statement alter(Tokens t) {
        var object = ObjectParser.name(t, ObjectType.SUBSCRIPTION);
        var common =
                t.is(RENAME) || t.is(OWNER)
                        ? AlterParser.common(t, ObjectType.SUBSCRIPTION, object, false)
                        : null;
        if (common != null) {
            return common;
        }
        var name = object.names().getFirst();
        var action = action(t);
        t.skip();
        return switch (action) {
            case CONNECTION ->
                    new AlterSubscriptionStmt(name, action, t.expect(SCONST), List.of(), List.of());
            case ENABLE, DISABLE ->
                    new AlterSubscriptionStmt(name, action, "", List.of(), List.of());
            case OPTIONS, SKIP ->
                    new AlterSubscriptionStmt(
                            name, action, "", List.of(), DefinitionParser.list(t));
            case REFRESH -> {
                t.expect(PUBLICATION);
                yield new AlterSubscriptionStmt(name, action, "", List.of(), options(t));
            }
            case SET, ADD, DROP ->
                    new AlterSubscriptionStmt(name, action, "", publications(t), options(t));
        };
    }

    private static AlterSubscriptionAction action(Tokens t) {
        return switch (t.peek()) {
            case CONNECTION -> AlterSubscriptionAction.CONNECTION;
            case ENABLE -> AlterSubscriptionAction.ENABLE;
            case DISABLE -> AlterSubscriptionAction.DISABLE;
            case SKIP -> AlterSubscriptionAction.SKIP;
            case REFRESH -> AlterSubscriptionAction.REFRESH;
            case ADD -> AlterSubscriptionAction.ADD;
            case DROP -> AlterSubscriptionAction.DROP;
            case SET ->
                    t.peek(1) == LPAREN
                            ? AlterSubscriptionAction.OPTIONS
                            : AlterSubscriptionAction.SET;
            default -> throw t.syntaxError();
        };
    }

    private static List<String> publications(Tokens t) {
        t.expect(PUBLICATION);
        return NameParser.list(t);
    }

    private static List<DefElem> options(Tokens t) {
        return t.accept(WITH) ? DefinitionParser.list(t) : List.of();
    }
}
