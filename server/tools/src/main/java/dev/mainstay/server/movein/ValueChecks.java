package dev.mainstay.server.movein;

import java.util.HashMap;
import java.util.List;
import java.util.Set;

/// Finds the values that the target would read, hash or compare otherwise than the source does:
/// those that depend on the encoding, on a locale or on an oid. It only reads.
final class ValueChecks {
    /// The start of a query with `containing`: the types that match the condition `%s`, and all
    /// domains, arrays and row types that contain such a type.
    private static final String CONTAINING =
            """
            WITH RECURSIVE parts (whole, part) AS (
                    SELECT oid, unnest(ARRAY[typbasetype, typelem]) FROM pg_type
                    UNION ALL SELECT reltype, atttypid
                        FROM pg_attribute JOIN pg_class c ON c.oid = attrelid),
                containing (type) AS (SELECT oid FROM pg_type WHERE %s
                    UNION SELECT whole FROM parts JOIN containing ON type = part)
            """;

    /// The hash partitions, at any level, whose key matches the condition `%s`. The second column
    /// lists the columns and expressions of the key.
    private static final String HASH_PARTITIONS =
            """
            SELECT c.oid, concat_ws(', ', pg_get_expr(partexprs, partrelid),
                (SELECT string_agg(quote_ident(attname), ', ') FROM pg_attribute
                    WHERE attrelid = partrelid AND attnum = ANY (partattrs)))
            FROM pg_class c, pg_partition_ancestors(c.oid), pg_partitioned_table
            WHERE relispartition AND partrelid = relid AND partstrat = 'h' AND (%s)
            """;

    private static final String ENUM_KEY =
            """
            EXISTS (SELECT FROM pg_opclass
                WHERE oid = ANY (partclass) AND opcintype = 'anyenum'::regtype)
            OR EXISTS (SELECT FROM pg_attribute JOIN containing ON type = atttypid
                WHERE attrelid = partrelid AND attnum = ANY (partattrs))
            """;

    /// Whether a key can hold text, as an array, a row or a range also can.
    private static final String TEXT_KEY =
            """
            EXISTS (SELECT FROM pg_opclass o JOIN pg_type t ON t.oid = opcintype
                WHERE o.oid = ANY (partclass) AND typname <> 'bytea' AND typcategory <> 'N'
                    AND (typlen < 0 OR typcollation <> 0))
            """;

    private final SqlConnection source;
    private final List<SourceTable> tables;
    private final Findings findings;

    ValueChecks(SqlConnection source, List<SourceTable> tables, Findings findings) {
        this.source = source;
        this.tables = tables;
        this.findings = findings;
    }

    void run() {
        checkEncoding();
        checkLocale();
        checkMoney();
        var query = CONTAINING.formatted("typtype = 'e'") + HASH_PARTITIONS.formatted(ENUM_KEY);
        for (var table : movedAmong(query)) {
            findings.error(
                    table,
                    "is a hash partition by an enum, whose values have other hashes on the target:"
                            + " move the database with pg_dump --load-via-partition-root");
        }
    }

    private void checkEncoding() {
        var name = source.value("SHOW server_encoding");
        if (name.equals("UTF8")) {
            return;
        }
        if (name.equals("SQL_ASCII")) {
            findings.warning(
                    "encoding " + name, "tables must get only valid UTF-8 until the cut-over");
        } else {
            findings.note("encoding " + name, "text is converted to UTF8");
            checkHashKeys();
        }
        // Each byte of LATIN1 is a character of Unicode.
        if (!name.equals("LATIN1")) {
            tables.forEach(this::checkConversion);
        }
    }

    /// A text is hashed by its bytes, which the conversion changes unless the text is ASCII.
    private void checkHashKeys() {
        var keys = new HashMap<Long, String>();
        for (var row : source.rows(HASH_PARTITIONS.formatted(TEXT_KEY))) {
            keys.merge(Long.valueOf(row.get(0)), row.get(1), (one, other) -> one + ", " + other);
        }
        for (var table : tables) {
            var key = keys.get(table.oid());
            if (key == null) {
                continue;
            }
            if (hasRow(table, "ROW(" + key + ")::text COLLATE \"C\" ~ '[^\\x01-\\x7f]'")) {
                findings.error(
                        "table " + table.name(),
                        "is a hash partition with keys that are not ASCII, which have other hashes"
                                + " in UTF8: move the database with pg_dump"
                                + " --load-via-partition-root");
            } else {
                findings.warning(
                        "table " + table.name(),
                        "is a hash partition by text, and must get only ASCII keys until the"
                                + " cut-over");
            }
        }
    }

    private void checkConversion(SourceTable table) {
        try {
            var _ = hasRow(table, table.rowInUtf8() + " IS NULL");
        } catch (MoveInFailure e) {
            if (!Set.of("22021", "22P05").contains(e.sqlState())) {
                throw e;
            }
            findings.error(
                    "table " + table.name(),
                    "has text that cannot be converted to UTF8: " + e.reason());
        }
    }

    /// Returns false too if the user may not read the table, which [SourceChecks] reports.
    private boolean hasRow(SourceTable table, String condition) {
        try {
            return source.isTrue(
                    "SELECT EXISTS (SELECT FROM ONLY %s WHERE %s)"
                            .formatted(table.sql(), condition));
        } catch (MoveInFailure e) {
            if (!e.sqlState().equals("42501")) {
                throw e;
            }
            return false;
        }
    }

    private void checkLocale() {
        var locale = SourceLocale.of(source);
        if (!locale.isIcu() && !locale.sortsByCodePoints()) {
            findings.warning(
                    "collation " + locale.name(),
                    "the target has this locale, but not from the source's C library, so ORDER BY"
                            + " and < may differ");
        }
        var rules =
                "SELECT to_jsonb(d) ->> 'daticurules' FROM pg_database d"
                        + " WHERE datname = current_database()";
        if (!source.value(rules).isEmpty()) {
            findings.difference("ICU_RULES", "the target would sort without them");
        }
        var asciiCtype =
                "SELECT datctype IN ('C', 'POSIX') FROM pg_database WHERE datname ="
                        + " current_database()";
        if (locale.isAscii() != source.isTrue(asciiCtype)) {
            findings.difference(
                    "LC_CTYPE",
                    "on the target, text search and pg_trgm follow the builtin locale "
                            + locale.ctype()
                            + ", not the source's LC_CTYPE");
        }
    }

    /// An amount is stored as a number of its currency's smallest unit, and the target takes that
    /// unit for a cent. The checksums compare the stored numbers, and so would miss the difference.
    private void checkMoney() {
        source.execute("BEGIN; SET LOCAL lc_monetary TO DEFAULT");
        var sample = source.rows("SELECT 1000::money::text, scale(0::money::numeric)").getFirst();
        source.execute("ROLLBACK");
        if (sample.get(0).equals("$1,000.00")) {
            return;
        }
        var query =
                CONTAINING.formatted("oid = 'money'::regtype")
                        + "SELECT oid FROM pg_class JOIN containing ON type = reltype";
        for (var table : movedAmong(query)) {
            if (sample.get(1).equals("2")) {
                findings.warning(
                        table,
                        "has money, which the target reads and prints as $1,000.00, not as "
                                + sample.get(0));
            } else {
                findings.error(
                        table,
                        "has money with %s decimal places, and the target's has 2: store it as numeric"
                                .formatted(sample.get(1)));
            }
        }
    }

    /// Returns the moved tables whose oids a query returns, as the report names them.
    private List<String> movedAmong(String query) {
        var oids = Set.copyOf(source.column(query));
        return tables.stream()
                .filter(table -> oids.contains(Long.toString(table.oid())))
                .map(table -> "table " + table.name())
                .toList();
    }
}
