package dev.mainstay.server.movein;

import dev.mainstay.sql.setting.ServerVersion;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PreferQueryMode;
import org.postgresql.util.PSQLException;

/// A session on the source or the target, in which no setting of a role or database changes what a
/// statement does or how a value is printed. One thread uses it at a time.
final class SqlConnection implements AutoCloseable {
    static final String APPLICATION_NAME = "mainstay move-in";

    /// PostgreSQL takes the `ha.*` settings as placeholders.
    private static final String SETTINGS =
            """
            SET ha.route = leader; SET ha.read_mode = strict; SET ha.max_snapshot_age = 0;
            SET default_transaction_read_only = off;
            SET default_transaction_isolation = 'read committed'; SET synchronous_commit = on;
            SET statement_timeout = 0; SET lock_timeout = 0; SET idle_session_timeout = 0;
            SET idle_in_transaction_session_timeout = 0; SET row_security = off;
            SET search_path = ''; SET standard_conforming_strings = on;
            SET quote_all_identifiers = off;
            SET DateStyle = 'ISO, MDY'; SET IntervalStyle = postgres; SET TimeZone = 'UTC';
            SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C';
            SELECT set_config('transaction_timeout', '0', false)
            WHERE current_setting('transaction_timeout', true) IS NOT NULL
            """;

    private final ServerAddress address;
    private @Nullable Connection connection;

    /// Connects at the first statement.
    SqlConnection(ServerAddress address) {
        this.address = address;
    }

    ServerAddress address() {
        return address;
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Runs one or more statements. Several are one transaction, unless they say otherwise.
    void execute(String sql) {
        try (var statement = statement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    /// Runs statements within the open transaction, and returns their error or null. They are
    /// undone if they fail.
    @Nullable MoveInFailure attempt(String sql, boolean isKept) {
        var undo = "ROLLBACK TO step; RELEASE step";
        execute("SAVEPOINT step");
        try {
            execute(sql + "\n; " + (isKept ? "RELEASE step" : undo));
            return null;
        } catch (MoveInFailure e) {
            if (e.isTransient()) {
                throw e;
            }
            execute(undo);
            return e;
        }
    }

    /// Reads the target's catalogs with the columns of PostgreSQL 18, within the open transaction.
    <T> T inShape18(Supplier<T> reader) {
        execute("SAVEPOINT shape; SET LOCAL " + ServerVersion.SETTING + " = 18");
        var result = reader.get();
        execute("ROLLBACK TO shape; RELEASE shape");
        return result;
    }

    /// Returns the rows of a query as text. NULL is the empty text.
    List<List<String>> rows(String sql) {
        try (var statement = statement();
                var result = statement.executeQuery(sql)) {
            var rows = new ArrayList<List<String>>();
            int width = result.getMetaData().getColumnCount();
            while (result.next()) {
                var row = new ArrayList<String>();
                for (int column = 1; column <= width; column++) {
                    row.add(Objects.requireNonNullElse(result.getString(column), ""));
                }
                rows.add(row);
            }
            return rows;
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    List<String> column(String sql) {
        return rows(sql).stream().map(List::getFirst).toList();
    }

    /// Returns the first value of a query, or the empty text if it has no row.
    String value(String sql) {
        var values = column(sql);
        return values.isEmpty() ? "" : values.getFirst();
    }

    boolean isTrue(String sql) {
        return value(sql).equals("t");
    }

    int majorVersion() {
        return Integer.parseInt(value("SHOW server_version_num")) / 10_000;
    }

    /// Returns the value that ALTER DATABASE … SET has given a setting, or the empty text.
    String databaseSetting(String name) {
        var settings =
                column(
                        "SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database d ON"
                            + " d.oid = setdatabase WHERE datname = current_database() AND setrole"
                            + " = 0");
        return settings.stream()
                .filter(setting -> setting.startsWith(name + "="))
                .map(setting -> setting.substring(name.length() + 1))
                .findAny()
                .orElse("");
    }

    /// Fails every later statement whose answer takes longer than this. Zero lifts the limit.
    void limitWaits(Duration limit) {
        try {
            open().setNetworkTimeout(Runnable::run, (int) Math.min(limit.toMillis(), 1 << 30));
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    private Statement statement() throws SQLException {
        var statement = open().createStatement();
        statement.setEscapeProcessing(false);
        return statement;
    }

    private Connection open() throws SQLException {
        if (connection == null) {
            connection = address.connect(false);
            // Only the server can tell where the statements of a function's body end.
            connection
                    .unwrap(BaseConnection.class)
                    .getQueryExecutor()
                    .setPreferQueryMode(PreferQueryMode.SIMPLE);
            execute(SETTINGS);
        }
        return Objects.requireNonNull(connection);
    }

    /// Translates an error. Its detail and context are left out, because they may quote a password.
    private MoveInFailure failure(SQLException e) {
        var sent = e instanceof PSQLException known ? known.getServerErrorMessage() : null;
        return new MoveInFailure(
                address.side(),
                Objects.requireNonNullElse(e.getSQLState(), ""),
                String.valueOf(sent == null ? e.getMessage() : sent.getMessage()));
    }

    /// Ends the session and its transaction. A later statement connects again.
    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException _) {
            // The server ends the session of a broken connection by itself.
        } finally {
            connection = null;
        }
    }
}
