package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The SQL of [SqlReadsWorkload]: keys, and one row that counts all writes. Immutable.
final class ReadsTables {

    private final WorkloadTarget site;
    private final String count;
    private final String keys;

    ReadsTables(WorkloadTarget site) {
        this.site = site;
        count = SqlText.name(site, "count");
        keys = SqlText.name(site, "keys");
    }

    void create() throws InterruptedException {
        SqlText.define(
                site,
                keys,
                dropping(),
                "create table %s (id int primary key, n bigint not null)".formatted(count),
                "create table %s (k bigint primary key, v bigint not null, n bigint not null)"
                        .formatted(keys),
                "insert into %s values (0, 0)".formatted(count));
    }

    void drop() throws InterruptedException {
        SqlText.atLeader(site, dropping());
    }

    private String dropping() {
        return "drop table if exists %s, %s".formatted(count, keys);
    }

    /// Writes a key, and returns the write's sequence number.
    long put(Connection connection, long key, long value) throws SQLException {
        long n = number(connection, "update %s set n = n + 1 returning n".formatted(count));
        var upsert =
                ("insert into %s values (?, ?, ?) on conflict (k)"
                                + " do update set v = excluded.v, n = excluded.n")
                        .formatted(keys);
        SqlText.change(connection, upsert, key, value, n);
        return n;
    }

    /// All keys as one statement saw them.
    ///
    /// @param count the number of writes in that state
    /// @param rows `[key, value, sequence number of its write]`
    record Seen(long lsn, long count, List<Object> rows) {}

    Seen read(Connection connection) throws SQLException {
        var select =
                ("select (ha.snapshot_lsn() - '0/0')::bigint, c.n, k.k, k.v, k.n"
                                + " from %s c left join %s k on true")
                        .formatted(count, keys);
        var found = SqlText.rows(connection, select);
        List<Object> rows = new ArrayList<>();
        for (var row : found) {
            if (row.get(2) != null) {
                rows.add(ReplyEvents.tree("k" + row.get(2), row.get(3), row.get(4)));
            }
        }
        return new Seen(known(found.getFirst().get(0)), known(found.getFirst().get(1)), rows);
    }

    /// Returns the LSN of the session's last commit.
    static long committedLsn(Connection connection) throws SQLException {
        return number(
                connection,
                "select (current_setting('ha.last_commit_lsn')::pg_lsn - '0/0')::bigint");
    }

    /// Returns the node's staleness in milliseconds, or -1 if it has no proven bound.
    static long staleness(Connection connection) throws SQLException {
        return number(
                connection,
                "select coalesce(extract(epoch from ha.staleness()) * 1000, -1)::bigint");
    }

    private static long number(Connection connection, String text) throws SQLException {
        return known(SqlText.rows(connection, text).getFirst().getFirst());
    }

    private static long known(@Nullable Long number) {
        return Objects.requireNonNull(number);
    }
}
