package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// The two tables in which each [GroupWriter] owns a group of rows: one for the groups' heads, and
/// one for their other rows. The checker's `GroupWrites` describes the rows.
record GroupTables(String heads, String items) {

    static final int GROUPS = 3;

    /// The rows of all groups at one position of the log.
    record Seen(long lsn, List<List<Long>> rows) {}

    static GroupTables of(WorkloadTarget site, String workload) {
        return new GroupTables(
                SqlText.name(site, workload + "_heads"), SqlText.name(site, workload + "_items"));
    }

    void create(WorkloadTarget site) throws InterruptedException {
        var columns = "grp int, id int, value bigint, txn bigint, primary key (grp, id)";
        SqlText.define(
                site,
                items,
                "drop table if exists %s, %s".formatted(heads, items),
                "create table %s (%s)".formatted(heads, columns),
                "create table %s (%s, unique (grp, value))".formatted(items, columns),
                "insert into %s select g, 0, 0, 0 from generate_series(0, %d) g"
                        .formatted(heads, GROUPS - 1));
    }

    /// Reads both tables in one statement, ordered by group and id.
    Seen read(Connection connection) throws SQLException {
        var select =
                """
                select (ha.snapshot_lsn() - '0/0')::bigint, grp, id, value, txn
                from (table %s union all table %s) as whole order by grp, id
                """
                        .formatted(heads, items);
        var lsn = 0L;
        var rows = new ArrayList<List<Long>>();
        for (var found : SqlText.rows(connection, select)) {
            lsn = Objects.requireNonNull(found.getFirst());
            rows.add(found.stream().skip(1).map(Objects::requireNonNull).toList());
        }
        return new Seen(lsn, rows);
    }
}
