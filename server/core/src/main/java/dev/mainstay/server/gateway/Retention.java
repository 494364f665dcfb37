package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.RaiseOutcomeFloor;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides on the leader how much history and how many outcomes are kept, and proposes the commands
/// that raise the floors. Members delete old data only when the log says so.
///
/// Runs on storage threads, one at a time.
final class Retention {

    /// The number of steps per retention period in which the floor rises.
    private static final int STEPS = 24;

    /// Outcomes are deleted by revision. If no transaction changes a key, there is no new revision,
    /// and none would ever be deleted. So the leader creates a revision after this many bytes of
    /// commands.
    private static final long UNREVISED_BYTES_MAX = 1 << 20;

    /// While the disk is nearly full, history above this size is deleted early, because deleting
    /// keys only moves them to the history. Less than this is not worth freeing.
    private static final long HISTORY_BYTES_ALWAYS = 16 << 20;

    /// How far the history above the recent bound may exceed the size limit. A large transaction
    /// adds history of any size, and moves the bound only a little.
    private static final long RECENT_HISTORY_BYTES_MAX = 256 << 20;

    /// So much expired history is worth moving the recent bound on a quiet cluster.
    private static final long EXPIRED_BYTES_MIN = 4 << 20;

    /// A cluster that writes more between two runs moves the recent bound within minutes.
    private static final long QUIET_BYTES_MAX = 256 << 10;

    /// How far one run advances the LSN. In steps, consumers of slots keep their lag small.
    private static final long LSN_STEP = 8 << 20;

    private static final long FEW_REVISIONS = 100;
    private static final int IDLE_COMMAND_BYTES = 1 << 20;
    private static final int IDLE_COMMANDS = 4;

    private static final Write REVISION =
            new Write.Put(Key.copyOf(Keyspace.SYSTEM, (byte) 'r'), new byte[0]);

    private final GroupGateway.RetentionLimits configured;

    /// The limits in effect. Guarded by `this`.
    private GroupGateway.RetentionLimits limits;

    private final SeenRevisions history;
    private final SeenRevisions outcomes;
    private final BoundedClock clock = new BoundedClock(System::nanoTime);
    private final long firstMicros;
    private final Supplier<Store> store;
    private final BooleanSupplier isDiskFull;
    private final BooleanSupplier isAnyDiskFull;
    private final TxnIds ids;
    private final Consumer<Command> write;

    /// The position at which the newest revision was first seen.
    private Position revised = Position.EMPTY;

    /// The LSN that the next run finds if no client writes.
    private long quietLsn;

    /// The position at which a leader has last asked for garbage collection; null if it has
    /// finished or clients write. Volatile: written under `this`.
    private volatile @Nullable Position collecting;

    /// The size of the rows of dropped tables. Volatile: written by SQL's upkeep.
    private volatile long droppedBytes;

    /// The revision up to which neither age nor a slot keeps history. Unlike the history floor it
    /// passes the recent bound, and unlike the floor of etcd's keys no client raises it. Volatile:
    /// written by [#enforce].
    private volatile long neededFloor;

    /// @param firstMicros when the state that this process started with had last changed
    /// @param isAnyDiskFull like `isDiskFull`, for all members; asking it costs messages
    Retention(
            GroupGateway.RetentionLimits limits,
            Supplier<Store> store,
            long firstMicros,
            BooleanSupplier isDiskFull,
            BooleanSupplier isAnyDiskFull,
            TxnIds ids,
            Consumer<Command> write) {
        this.isDiskFull = isDiskFull;
        this.isAnyDiskFull = isAnyDiskFull;
        configured = limits;
        this.limits = limits;
        this.history = new SeenRevisions(micros(limits.history()) / STEPS, System::nanoTime);
        this.outcomes = new SeenRevisions(micros(limits.outcome()) / STEPS, System::nanoTime);
        this.store = store;
        this.firstMicros = firstMicros;
        this.ids = ids;
        this.write = write;
        var _ = clock.now(0, firstMicros);
    }

    /// Samples the newest revision, and on the leader raises the floors that age or size makes due.
    synchronized void enforce(boolean isLeading, long wallMicros) {
        var now = store.get();
        var position = now.position();
        long newest = position.revision();
        history.add(newest);
        outcomes.add(newest);
        long nowMicros = clock.now(wallMicros, position.micros());
        collecting = isLeading && now.isGarbageLeft() ? position : null;
        if (newest != revised.revision()) {
            revised = position;
        }
        if (isLeading) {
            if (position.lsn() - revised.lsn() > UNREVISED_BYTES_MAX) {
                var writes = List.of(REVISION);
                write.accept(new Commit(ids.next(), newest, newest, writes, List.of(), List.of()));
            }
            try (var view = now.openReadView()) {
                limits = HistoryLimits.of(view).over(configured);
                raiseHistory(now, view, nowMicros);
                releaseExpiredHistory(now, view);
                raiseOutcomes(now, view, nowMicros);
            }
        }
    }

    boolean isCollecting() {
        return collecting != null;
    }

    /// Proposes another entry, after which the members collect garbage. With only the entries of
    /// [#enforce], a quiet cluster would need hours for a large table.
    synchronized void continueCollecting() {
        var last = collecting;
        var position = store.get().position();
        if (last == null
                || position.revision() != last.revision()
                || !store.get().isGarbageLeft()) {
            collecting = null;
        } else if (position.index() > last.index()) {
            collecting = position;
            write.accept(new RaiseHistoryFloor(ids.next(), position.revision(), 0));
        }
    }

    /// See [Gateway#limitDroppedRows]. Dropped rows get what old versions leave of the size limit,
    /// but at least half of it, so that a DROP can be undone on a busy cluster too. Any thread.
    Gateway.DroppedRowLimits limitDroppedRows(long bytes) {
        droppedBytes = bytes;
        long limit;
        try (var view = store.get().openReadView()) {
            limit = HistoryLimits.of(view).over(configured).historyBytes();
        }
        long room =
                limit == 0
                        ? Long.MAX_VALUE
                        : Math.max(limit / 2, limit - store.get().historyBytes());
        boolean isShort = isDiskFull.getAsBoolean() || (bytes > 0 && isAnyDiskFull.getAsBoolean());
        return new Gateway.DroppedRowLimits(neededFloor, isShort ? 0 : room);
    }

    private void raiseHistory(Store now, ReadView view, long nowMicros) {
        // The floor of all keys but etcd's cannot pass this revision.
        long bound = now.recentBound();
        long kv = view.kvFloor();
        long floor = historyFloor(now, nowMicros, kv, Math.min(bound, view.historyFloor()));
        // Replication slots override the age limit, but not the size limits.
        long slots = slotsFloor(view);
        floor = Math.min(floor, slots);
        long aged = revisionBefore(now, nowMicros, micros(limits.history()), history);
        neededFloor = Math.max(view.historyFloor(), Math.min(aged, slots));
        if (neededFloor > Math.max(bound, view.historyFloor())) {
            raiseHorizon(now, view, nowMicros, slots);
        }
        long bytes = now.historyBytes() + Math.min(droppedBytes, limits.historyBytes() / 2);
        if (limits.historyBytes() > 0 && bytes > limits.historyBytes()) {
            // Drop a tenth of the history at a time, until it fits.
            floor = Math.max(floor, Math.min(bound, afterShare(view, view.historyFloor(), 10)));
            if (view.historyFloor() >= bound
                    && now.historyBytes() - limits.historyBytes() > RECENT_HISTORY_BYTES_MAX) {
                advanceRecentBound(view.position().revision());
            }
        }
        if (isDiskFull.getAsBoolean() && now.historyBytes() > HISTORY_BYTES_ALWAYS) {
            long newest = view.position().revision();
            floor = Math.max(floor, afterShare(view, kv, 2));
            if (newest - kv < FEW_REVISIONS && view.historyFloor() < newest) {
                advanceRecentBound(newest);
            }
        }
        boolean isDue = floor > kv || Math.min(floor, bound) > view.historyFloor();
        // Members collect garbage only after an entry, so an idle group needs entries to finish.
        if (isDue || now.isGarbageLeft()) {
            write.accept(new RaiseHistoryFloor(ids.next(), view.position().revision(), floor));
        }
    }

    /// Returns the revision that ends the first of so many equal parts of the history after `from`.
    private static long afterShare(ReadView view, long from, int parts) {
        var forks = Forks.of(view);
        long revisions = forks.count(view.position().revision()) - forks.count(from);
        return forks.revisionAt(forks.count(from) + Math.ceilDiv(revisions, parts));
    }

    /// Moves the recent bound past expired history, which a quiet cluster would keep for ever. The
    /// commit only states a size, because real commands would take more disk space than they free.
    private void releaseExpiredHistory(Store now, ReadView view) {
        boolean isQuiet = view.position().lsn() - quietLsn <= QUIET_BYTES_MAX;
        quietLsn = view.position().lsn();
        if (isQuiet
                && neededFloor > now.recentBound()
                && now.historyBytesUpTo(neededFloor) - now.historyBytesUpTo(now.recentBound())
                        >= EXPIRED_BYTES_MIN) {
            long newest = view.position().revision();
            var size = ByteBuffer.allocate(Long.BYTES).putLong(LSN_STEP).array();
            var writes = List.<Write>of(new Write.Put(Keyspace.COMMIT_SIZE, size));
            write.accept(new Commit(ids.next(), newest, newest, writes, List.of(), List.of()));
            quietLsn += LSN_STEP;
        }
    }

    /// Closes the expired history to readers, where the recent bound keeps it stored. The horizon
    /// rises in the same steps as the floor.
    private void raiseHorizon(Store now, ReadView view, long nowMicros, long slots) {
        long age = micros(limits.history());
        long step = revisionBefore(now, nowMicros, age + age / STEPS, history);
        if (Math.min(step, slots) > Math.max(view.historyFloor(), HistoryHorizon.expired(view))) {
            var name = HistoryHorizon.EXPIRED;
            var old = Objects.requireNonNullElse(view.setting(name), new byte[0]);
            var value = HistoryHorizon.encode(neededFloor);
            write.accept(new PutSetting(ids.next(), view.position().revision(), name, value, old));
        }
    }

    /// Returns the oldest revision that a replication slot still needs.
    private static long slotsFloor(ReadView view) {
        long floor = Long.MAX_VALUE;
        var end = Objects.requireNonNull(Keyspace.SLOTS.to());
        try (var slots = view.records(Keyspace.SLOTS.from().bytes(), end.bytes(), false)) {
            while (slots.next()) {
                long revision = ByteBuffer.wrap(slots.value()).getLong(VersionRecords.SQL_HEADER);
                if (revision != 0 && revision >= view.historyFloor()) {
                    floor = Math.min(floor, revision);
                }
            }
        }
        return floor;
    }

    /// Moves the recent bound forward. Table rows that the last 64 MB of commands replaced or
    /// deleted stay readable for running transactions. On a full disk hardly any commands come, so
    /// those rows would stay forever. The leader adds large commands without effect: each expects
    /// the absence of a key that never existed.
    private void advanceRecentBound(long newest) {
        var nowhere = Arrays.copyOf(new byte[] {Keyspace.SYSTEM}, IDLE_COMMAND_BYTES);
        var expects = List.<Expect>of(new Expect.Absent(Key.wrap(nowhere)));
        for (int i = 0; i < IDLE_COMMANDS; i++) {
            write.accept(new Commit(ids.next(), newest, newest, List.of(), expects, List.of()));
        }
    }

    /// Returns the history floor that age makes due, or 0 if no step is due. The floor rises in
    /// steps, once an hour for a day of history, so a watcher whose revision was deleted can
    /// restart and has time until the next step.
    ///
    /// @param kv the floor of etcd's keys, which clients can raise too
    /// @param others the floor of all other keys
    private long historyFloor(Store now, long nowMicros, long kv, long others) {
        long age = micros(limits.history());
        long floor = revisionBefore(now, nowMicros, age, history);
        long step = revisionBefore(now, nowMicros, age + age / STEPS, history);
        if (step > kv) {
            return floor;
        }
        return step > others ? Math.min(floor, kv) : 0;
    }

    /// Returns the newest revision that is older than `micros`. It uses both the leaders' commit
    /// times and this process's own clock: a leader whose clock was ahead must not keep all later
    /// history, and one whose clock was behind must not make everything look old.
    private long revisionBefore(Store now, long nowMicros, long micros, SeenRevisions seen) {
        long old = Math.max(revisionByCommitTime(now, nowMicros, micros), seen.before(micros));
        return Math.min(old, seen.firstWithin(micros));
    }

    /// Returns the newest revision that is older than `age` by its commit time. A longer gap in the
    /// commit times before this process started does not count, since a clock that has jumped ahead
    /// leaves such a gap too.
    private long revisionByCommitTime(Store now, long nowMicros, long age) {
        long revision = now.revisionAt(nowMicros - age);
        try (var view = now.openReadView()) {
            long start = view.history().microsOf(revision);
            long gap = Math.min(view.history().microsOf(revision + 1), firstMicros) - start;
            return gap > age ? now.revisionAt(nowMicros - age - gap) : revision;
        }
    }

    private void raiseOutcomes(Store now, ReadView view, long nowMicros) {
        long newest = view.position().revision();
        long floor = revisionBefore(now, nowMicros, micros(limits.outcome()), outcomes);
        // Nearly every outcome belongs to a revision of its own.
        var forks = Forks.of(view);
        floor = Math.max(floor, forks.revisionAt(forks.count(newest) - limits.outcomes()));
        if (floor > view.outcomeFloor()) {
            write.accept(new RaiseOutcomeFloor(ids.next(), newest, floor));
        }
    }

    /// A retention of centuries means: keep everything.
    private static long micros(Duration duration) {
        return TimeUnit.SECONDS.toMicros(Math.min(duration.toSeconds(), 100L * 365 * 86_400));
    }
}
