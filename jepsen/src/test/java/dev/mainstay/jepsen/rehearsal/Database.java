package dev.mainstay.jepsen.rehearsal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/// A database of Mainstay or PostgreSQL, as the superuser reaches it. Each call has its own
/// connection.
///
/// @param address a JDBC URL without its scheme, and with at least one parameter
record Database(String address) {

    Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://"
                        + address
                        + "&user=postgres&connectTimeout=2&loginTimeout=30&socketTimeout=300");
    }

    /// Runs the statements in one transaction, unless there is only one.
    List<String> run(String sql, Object... parameters) throws SQLException {
        try (var connection = connect()) {
            return run(connection, sql, parameters);
        }
    }

    /// Returns the query's only row, or else a text that says why there is none.
    String peek(String sql) {
        try {
            return String.join("\n", run(sql));
        } catch (SQLException e) {
            return e.getSQLState() + " " + e.getMessage();
        }
    }

    /// Returns the rows of the first result, each with `|` between its columns.
    static List<String> run(Connection connection, String sql, Object... parameters)
            throws SQLException {
        var rows = new ArrayList<String>();
        try (var statement = connection.prepareStatement(sql)) {
            for (var i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            if (!statement.execute()) {
                return rows;
            }
            var result = statement.getResultSet();
            while (result.next()) {
                var row = new StringJoiner("|");
                for (var column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    row.add(result.getString(column));
                }
                rows.add(row.toString());
            }
        }
        return rows;
    }

    /// Returns a file of `resources/rehearsal`.
    static String script(String name) {
        try (var file = Database.class.getResourceAsStream("/rehearsal/" + name)) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
