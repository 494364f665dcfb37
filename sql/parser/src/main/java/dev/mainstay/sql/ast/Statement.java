package dev.mainstay.sql.ast;

/// A statement of any kind.
public sealed interface Statement
        permits PreparableStmt,
                TableStmt,
                ObjectStmt,
                RoleStmt,
                SessionStmt,
                Statement.UnsupportedStmt {

    /// A statement that we recognize by its first keywords but do not support. `what` is its
    /// command tag in PostgreSQL.
    record UnsupportedStmt(String what) implements Statement {}
}
