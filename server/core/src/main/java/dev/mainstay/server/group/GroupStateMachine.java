package dev.mainstay.server.group;

import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.consensus.WaitingEntries;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.CrashPoint;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the log's entries to the store, and installs checkpoints.
///
/// The order in [#apply] matters: the store writes the batch and publishes the feed, then the
/// applied index advances, then the commands complete. So a client that has its answer finds its
/// write in the next local read.
public final class GroupStateMachine implements StateMachine, AutoCloseable {

    /// How long further steps of garbage collection follow the one step after each entry.
    private static final Duration BUSY_MAX = Duration.ofMillis(1);

    /// The same after an entry with one command that changed no key, such as a new floor. The group
    /// is then probably idle.
    private static final Duration IDLE_MAX = Duration.ofMillis(10);

    /// The same while the disk is full. One large transaction may have left millions of rows to
    /// delete, and writers are refused until that is done.
    private static final Duration DISK_FULL_MAX = Duration.ofMillis(200);

    private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);

    private final StoreDirectory directory;
    private final StoreOpener opener;
    private final AppliedIndex applied;
    private final AwaitedTransactions awaited;
    private final Consumer<Runnable> later;
    private final LogHolds holds;
    private final long firstMicros;
    private final RecentTimes applyTimes = new RecentTimes();

    /// The stores that a checkpoint has replaced, and that are still open.
    private final Set<Store> replaced = ConcurrentHashMap.newKeySet();

    /// Volatile: replaced by the apply thread, read by all.
    private volatile Store store;

    /// Volatile: written by the thread that watches the disk.
    private volatile boolean isDiskFull;

    /// Opens the store in a directory. The new store takes the change feed over from the previous
    /// one.
    public interface StoreOpener {

        /// @param onClosed runs once the store and its last view are closed
        Store open(Path directory, Runnable onClosed);

        /// Checks a checkpoint without opening it for writing, and returns its position.
        Position verify(Path image) throws IOException;
    }

    /// @param later runs a task some seconds later, on a thread that may block
    /// @param holds the parts of the log that other members still need
    public GroupStateMachine(
            StoreDirectory directory,
            StoreOpener opener,
            AwaitedTransactions awaited,
            Consumer<Runnable> later,
            LogHolds holds) {
        this.later = later;
        this.holds = holds;
        this.directory = directory;
        this.opener = opener;
        this.awaited = awaited;
        store = openCurrent();
        applied = new AppliedIndex(store.position().index());
        firstMicros = store.position().micros();
    }

    /// Returns when the state that this process started with had last changed, by its leader's
    /// clock; 0 if it was new.
    public long firstMicros() {
        return firstMicros;
    }

    public Store store() {
        return store;
    }

    public AppliedIndex appliedIndex() {
        return applied;
    }

    /// Returns how long the store took to apply recent entries.
    public RecentTimes applyTimes() {
        return applyTimes;
    }

    @Override
    public void apply(Entry entry) {
        var at = entry.at();
        long index = at.index().value();
        if (index <= applied.get()) {
            return;
        }
        long begin = System.nanoTime();
        var results =
                store.apply(
                        index,
                        at.term(),
                        entry.leaderMicros(),
                        entry.commands(),
                        awaited::isAwaited);
        applyTimes.add(System.nanoTime() - begin);

        if (!results.isEmpty() && CommandCodec.isShortTransaction(entry.commands().getLast())) {
            BackgroundBudget.ofThread().noteShortRequest();
        }
        awaited.applied(at, results, applied.advance(index));
        collectGarbage(
                results.size() == 1
                        && !(results.getFirst().verdict() instanceof Verdict.Committed));
    }

    @Override
    public void prefetch(WaitingEntries waiting) {
        store.prefetch(waiting::commandsAt);
    }

    @Override
    public void preload(List<ByteBuffer> commands, BooleanSupplier hasTime) {
        store.preload(commands, hasTime);
    }

    @Override
    public void advancedTo(LogPosition at) {
        long index = at.index().value();
        if (index <= applied.get()) {
            return;
        }
        store.advance(index, at.term());
        awaited.applied(at, List.of(), applied.advance(index));
    }

    @Override
    public LogPosition durable() {
        return logPosition(store.durable());
    }

    @Override
    public LogIndex purgeLimit() {
        return holds.limit(durable().index());
    }

    @Override
    public void flush() {
        var flushed = store;
        try {
            flushed.flush();
        } catch (IllegalStateException e) {
            // The store is closed, which is fine if a checkpoint has replaced it.
            if (isCurrent(flushed)) {
                throw e;
            }
        }
    }

    @Override
    public void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
        store.setSpaceShort(isFull);
    }

    @Override
    public void setCompactionSpace(long bytes) {
        var current = store;
        try {
            current.setCompactionSpace(bytes);
        } catch (IllegalStateException e) {
            // The store was replaced, or the member is stopping. A new store gets the next update.
            LOG.debug("the state does not hear of its space: {}", e.toString());
        }
    }

    /// See [Store#reclaimSpace].
    public void reclaimSpace() {
        try {
            store.reclaimSpace();
        } catch (IllegalStateException e) {
            // The store was replaced, or the member is stopping.
            LOG.debug("no space is reclaimed: {}", e.toString());
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same store, not one like it
    private boolean isCurrent(Store other) {
        return store == other;
    }

    @Override
    public LogPosition verify(Path image) throws IOException {
        return logPosition(opener.verify(image));
    }

    @Override
    public void adopt(Path image) throws IOException {
        directory.adopt(image);
    }

    @Override
    public void install() {
        var old = store;
        store = openCurrent();
        CrashPoint.CHECKPOINT_OPENED.reach();
        // A thread that fetched the old store a moment ago may still open a view of it. Open views
        // and cursors keep it alive; its files are deleted when the last one closes.
        replaced.add(old);
        later.accept(() -> closeReplaced(old));
        long index = store.position().index();
        applied.rewind(index);
        awaited.applied(durable(), List.of(), applied.advance(index));
        awaited.installed();
    }

    /// Closes a replaced store. A failure to flush it is harmless, because it is no longer needed.
    private void closeReplaced(Store old) {
        try {
            if (replaced.remove(old)) {
                old.close();
            }
        } catch (StorageFailure e) {
            LOG.info("the replaced state could not be written: {}", e.toString());
        }
    }

    private Store openCurrent() {
        var path = directory.current();
        return opener.open(path, () -> later.accept(() -> directory.deleteUnlessCurrent(path)));
    }

    @Override
    public void close() {
        List.copyOf(replaced).forEach(this::closeReplaced);
        store.close();
    }

    /// Collects a bounded amount of garbage; the rest waits for the next entry.
    private void collectGarbage(boolean isIdle) {
        if (store.collectGarbage()) {
            var most =
                    isDiskFull ? DISK_FULL_MAX : BackgroundPacer.isYielding() ? BUSY_MAX : IDLE_MAX;
            var end = Deadline.in(isIdle ? most : BUSY_MAX);
            boolean isLeft = true;
            while (isLeft && !end.hasPassed()) {
                isLeft = store.collectGarbage();
            }
        }
    }

    private static LogPosition logPosition(Position position) {
        return position.index() < 0
                ? LogPosition.NONE
                : new LogPosition(position.term(), new LogIndex(position.index()));
    }
}
