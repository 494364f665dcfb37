package dev.mainstay.consensus;

import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.support.ConvoyFreeLock;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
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
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Batches proposed commands into log entries, on its own platform thread. [#propose] may be called
/// from any thread and never blocks.
///
/// An entry costs about the same whatever it carries, and under load that cost limits throughput.
/// So the thread waits until as many commands are queued as the last entry carried. It sends fewer
/// when nothing is in flight and no command has arrived for a moment, and after 5 or 10 ms in any
/// case, so that entries are pipelined to distant members. A single client never waits, and batches
/// grow with the load.
///
/// - Commands enter the log in queue order, because one thread appends and each append returns only
///   when the entry has its index. Within an entry, the commands of [#proposeEarly] come first.
/// - Entries in flight succeed or fail independently: one may be lost and its successor committed.
/// - A command's `lost` callback runs at most once, and never for a command that was seen to be
///   applied.
public final class GroupCommit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

    public static final int COMMANDS_MAX = 256;
    public static final int BATCH_BYTES_MAX = 1 << 20;

    /// Such a command gets an entry of its own, so that the commands before it need not wait for
    /// it.
    private static final int ALONE_BYTES_MIN = 256 << 10;

    /// The largest command that fits into an entry; proposers must respect it. It holds the largest
    /// request that etcd's users allow, 10 MiB.
    public static final int COMMAND_BYTES_MAX = 11 << 20;

    /// The most entries in flight at a time. With only two, the processors would sometimes idle. An
    /// entry is in flight until this member has applied it, which bounds the leader's backlog.
    public static final int WINDOW = 4;

    private static final Duration GATHER_MAX = Duration.ofMillis(5);

    /// After an entry with so many commands the thread may wait longer. On a busy machine their
    /// clients need that time to come back, and entries would otherwise stay small.
    private static final int BUSY_COMMANDS_MIN = 8;

    private static final Duration BUSY_GATHER_MAX = Duration.ofMillis(10);

    /// How long to wait for the next command of a client that has just received its response.
    private static final long RETURN_NANOS_MAX = 1_000_000;

    /// The processors count as saturated while the thread needs so long on average to get one. A
    /// longer wait for commands then leaves no processor idle, and saves entries.
    private static final long SATURATED_WAKE_NANOS = 300_000;

    private static final int SATURATED_COMMANDS_MIN = 3;
    private static final long SATURATED_RETURN_NANOS_MAX = 3_000_000;

    /// The mean covers about so many wake-ups, each with at most [#WAKE_NANOS_MAX].
    private static final int WAKE_SAMPLES = 16;

    private static final long WAKE_NANOS_MAX = 2_000_000;

    private static final long THROTTLE_POLL_NANOS = 10_000_000;

    private static final int WAITING_MAX = 1 << 16;
    private static final long WAITING_BYTES_MAX = 64L << 20;
    private static final long ANY_TERM = -1;
    private static final long CLOSE_MILLIS_MAX = 2_000;

    /// The log that entries are appended to.
    public interface Appender {

        /// Returns why an entry would be refused now, or null.
        @Nullable Refused refusal(Footprint footprint);

        long term();

        /// Returns the least time between two entries, which lets the followers keep up.
        default long intervalNanos() {
            return 0;
        }

        /// Appends an entry. Returns when the entry has its index in the log, or was refused.
        void append(byte[] entry, EntryCallback callback);
    }

    /// Follows one entry through the log. Called on any thread, at most once per event.
    public interface EntryCallback {

        /// Reports that the entry is in the leader's log. Only a change of leader can still lose
        /// it.
        default void placed() {}

        /// Reports that a majority has the entry, and that it is applied next.
        default void committed() {}

        void applied();

        void lost(ProposalFailure lost);
    }

    /// The current queue, and totals since the start.
    public record Counts(
            int waiting,
            long waitingBytes,
            int inFlight,
            long entries,
            long commands,
            int batchMax) {}

    /// A queued command.
    ///
    /// @param placed runs when the command is in the log, or null
    /// @param since when it was proposed, by [System#nanoTime]
    private record QueuedCommand(
            long term,
            Footprint footprint,
            byte[] command,
            @Nullable Runnable placed,
            Consumer<ProposalFailure> lost,
            long since) {}

    private final Appender appender;
    private final EntryClock clock;
    private final Semaphore window = new Semaphore(WINDOW);
    private final Set<InFlight> inFlight = ConcurrentHashMap.newKeySet();
    private final LongAdder entries = new LongAdder();
    private final LongAdder commands = new LongAdder();
    private final LongAdder throttledNanos = new LongAdder();
    private final RecentTimes appendTimes = new RecentTimes();
    private final RecentTimes quorumTimes = new RecentTimes();
    private final Thread thread;

    /// Written by the proposer thread, read by [#counts].
    private volatile int batchMax;

    /// How many commands the last entry carried. Proposer's thread only.
    private int carried = 1;

    /// The mean time from a first command until the thread runs. Proposer's thread only.
    private long wakeNanos;

    /// Guards the fields below it.
    private final ReentrantLock lock = new ConvoyFreeLock();

    private final ArrayDeque<QueuedCommand> queue = new ArrayDeque<>();
    private long queueBytes;
    private boolean isClosed;

    /// The queue length at which the proposer thread is woken.
    private int wanted = 1;

    private final Condition arrived = lock.newCondition();

    public GroupCommit(String name, Appender appender, EntryClock clock) {
        this.appender = appender;
        this.clock = clock;
        this.thread = Threads.platform(name).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /// See [ReplicatedLog#propose].
    public void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        enqueue(new QueuedCommand(ANY_TERM, footprint, command, null, lost, System.nanoTime()));
    }

    /// See [ReplicatedLog#proposeEarly].
    public void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        enqueue(new QueuedCommand(ANY_TERM, footprint, command, placed, lost, System.nanoTime()));
    }

    /// See [ReplicatedLog#proposeIn]. The term is checked here and again when the entry is built.
    /// The command itself must detect a later change when it is applied.
    public void proposeIn(
            long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        enqueue(new QueuedCommand(term, footprint, command, null, lost, System.nanoTime()));
    }

    private void enqueue(QueuedCommand waiting) {
        if (waiting.command.length > COMMAND_BYTES_MAX) {
            // The sender's size check may count differently from the log's.
            reportFailure(waiting, new Refused(Reason.TOO_LARGE, null));
            return;
        }
        var refused = refusal(waiting);
        if (refused == null) {
            refused = offer(waiting);
        }
        if (refused != null) {
            reportFailure(waiting, refused);
        }
    }

    private @Nullable Refused refusal(QueuedCommand waiting) {
        var refused = appender.refusal(waiting.footprint);
        if (refused == null && waiting.term != ANY_TERM && waiting.term != appender.term()) {
            return new Refused(Reason.NOT_LEADER, null);
        }
        return refused;
    }

    private @Nullable Refused offer(QueuedCommand waiting) {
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

    private void run() throws InterruptedException {
        long sentAt = System.nanoTime();
        while (awaitCommand()) {
            window.acquire();
            gather();
            throttle(sentAt);
            sentAt = System.nanoTime();
            send(drain());
        }
    }

    /// Waits for a command. Returns false when closed.
    private boolean awaitCommand() throws InterruptedException {
        lock.lock();
        try {
            while (queue.isEmpty() && !isClosed) {
                arrived.await();
                if (!queue.isEmpty()) {
                    long waited =
                            Math.min(System.nanoTime() - queue.getFirst().since, WAKE_NANOS_MAX);
                    wakeNanos += (waited - wakeNanos) / WAKE_SAMPLES;
                }
            }
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until as many commands are queued as the last entry carried, or no more arrive.
    private void gather() throws InterruptedException {
        lock.lock();
        try {
            boolean isSaturated =
                    carried >= SATURATED_COMMANDS_MIN && wakeNanos >= SATURATED_WAKE_NANOS;
            long returnNanos = isSaturated ? SATURATED_RETURN_NANOS_MAX : RETURN_NANOS_MAX;
            var end =
                    Deadline.in(
                            isSaturated || carried >= BUSY_COMMANDS_MIN
                                    ? BUSY_GATHER_MAX
                                    : GATHER_MAX);

            int seen = 0;
            while (queue.size() < carried && queueBytes < BATCH_BYTES_MAX && !isClosed) {
                boolean isAnyInFlight = !inFlight.isEmpty();
                long left = end.remainingNanos();
                if (left <= 0 || (!isAnyInFlight && queue.size() == seen)) {
                    return;
                }
                seen = isAnyInFlight ? 0 : queue.size();
                wanted = carried;
                arrived.awaitNanos(isAnyInFlight ? left : Math.min(left, returnNanos));
            }
        } finally {
            wanted = 1;
            lock.unlock();
        }
    }

    /// Waits until [Appender#intervalNanos] has passed since the last entry.
    private void throttle(long sentAt) {
        while (true) {
            long now = System.nanoTime();
            long left = appender.intervalNanos() - (now - sentAt);
            if (left <= 0) {
                return;
            }
            LockSupport.parkNanos(Math.min(left, THROTTLE_POLL_NANOS));
            throttledNanos.add(System.nanoTime() - now);
        }
    }

    private List<QueuedCommand> drain() {
        var batch = new ArrayList<QueuedCommand>();
        long bytes = 0;
        lock.lock();
        try {
            for (var next = queue.peek(); next != null; next = queue.peek()) {
                bytes += next.command.length;
                boolean isAlone = next.command.length >= ALONE_BYTES_MIN;
                if (!batch.isEmpty()
                        && (isAlone || bytes > BATCH_BYTES_MAX || batch.size() == COMMANDS_MAX)) {
                    break;
                }
                batch.add(queue.remove());
                queueBytes -= next.command.length;
                if (isAlone) {
                    break;
                }
            }
        } finally {
            lock.unlock();
        }
        return batch;
    }

    private void send(List<QueuedCommand> drained) {
        var batch = new ArrayList<QueuedCommand>(drained.size());
        int early = 0;
        for (var waiting : drained) {
            var refused = refusal(waiting);
            if (refused != null) {
                reportFailure(waiting, refused);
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
        long micros = clock.stamp(this::appendEmpty);
        var flying = new InFlight(batch, drained.getFirst().since);
        inFlight.add(flying);
        entries.increment();
        commands.add(batch.size());
        batchMax = Math.max(batchMax, batch.size());
        carried = batch.size();
        appender.append(
                EntryCodec.encode(micros, batch.stream().map(QueuedCommand::command).toList()),
                flying);
        if (flying.isPlaced) {
            batch.subList(0, early).forEach(GroupCommit::reportPlaced);
        }
    }

    private void appendEmpty(long micros) {
        appender.append(
                EntryCodec.encode(micros, List.of()),
                new EntryCallback() {
                    @Override
                    public void applied() {}

                    @Override
                    public void lost(ProposalFailure lost) {}
                });
    }

    private static void reportPlaced(QueuedCommand waiting) {
        try {
            if (waiting.placed != null) {
                waiting.placed.run();
            }
        } catch (RuntimeException e) {
            LOG.error("whoever proposed cannot hear that it has its place", e);
        }
    }

    /// Ends a wait for further commands.
    private void wake() {
        lock.lock();
        try {
            if (!queue.isEmpty()) {
                arrived.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Runs a command's `lost` callback. An exception in it must not end the thread that serves all
    /// proposers.
    private static void reportFailure(QueuedCommand waiting, ProposalFailure lost) {
        try {
            waiting.lost.accept(lost);
        } catch (RuntimeException e) {
            LOG.error("whoever proposed cannot hear that it was lost: {}", lost, e);
        }
    }

    /// Reports all entries in flight as unknown, because their results will never arrive.
    public void abandon(Reason reason) {
        for (var flying : inFlight) {
            flying.lost(new Unknown(reason));
        }
    }

    /// Refuses all queued and future commands. Entries in flight continue.
    public void stopAccepting() {
        List<QueuedCommand> left;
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
            reportFailure(waiting, new Refused(Reason.SHUTTING_DOWN, null));
        }
    }

    /// Stops the thread, and reports the entries still in flight as unknown.
    @Override
    public void close() {
        stopAccepting();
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

    /// Adds the [#counts], and two latencies: `proposals.append` from the proposal of an entry's
    /// oldest command to [EntryCallback#placed], and `proposals.quorum` from there to
    /// [EntryCallback#committed].
    public void collectGauges(Map<String, Double> into) {
        var now = counts();
        into.put("proposals.waiting", (double) now.waiting());
        into.put("proposals.waiting.bytes", (double) now.waitingBytes());
        into.put("proposals.entries.inflight", (double) now.inFlight());
        into.put("proposals.entries", (double) now.entries());
        into.put("proposals.commands", (double) now.commands());
        into.put("proposals.batch.max", (double) now.batchMax());
        into.put("proposals.throttled.seconds", throttledNanos.sum() / 1e9);
        appendTimes.collect("proposals.append", into);
        quorumTimes.collect("proposals.quorum", into);
    }

    /// One entry in flight.
    private final class InFlight implements EntryCallback {

        private final List<QueuedCommand> batch;
        private final AtomicBoolean isSettled = new AtomicBoolean();

        /// Written by the thread that appends the entry.
        private volatile boolean isPlaced;

        /// When the current phase began. Written by the thread that appends the entry.
        private volatile long since;

        InFlight(List<QueuedCommand> batch, long since) {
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
                    reportFailure(waiting, lost);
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
