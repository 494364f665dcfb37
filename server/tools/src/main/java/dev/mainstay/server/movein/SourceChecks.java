package dev.mainstay.server.movein;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/// Finds what a trial of the schema does not show: settings and privileges that replication needs,
/// data that it does not carry, and behaviour that differs on the target. It only reads.
final class SourceChecks {
    /// One slot carries the changes, and one more is needed while a table is copied.
    private static final int SLOTS_NEEDED = 2;

    /// Each table and sequence, with what the user lacks to move it.
    private static final String PRIVILEGES =
            """
            SELECT CASE relkind WHEN 'S' THEN 'sequence' ELSE 'table' END, nspname || '.' || relname,
                CASE WHEN relkind = 'r' AND NOT pg_has_role(relowner, 'usage')
                        THEN 'must own it, to publish it'
                    WHEN NOT (has_table_privilege(c.oid, 'select')
                            AND has_schema_privilege(n.oid, 'usage'))
                        THEN 'needs SELECT on it, and USAGE on its schema'
                    WHEN row_security_active(c.oid) THEN 'needs BYPASSRLS, to read all its rows' END
            """
                    + SourceTable.FROM_RELATIONS
                    + "AND relkind IN ('r', 'S') ORDER BY 2";

    /// The generated columns that call a function of the user's, which may have been replaced.
    private static final String GENERATED_BY_USER =
            """
            SELECT DISTINCT format('%s.%I', adrelid::regclass, attname)
            FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum),
                regexp_matches(adbin::text, ':(?:op)?funcid (\\d+)', 'g') called
            WHERE attgenerated <> '' AND called[1]::oid >= 16384 AND NOT EXISTS (SELECT FROM pg_depend
                WHERE classid = 'pg_proc'::regclass AND objid = called[1]::oid AND deptype = 'e')
            ORDER BY 1
            """;

    private final SqlConnection source;
    private final Findings findings;

    SourceChecks(SqlConnection source, Findings findings) {
        this.source = source;
        this.findings = findings;
    }

    /// Checks everything, before a move begins.
    void checkAll(List<SourceTable> tables) {
        checkServer();
        checkOtherClients();
        checkPrivileges();
        checkTablePrivileges(tables);
        new ValueChecks(source, tables, findings).run();
        checkRows(tables);
        checkObjects(tables);
        new MissingCalls(source, findings).run();
        checkGeneratedColumns();
    }

    private void checkServer() {
        if (source.isTrue("SELECT pg_is_in_recovery()")) {
            findings.error("source", "is a standby: name the primary");
        }
        if (!source.value("SHOW wal_level").equals("logical")) {
            findings.error("wal_level", "must be logical: set it, and restart the source");
        }
        checkRoom("max_replication_slots", "pg_replication_slots");
        checkRoom("max_wal_senders", "pg_stat_replication");
        if (SourceAccess.isReadOnly(source)) {
            findings.error(
                    "database " + source.address().database(),
                    "has default_transaction_read_only set, as a finished move leaves it: reset"
                            + " it to move the database again");
        }
    }

    /// Finds the clients that a move would disturb, or that would hold it up.
    private void checkOtherClients() {
        if (source.value("SHOW synchronous_standby_names").contains("*")) {
            findings.error(
                    "synchronous_standby_names",
                    "has *, so the target would count as a synchronous standby: name the standbys");
        }
        for (var slot :
                source.column(
                        "SELECT slot_name FROM pg_replication_slots"
                                + " WHERE database = current_database() AND NOT temporary")) {
            findings.warning(
                    "replication slot " + slot,
                    "not copied, and its consumer cannot connect to the source after the cut-over");
        }
        for (var name :
                source.column(
                        "SELECT gid FROM pg_prepared_xacts WHERE prepared < now() - interval '1"
                                + " min'")) {
            findings.warning("prepared transaction " + name, "the copy waits until it ends");
        }
    }

    private void checkRoom(String setting, String view) {
        var free = "SELECT current_setting('%s')::int - count(*) FROM %s".formatted(setting, view);
        if (Integer.parseInt(source.value(free)) < SLOTS_NEEDED) {
            findings.error(setting, "must leave " + SLOTS_NEEDED + " free: raise it");
        }
    }

    private void checkPrivileges() {
        var user = user();
        try {
            source.address().connect(true).close();
        } catch (MoveInFailure | SQLException e) {
            findings.error(user, "cannot replicate: " + e.getMessage());
        }
        if (!source.isTrue(
                "SELECT pg_has_role(datdba, 'usage') AND pg_has_role('pg_signal_backend', 'usage')"
                        + " FROM pg_database WHERE datname = current_database()")) {
            findings.error(
                    user, "must own the database and be in pg_signal_backend, to stop the writes");
        }
        if (!source.isTrue("SELECT has_database_privilege(current_database(), 'create')")) {
            findings.error(user, "needs CREATE on the database, to create publications");
        }
        try {
            SourceAccess.connect(source.address()).close();
        } catch (MoveInFailure e) {
            findings.error(
                    user,
                    "must be able to connect to another database, postgres or template1, to close"
                            + " the source: "
                            + e.reason());
        }
    }

    private void checkTablePrivileges(List<SourceTable> tables) {
        var user = user();
        var moved = tables.stream().map(SourceTable::name).collect(Collectors.toSet());
        for (var row : source.rows(PRIVILEGES)) {
            if (!row.get(2).isEmpty()
                    && (row.get(0).equals("sequence") || moved.contains(row.get(1)))) {
                findings.error(row.get(0) + " " + row.get(1), user + " " + row.get(2));
            }
        }
    }

    private String user() {
        return "role " + source.value("SELECT current_user");
    }

    /// Checks for rows that would not arrive. The source's clients can write such rows at any time,
    /// so the cut-over checks again.
    void checkRows(List<SourceTable> tables) {
        for (var table : tables) {
            if (!table.isLogged()) {
                checkUnlogged(table);
            } else if (!table.hasIdentity()) {
                checkInsertOnly(table);
            }
        }
        var largeObjects = source.value("SELECT count(*) FROM pg_largeobject_metadata");
        if (!largeObjects.equals("0")) {
            findings.error(
                    "large objects",
                    "logical replication does not carry them, and the database has "
                            + largeObjects
                            + ": move it with pg_dump, or store them as bytea");
        }
    }

    private void checkUnlogged(SourceTable table) {
        if (source.isTrue("SELECT EXISTS (SELECT FROM " + table.sql() + ")")) {
            findings.error(
                    of(table),
                    "is unlogged, so its rows are not replicated: ALTER TABLE %s SET LOGGED"
                            .formatted(table.sql()));
        } else {
            findings.note(of(table), "is unlogged, and must stay empty until the cut-over");
        }
    }

    private void checkInsertOnly(SourceTable table) {
        if (source.isTrue(
                "SELECT pg_stat_get_tuples_updated(%d) + pg_stat_get_tuples_deleted(%d) > 0"
                        .formatted(table.oid(), table.oid()))) {
            findings.error(
                    of(table),
                    ("has had updates or deletes, which are not replicated without a replica"
                                    + " identity: ALTER TABLE %s REPLICA IDENTITY FULL")
                            .formatted(table.sql()));
        } else {
            findings.note(
                    of(table),
                    "has no replica identity, and must get only inserts until the cut-over");
        }
    }

    private void checkObjects(List<SourceTable> tables) {
        var moved = tables.stream().map(table -> Long.toString(table.oid())).toList();
        for (var row :
                source.rows(
                        "SELECT tgrelid, pg_describe_object(tableoid, oid, 0) FROM pg_trigger"
                                + " WHERE tgenabled IN ('A', 'R') ORDER BY 2")) {
            if (moved.contains(row.getFirst())) {
                findings.error(
                        row.get(1),
                        "is enabled ALWAYS or REPLICA, so it would fire for the copied rows");
            }
        }
        var views = "SELECT nspname || '.' || relname " + SourceTable.FROM_RELATIONS;
        for (var name : source.column(views + "AND relkind = 'm' AND relispopulated ORDER BY 1")) {
            findings.note(
                    "materialized view " + name, "is refreshed before the cut-over, not copied");
        }
        for (var name :
                source.column(
                        "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
                                + " WHERE datname = current_database() ORDER BY 1")) {
            findings.warning("subscription " + name, "not copied: disable it before the cut-over");
        }
    }

    private void checkGeneratedColumns() {
        for (var name : source.column(GENERATED_BY_USER)) {
            findings.warning(
                    "column " + name,
                    "is computed anew. If its function has changed since a row was written, update"
                            + " that row first, or the cut-over will refuse the table");
        }
    }

    private static String of(SourceTable table) {
        return "table " + table.name();
    }
}
