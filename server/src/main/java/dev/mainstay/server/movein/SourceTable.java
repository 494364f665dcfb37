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
    static final String FROM_RELATIONS =
            """
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE nspname !~ '^pg_' AND nspname <> 'information_schema'
                AND NOT EXISTS (SELECT FROM pg_depend
                    WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
            """;

    private static final String TABLES =
            """
            SELECT c.oid, nspname || '.' || relname, format('%I.%I', nspname, relname),
                (SELECT string_agg(quote_ident(attname), ', ' ORDER BY attnum) FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped),
                relpersistence = 'p',
                relreplident = 'f' OR pg_get_replica_identity_index(c.oid) IS NOT NULL
            """
                    + FROM_RELATIONS
                    + "AND relkind = 'r' ORDER BY 2";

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
