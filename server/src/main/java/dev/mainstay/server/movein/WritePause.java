package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Stops the writes on the source. They begin again when the pause is closed or the process is
/// interrupted, unless [#makePermanent] was called.
///
/// The database becomes read-only by default, and its sessions are ended, so that clients notice. A
/// client can override that default. So the snapshot's transaction also locks all tables.
final class WritePause implements AutoCloseable {
    static final String READ_ONLY = "default_transaction_read_only";

    private static final String QUERY_CANCELED = "57014";
    private static final String END_SESSIONS =
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname ="
                + " current_database() AND backend_type = 'client backend' AND application_name <> "
                    + literal(SqlConnection.APPLICATION_NAME);

    private final SqlConnection source;
    private final SqlConnection snapshot;
    private final Consumer<String> out;
    private final Thread onExit = new Thread(this::undo, "move-in-resume");

    /// Both guarded by this.
    private boolean mustResume;

    private boolean isOver;

    WritePause(SqlConnection source, Consumer<String> out) {
        this.source = source;
        this.out = out;
        snapshot = new SqlConnection(source.address());
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    static boolean isReadOnly(SqlConnection source) {
        return !source.databaseSetting(READ_ONLY).isEmpty();
    }

    /// Stops the writes, and takes a snapshot that has all of them.
    void begin(List<SourceTable> tables, Duration limit) {
        snapshot.execute("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        synchronized (this) {
            requireNotOver();
            mustResume = true;
            source.execute(alter(source, "on"));
        }
        source.execute(END_SESSIONS);
        if (!tables.isEmpty()) {
            lock(tables, limit);
        }
        snapshot.execute("SET LOCAL statement_timeout = 0; SELECT 1");
    }

    private void lock(List<SourceTable> tables, Duration limit) {
        var names = tables.stream().map(SourceTable::sql).collect(Collectors.joining(", "));
        snapshot.execute("SET LOCAL statement_timeout = " + limit.toSeconds() * 1_000);
        try {
            snapshot.execute("LOCK TABLE " + names + " IN SHARE MODE");
        } catch (MoveInFailure e) {
            throw e.sqlState().equals(QUERY_CANCELED)
                    ? new MoveInFailure(
                            "a table of the source stayed locked for too long, as by a prepared"
                                    + " transaction or a VACUUM: run the command again")
                    : e;
        }
    }

    /// Returns the session that reads the source as the pause found it.
    SqlConnection snapshot() {
        return snapshot;
    }

    /// Keeps the source read-only from now on. The target may take writes only after this call.
    synchronized void makePermanent() {
        requireNotOver();
        mustResume = false;
    }

    private void requireNotOver() {
        if (isOver) {
            throw new MoveInFailure("interrupted");
        }
    }

    /// Lets the source take writes again. Sessions that began meanwhile are read-only, and are
    /// ended.
    static void resume(SqlConnection source, Consumer<String> out) {
        source.execute(alter(source, "DEFAULT"));
        source.execute(END_SESSIONS);
        out.accept("The source takes writes again.");
    }

    private static String alter(SqlConnection source, String value) {
        return "ALTER DATABASE %s SET %s TO %s"
                .formatted(identifier(source.address().database()), READ_ONLY, value);
    }

    private synchronized void undo() {
        isOver = true;
        if (mustResume) {
            mustResume = false;
            try (var session = new SqlConnection(source.address())) {
                resume(session, out);
            } catch (MoveInFailure e) {
                out.accept(
                        "The source may still be read-only; run the command again. "
                                + e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        undo();
        try (snapshot) {
            // The release of the locks must not let a waiting writer through.
            source.execute(END_SESSIONS + " AND wait_event_type = 'Lock'");
        } finally {
            removeHook();
        }
    }

    private void removeHook() {
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException _) {
            // The process is exiting, and the hook has nothing left to do.
        }
    }
}
