package dev.mainstay.server.group;

import dev.mainstay.consensus.Entry;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.storage.StorageFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where the log meets the store.
///
/// The order in [#apply] is a promise: first the batch is written and the feed published (both in
/// the store), then the applied index advances, then the calls complete. So whoever is answered
/// finds its write in the next read here.
public final class GroupStateMachine implements StateMachine, AutoCloseable {

    /// Garbage is collected between entries, this many steps after each.
    private static final int GARBAGE_STEPS_MAX = 4;

    /// After an entry that came alone and changed no key, such as a new floor, hardly anybody waits
    /// for the next one.
    private static final long IDLE_NANOS_MAX = 10_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(GroupStateMachine.class);

    private final StoreDirectory directory;
    private final StoreOpener opener;
    private final AppliedIndex applied;
    private final AwaitedTransactions awaited;
    private final Consumer<Runnable> later;
    private final LogHolds holds;
    private final long firstMicros;
    private final RecentTimes applyTimes = new RecentTimes();

    /// Volatile: replaced by the apply thread, read by all.
    private volatile Store store;

    /// Opens the state in a directory, taking the feed over from the one before it.
    public interface StoreOpener {

        /// @param gone runs once the store is closed, and so is the last view of it
        Store open(Path directory, Runnable gone);

        /// Checks an image without opening it for writing, and says how far it is.
        Position verify(Path image) throws IOException;
    }

    /// @param later runs what need not be done now, in some seconds, where it may take long
    /// @param holds what other members need of the log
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

    /// When the state with which this process began had changed last, by its leader's clock; 0 if
    /// it was new.
    public long firstMicros() {
        return firstMicros;
    }

    public Store store() {
        return store;
    }

    public AppliedIndex appliedIndex() {
        return applied;
    }

    /// How long the store took to check and to write each entry.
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
        awaited.applied(at, results, applied.advance(index));
        collectGarbage(
                results.size() == 1
                        && !(results.getFirst().verdict() instanceof Verdict.Committed));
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
            // Closed, since an installed one has taken its place meanwhile.
            if (isCurrent(flushed)) {
                throw e;
            }
        }
    }

    @Override
    public void diskIsFull(boolean isFull) {
        store.spaceIsShort(isFull);
    }

    @Override
    public void spareSpace(long bytes) {
        var told = store;
        try {
            told.roomToMerge(bytes);
        } catch (IllegalStateException e) {
            // Closed, be it replaced or with this member. The next one is told soon.
            LOG.debug("the state does not hear of its space: {}", e.toString());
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
        // Whoever took the old store a moment ago may still open a view of it. Open views and
        // cursors keep it until they are closed; its files go with the last of them.
        later.accept(() -> closeReplaced(old));
        long index = store.position().index();
        applied.replaced(index);
        awaited.applied(durable(), List.of(), applied.advance(index));
        awaited.installed();
    }

    /// If it can no longer be written, that does no harm: nobody needs it.
    private static void closeReplaced(Store old) {
        try {
            old.close();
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
        store.close();
    }

    /// Bounded: what is left waits for the next entry.
    private void collectGarbage(boolean isIdle) {
        long begin = System.nanoTime();
        int step = 0;
        while (step < GARBAGE_STEPS_MAX || (isIdle && System.nanoTime() - begin < IDLE_NANOS_MAX)) {
            if (!store.collectGarbage()) {
                return;
            }
            step++;
        }
    }

    private static LogPosition logPosition(Position position) {
        return position.index() < 0
                ? LogPosition.NONE
                : new LogPosition(position.term(), new LogIndex(position.index()));
    }
}
