package dev.mainstay.consensus;

import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Puts waiting commands into entries, one platform thread of its own; [#propose] may be called
/// from any thread and never blocks.
///
/// An entry costs the same whatever it carries, and with many clients that cost decides how much a
/// machine can do. So few large entries are better than many small ones: the thread waits until as
/// many commands have gathered as the last entry carried. It goes on with fewer once nothing is in
/// flight and no answered client has come back for a moment, and after 5 ms in any case, so that
/// distant members see the next entry before the last one is through. A lone command waits for
/// nobody, and a batch is as large as the load makes it.
///
/// - Commands enter the log in the order in which they were queued: one thread, and an append that
///   returns only once the entry has its place. Within an entry those of [#proposeEarly] come
///   first.
/// - Fates in flight are independent: an entry may be lost and its successor committed.
/// - Every command's `lost` is called at most once, and not at all when it was applied.
public final class GroupCommit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    public static final int COMMANDS_MAX = 256;
    public static final int BATCH_BYTES_MAX = 1 << 20;

    /// A command larger than this would not fit into an entry; who proposes has to know. It holds
    /// the largest request that etcd's users allow, 10 MiB.
    public static final int COMMAND_BYTES_MAX = 11 << 20;

    /// So many entries are under way at a time. With two the processors have nothing to do now and
    /// then.
    public static final int WINDOW = 4;

    private static final long GATHER_NANOS_MAX = 5_000_000;

    /// How long after the last one another client that was answered may take to come back.
    private static final long RETURN_NANOS_MAX = 1_000_000;

    private static final int WAITING_MAX = 1 << 16;
    private static final long WAITING_BYTES_MAX = 64L << 20;
    private static final long ANY_TERM = -1;
    private static final long CLOSE_MILLIS_MAX = 2_000;

    /// Where entries go.
    public interface Appender {

        /// Why an entry would be refused now, or null.
        @Nullable Refused refusal(Footprint footprint);

        long term();

        /// Appends an entry. Returns once it has its place in the log, or was refused.
        void append(byte[] entry, Fate fate);
    }

    /// Hears once what became of an entry, on any thread.
    public interface Fate {

        /// The entry has its place in the log. Only a change of leader can still lose it.
        default void placed() {}

        /// A majority has the entry, and all before it are applied: it is next.
        default void committed() {}

        void applied();

        void lost(ProposalFailure lost);
    }

    /// Counts since the start, and what is waiting now.
    public record Counts(
            int waiting,
            long waitingBytes,
            int inFlight,
            long entries,
            long commands,
            int batchMax) {}

    /// @param placed null if nobody wants to hear it
    /// @param since when it was proposed, by [System#nanoTime]
    private record Waiting(
            long term,
            Footprint footprint,
            byte[] command,
            @Nullable Runnable placed,
            Consumer<ProposalFailure> lost,
            long since) {}

    private final Appender appender;
    private final LongSupplier micros;
    private final Semaphore window = new Semaphore(WINDOW);
    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    private final LongAdder entries = new LongAdder();
    private final LongAdder commands = new LongAdder();
    private final RecentTimes appendTimes = new RecentTimes();
    private final RecentTimes quorumTimes = new RecentTimes();
    private final Thread thread;

    /// Written by the proposer's thread, read by whoever counts.
    private volatile int batchMax;

    /// How many commands the last entry carried. Proposer's thread only.
    private int carried = 1;

    /// Guards the fields below it.
    private final ReentrantLock lock = new ReentrantLock();

    private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
    private long queueBytes;
    private boolean isClosed;

    /// How many have to wait before the thread is woken.
    private int wanted = 1;

    private final Condition arrived = lock.newCondition();

    /// @param micros the clock that stamps entries, microseconds since 1970
    public GroupCommit(String name, Appender appender, LongSupplier micros) {
        this.appender = appender;
        this.micros = micros;
        this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /// See [ReplicatedLog#propose].
    public void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        enqueue(new Waiting(ANY_TERM, footprint, command, null, lost, System.nanoTime()));
    }

    /// See [ReplicatedLog#proposeEarly].
    public void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        enqueue(new Waiting(ANY_TERM, footprint, command, placed, lost, System.nanoTime()));
    }

    /// See [ReplicatedLog#proposeIn]. The term is compared here and before the entry is built; a
    /// change after that is for the command itself to notice when it is applied.
    public void proposeIn(
            long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        enqueue(new Waiting(term, footprint, command, null, lost, System.nanoTime()));
    }

    private void enqueue(Waiting waiting) {
        if (waiting.command.length > COMMAND_BYTES_MAX) {
            // Its sender may count other bytes than the log does.
            tell(waiting, new Refused(Reason.TOO_LARGE, null));
            return;
        }
        var refused = refusal(waiting);
        if (refused == null) {
            refused = offer(waiting);
        }
        if (refused != null) {
            tell(waiting, refused);
        }
    }

    private @Nullable Refused refusal(Waiting waiting) {
        var refused = appender.refusal(waiting.footprint);
        if (refused == null && waiting.term != ANY_TERM && waiting.term != appender.term()) {
            return new Refused(Reason.NOT_LEADER, null);
        }
        return refused;
    }

    private @Nullable Refused offer(Waiting waiting) {
        lock.lock();
        try {
            if (isClosed) {
                return new Refused(Reason.SHUTTING_DOWN, null);
            }
            if (queue.size() >= WAITING_MAX
                    || queueBytes + waiting.command.length > WAITING_BYTES_MAX) {
                return new Refused(Reason.QUEUE_FULL, null);
            }
            queue.add(waiting);
            queueBytes += waiting.command.length;
            if (queue.size() >= wanted) {
                arrived.signal();
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            while (awaitCommand()) {
                window.acquire();
                gather();
                send(drain());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// False when closed.
    private boolean awaitCommand() throws InterruptedException {
        lock.lock();
        try {
            while (queue.isEmpty() && !isClosed) {
                arrived.await();
            }
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    /// Lets commands gather until as many wait as the last entry carried, or nobody else comes.
    private void gather() throws InterruptedException {
        lock.lock();
        try {
            long end = System.nanoTime() + GATHER_NANOS_MAX;
            int seen = 0;
            while (queue.size() < carried && queueBytes < BATCH_BYTES_MAX && !isClosed) {
                boolean isAnyInFlight = !inFlight.isEmpty();
                long left = end - System.nanoTime();
                if (left <= 0 || (!isAnyInFlight && queue.size() == seen)) {
                    return;
                }
                seen = isAnyInFlight ? 0 : queue.size();
                wanted = carried;
                arrived.awaitNanos(isAnyInFlight ? left : Math.min(left, RETURN_NANOS_MAX));
            }
        } finally {
            wanted = 1;
            lock.unlock();
        }
    }

    private List<Waiting> drain() {
        var batch = new ArrayList<Waiting>();
        long bytes = 0;
        lock.lock();
        try {
            for (var next = queue.peek(); next != null; next = queue.peek()) {
                bytes += next.command.length;
                if (!batch.isEmpty() && (bytes > BATCH_BYTES_MAX || batch.size() == COMMANDS_MAX)) {
                    break;
                }
                batch.add(queue.remove());
                queueBytes -= next.command.length;
            }
        } finally {
            lock.unlock();
        }
        return batch;
    }

    private void send(List<Waiting> drained) {
        var batch = new ArrayList<Waiting>(drained.size());
        int early = 0;
        for (var waiting : drained) {
            var refused = refusal(waiting);
            if (refused != null) {
                tell(waiting, refused);
            } else if (waiting.placed != null) {
                batch.add(early, waiting);
                early++;
            } else {
                batch.add(waiting);
            }
        }
        if (batch.isEmpty()) {
            window.release();
            return;
        }
        var flying = new InFlight(batch, drained.getFirst().since);
        inFlight.add(flying);
        entries.increment();
        commands.add(batch.size());
        batchMax = Math.max(batchMax, batch.size());
        carried = batch.size();
        appender.append(
                EntryCodec.encode(
                        micros.getAsLong(), batch.stream().map(Waiting::command).toList()),
                flying);
        if (flying.isPlaced) {
            batch.subList(0, early).forEach(GroupCommit::tellPlaced);
        }
    }

    private static void tellPlaced(Waiting waiting) {
        try {
            if (waiting.placed != null) {
                waiting.placed.run();
            }
        } catch (RuntimeException e) {
            LOG.error("whoever proposed cannot hear that it has its place", e);
        }
    }

    private void wake() {
        lock.lock();
        try {
            arrived.signal();
        } finally {
            lock.unlock();
        }
    }

    /// A caller that throws must not end the thread that serves all of them.
    private static void tell(Waiting waiting, ProposalFailure lost) {
        try {
            waiting.lost.accept(lost);
        } catch (RuntimeException e) {
            LOG.error("whoever proposed cannot hear that it was lost: {}", lost, e);
        }
    }

    /// Gives up on what is in flight: nobody will hear of it any more.
    public void abandon(Reason reason) {
        for (var flying : inFlight) {
            flying.lost(new Unknown(reason));
        }
    }

    /// Refuses what waits and everything that comes. What is in flight goes on.
    public void shut() {
        List<Waiting> left;
        lock.lock();
        try {
            isClosed = true;
            left = List.copyOf(queue);
            queue.clear();
            queueBytes = 0;
            arrived.signalAll();
        } finally {
            lock.unlock();
        }
        for (var waiting : left) {
            tell(waiting, new Refused(Reason.SHUTTING_DOWN, null));
        }
    }

    /// Ends the thread. Whatever is still in flight is unknown.
    @Override
    public void close() {
        shut();
        abandon(Reason.SHUTTING_DOWN);
        try {
            thread.join(CLOSE_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        abandon(Reason.SHUTTING_DOWN);
    }

    public Counts counts() {
        lock.lock();
        try {
            return new Counts(
                    queue.size(),
                    queueBytes,
                    inFlight.size(),
                    entries.sum(),
                    commands.sum(),
                    batchMax);
        } finally {
            lock.unlock();
        }
    }

    /// Adds how long entries took: `proposals.append` from the proposal of their oldest command to
    /// [Fate#placed], `proposals.quorum` from there to [Fate#committed].
    public void collectTimes(Map<String, Double> into) {
        appendTimes.collect("proposals.append", into);
        quorumTimes.collect("proposals.quorum", into);
    }

    /// One entry on its way.
    private final class InFlight implements Fate {

        private final List<Waiting> batch;
        private final AtomicBoolean isSettled = new AtomicBoolean();

        /// Volatile: whatever thread appends it sets it.
        private volatile boolean isPlaced;

        /// When its present step began. Volatile: whatever thread appends it sets it.
        private volatile long since;

        InFlight(List<Waiting> batch, long since) {
            this.batch = batch;
            this.since = since;
        }

        @Override
        public void placed() {
            long now = System.nanoTime();
            appendTimes.add(now - since);
            since = now;
            isPlaced = true;
        }

        @Override
        public void committed() {
            quorumTimes.add(System.nanoTime() - since);
        }

        @Override
        public void applied() {
            var _ = settle();
        }

        @Override
        public void lost(ProposalFailure lost) {
            if (settle()) {
                for (var waiting : batch) {
                    tell(waiting, lost);
                }
            }
        }

        private boolean settle() {
            if (!isSettled.compareAndSet(false, true)) {
                return false;
            }
            inFlight.remove(this);
            window.release();
            if (inFlight.isEmpty()) {
                wake();
            }
            return true;
        }
    }
}
