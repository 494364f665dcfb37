package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;

/// One parsed statement and the whole query text that contains it. Positions count from the start
/// of that text.
public record StatementSource(String text, RawStmt raw) {

    public Statement statement() {
        return raw.stmt();
    }

    /// Returns the statement's own part of the text.
    public String statementText() {
        return text.substring(raw.from(), raw.to()).strip();
    }
}
