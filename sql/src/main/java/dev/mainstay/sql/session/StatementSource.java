package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;

/// One statement with the text that it is part of; places count from the text's beginning.
public record StatementSource(String text, RawStmt raw) {

    public Statement statement() {
        return raw.stmt();
    }

    /// The statement's own part of the text.
    public String own() {
        return text.substring(raw.from(), raw.to()).strip();
    }
}
