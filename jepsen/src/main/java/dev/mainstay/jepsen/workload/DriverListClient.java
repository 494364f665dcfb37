package dev.mainstay.jepsen.workload;

import dev.mainstay.jepsen.workload.DriverLink.Mode;
import dev.mainstay.jepsen.workload.ListSteps.Step;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/// Keeps lists in rows, through Mainstay's JDBC driver.
record DriverListClient(DriverLink link, String table) implements ListClient {

    DriverListClient(Driver driver, WorkloadTarget site, String table) {
        this(
                new DriverLink(
                        driver, site, "options=-c%20default_transaction_isolation%3Dserializable"),
                table);
    }

    @Override
    public Object transact(Body body) throws InterruptedException {
        return link.run(Mode.TRANSACTION, connection -> body.in(new Rows(connection, table)));
    }

    @Override
    public List<Long> appendReturning(Step step) throws InterruptedException {
        var upsert =
                "insert into "
                        + table
                        + " as t values (?, array[?]) on conflict (k)"
                        + " do update set v = t.v || excluded.v returning v";
        return link.run(
                Mode.AUTOCOMMIT,
                connection -> {
                    try (var statement = connection.prepareStatement(upsert)) {
                        statement.setLong(1, step.key());
                        statement.setLong(2, step.element());
                        return query(statement);
                    }
                });
    }

    private static List<Long> query(PreparedStatement statement) throws SQLException {
        try (var rows = statement.executeQuery()) {
            return rows.next() ? List.of((Long[]) rows.getArray(1).getArray()) : List.of();
        }
    }

    @Override
    public void close() {
        link.close();
    }

    private record Rows(Connection connection, String table) implements Lists {

        @Override
        public List<Long> read(long key) throws SQLException {
            try (var statement =
                    connection.prepareStatement("select v from %s where k = ?".formatted(table))) {
                statement.setLong(1, key);
                return query(statement);
            }
        }

        @Override
        public void write(long key, List<Long> list) throws SQLException {
            var upsert =
                    "insert into %s values (?, ?) on conflict (k) do update set v = excluded.v"
                            .formatted(table);
            try (var statement = connection.prepareStatement(upsert)) {
                statement.setLong(1, key);
                statement.setArray(2, connection.createArrayOf("int8", list.toArray(Long[]::new)));
                statement.executeUpdate();
            }
        }
    }
}
