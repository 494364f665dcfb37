package dev.mainstay.server.subscription;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.support.LsnText;
import dev.mainstay.support.Threads;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyDual;
import org.postgresql.copy.CopyOut;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.util.PSQLException;

/// A replication connection to a subscription's publisher, like PostgreSQL's `libpqwalreceiver.c`.
/// Used by one thread at a time, unless a method says otherwise.
///
/// A failure that the publisher may get over by itself, such as a restart, has the state
/// [SqlState#CONNECTION_FAILURE].
final class PublisherConnection implements AutoCloseable {
    private static final int OLDEST_VERSION = 15;

    /// The limit for a query that waits for nothing on the publisher.
    private static final int ANSWER_MILLIS = 30_000;

    /// Under these settings, values are read back exactly, and a copy is neither cut off by a
    /// timeout nor silently filtered by a policy.
    private static final List<String> SETTINGS =
            List.of(
                    "search_path = ''",
                    "IntervalStyle = postgres",
                    "extra_float_digits = 3",
                    "TimeZone = 'UTC'",
                    "statement_timeout = 0",
                    "lock_timeout = 0",
                    "idle_in_transaction_session_timeout = 0",
                    "row_security = off");

    /// PostgreSQL has this setting since version 17, and Mainstay although it reports 15.
    private static final String NO_TRANSACTION_TIMEOUT =
            "SELECT set_config('transaction_timeout', '0', false)"
                    + " WHERE current_setting('transaction_timeout', true) IS NOT NULL";

    /// Mainstay lists the generated columns that it sends only in the catalogs of version 18.
    private static final String NEWER_CATALOGS =
            "SELECT pg_catalog.set_config(name, '18', false) FROM pg_catalog.pg_settings WHERE name"
                    + " = 'ha.postgres_version'";

    /// Has `money` printed as it is read here. A currency without two decimal places keeps its
    /// form, because an amount of 100 yen would otherwise arrive as 1.00.
    private static final String PLAIN_MONEY =
            "SELECT set_config('lc_monetary', 'C', false) WHERE scale(0::money::numeric) = 2";

    /// The SQLSTATEs and classes of failures that pass without anybody's help.
    private static final List<String> TRANSIENT = List.of("08", "25", "40", "53", "57", "55006");

    private final Subscription subscription;
    private final Connection connection;
    private final PGConnection driver;
    private final int version;
    private final int processId;

    /// Volatile: the connection's thread puts a new object here for each wait for an answer or a
    /// row.
    private volatile @Nullable Object currentWait;

    /// Connects. Fails with a message that begins with `what`.
    PublisherConnection(Subscription subscription, String what) {
        this.subscription = subscription;
        try {
            connection = SourceConnector.open(subscription, true, _ -> {});
        } catch (SqlException e) {
            throw new SqlException(e.state(), what + ": " + e.getMessage(), e.fields());
        }
        try {
            driver = connection.unwrap(PGConnection.class);
            connection.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            version =
                    query(NEWER_CATALOGS).isEmpty()
                            ? connection.getMetaData().getDatabaseMajorVersion()
                            : 18;
            if (version < OLDEST_VERSION) {
                throw new SQLException(
                        "the publisher runs PostgreSQL %d, and must run %d or newer"
                                .formatted(version, OLDEST_VERSION));
            }
            for (var setting : SETTINGS) {
                query("SET " + setting);
            }
            // A pooler gives the driver a process id of its own.
            processId = Integer.parseInt(query("SELECT pg_backend_pid()").getFirst().getFirst());
            query(PLAIN_MONEY);
            query(NO_TRANSACTION_TIMEOUT);
            connection.setNetworkTimeout(Runnable::run, 0);
        } catch (SQLException e) {
            abort(connection);
            throw failure(what, e);
        }
    }

    PublisherConnection(Subscription subscription) {
        this(subscription, "could not connect to the publisher");
    }

    /// Identifies the running wait for the publisher, if there is one. Any thread.
    @Nullable Object currentWait() {
        return currentWait;
    }

    /// Asks on a new connection whether the publisher still works on this connection's command. Any
    /// thread.
    boolean isBeingServed() {
        var query =
"""
SELECT 1 FROM pg_catalog.pg_stat_activity
WHERE coalesce(wait_event, '') NOT IN ('ClientRead', 'ClientWrite') AND pid =
""";
        var failures = new ArrayList<SQLException>();
        try (var other = SourceConnector.open(subscription, false, failures::add);
                var statement = other.createStatement()) {
            other.setNetworkTimeout(Runnable::run, ANSWER_MILLIS);
            return statement.executeQuery(query + processId).next();
        } catch (SQLException | SqlException _) {
            // A publisher that has no connection left is alive.
            return failures.stream().anyMatch(failure -> "53300".equals(failure.getSQLState()));
        }
    }

    /// Returns whether a copy takes the generated columns that a publication lists. Before version
    /// 18 a publication lists them without sending them, and a mirror computes them itself.
    boolean copiesGeneratedColumns() {
        return version >= 18 && !subscription.options().isMirror();
    }

    String systemId() {
        var row = query("could not identify the publisher", "IDENTIFY_SYSTEM").getFirst();
        return Objects.requireNonNull(row.getFirst());
    }

    static String identifier(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /// Quotes a string for SQL, whatever `standard_conforming_strings` says.
    static String literal(String text) {
        return "E'" + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    static long lsn(@Nullable String text) {
        return text == null ? 0 : LogSequenceNumber.valueOf(text).asLong();
    }

    /// Returns the names of the subscription's publications, as a list for IN.
    String publications() {
        return subscription.publications().stream()
                .map(PublisherConnection::literal)
                .collect(Collectors.joining(", "));
    }

    private String slot() {
        return Objects.requireNonNull(subscription.slot());
    }

    Publishers.Published describe() {
        var what = "could not receive list of replicated tables from the publisher";
        var missing = new ArrayList<>(subscription.publications());
        query(what, "SELECT pubname FROM pg_catalog.pg_publication")
                .forEach(row -> missing.remove(row.getFirst()));
        var tables =
                query(
                                what,
                                "SELECT DISTINCT schemaname, tablename FROM"
                                        + " pg_catalog.pg_publication_tables WHERE pubname IN ("
                                        + publications()
                                        + ") ORDER BY 1, 2")
                        .stream()
                        .map(row ->
                                new Publishers.TableName(
                                        Objects.requireNonNull(row.get(0)),
                                        Objects.requireNonNull(row.get(1))))
                        .toList();
        return new Publishers.Published(tables, missing);
    }

    /// Creates a slot, and returns its consistent point.
    ///
    /// @param isForCopy whether the slot is temporary, and gives its snapshot to the open
    ///   transaction
    long createSlot(String name, boolean isForCopy) {
        var command =
                "CREATE_REPLICATION_SLOT %s %sLOGICAL pgoutput (SNAPSHOT '%s'%s)"
                        .formatted(
                                identifier(name),
                                isForCopy ? "TEMPORARY " : "",
                                isForCopy ? "use" : "nothing",
                                !isForCopy && subscription.newer().isFailover()
                                        ? ", FAILOVER"
                                        : "");
        return lsn(
                query("could not create replication slot \"" + name + "\"", command)
                        .getFirst()
                        .get(1));
    }

    void alterSlot() {
        query(
                "could not alter replication slot \"" + slot() + "\"",
                "ALTER_REPLICATION_SLOT %s (FAILOVER %s)"
                        .formatted(identifier(slot()), subscription.newer().isFailover()));
    }

    boolean republishes() {
        return !query(
                        "could not receive list of replicated tables from the publisher",
                        "SELECT 1 FROM pg_catalog.pg_publication p,"
                                + " pg_catalog.pg_get_publication_tables(p.pubname) t,"
                                + " pg_catalog.pg_subscription_rel s WHERE s.srrelid = t.relid AND"
                                + " p.pubname IN ("
                                + publications()
                                + ") LIMIT 1")
                .isEmpty();
    }

    void dropSlot(String name) {
        query(
                "could not drop replication slot \"" + name + "\" on publisher",
                "DROP_REPLICATION_SLOT " + identifier(name) + " WAIT");
    }

    /// Checks that the slot has every change from `position` on. A publisher would silently begin
    /// at the slot's own position instead. Returns the position at which to begin.
    ///
    /// @param position 0 to accept the slot's position
    long checkSlot(long position) {
        var what = "could not read replication slot \"" + slot() + "\" on the publisher";
        var rows =
                query(
                        what,
                        "SELECT confirmed_flush_lsn, wal_status FROM"
                                + " pg_catalog.pg_replication_slots WHERE slot_name = "
                                + literal(slot()));
        if (rows.isEmpty()) {
            throw unusableSlot("does not exist on the publisher");
        }
        long confirmed = lsn(rows.getFirst().get(0));
        if (confirmed == 0 || "lost".equals(rows.getFirst().get(1))) {
            throw unusableSlot("is lost, or is no logical slot");
        }
        if (position != 0 && confirmed > position) {
            throw unusableSlot(
                    "is at %s, but the subscription has the changes only up to %s"
                            .formatted(LsnText.of(confirmed), LsnText.of(position)));
        }
        long end = lsn(query(what, "IDENTIFY_SYSTEM").getFirst().get(2));
        if (end < position) {
            throw behind(end, position);
        }
        return position == 0 ? confirmed : position;
    }

    /// Returns the error for a server that lacks changes which are applied here. A standby may yet
    /// catch up.
    static SqlException behind(long end, long position) {
        return new SqlException(
                SqlState.CONNECTION_FAILURE,
                "the publisher is at %s, but the subscription has applied changes up to %s"
                        .formatted(LsnText.of(end), LsnText.of(position)));
    }

    private SqlException unusableSlot(String why) {
        return SqlErrors.wrongState("replication slot \"" + slot() + "\" " + why)
                .withHint(
                        "Changes may be missing. Drop the subscription, empty its tables, and"
                                + " create it again.");
    }

    CopyDual startReplication(long position) {
        var options = subscription.options();
        var names =
                subscription.publications().stream()
                        .map(PublisherConnection::identifier)
                        .collect(Collectors.joining(","));
        var command =
                "START_REPLICATION SLOT %s LOGICAL %s (proto_version %s, publication_names '%s'%s%s)"
                        .formatted(
                                identifier(slot()),
                                LsnText.of(position),
                                options.isStreaming() ? "'2', streaming 'on'" : "'1'",
                                names.replace("'", "''"),
                                options.isBinary() ? ", binary 'true'" : "",
                                subscription.newer().isLocalOnly() ? ", origin 'none'" : "");
        try {
            return driver.getCopyAPI().copyDual(command);
        } catch (SQLException e) {
            throw failure("could not start WAL streaming", e);
        }
    }

    CopyOut copyOut(String what, String command) {
        currentWait = new Object();
        try {
            return driver.getCopyAPI().copyOut(command);
        } catch (SQLException e) {
            throw failure(what, e);
        } finally {
            currentWait = null;
        }
    }

    /// Returns the next row of a copy, or null at its end.
    byte @Nullable [] readRow(CopyOut rows) throws SQLException {
        currentWait = new Object();
        try {
            return rows.readFromCopy();
        } finally {
            currentWait = null;
        }
    }

    /// Limits each wait for the publisher; 0 for no limit.
    void setTimeout(long millis) {
        try {
            connection.setNetworkTimeout(Runnable::run, (int) millis);
        } catch (SQLException e) {
            throw failure("could not start WAL streaming", e);
        }
    }

    /// Runs a command, and returns its rows as text.
    ///
    /// @param what the beginning of the message of a failure
    List<List<@Nullable String>> query(String what, String command) {
        try {
            return query(command);
        } catch (SQLException e) {
            throw failure(what, e);
        }
    }

    private List<List<@Nullable String>> query(String command) throws SQLException {
        var rows = new ArrayList<List<@Nullable String>>();
        currentWait = new Object();
        try (var statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            if (statement.execute(command)) {
                var result = statement.getResultSet();
                while (result.next()) {
                    var row = new ArrayList<@Nullable String>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        row.add(result.getString(i));
                    }
                    rows.add(row);
                }
            }
        } finally {
            currentWait = null;
        }
        return rows;
    }

    static SqlException failure(String what, SQLException cause) {
        var code = Objects.requireNonNullElse(cause.getSQLState(), "");
        boolean isAnswer = cause instanceof PSQLException e && e.getServerErrorMessage() != null;
        boolean isTransient = !isAnswer || TRANSIENT.stream().anyMatch(code::startsWith);
        return new SqlException(
                isTransient ? SqlState.CONNECTION_FAILURE : SqlState.PROTOCOL_VIOLATION,
                what + ": " + cause.getMessage());
    }

    /// Closes the socket, and so ends every wait on it. Does not block. Any thread.
    @Override
    public void close() {
        if (currentWait == null) {
            abort(connection);
            return;
        }
        // A publisher that waits for a lock or for other transactions does not notice a closed
        // socket.
        var cancel = Threads.virtual("publisher").start(this::cancel);
        Threads.virtual("publisher")
                .start(() -> {
                    Uninterruptibles.joinUninterruptibly(cancel, Duration.ofSeconds(1));
                    abort(connection);
                });
    }

    private void cancel() {
        try {
            driver.cancelQuery();
        } catch (SQLException _) {
            // The publisher is gone, and its command with it.
        }
    }

    private static void abort(Connection connection) {
        try {
            connection.abort(Threads.virtual("publisher"));
        } catch (SQLException _) {
            // The connection is closed already.
        }
    }
}
