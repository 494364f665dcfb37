package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.subscription.SubscriptionSession;
import dev.mainstay.sql.subscription.SubscriptionStore.Errors;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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

    /// Whether the stored error is disproved once a copy begins, which may then take hours.
    private boolean isErrorOutdated = true;

    /// See [ApplyLoop#failedLsn].
    private long barrierLsn;

    SubscriptionWorker(Sessions sessions, Subscription subscription) {
        this.sessions = sessions;
        this.subscription = subscription;
        thread = SqlThreads.unstarted("subscription", this::run);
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
        try (var opened =
                new SubscriptionSession(
                        sessions, subscription, this::disconnectForGood, this::log)) {
            LOG.info("the worker of {} has started", subscription);
            session = opened;
            while (!stop.await(attempt(opened), TimeUnit.MILLISECONDS)) {
                LOG.debug("the worker of {} tries again", subscription);
            }
        } catch (SqlException e) {
            LOG.debug("the worker of {} is started again later: {}", subscription, e.getMessage());
        } catch (InterruptedException | RuntimeException | Error e) {
            // A node that stops interrupts a running worker.
            if (!isStopped()) {
                LOG.warn("the worker of {} has failed, and is started again", subscription, e);
            }
        }
    }

    /// Writes a trigger's warning to the journal.
    private void log(Notice notice) {
        LOG.atLevel(notice.severity() == Notice.Severity.WARNING ? Level.WARN : Level.DEBUG)
                .log("{}: {}", subscription, notice.body().getMessage());
    }

    /// Returns the pause before the next attempt, in milliseconds.
    private long attempt(SubscriptionSession local) throws InterruptedException {
        try (var _ =
                new PublisherWatchdog(() -> publisher, sessions.setting("wal_receiver_timeout"))) {
            local.start();
            if (subscription.options().stopsAt(local.position())) {
                clearError(local);
                local.disable();
                LOG.info("{} has reached its upto_lsn, and has been disabled", subscription);
                disconnectForGood();
                return 0;
            }
            long position = connect(local).checkSlot(local.position());
            if (position != local.position()) {
                local.commit(position);
            }
            long begun = System.nanoTime();
            boolean isComplete = copyTables(local);
            var copyTime = Duration.ofNanos(System.nanoTime() - begun);
            var retry =
                    Deadline.in(copyTime.multipliedBy(STREAM_FACTOR))
                            .later(Deadline.in(Duration.ofMillis(retryMillis())));
            return stream(local, () -> isComplete || !retry.hasPassed(), isComplete);
        } catch (SqlException e) {
            return fail(local, e);
        } catch (RuntimeException | Error e) {
            var error = SqlException.of(e);
            if (error.getCause() != null && !isStopped() && !describe(error).equals(lastReported)) {
                LOG.error("the worker of {} failed in a way that it should not", subscription, e);
            }
            return fail(local, error);
        } finally {
            disconnect();
        }
    }

    /// Applies the stream for as long as `goesOn` holds, and returns the pause that follows.
    private long stream(SubscriptionSession local, BooleanSupplier goesOn, boolean isComplete)
            throws InterruptedException {
        long timeout = sessions.setting("wal_receiver_timeout");
        try (var receiver = new ChangeReceiver(Objects.requireNonNull(publisher), local, timeout)) {
            var loop = new ApplyLoop(subscription, local, receiver, barrierLsn);
            receiver.start();
            try {
                loop.run(
                        () -> !isStopped() && goesOn.getAsBoolean(),
                        () -> noteWorking(local, isComplete));
            } catch (SqlException e) {
                barrierLsn = loop.failedLsn() == 0 ? barrierLsn : loop.failedLsn();
                if (!loop.hasLostBatch() || isTransient(e)) {
                    throw e;
                }
                local.rollback();
            }
        }
        return FIRST_PAUSE_MILLIS;
    }

    private PublisherConnection connect(SubscriptionSession local) {
        disconnect();
        var opened = new PublisherConnection(subscription.forConnection(sessions.currentCatalog()));
        publisher = opened;
        if (isStopped()) {
            throw stopped();
        }
        local.checkPublisher(opened.systemId());
        return opened;
    }

    /// Returns false if a table has failed. The stream then runs without that table for a while.
    private boolean copyTables(SubscriptionSession local) {
        boolean isComplete = true;
        for (var table : local.tablesToCopy().entrySet()) {
            var name = table.getValue();
            if (isErrorOutdated) {
                clearError(local);
            }
            local.status().setCopiedTable(table.getKey());
            try {
                new TableCopy(Objects.requireNonNull(publisher), name).run(table.getKey(), local);
                LOG.info("{} has copied the table {}.{}", subscription, name.schema(), name.name());
                failures = 0;
            } catch (SqlException e) {
                if (isTransient(e) || isStopped()) {
                    throw e;
                }
                isComplete = false;
                report(local, e, 0, 1);
                local.start();
                connect(local);
            } finally {
                local.status().setCopiedTable(0);
            }
        }
        return isComplete;
    }

    private void noteWorking(SubscriptionSession local, boolean isComplete) {
        failures = 0;
        if (isComplete) {
            clearError(local);
        }
    }

    private void clearError(SubscriptionSession local) {
        lastReported = "";
        isErrorOutdated = false;
        local.changeErrors(
                old -> new Errors(old.applyCount(), old.syncCount(), old.resetMicros(), "", 0));
    }

    /// Whether an error says nothing about the data: a lost connection, a conflict, a deadlock, a
    /// change of leader, a cancel request, or a lack of memory or disk space.
    private static boolean isTransient(SqlException error) {
        var code = error.state().code();
        return error.state() != SqlState.PROTOCOL_VIOLATION
                && Stream.of("08", "40", "53", "57", "72").anyMatch(code::startsWith);
    }

    /// Handles the error of an attempt, and returns the pause before the next.
    private long fail(SubscriptionSession local, SqlException error) {
        disconnect();
        local.rollback();
        if (isStopped()) {
            return 0;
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
        isErrorOutdated = error.state() == SqlState.CONNECTION_FAILURE;
        try {
            local.changeErrors(old ->
                    new Errors(
                            old.applyCount() + applyErrors,
                            old.syncCount() + syncErrors,
                            old.resetMicros(),
                            text,
                            old.isFailing() ? old.sinceMicros() : now));
        } catch (SqlException e) {
            // A full disk must not hide the error from the journal too.
            if (e.state() != SqlState.DISK_FULL) {
                throw e;
            }
        }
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
