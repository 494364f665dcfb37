package dev.mainstay.server.warmup;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import dev.mainstay.server.telemetry.MutedThreads;
import dev.mainstay.server.warmup.client.TypicalTransactions;
import dev.mainstay.server.warmup.client.WireClient;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs [TypicalTransactions] on a [ScratchNode] once in the life of a node, so that the JVM has
/// compiled a leader's code when the first clients come, or when this follower is elected.
///
/// The work is done in short bursts on a thread of its own. A burst begins after a pause in which
/// the node served no client and the processors were mostly idle, and ends when a client comes. A
/// follower's clients run no leader's code, so it goes on beside them, as background work.
public final class IdleWarmup implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IdleWarmup.class);
    private static final double LOAD_MAX = 0.4;

    /// A busy follower warms up if so many processors are free for the bursts and the compilers.
    private static final double FREE_PROCESSORS_MIN = 1.2;

    /// While the machine is busy, the pauses double up to this multiple.
    private static final int BACKOFF_MAX = 16;

    /// After the time of so many pauses without a burst, the warm-up counts as stalled.
    private static final int STALL_PAUSES = 600;

    private final Limits limits;
    private final Signals signals;
    private final Path unused;
    private final CountDownLatch closed = new CountDownLatch(1);

    private final AtomicInteger transactions = new AtomicInteger();

    /// Volatile: written at the start, and by the warm-up's thread at its end.
    private volatile boolean isRunning;

    /// Volatile: written by any thread of the scratch node.
    private volatile @Nullable Throwable failure;

    /// Volatile: written at the start, and by the warm-up's thread after each burst.
    private volatile long advancedNanos = System.nanoTime();

    /// @param transactions how many to run
    /// @param delay the time before the first pause
    /// @param total the limit on the time of all bursts together
    record Limits(
            int transactions, Duration delay, Duration pause, Duration burst, Duration total) {
        /// The second compiler takes a method after 21,000 calls, and later while it is busy. The
        /// delay spares the processes that live only for a moment.
        static final Limits DEFAULT =
                new Limits(
                        28_000,
                        Duration.ofSeconds(5),
                        Duration.ofMillis(100),
                        Duration.ofMillis(200),
                        Duration.ofMinutes(2));
    }

    /// @param clientWork a number that changes whenever the real node serves a client
    /// @param clientCommits how many SQL transactions have written through the real node
    /// @param load the busy share of the processors since the last call, or a negative number if it
    ///   is not known
    /// @param followerLoadMax the load up to which the node warms up even beside clients; negative
    ///   while it leads
    record Signals(
            LongSupplier clientWork,
            LongSupplier clientCommits,
            DoubleSupplier load,
            DoubleSupplier followerLoadMax) {}

    IdleWarmup(Limits limits, Signals signals, Path unused) {
        this.limits = limits;
        this.signals = signals;
        this.unused = unused;
    }

    /// Returns a warm-up that has not started. See [Signals] for the suppliers.
    ///
    /// @param unused a path at which there is no file, and none will be made
    public static IdleWarmup of(
            LongSupplier clientWork,
            LongSupplier clientCommits,
            BooleanSupplier leads,
            Path unused) {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        double loadMax =
                Math.max(LOAD_MAX, 1 - FREE_PROCESSORS_MIN / system.getAvailableProcessors());
        var signals =
                new Signals(
                        clientWork,
                        clientCommits,
                        system::getCpuLoad,
                        () -> leads.getAsBoolean() ? -1 : loadMax);
        return new IdleWarmup(Limits.DEFAULT, signals, unused);
    }

    /// Returns whether this JVM has its second compiler. With only the first, code is as fast as it
    /// gets after a few hundred transactions.
    public static boolean isUseful() {
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return options.getVMOption("TieredStopAtLevel").getValue().equals("4");
    }

    public void start() {
        advancedNanos = System.nanoTime();
        isRunning = true;
        SqlThreads.unstarted("warmup", this::runOrWarn).start();
    }

    /// Returns how many transactions have run so far.
    int transactions() {
        return transactions.get();
    }

    public boolean isRunning() {
        return isRunning;
    }

    /// Returns whether it is worth waiting for the end. A busy machine may never allow a burst.
    public boolean isAdvancing() {
        return isRunning()
                && System.nanoTime() - advancedNanos < limits.pause.toNanos() * STALL_PAUSES;
    }

    private void runOrWarn() {
        MutedThreads.muteCurrent();
        try {
            if (sleep(limits.delay) && awaitIdle()) {
                run();
            }
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            failure = failure == null ? e : failure;
        }
        if (failure != null && closed.getCount() > 0) {
            LOG.warn("the warm-up has failed, so the first transactions are slower", failure);
        }
        isRunning = false;
    }

    private void run() throws IOException, InterruptedException {
        try (var node = new ScratchNode(unused, cause -> failure = cause);
                var first = new WireClient(node.connect());
                var second = new WireClient(node.connect())) {
            var load = new TypicalTransactions(first, second);
            long bursts = limits.total.dividedBy(limits.burst);
            for (long burst = 0; burst < bursts && awaitIdle(); burst++) {
                runBurst(load);
                advancedNanos = System.nanoTime();
            }
        }
    }

    private void runBurst(TypicalTransactions load) throws IOException {
        long work = signals.clientWork.getAsLong();
        var end = Deadline.in(limits.burst);
        while (!end.hasPassed()
                && isNeeded()
                && (signals.followerLoadMax.getAsDouble() >= 0
                        || signals.clientWork.getAsLong() == work)) {
            long began = System.nanoTime();
            load.runRound();
            if (signals.clientWork.getAsLong() != work) {
                BackgroundPacer.paceCommand(System.nanoTime() - began);
            }
            transactions.addAndGet(TypicalTransactions.PER_ROUND);
        }
    }

    /// Clients' transactions warm the same code, and do it better.
    private boolean isNeeded() {
        return closed.getCount() > 0
                && failure == null
                && transactions() + signals.clientCommits.getAsLong() < limits.transactions;
    }

    /// Waits for the end of an idle pause. Returns false if the warm-up is over first.
    private boolean awaitIdle() throws InterruptedException {
        var _ = signals.load.getAsDouble();
        for (int backoff = 1; isNeeded(); backoff = Math.min(2 * backoff, BACKOFF_MAX)) {
            long work = signals.clientWork.getAsLong();
            if (sleep(limits.pause.multipliedBy(backoff))) {
                double load = signals.load.getAsDouble();
                boolean isIdle = load <= LOAD_MAX && signals.clientWork.getAsLong() == work;
                if (load >= 0 && (isIdle || load <= signals.followerLoadMax.getAsDouble())) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns false if the warm-up is closed meanwhile.
    private boolean sleep(Duration time) throws InterruptedException {
        return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Tells the warm-up to end.
    @Override
    public void close() {
        closed.countDown();
    }
}
