package dev.mainstay.client.internal;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The client's channels to one node, and the node's backoff state. Thread-safe.
///
/// Streams have their own channel, so that a busy watch cannot fill the connection that unary calls
/// use.
public final class NodeConnection {

    private static final long BACK_OFF_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int BACK_OFF_DOUBLINGS_MAX = 5;
    private static final long WAKE_GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String address;
    private final Transport transport;
    private final GrpcLiveness liveness;

    /// Guards the creation of channels, and `isClosed`.
    private final Object channelLock = new Object();

    /// @param lastWake when the channel's connect backoff was last reset
    private record Link(ManagedChannel channel, AtomicLong lastWake) {}

    // Written once under `making`, read without it on every call.
    private volatile @Nullable Link calls;
    private volatile @Nullable Link streams;
    private boolean isClosed;

    // A hint that threads may race on: at worst one attempt goes to a node that was just seen down.
    private volatile int failures;
    private volatile long notBefore;

    NodeConnection(String address, ClusterConnection cluster) {
        this.address = address;
        this.transport = cluster.transport();
        this.liveness = new GrpcLiveness(cluster, this);
    }

    /// `host:port`.
    public String address() {
        return address;
    }

    Channel calls() {
        var made = calls;
        if (made == null) {
            synchronized (channelLock) {
                made = calls;
                if (made == null) {
                    made = open();
                    calls = made;
                }
            }
        }
        return awake(made);
    }

    public Channel streams() {
        var made = streams;
        if (made == null) {
            synchronized (channelLock) {
                made = streams;
                if (made == null) {
                    made = open();
                    streams = made;
                }
            }
        }
        return awake(made);
    }

    private Link open() {
        var channel = transport.open(address);
        if (isClosed) {
            channel.shutdownNow();
        }
        return new Link(channel, new AtomicLong(System.nanoTime()));
    }

    /// Resets a failed channel's connect backoff, which in gRPC grows to two minutes. We decide
    /// ourselves when to try a node again.
    private static ManagedChannel awake(Link link) {
        if (link.channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            long now = System.nanoTime();
            long last = link.lastWake.get();
            // Many calls wait for the same connection, and only one of them resets the backoff.
            if (now - last > WAKE_GAP_NANOS && link.lastWake.compareAndSet(last, now)) {
                link.channel.resetConnectBackoff();
            }
        }
        return link.channel;
    }

    /// Runs `listener` once, on the event loop, if the node stops answering for about two seconds,
    /// as it does when it is frozen or cut off. The node is probed as long as it has listeners.
    ///
    /// @return removes the listener; run it when the call or the stream ends
    public Runnable whenSilent(Runnable listener) {
        liveness.add(listener);
        return () -> liveness.remove(listener);
    }

    GrpcLiveness liveness() {
        return liveness;
    }

    boolean isUsable(long now) {
        return !liveness.isSuspect(now) && (failures == 0 || notBefore - now <= 0);
    }

    /// Returns the end of the node's backoff. If all nodes have failed, the earliest is tried
    /// first.
    long notBefore() {
        return notBefore;
    }

    public void succeeded() {
        liveness.heard();
        if (failures != 0) {
            failures = 0;
        }
    }

    public void failed() {
        int before = failures;
        notBefore =
                System.nanoTime()
                        + (BACK_OFF_MIN_NANOS << Math.min(before, BACK_OFF_DOUBLINGS_MAX));
        failures = Math.min(before, BACK_OFF_DOUBLINGS_MAX) + 1;
    }

    void close() {
        synchronized (channelLock) {
            isClosed = true;
            for (var link : new Link[] {calls, streams}) {
                if (link != null) {
                    link.channel.shutdownNow();
                }
            }
        }
    }

    @Override
    public String toString() {
        return address;
    }
}
