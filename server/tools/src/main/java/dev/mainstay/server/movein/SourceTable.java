package dev.mainstay.server.movein;

import java.util.List;
import java.util.Set;

/// A table of the source whose rows are moved.
///
/// @param name the schema and the name, as the report shows them
/// @param sql the same, quoted
/// @param columns the quoted names of the columns, with commas
/// @param hasIdentity whether it has a replica identity, without which only inserts can be
///   published
record SourceTable(
        long oid, String name, String sql, String columns, boolean isLogged, boolean hasIdentity) {
    /// The start of a query over the relations that belong to the user, as `c` in the schema `n`.
    /// Of an extension, these are its sequences and the tables that it has marked for dumps.
    static final String FROM_RELATIONS =
            """
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
                AND (relkind = 'S' OR c.oid IN (SELECT unnest(extconfig) FROM pg_extension)
                    OR NOT EXISTS (SELECT FROM pg_depend
                        WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'))
            """;

    /// Whether the table `c` has a replica identity that can be published. Only version 18 and
    /// later send a key's generated columns. Version 18 refuses every UPDATE of a published table
    /// whose identity FULL includes a virtual column. The expression locks no table.
    static final String HAS_IDENTITY =
            """
            (relreplident = 'f' AND NOT EXISTS (SELECT FROM pg_attribute
                WHERE attrelid = c.oid AND attgenerated = 'v')
            OR EXISTS (SELECT FROM pg_index
                WHERE indrelid = c.oid AND indisvalid AND indimmediate
                    AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END
                    AND (current_setting('server_version_num')::int >= 180000
                        OR NOT EXISTS (SELECT FROM pg_attribute
                            WHERE attrelid = c.oid AND attgenerated <> ''
                                AND attnum = ANY (indkey[0:indnkeyatts - 1])))))
            """;

    private static final String TABLES =
            """
            SELECT c.oid, nspname || '.' || relname, format('%I.%I', nspname, relname),
                (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
                relpersistence = 'p',
            """
                    + HAS_IDENTITY
                    + FROM_RELATIONS
                    + "AND relkind = 'r' ORDER BY 2";

    /// Returns the expression for a row's text, as bytes in UTF-8.
    String rowInUtf8() {
        return "convert_to(ROW(" + columns + ")::text, 'UTF8')";
    }

    static List<SourceTable> all(SqlConnection source, Set<String> leftOut) {
        return source.rows(TABLES).stream()
                .map(row ->
                        new SourceTable(
                                Long.parseLong(row.get(0)),
                                row.get(1),
                                row.get(2),
                                row.get(3),
                                row.get(4).equals("t"),
                                row.get(5).equals("t")))
                .filter(table -> !leftOut.contains(table.name))
                .toList();
    }
}
