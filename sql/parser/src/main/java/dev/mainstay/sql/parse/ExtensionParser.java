package dev.mainstay.sql.parse;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.Statement;

/// Parses ALTER EXTENSION.
final class ExtensionParser {

    private ExtensionParser() {}

    /// Starts at the extension's name.
    static Statement alter(Tokens t) {
        var extension = ObjectParser.name(t, ObjectType.EXTENSION);
        var name = extension.names().getFirst();
        if (t.accept(Token.UPDATE)) {
            var version = t.accept(Token.TO) ? SettingParser.wordOrString(t) : null;
            return new ObjectStmt.UpdateExtensionStmt(name, version);
        }
        if (t.accept(Token.SET)) {
            t.expect(Token.SCHEMA);
            return new ObjectStmt.AlterObjectSchemaStmt(
                    ObjectType.EXTENSION, null, extension, NameParser.column(t), false);
        }
        boolean isAdded = t.accept(Token.ADD);
        if (!isAdded) {
            t.expect(Token.DROP);
        }
        switch (t.peek()) {
            case COLUMN, CONSTRAINT, POLICY, RULE, TRIGGER, LARGE -> throw t.syntaxError();
            default -> {}
        }
        var kind = ObjectParser.anyKind(t);
        return new ObjectStmt.ExtensionMemberStmt(name, isAdded, kind, ObjectParser.name(t, kind));
    }
}
