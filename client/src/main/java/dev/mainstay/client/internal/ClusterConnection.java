package dev.mainstay.client.internal;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The state that all views of one `Database` share: transport, router, ids and timers.
/// Thread-safe.
public final class ClusterConnection {

    /// @param seeds the initial addresses, as `host:port`
    /// @param discovers whether to use the addresses that the nodes advertise
    /// @param preferred the node for reads while it is available, or null for any
    /// @param attemptTimeout how long to wait for one node before trying another
    public record Settings(
            List<String> seeds,
            boolean discovers,
            @Nullable String preferred,
            Duration attemptTimeout) {}

    private final Transport transport;
    private final Router router;
    private final SeenRevision revisions = new SeenRevision();
    private final long attemptTimeoutNanos;

    /// The upper half of all transaction ids that this client creates. 0 is reserved for the nodes.
    private final long stream;

    private final AtomicLong lastId = new AtomicLong();
    private final UnsentIds unsentIds = new UnsentIds();

    private final Map<Long, Runnable> leases = new ConcurrentHashMap<>();

    /// The pending timers. The thread that removes a timer from the set runs it.
    private final Set<DelayedTask> delayedTasks = ConcurrentHashMap.newKeySet();

    // Set once by close; calls that start later fail at once.
    private volatile boolean isClosed;

    private ClusterConnection(Settings settings, Transport transport) {
        this.transport = transport;
        attemptTimeoutNanos = settings.attemptTimeout().toNanos();
        stream = randomNonZero();
        router = new Router(this, settings.seeds(), settings.discovers(), settings.preferred());
    }

    /// Starts connecting in the background, and returns at once.
    public static ClusterConnection open(Settings settings, Transport transport) {
        var cluster = new ClusterConnection(settings, transport);
        cluster.router.start();
        return cluster;
    }

    private static long randomNonZero() {
        var random = new SecureRandom();
        long number = random.nextLong();
        while (number == 0) {
            number = random.nextLong();
        }
        return number;
    }

    /// Sends `message` until it is answered or `deadline` (of [System#nanoTime]) passes.
    public <Q, A> UnaryCall<Q, A> start(
            RpcMethod<Q, A> method,
            Q message,
            long deadline,
            @Nullable NodeConnection pin,
            Receiver<? super A> receiver) {
        var call = new UnaryCall<>(this, method, message, deadline, pin, receiver);
        call.attempt();
        return call;
    }

    public Router router() {
        return router;
    }

    public SeenRevision revisions() {
        return revisions;
    }

    public long idStream() {
        return stream;
    }

    public long nextIdInStream() {
        return lastId.incrementAndGet();
    }

    /// Returns the unused ids of [#idStream].
    public UnsentIds unsentIds() {
        return unsentIds;
    }

    /// Returns the ids of the leases that this client holds, each with the action that ends it.
    public Map<Long, Runnable> leases() {
        return leases;
    }

    public boolean isClosed() {
        return isClosed;
    }

    long attemptTimeoutNanos() {
        return attemptTimeoutNanos;
    }

    Transport transport() {
        return transport;
    }

    /// Runs `work` on the event loop after a delay, or `otherwise` if the client is closed first.
    public void schedule(Runnable work, long delayNanos, Runnable otherwise) {
        var task = new DelayedTask(work, otherwise);
        delayedTasks.add(task);
        try {
            var unused = transport.eventLoop().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException ignored) {
            task.cancel();
        }
        if (isClosed) {
            task.cancel();
        }
    }

    /// A delayed task, with a fallback that runs if the client is closed first.
    private final class DelayedTask implements Runnable {

        private final Runnable work;
        private final Runnable otherwise;

        DelayedTask(Runnable work, Runnable otherwise) {
            this.work = work;
            this.otherwise = otherwise;
        }

        @Override
        public void run() {
            if (delayedTasks.remove(this)) {
                work.run();
            }
        }

        void cancel() {
            if (delayedTasks.remove(this)) {
                otherwise.run();
            }
        }
    }

    void repeat(Runnable work, long periodSeconds) {
        var unused =
                transport
                        .eventLoop()
                        .scheduleWithFixedDelay(
                                work, periodSeconds, periodSeconds, TimeUnit.SECONDS);
    }

    public void close() {
        isClosed = true;
        router.close();
        List.copyOf(delayedTasks).forEach(DelayedTask::cancel);
        transport.close();
    }
}
