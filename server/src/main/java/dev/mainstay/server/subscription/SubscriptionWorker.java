package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.SubscriptionSession;
import dev.mainstay.sql.subscription.SubscriptionStore.Errors;
import java.nio.BufferUnderflowException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs one version of a subscription on a thread of its own, until it is stopped. Each attempt
/// reads the stored position, checks the publisher's slot, copies the tables that need it, and
/// applies the stream. An error ends the attempt, and the next one begins after a pause.
final class SubscriptionWorker {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionWorker.class);
    private static final long EPOCH_MILLIS = 946_684_800_000L;
    private static final long FIRST_PAUSE_MILLIS = 50;

    /// A failure that may pass by itself is reported from this attempt on.
    private static final int ATTEMPTS_UNREPORTED = 5;

    /// The stream runs this many times as long as a failed copy took, before the copy is retried.
    private static final int STREAM_FACTOR = 4;

    private static final int ERROR_LENGTH_MAX = 4_000;

    private final Sessions sessions;
    private final Subscription subscription;
    private final Thread thread;
    private final CountDownLatch stop = new CountDownLatch(1);

    // Volatile, both: written by the worker's thread, and closed by the thread that stops it.
    private volatile @Nullable SubscriptionSession session;
    private volatile @Nullable PublisherConnection publisher;

    /// The attempts that have failed since the subscription last worked.
    private int failures;

    private String lastReported = "";

    /// See [ApplyLoop#failedBatchLsn].
    private long barrierLsn;

    SubscriptionWorker(Sessions sessions, Subscription subscription) {
        this.sessions = sessions;
        this.subscription = subscription;
        thread = Thread.ofPlatform().daemon().name("subscription").unstarted(this::run);
    }

    static long micros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - EPOCH_MILLIS);
    }

    static SqlException stopped() {
        return new SqlException(
                SqlState.ADMIN_SHUTDOWN,
                "terminating logical replication worker due to administrator command");
    }

    Subscription subscription() {
        return subscription;
    }

    void start() {
        thread.start();
    }

    /// Waits for the thread to end, and returns whether it has.
    boolean awaitEnd(Duration patience) {
        try {
            return thread.join(patience);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Tells the worker to stop. It may miss that while it begins a wait, so the caller repeats it.
    void stop() {
        disconnectForGood();
        var open = session;
        if (open != null) {
            open.terminate();
        }
    }

    private void disconnectForGood() {
        stop.countDown();
        disconnect();
    }

    private void disconnect() {
        var open = publisher;
        if (open != null) {
            open.close();
        }
    }

    private boolean isStopped() {
        return stop.getCount() == 0;
    }

    private void run() {
        LOG.info("the worker of {} has started", subscription);
        try (var opened =
                new SubscriptionSession(
                        sessions,
                        subscription,
                        this::disconnectForGood,
                        notice ->
                                LOG.atLevel(
                                                notice.severity() == Notice.Severity.WARNING
                                                        ? Level.WARN
                                                        : Level.DEBUG)
                                        .log("{}: {}", subscription, notice.body().getMessage()))) {
            session = opened;
            while (!stop.await(attempt(opened), TimeUnit.MILLISECONDS)) {
                LOG.debug("the worker of {} tries again", subscription);
            }
        } catch (SqlException | InterruptedException e) {
            LOG.debug("the worker of {} is started again later", subscription, e);
        } catch (RuntimeException e) {
            // The store closes under a running worker when the node stops.
            if (!isStopped()) {
                LOG.warn("the worker of {} has failed, and is started again", subscription, e);
            }
        }
    }

    /// Returns the pause before the next attempt, in milliseconds.
    private long attempt(SubscriptionSession local) throws InterruptedException {
        ApplyLoop loop = null;
        try {
            local.start();
            long position = connect().checkSlot(local.position());
            if (position != local.position()) {
                local.commit(position);
            }
            long begun = System.nanoTime();
            boolean isComplete = copyTables(local);
            long now = System.nanoTime();
            long retryAt =
                    now
                            + Math.max(
                                    STREAM_FACTOR * (now - begun),
                                    TimeUnit.MILLISECONDS.toNanos(retryMillis()));
            try (var receiver =
                    new ChangeReceiver(
                            Objects.requireNonNull(publisher),
                            local,
                            sessions.setting("wal_receiver_timeout"))) {
                loop = new ApplyLoop(subscription, local, receiver, barrierLsn);
                receiver.start();
                loop.run(
                        () -> !isStopped() && (isComplete || System.nanoTime() - retryAt < 0),
                        () -> noteWorking(local, isComplete));
            }
            return 0;
        } catch (SqlException e) {
            return fail(local, e, loop == null ? 0 : loop.failedBatchLsn());
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            LOG.debug("{} has received a malformed message", subscription, e);
            return fail(local, PgOutputReader.violation(e.toString()), 0);
        } finally {
            disconnect();
        }
    }

    private PublisherConnection connect() {
        disconnect();
        var opened = new PublisherConnection(subscription);
        publisher = opened;
        if (isStopped()) {
            throw stopped();
        }
        return opened;
    }

    /// Returns false if a table has failed. The stream then runs without that table for a while.
    private boolean copyTables(SubscriptionSession local) {
        boolean isComplete = true;
        for (var table : local.tablesToCopy().entrySet()) {
            var name = table.getValue();
            local.status().setCopiedTable(table.getKey());
            try {
                new TableCopy(Objects.requireNonNull(publisher), name).run(table.getKey(), local);
                LOG.info("{} has copied the table {}.{}", subscription, name.schema(), name.name());
                noteWorking(local, isComplete && failures > 0);
            } catch (SqlException e) {
                if (isTransient(e) || isStopped()) {
                    throw e;
                }
                isComplete = false;
                report(local, e, 0, 1);
                local.start();
                connect();
            } finally {
                local.status().setCopiedTable(0);
            }
        }
        return isComplete;
    }

    private void noteWorking(SubscriptionSession local, boolean isComplete) {
        failures = 0;
        if (isComplete) {
            lastReported = "";
            local.changeErrors(
                    old -> new Errors(old.applyCount(), old.syncCount(), old.resetMicros(), "", 0));
        }
    }

    /// Whether an error says nothing about the data: a lost connection, a conflict, a deadlock, a
    /// change of leader, a cancel request, or a lack of memory or disk space.
    private static boolean isTransient(SqlException error) {
        var code = error.state().code();
        return error.state() != SqlState.PROTOCOL_VIOLATION
                && Stream.of("08", "40", "53", "57").anyMatch(code::startsWith);
    }

    /// Handles the error of an attempt, and returns the pause before the next.
    private long fail(SubscriptionSession local, SqlException error, long failedBatchLsn) {
        disconnect();
        local.rollback();
        if (isStopped()) {
            return 0;
        }
        if (failedBatchLsn != 0 && !isTransient(error)) {
            barrierLsn = failedBatchLsn;
            return FIRST_PAUSE_MILLIS;
        }
        failures++;
        if (!isTransient(error)) {
            report(local, error, 1, 0);
            return retryMillis();
        }
        LOG.debug("an attempt of {} has failed: {}", subscription, error.getMessage());
        if (failures >= ATTEMPTS_UNREPORTED) {
            report(local, error, 0, 0);
        }
        return Math.min(retryMillis(), FIRST_PAUSE_MILLIS << Math.min(failures, 20));
    }

    private long retryMillis() {
        return sessions.setting("wal_retrieve_retry_interval");
    }

    /// Writes an error to the journal and to the store, and obeys `disable_on_error`.
    private void report(
            SubscriptionSession local, SqlException error, int applyErrors, int syncErrors) {
        var text = describe(error);
        long now = micros();
        local.changeErrors(old ->
                new Errors(
                        old.applyCount() + applyErrors,
                        old.syncCount() + syncErrors,
                        old.resetMicros(),
                        text,
                        old.isFailing() ? old.sinceMicros() : now));
        if (!text.equals(lastReported)) {
            LOG.warn("{} fails: {}", subscription, text);
            lastReported = text;
        }
        if (subscription.options().disablesOnError() && !isTransient(error)) {
            local.disable();
            LOG.warn("{} has been disabled because of an error", subscription);
            disconnectForGood();
            throw stopped();
        }
    }

    private static String describe(SqlException error) {
        var fields = error.fields();
        return cut("", error.getMessage())
                + cut("\nDETAIL:  ", fields.detail())
                + cut("\nHINT:  ", fields.hint())
                + cut("\nCONTEXT:  ", fields.where());
    }

    private static String cut(String label, @Nullable String text) {
        return text == null
                ? ""
                : label + text.substring(0, Math.min(text.length(), ERROR_LENGTH_MAX));
    }
}
