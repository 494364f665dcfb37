package dev.mainstay.sql.deparse;

/// How text is laid out.
///
/// @param isSparing only parentheses that are needed, as with PostgreSQL's `pretty`
/// @param isIndented clauses stand on lines of their own
/// @param width after how many characters a line of columns is broken; 0 after each column, -1
///   never
/// @param isExact arrays of literals say their type, without which another one would be read
public record DeparseStyle(boolean isSparing, boolean isIndented, int width, boolean isExact) {

    /// As `pg_get_indexdef` writes expressions: in one line.
    public static final DeparseStyle FLAT = new DeparseStyle(false, false, 0, false);

    /// For the catalog to keep.
    static final DeparseStyle STORED = new DeparseStyle(false, false, 0, true);

    /// As `pg_get_viewdef(oid)`, `pg_get_expr` and `pg_get_constraintdef` do.
    public static final DeparseStyle PLAIN = new DeparseStyle(false, true, 0, false);

    /// As the same functions do when asked for pretty text.
    public static final DeparseStyle PRETTY = new DeparseStyle(true, true, 0, false);
}
