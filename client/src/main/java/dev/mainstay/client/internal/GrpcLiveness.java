package dev.mainstay.client.internal;

import dev.mainstay.client.proto.MembersRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Knows whether a node's gRPC port answers, by the rules of [Liveness]. Thread-safe.
///
/// The port is probed only while a call or a stream waits and the node sends nothing. The event
/// loop counts the ticks, so a client that is too busy to read an answer does not blame the node.
final class GrpcLiveness {

    /// gRPC's health check, which needs no login, leader or disk. Any empty message serves as its
    /// request, and the response is not read.
    static final MethodDescriptor<MembersRequest, MembersRequest> PROBE =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(MembersRequest.getDefaultInstance()),
                            ProtoUtils.marshaller(MembersRequest.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .build();

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Liveness.PROBE_MILLIS);
    private static final int TICKS_BEFORE_PROBE = 2;
    private static final long PROBE_SECONDS = 10;

    private final ClusterConnection cluster;
    private final NodeConnection node;

    // All guarded by this.
    private final Set<Runnable> listeners = new LinkedHashSet<>();
    private @Nullable Liveness sqlPort;
    private boolean isTicking;
    private boolean isSilent;
    private int quietTicks;
    private long heardNanos = System.nanoTime();
    private long recheckedNanos = System.nanoTime();

    GrpcLiveness(ClusterConnection cluster, NodeConnection node) {
        this.cluster = cluster;
        this.node = node;
    }

    synchronized void shareWith(Liveness sqlPortOfNode) {
        sqlPort = sqlPortOfNode;
    }

    synchronized void add(Runnable listener) {
        listeners.add(listener);
        if (!isTicking) {
            isTicking = true;
            quietTicks = 0;
            cluster.schedule(this::tick, TICK_NANOS, () -> {});
        }
    }

    synchronized void remove(Runnable listener) {
        listeners.remove(listener);
    }

    synchronized void heard() {
        isSilent = false;
        quietTicks = 0;
        heardNanos = System.nanoTime();
    }

    /// Records that the node refuses connections. Its open streams may still be served.
    private synchronized void refused() {
        quietTicks = 0;
    }

    /// Returns true if new work should avoid the node, and then probes whether the node is back.
    synchronized boolean isSuspect(long now) {
        boolean isSuspect =
                isSilent
                        || (now - heardNanos > Liveness.SILENT_TICKS * TICK_NANOS && isSqlSilent());
        if (isSuspect && now - recheckedNanos > TICK_NANOS) {
            recheckedNanos = now;
            cluster.schedule(this::probe, 0, () -> {});
        }
        return isSuspect;
    }

    private boolean isSqlSilent() {
        return sqlPort != null && sqlPort.isSilent();
    }

    private void tick() {
        int unanswered;
        boolean isOver;
        synchronized (this) {
            // A probe is followed to its end, although the call that caused it may have given up.
            if (listeners.isEmpty() && quietTicks < TICKS_BEFORE_PROBE) {
                isTicking = false;
                return;
            }
            unanswered = ++quietTicks - TICKS_BEFORE_PROBE;
            isOver = Liveness.provesSilence(unanswered, isSqlSilent());
        }
        cluster.schedule(this::tick, TICK_NANOS, () -> {});
        if (isOver) {
            var waiting = markSilent();
            cluster.router().failed(node);
            waiting.forEach(Runnable::run);
        } else if (Liveness.isProbeDue(unanswered)) {
            probe();
        }
    }

    private synchronized List<Runnable> markSilent() {
        isSilent = true;
        quietTicks = 0;
        if (sqlPort != null) {
            sqlPort.noteSilentGrpcPort();
        }
        var waiting = List.copyOf(listeners);
        listeners.clear();
        return waiting;
    }

    private void probe() {
        var options = CallOptions.DEFAULT.withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS);
        var call = node.calls().newCall(PROBE, options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        switch (status.getCode()) {
                            case DEADLINE_EXCEEDED, CANCELLED -> {}
                            case UNAVAILABLE -> refused();
                            default -> heard();
                        }
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(MembersRequest.getDefaultInstance());
        call.halfClose();
    }
}
