package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.literal;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The slot and the subscription of a move, and the waiting for them.
final class Replication {
    private static final String NAME = "mainstay_move_in";
    private static final String ALTER = "ALTER SUBSCRIPTION " + NAME;
    private static final String OUR_SUBSCRIPTION =
            " FROM ha.subscriptions WHERE database = current_database() AND name = "
                    + literal(NAME);
    private static final String OUR_SLOT = " FROM pg_replication_slots WHERE slot_name = ";
    private static final String SLOT_IN_USE = "55006";
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration FAST_POLL = Duration.ofMillis(5);
    private static final Duration PROGRESS_EVERY = Duration.ofSeconds(2);

    /// An error that lasts this long is not explained by a restart or a failover.
    private static final Duration ERROR_LASTS_MAX = Duration.ofMinutes(1);

    private final SqlConnection source;
    private final SqlConnection target;
    private final Publications publications;
    private final Consumer<String> out;

    /// Slots have one namespace for all databases of the source.
    private final String slot;

    /// @param source may be a session in another database, if the slot is only to be dropped
    /// @param database the name of the source database
    Replication(SqlConnection source, String database, SqlConnection target, Consumer<String> out) {
        this.source = source;
        this.target = target;
        this.out = out;
        publications = new Publications(source);
        slot =
                NAME
                        + "_"
                        + source.value(
                                "SELECT oid FROM pg_database WHERE datname = " + literal(database));
    }

    private boolean isSubscribed() {
        return !subscriptionOid().isEmpty();
    }

    private String subscriptionOid() {
        return target.value(
                "SELECT s.oid FROM pg_subscription s JOIN pg_database d ON d.oid = subdbid"
                        + " WHERE datname = current_database() AND subname = "
                        + literal(NAME));
    }

    /// Creates whatever an earlier run has not created, and ends its [SubscriptionPause].
    void start(List<SourceTable> tables) {
        publications.checkIdentities();
        if (isSubscribed()) {
            // A pause comes only after the copy, which a restart of the worker would set back.
            if (target.isTrue("SELECT tables_to_copy = 0" + OUR_SUBSCRIPTION)) {
                resume(target);
            }
            return;
        }
        out.accept("Subscribing. This waits for the transactions that are open on the source.");
        publications.publish(tables);
        dropSlot();
        // A table's owner may be unable to write it, as under forced row level security.
        target.execute(
                "CREATE SUBSCRIPTION %s CONNECTION %s PUBLICATION %s WITH (slot_name = %s, mirror, run_as_owner)"
                        .formatted(
                                NAME,
                                literal(source.address().withPassword()),
                                Publications.NAMES,
                                literal(slot)));
    }

    /// Shows the progress until all tables are copied.
    void awaitCopy() {
        var tables = " FROM pg_subscription_rel WHERE srsubid = " + subscriptionOid();
        var counts = "SELECT count(*) FILTER (WHERE srsubstate IN ('s', 'r')), count(*)" + tables;
        await(
                () ->
                        target.isTrue(
                                "SELECT count(*) = 0"
                                        + tables
                                        + " AND srsubstate NOT IN ('s', 'r')"),
                () -> {
                    var row = target.rows(counts).getFirst();
                    out.accept(
                            "Copied %s of %s tables%s."
                                    .formatted(row.get(0), row.get(1), copying()));
                });
        out.accept("Copied all " + target.value("SELECT count(*)" + tables) + " tables.");
    }

    private String copying() {
        return String.join(
                "",
                target.column(
                        "SELECT format('; %s rows of %s', tuples_processed, relid::regclass)"
                                + " FROM pg_stat_progress_copy WHERE datname = current_database()"
                                + " AND command = 'COPY FROM'"));
    }

    /// Shows the lag until the target has everything that the source has committed by now.
    ///
    /// @return how long that took
    Duration catchUp() {
        long start = System.nanoTime();
        var lsn = mark();
        await(() -> hasApplied(lsn), this::showLag);
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Like [#catchUp()], but silent and as prompt as possible. Returns false if the deadline has
    /// passed.
    boolean catchUpBy(Deadline deadline) {
        var lsn = mark();
        return deadline.awaitUninterruptibly(FAST_POLL, () -> hasApplied(lsn));
    }

    /// Returns a position behind all commits so far. The commit of the message flushes the WAL up
    /// to there, asynchronous commits included, so the source can send all of it.
    private String mark() {
        return source.value("SELECT pg_logical_emit_message(true, " + literal(NAME) + ", '')");
    }

    private boolean hasApplied(String lsn) {
        return source.isTrue(
                "SELECT confirmed_flush_lsn >= " + literal(lsn) + OUR_SLOT + literal(slot));
    }

    private void showLag() {
        var lag =
                source.value(
                        "SELECT pg_size_pretty(pg_current_wal_lsn() - confirmed_flush_lsn)"
                                + OUR_SLOT
                                + literal(slot));
        out.accept("Lag: " + lag + " of the source's WAL.");
    }

    /// Waits through restarts and failovers of both sides.
    private void await(BooleanSupplier isDone, Runnable showProgress) {
        var nextProgress = Deadline.in(PROGRESS_EVERY);
        var errorDeadline = Deadline.in(ERROR_LASTS_MAX);
        var shownError = "";
        while (true) {
            var error = "";
            try {
                error = subscriptionError();
                if (isDone.getAsBoolean()) {
                    return;
                }
                if (nextProgress.hasPassed()) {
                    nextProgress = Deadline.in(PROGRESS_EVERY);
                    publications.checkIdentities();
                    showProgress.run();
                }
            } catch (MoveInFailure e) {
                if (!e.isTransient()) {
                    throw e;
                }
                error = String.valueOf(e.getMessage());
                source.close();
                target.close();
            }
            if (error.isEmpty()) {
                errorDeadline = Deadline.in(ERROR_LASTS_MAX);
            } else if (errorDeadline.hasPassed()) {
                throw new MoveInFailure(
                        error + "\nRemove the cause and run the command again, or add --abort.");
            } else if (!error.equals(shownError)) {
                out.accept("Retrying: " + error);
                shownError = error;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /// Returns why the subscription does not advance, or the empty text.
    private String subscriptionError() {
        if (!source.isTrue("SELECT wal_status <> 'lost'" + OUR_SLOT + literal(slot))) {
            throw new MoveInFailure(
                    "the source has lost the slot " + slot + ": add --abort, and begin again");
        }
        return target.value(
                "SELECT coalesce(error, CASE state WHEN 'disabled' THEN 'the subscription is"
                        + " disabled' END)"
                        + OUR_SUBSCRIPTION);
    }

    void disable() {
        target.execute(ALTER + " DISABLE");
    }

    /// Lets the target apply the commits before an LSN, after which it disables the subscription.
    void enableUpTo(String lsn) {
        target.execute(enabling(literal(lsn)));
    }

    static void resume(SqlConnection target) {
        target.execute(enabling("NONE"));
    }

    private static String enabling(String limit) {
        return ALTER + " SET (upto_lsn = " + limit + "); " + ALTER + " ENABLE";
    }

    boolean hasStoppedAt(String lsn) {
        return target.isTrue(
                "SELECT state = 'disabled' AND remote_lsn >= " + literal(lsn) + OUR_SUBSCRIPTION);
    }

    void awaitStopAt(String lsn) {
        await(() -> hasStoppedAt(lsn), this::showLag);
    }

    /// Returns all commits so far that the target has not confirmed, in their order, and leaves
    /// them in the slot. Returns null while the subscription's worker still uses the slot.
    @Nullable List<SourceSnapshot.Commit> waitingCommits() {
        if (source.isTrue("SELECT active" + OUR_SLOT + literal(slot))) {
            return null;
        }
        var _ = mark();
        var query =
                """
                SELECT xid, lsn FROM pg_logical_slot_peek_binary_changes(%s, NULL, NULL,
                    'proto_version', '1', 'publication_names', %s)
                WHERE get_byte(data, 0) = ascii('C') ORDER BY lsn
                """
                        .formatted(literal(slot), literal(Publications.NAMES));
        // The plugin's caches would outlast the call, in a session that the move keeps.
        try (var session = new SqlConnection(source.address())) {
            return session.rows(query).stream()
                    .map(row -> new SourceSnapshot.Commit(Long.parseLong(row.get(0)), row.get(1)))
                    .toList();
        } catch (MoveInFailure e) {
            if (!e.sqlState().equals(SLOT_IN_USE)) {
                throw e;
            }
            return null;
        }
    }

    /// Drops the subscription, without a connection from the target to the source.
    void stopTarget() {
        if (isSubscribed()) {
            disable();
            target.execute(ALTER + " SET (slot_name = NONE)");
            target.execute("DROP SUBSCRIPTION " + NAME);
        }
    }

    void dropSlot() {
        for (int attempt = 1; ; attempt++) {
            try {
                source.execute(
                        "SELECT pg_terminate_backend(active_pid, 1000)" + OUR_SLOT + literal(slot));
                source.execute(
                        "SELECT pg_drop_replication_slot(slot_name)" + OUR_SLOT + literal(slot));
                return;
            } catch (MoveInFailure e) {
                // A subscriber that still runs may have taken the slot again.
                if (!e.sqlState().equals(SLOT_IN_USE) || attempt == 10) {
                    throw e;
                }
            }
        }
    }

    static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }
}
