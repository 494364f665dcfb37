package dev.mainstay.jepsen.workload;

import dev.mainstay.client.Sql;
import dev.mainstay.client.SqlRow;
import dev.mainstay.client.SqlStateException;
import dev.mainstay.client.SqlTransaction;
import dev.mainstay.jepsen.workload.ListSteps.Step;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Keeps the lists with even numbers in rows and the others in keys, through the SDK's SQL over
/// gRPC. A transaction that changed only its rows or only its keys would show as a cycle or a loss.
///
/// @param prefix the prefix of the keys
record GrpcListClient(Sql sql, String table, String prefix) implements ListClient {

    GrpcListClient(WorkloadTarget site, String table) {
        this(site.database().sql(), table, site.prefix() + "sql-grpc/");
    }

    @Override
    public boolean isRow(long key) {
        return key % 2 == 0;
    }

    @Override
    public Object transact(Body body) throws InterruptedException {
        try {
            return sql.inTransaction(transaction -> body.in(new RowsAndKeys(transaction)));
        } catch (SqlStateException e) {
            throw failure(e);
        } catch (SQLException e) {
            throw new AssertionError("these lists do not use JDBC", e);
        }
    }

    @Override
    public List<Long> appendReturning(Step step) throws InterruptedException {
        try {
            return parse(
                    sql.query(
                                    upsert("t.v || excluded.v returning v"),
                                    step.key(),
                                    List.of(step.element()))
                            .single());
        } catch (SqlStateException e) {
            throw failure(e);
        }
    }

    private String upsert(String newList) {
        return "insert into %s as t values ($1, $2) on conflict (k) do update set v = %s"
                .formatted(table, newList);
    }

    private static SqlFailure failure(SqlStateException e) {
        var failed = FailedCalls.ofSql(new SQLException(e.getMessage(), e.sqlState(), e), false);
        return new SqlFailure(e.isMaybeCommitted() ? failed.maybeDone() : failed);
    }

    private static List<Long> parse(SqlRow row) {
        return parse(Objects.requireNonNull(row.text(0)));
    }

    /// Parses an array's `{1,2}` or a key's `[1, 2]`.
    private static List<Long> parse(String text) {
        return Arrays.stream(text.substring(1, text.length() - 1).split(", ?", -1))
                .map(Long::valueOf)
                .toList();
    }

    private final class RowsAndKeys implements Lists {

        private final SqlTransaction transaction;

        RowsAndKeys(SqlTransaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public List<Long> read(long key) throws InterruptedException {
            var select = "select v from %s where k = $1".formatted(table);
            var list =
                    isRow(key)
                            ? transaction.query(select, key).first().map(GrpcListClient::parse)
                            : transaction
                                    .get(prefix + key)
                                    .map(entry -> parse(entry.value().text()));
            return list.orElse(List.of());
        }

        @Override
        public void write(long key, List<Long> list) throws InterruptedException {
            if (isRow(key)) {
                var _ = transaction.execute(upsert("excluded.v"), key, list);
            } else {
                transaction.put(prefix + key, list.toString());
            }
        }
    }
}
