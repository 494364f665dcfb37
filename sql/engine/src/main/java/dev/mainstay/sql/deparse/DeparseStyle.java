package dev.mainstay.sql.deparse;

/// The formatting options of deparsed text.
///
/// @param isPretty whether to omit needless parentheses, like PostgreSQL's `pretty`
/// @param isIndented whether clauses get lines of their own
/// @param width the length at which a list of columns wraps; 0 wraps after each column, -1 never
/// @param isExact whether ARRAY and ROW get a cast, so that they are read back with the same type
public record DeparseStyle(boolean isPretty, boolean isIndented, int width, boolean isExact) {

    /// One line, as `pg_get_indexdef` writes expressions.
    public static final DeparseStyle FLAT = new DeparseStyle(false, false, 0, false);

    /// The style of SQL that the catalog stores.
    static final DeparseStyle STORED = new DeparseStyle(false, false, 0, true);

    /// The default style of `pg_get_viewdef`, `pg_get_expr` and `pg_get_constraintdef`.
    public static final DeparseStyle PLAIN = new DeparseStyle(false, true, 0, false);

    /// The style of the same functions with `pretty`.
    public static final DeparseStyle PRETTY = new DeparseStyle(true, true, 0, false);
}
