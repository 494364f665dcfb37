package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.Statement;

/// One parsed statement and the whole query text that contains it. Positions count from the start
/// of that text.
public record StatementSource(String text, RawStmt raw, Use use) {
    /// What the statement is planned for.
    public enum Use {
        /// The query of a DECLARE CURSOR.
        CURSOR,
        /// A client's statement that has no name, so that no EXPLAIN can show its plan.
        UNNAMED,
        /// The template of all statements that differ only in some constants.
        TEMPLATE,
        OTHER
    }

    public StatementSource(String text, RawStmt raw) {
        this(text, raw, Use.OTHER);
    }

    public StatementSource unnamed() {
        return new StatementSource(text, raw, Use.UNNAMED);
    }

    public Statement statement() {
        return raw.stmt();
    }

    /// Returns the statement's own part of the text.
    public String statementText() {
        return text.substring(raw.from(), raw.to()).strip();
    }
}
