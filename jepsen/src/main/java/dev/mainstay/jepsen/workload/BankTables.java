package dev.mainstay.jepsen.workload;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The SQL of [BankWorkload]. Immutable.
final class BankTables {

    private final String accounts;
    private final String ledger;

    BankTables(WorkloadTarget site) {
        // A hash keeps the table names short, however long the run's prefix is.
        var run = Integer.toHexString(site.prefix().hashCode());
        this.accounts = "torture_accounts_" + run;
        this.ledger = "torture_ledger_" + run;
    }

    /// A requested transfer.
    record Order(long id, int from, int to, long amount) {

        Object tree(@Nullable Long fromVersion, @Nullable Long toVersion) {
            return ReplyEvents.tree(id, (long) from, (long) to, amount, fromVersion, toVersion);
        }
    }

    /// Creates the tables. Safe to repeat after an attempt with an unknown outcome.
    boolean create(Connection connection, int size, long opening) throws SQLException {
        drop(connection);
        try (var statement = connection.createStatement()) {
            statement.execute(
                    ("create table %s (id int primary key, balance bigint not null check (balance"
                                    + " >= 0), version bigint not null)")
                            .formatted(accounts));
            statement.execute(
                    ("create table %s (id bigint primary key, source int references %2$s, target"
                                    + " int references %2$s, amount bigint, source_version bigint,"
                                    + " target_version bigint)")
                            .formatted(ledger, accounts));
            statement.execute(
                    "insert into %s select id, %d, 0 from generate_series(0, %d) id"
                            .formatted(accounts, opening, size - 1));
        }
        return true;
    }

    boolean drop(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute("drop table if exists %s, %s".formatted(ledger, accounts));
        }
        return true;
    }

    boolean areThere(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("select to_regclass('%s')".formatted(accounts))) {
            return rows.next() && rows.getString(1) != null;
        }
    }

    /// Executes a transfer, and returns its history value with both new versions.
    ///
    /// @param locksFirst true to lock the rows and compute the new balances in the client
    Object transfer(Connection connection, Order order, boolean locksFirst) throws SQLException {
        long fromVersion;
        long toVersion;
        if (locksFirst) {
            var rows = locked(connection, order);
            fromVersion = set(connection, order.from(), rows, -order.amount());
            toVersion = set(connection, order.to(), rows, order.amount());
        } else {
            fromVersion = add(connection, order.from(), -order.amount());
            toVersion = add(connection, order.to(), order.amount());
        }
        var insert = "insert into %s values (?, ?, ?, ?, ?, ?)".formatted(ledger);
        try (var statement = connection.prepareStatement(insert)) {
            bind(statement, order.id(), order.from(), order.to(), order.amount());
            statement.setLong(5, fromVersion);
            statement.setLong(6, toVersion);
            expectOne(statement.executeUpdate());
        }
        return order.tree(fromVersion, toVersion);
    }

    private record Account(int id, long balance, long version) {}

    private List<Account> locked(Connection connection, Order order) throws SQLException {
        var select =
                "select id, balance, version from %s where id in (?, ?) order by id for update"
                        .formatted(accounts);
        try (var statement = connection.prepareStatement(select)) {
            bind(statement, order.from(), order.to());
            try (var rows = statement.executeQuery()) {
                List<Account> found = new ArrayList<>();
                while (rows.next()) {
                    found.add(new Account(rows.getInt(1), rows.getLong(2), rows.getLong(3)));
                }
                return found;
            }
        }
    }

    private long set(Connection connection, int id, List<Account> rows, long amount)
            throws SQLException {
        var row = rows.stream().filter(account -> account.id() == id).findFirst().orElseThrow();
        var update = "update %s set balance = ?, version = ? where id = ?".formatted(accounts);
        try (var statement = connection.prepareStatement(update)) {
            bind(statement, row.balance() + amount, row.version() + 1, id);
            expectOne(statement.executeUpdate());
        }
        return row.version() + 1;
    }

    private long add(Connection connection, int id, long amount) throws SQLException {
        var update =
                ("update %s set balance = balance + ?, version = version + 1 where id = ?"
                                + " returning version")
                        .formatted(accounts);
        try (var statement = connection.prepareStatement(update)) {
            bind(statement, amount, id);
            try (var rows = statement.executeQuery()) {
                expectOne(rows.next() ? 1 : 0);
                return rows.getLong(1);
            }
        }
    }

    private static void bind(PreparedStatement statement, long... values) throws SQLException {
        for (var i = 0; i < values.length; i++) {
            statement.setLong(i + 1, values[i]);
        }
    }

    private static void expectOne(int rows) {
        if (rows != 1) {
            throw new IllegalStateException("a statement changed %d rows, not one".formatted(rows));
        }
    }

    /// All accounts as one statement saw them.
    ///
    /// @param isStandby whether the node said that it does not lead
    record Seen(List<Long> balances, List<Long> versions, boolean isStandby) {}

    Seen read(Connection connection) throws SQLException {
        var select =
                ("select balance, version, current_setting('transaction_read_only') from %s order"
                                + " by id")
                        .formatted(accounts);
        try (var statement = connection.prepareStatement(select);
                var rows = statement.executeQuery()) {
            List<Long> balances = new ArrayList<>();
            List<Long> versions = new ArrayList<>();
            var isStandby = false;
            while (rows.next()) {
                balances.add(rows.getLong(1));
                versions.add(rows.getLong(2));
                isStandby |= "on".equals(rows.getString(3));
            }
            return new Seen(List.copyOf(balances), List.copyOf(versions), isStandby);
        }
    }

    List<Object> ledger(Connection connection) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery("select * from " + ledger)) {
            List<Object> all = new ArrayList<>();
            while (rows.next()) {
                all.add(row(rows));
            }
            return List.copyOf(all);
        }
    }

    private static Object row(ResultSet rows) throws SQLException {
        var values = new ArrayList<Long>();
        for (var column : IntStream.rangeClosed(1, 6).toArray()) {
            values.add(rows.getLong(column));
        }
        return List.copyOf(values);
    }
}
