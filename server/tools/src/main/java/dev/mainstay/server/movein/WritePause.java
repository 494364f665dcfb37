package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Stops the writes on the source. They begin again when the pause is closed or the process is
/// interrupted, unless [#makePermanent] was called.
///
/// The database refuses new sessions ([SourceAccess]), and all others but ours are ended. After
/// that nothing can change a row, a sequence or a definition, so the pause needs neither locks nor
/// a snapshot.
final class WritePause implements AutoCloseable {
    static final String RESUMED = "The source takes writes again.";

    private static final Duration POLL = Duration.ofMillis(10);

    /// How long the source may take to restart, before it is left closed.
    private static final Duration REOPEN_MAX = Duration.ofSeconds(10);

    /// The other sessions, and whether we may end each. Autovacuum has no user, and a WAL sender
    /// that streams a slot does not write. `backend_type` is hidden from ordinary roles.
    private static final String SESSIONS =
            """
            (SELECT pid, usename,
                    current_setting('is_superuser')::bool OR rolsuper IS NOT TRUE AS can_end
                FROM pg_stat_activity LEFT JOIN pg_roles r ON r.oid = usesysid
                WHERE datname = current_database() AND usesysid IS NOT NULL
                    AND pid <> pg_backend_pid()
                    AND pid NOT IN (SELECT pid FROM pg_stat_replication
                        JOIN pg_replication_slots ON active_pid = pid WHERE NOT temporary)) sessions
            """;

    /// The sessions that are logging in. They may have been admitted before the database was
    /// closed, and hold this lock until `pg_stat_activity` shows them.
    private static final String LOGINS =
            """
            SELECT format('the process %s is still logging in', pid) FROM pg_locks
            WHERE locktype = 'object' AND classid = 'pg_database'::regclass
                AND mode = 'RowExclusiveLock'
                AND objid = (SELECT oid FROM pg_database WHERE datname = current_database())
            """;

    private static final String PREPARED =
            """
            SELECT format('the prepared transaction %L is open: commit it or roll it back', gid)
            FROM pg_prepared_xacts WHERE database = current_database()
            """;

    private static final String SUPERUSERS =
            "SELECT format('only a superuser can end the session %s of %I: close it', pid, usename)"
                    + " FROM "
                    + SESSIONS
                    + " WHERE NOT can_end";

    private final SqlConnection source;
    private final Consumer<String> out;
    private final Thread onExit = new Thread(this::undo, "move-in-resume");

    /// All guarded by this. The session is opened ahead, while the server has room for it.
    private final SourceAccess access;

    private boolean mustResume;
    private boolean isOver;

    WritePause(SqlConnection source, Consumer<String> out) {
        this.source = source;
        this.out = out;
        access = SourceAccess.connect(source.address());
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /// Waits for the prepared transactions and sessions that a pause could not end, so that the
    /// application is not disturbed in vain.
    static void awaitObstacles(SqlConnection source, Duration limit) {
        var query = PREPARED + " UNION ALL " + SUPERUSERS;
        var left = new ArrayList<>(source.column(query));
        Deadline.in(limit)
                .awaitUninterruptibly(
                        POLL,
                        () -> {
                            left.retainAll(source.column(query));
                            return left.isEmpty();
                        });
        requireNone(left);
    }

    /// Stops the writes, and returns when the last writer is gone.
    void begin(Deadline deadline) {
        synchronized (this) {
            requireNotOver();
            mustResume = true;
            access.closeDatabase();
        }
        var logins = new ArrayList<>(source.column(LOGINS));
        var left = new ArrayList<String>();
        deadline.awaitUninterruptibly(
                POLL,
                () -> {
                    logins.retainAll(source.column(LOGINS));
                    left.clear();
                    left.addAll(logins);
                    left.addAll(endSessions(source));
                    return left.isEmpty();
                });
        requireNone(left);
        // Its client was promised that it can commit, and the target would never get its rows.
        requireNone(source.column(PREPARED));
        // In older minor releases, a closed database refuses parallel workers.
        source.execute("SET max_parallel_workers_per_gather = 0");
    }

    /// Tells the other sessions to end, and describes each that is still there.
    private static List<String> endSessions(SqlConnection source) {
        return source.column(
                "SELECT format('the session %s of %I has not ended', pid, usename),"
                        + " CASE WHEN can_end THEN pg_terminate_backend(pid) END FROM "
                        + SESSIONS);
    }

    private static void requireNone(List<String> obstacles) {
        var findings = new Findings();
        obstacles.forEach(obstacle -> findings.error("source", obstacle));
        findings.requireNoErrors(
                "the cut-over was not made. Remove the cause, and run the command again:");
    }

    /// Keeps the source closed from now on. The target may take writes only after this call.
    synchronized void makePermanent() {
        requireNotOver();
        mustResume = false;
    }

    private void requireNotOver() {
        if (isOver) {
            throw new MoveInFailure("interrupted");
        }
    }

    /// Lets a source that is open but read-only take writes again. Its sessions would stay
    /// read-only, and are ended.
    static void resumeIfReadOnly(SqlConnection source, Consumer<String> out) {
        if (SourceAccess.isReadOnly(source)) {
            source.execute(
                    "ALTER DATABASE %s RESET %s"
                            .formatted(
                                    identifier(source.address().database()),
                                    SourceAccess.READ_ONLY));
            endSessions(source);
            out.accept(RESUMED);
        }
    }

    private synchronized void undo() {
        isOver = true;
        if (mustResume) {
            mustResume = false;
            try {
                reopen();
                out.accept(RESUMED);
            } catch (MoveInFailure e) {
                out.accept(
                        "%s%nThe source may still be closed. %s"
                                .formatted(
                                        e.getMessage(), SourceAccess.howToOpen(source.address())));
            }
        }
        access.close();
    }

    private void reopen() {
        try {
            access.openDatabase();
            return;
        } catch (MoveInFailure _) {
            // The session may be broken, so new ones try it.
        }
        var deadline = Deadline.in(REOPEN_MAX);
        while (true) {
            try (var again = SourceAccess.connect(source.address())) {
                again.openDatabase();
                return;
            } catch (MoveInFailure e) {
                if (!deadline.park(Duration.ofMillis(200))) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        undo();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException _) {
            // The process is exiting, and the hook has nothing left to do.
        }
    }
}
