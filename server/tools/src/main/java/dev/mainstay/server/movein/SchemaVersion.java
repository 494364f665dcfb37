package dev.mainstay.server.movein;

/// Tells whether the source's schema has changed between two moments, in one query of its catalogs.
/// The cut-over compares the schema with pg_dump, which is too slow for the pause and cannot
/// connect in it. Temporary objects, TRUNCATE and VACUUM leave the version alone.
final class SchemaVersion {
    private static final String QUERY =
            """
            WITH spaces AS (SELECT oid, xmin FROM pg_namespace WHERE nspname !~ '^pg_'),
                tables AS (SELECT oid, relname, relnamespace, relowner, relacl, relpersistence,
                        relreplident, relrowsecurity, relforcerowsecurity, relispartition, reloptions
                    FROM pg_class WHERE relnamespace IN (SELECT oid FROM spaces)),
                parts (owner, xmin) AS (TABLE spaces
                    UNION ALL SELECT pronamespace, xmin FROM pg_proc
                    UNION ALL SELECT typnamespace, xmin FROM pg_type
                    UNION ALL SELECT connamespace, xmin FROM pg_constraint
                    UNION ALL SELECT typnamespace, e.xmin
                        FROM pg_enum e JOIN pg_type t ON t.oid = enumtypid
                    UNION ALL SELECT attrelid, xmin FROM pg_attribute
                    UNION ALL SELECT adrelid, xmin FROM pg_attrdef
                    UNION ALL SELECT tgrelid, xmin FROM pg_trigger
                    UNION ALL SELECT polrelid, xmin FROM pg_policy
                    UNION ALL SELECT ev_class, xmin FROM pg_rewrite
                    UNION ALL SELECT seqrelid, xmin FROM pg_sequence
                    UNION ALL SELECT inhrelid, xmin FROM pg_inherits
                    UNION ALL SELECT oprnamespace, xmin FROM pg_operator
                    UNION ALL SELECT collnamespace, xmin FROM pg_collation
                    UNION ALL SELECT cfgnamespace, xmin FROM pg_ts_config
                    UNION ALL SELECT dictnamespace, xmin FROM pg_ts_dict),
                others (xmin) AS (SELECT xmin FROM pg_default_acl
                    UNION ALL SELECT xmin FROM pg_event_trigger
                    UNION ALL SELECT xmin FROM pg_cast
                    UNION ALL SELECT xmin FROM pg_extension
                    UNION ALL SELECT xmin FROM pg_language
                    UNION ALL SELECT xmin FROM pg_ts_config_map
                    UNION ALL SELECT xmin FROM pg_publication
                    UNION ALL SELECT xmin FROM pg_publication_rel
                    UNION ALL SELECT xmin FROM pg_publication_namespace
                    UNION ALL SELECT xmin FROM pg_proc WHERE oid < 16384 AND proacl IS NOT NULL)
            SELECT sum(hashtextextended(part, 0)) FROM (SELECT tables::text FROM tables
                UNION ALL SELECT others::text FROM others
                UNION ALL SELECT concat(oid, relacl) FROM pg_class WHERE oid < 16384
                UNION ALL SELECT parts::text FROM parts
                    WHERE owner IN (SELECT oid FROM spaces UNION SELECT oid FROM tables)) a (part)
            """;

    private SchemaVersion() {}

    static String of(SqlConnection source) {
        return source.value(QUERY);
    }
}
