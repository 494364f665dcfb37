package dev.mainstay.sql.ast;

/// One statement of a query string. It spans the characters `from` (inclusive) to `to` (exclusive),
/// without the semicolon.
public record RawStmt(Statement stmt, int from, int to) {}
