package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;

/// One parsed statement and the whole query text that contains it. Positions count from the start
/// of that text.
///
/// @param isCursor whether the statement is the query of a DECLARE CURSOR
public record StatementSource(String text, RawStmt raw, boolean isCursor) {
    public StatementSource(String text, RawStmt raw) {
        this(text, raw, false);
    }

    public Statement statement() {
        return raw.stmt();
    }

    /// Returns the statement's own part of the text.
    public String statementText() {
        return text.substring(raw.from(), raw.to()).strip();
    }
}
