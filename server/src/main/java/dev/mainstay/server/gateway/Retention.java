package dev.mainstay.server.gateway;

import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.RaiseOutcomeFloor;
import dev.mainstay.statemachine.command.Command.Write;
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

/// Decides, on the leader, how much of the past is kept. Every member forgets by the log alone.
///
/// Storage threads, one at a time.
final class Retention {

    /// Of the time that history is kept.
    private static final int STEPS = 24;

    /// Outcomes are deleted by revision. If no transaction changes a key, there is no new revision,
    /// and none would ever be deleted. So the leader makes a revision after this many bytes of
    /// commands.
    private static final long UNREVISED_BYTES_MAX = 1 << 20;

    /// While the disk is nearly full, old versions are deleted early, since deleted keys leave them
    /// behind. Fewer than this would make no room.
    private static final long HISTORY_BYTES_ALWAYS = 16 << 20;

    private static final long FEW_REVISIONS = 100;
    private static final int IDLE_COMMAND_BYTES = 1 << 20;
    private static final int IDLE_COMMANDS = 4;

    private static final Write REVISION =
            new Write.Put(Key.copyOf(Keyspace.SYSTEM, (byte) 'r'), new byte[0]);

    private final GroupGateway.Kept kept;
    private final SeenRevisions history;
    private final SeenRevisions outcomes;
    private final BoundedClock clock = new BoundedClock(System::nanoTime);
    private final Supplier<Store> store;
    private final BooleanSupplier isDiskFull;
    private final TxnIds ids;
    private final Consumer<Command> write;

    /// Where the newest revision was seen first.
    private Position revised = Position.EMPTY;

    /// @param firstMicros when the state with which this process began had changed last
    Retention(
            GroupGateway.Kept kept,
            Supplier<Store> store,
            long firstMicros,
            BooleanSupplier isDiskFull,
            TxnIds ids,
            Consumer<Command> write) {
        this.isDiskFull = isDiskFull;
        this.kept = kept;
        this.history = new SeenRevisions(micros(kept.history()) / STEPS, System::nanoTime);
        this.outcomes = new SeenRevisions(micros(kept.outcome()) / STEPS, System::nanoTime);
        this.store = store;
        this.ids = ids;
        this.write = write;
        var _ = clock.now(0, firstMicros);
    }

    /// Raises the floors where time or size says so, if this member leads. The others only look.
    synchronized void look(boolean isLeading, long wallMicros) {
        var now = store.get();
        var position = now.position();
        long newest = position.revision();
        history.add(newest);
        outcomes.add(newest);
        long nowMicros = clock.now(wallMicros, position.micros());
        if (newest != revised.revision()) {
            revised = position;
        }
        if (isLeading) {
            if (position.lsn() - revised.lsn() > UNREVISED_BYTES_MAX) {
                var writes = List.of(REVISION);
                write.accept(new Commit(ids.next(), newest, newest, writes, List.of(), List.of()));
            }
            try (var view = now.openReadView()) {
                raiseHistory(now, view, nowMicros);
                raiseOutcomes(now, view, nowMicros);
            }
        }
    }

    private void raiseHistory(Store now, ReadView view, long nowMicros) {
        // The floor of all keys but etcd's cannot pass this revision.
        long bound = now.recentBound();
        long kv = view.kvFloor();
        long floor = historyFloor(now, nowMicros, kv, Math.min(bound, view.historyFloor()));
        // Slots outlast time, but not the limits of space.
        floor = Math.min(floor, slotsFloor(view));
        if (kept.historyBytes() > 0 && now.historyBytes() > kept.historyBytes()) {
            // A tenth of what is there at a time, until it fits.
            long revisions = view.position().revision() - view.historyFloor();
            floor = Math.max(floor, Math.min(bound, view.historyFloor() + (revisions + 9) / 10));
        }
        if (isDiskFull.getAsBoolean() && now.historyBytes() > HISTORY_BYTES_ALWAYS) {
            long newest = view.position().revision();
            floor = Math.max(floor, kv + (newest - kv + 1) / 2);
            if (newest - kv < FEW_REVISIONS && view.historyFloor() < newest) {
                letBoundPass(newest);
            }
        }
        boolean isDue = floor > kv || Math.min(floor, bound) > view.historyFloor();
        // Members collect what lies below the floors with each entry: without any, what is left of
        // it would stay.
        if (isDue || now.isGarbageLeft()) {
            write.accept(new RaiseHistoryFloor(ids.next(), view.position().revision(), floor));
        }
    }

    /// The oldest revision that a replication slot still has.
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

    /// Table rows that the last 64 MB of commands replaced or deleted stay readable for running
    /// transactions. On a full disk hardly any commands come, so those rows would stay for good.
    /// The leader adds commands without effect: each relies on the absence of a key that never
    /// existed.
    private void letBoundPass(long newest) {
        var nowhere = Arrays.copyOf(new byte[] {Keyspace.SYSTEM}, IDLE_COMMAND_BYTES);
        var expects = List.<Expect>of(new Expect.Absent(Key.wrap(nowhere)));
        for (int i = 0; i < IDLE_COMMANDS; i++) {
            write.accept(new Commit(ids.next(), newest, newest, List.of(), expects, List.of()));
        }
    }

    /// The floor rises in steps, once an hour for a day of history. A watcher whose revision was
    /// deleted begins anew, and has time until the next step. 0 if no step is due.
    ///
    /// @param kv the floor of KV keys, which clients raise too
    /// @param others that of all others
    private long historyFloor(Store now, long nowMicros, long kv, long others) {
        long age = micros(kept.history());
        long floor = revisionBefore(now, nowMicros, age, history);
        long step = revisionBefore(now, nowMicros, age + age / STEPS, history);
        if (step > kv) {
            return floor;
        }
        return step > others ? Math.min(floor, kv) : 0;
    }

    /// The newest revision that is older than `micros`, by the clocks of the leaders that made the
    /// entries and by this process's own: one leader whose clock was ahead must not keep everything
    /// since then, nor one whose clock was behind make all look old.
    private static long revisionBefore(Store now, long nowMicros, long micros, SeenRevisions seen) {
        long old = Math.max(now.revisionAt(nowMicros - micros), seen.before(micros));
        return Math.min(old, seen.firstWithin(micros));
    }

    private void raiseOutcomes(Store now, ReadView view, long nowMicros) {
        long newest = view.position().revision();
        long floor = revisionBefore(now, nowMicros, micros(kept.outcome()), outcomes);
        // Nearly every outcome belongs to a revision of its own.
        floor = Math.max(floor, newest - kept.outcomes());
        if (floor > view.outcomeFloor()) {
            write.accept(new RaiseOutcomeFloor(ids.next(), newest, floor));
        }
    }

    /// A retention of centuries means: keep everything.
    private static long micros(Duration duration) {
        return TimeUnit.SECONDS.toMicros(Math.min(duration.toSeconds(), 100L * 365 * 86_400));
    }
}
