package dev.mainstay.server.pgwire;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.util.PSQLException;

/// Sessions by JDBC, for tests that compare short answers.
public final class Clients {

    private Clients() {}

    public static Connection connect(PgPort server) throws SQLException {
        return connect(server, "postgres");
    }

    public static Connection connect(PgPort server, String user) throws SQLException {
        var source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {server.port()});
        source.setUser(user);
        source.setDatabaseName("postgres");
        return source.getConnection();
    }

    /// Returns the first value of the result, or the error with its code.
    public static String answer(Connection session, String sql) throws SQLException {
        try (var statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            var rows = statement.getResultSet();
            return rows.next() ? String.valueOf(rows.getString(1)) : "no row";
        } catch (PSQLException e) {
            var message = Objects.requireNonNull(e.getServerErrorMessage());
            return message.getSQLState() + " " + message.getMessage();
        }
    }
}
