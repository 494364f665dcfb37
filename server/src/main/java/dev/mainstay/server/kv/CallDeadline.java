package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Readiness;
import io.grpc.Context;
import java.util.concurrent.TimeUnit;

/// Until when a call may take: as long as its client waits, and never longer than the server's own
/// limit.
///
/// @param deadline a value of [System#nanoTime]
/// @param isClients whether it is the client that waits no longer
record CallDeadline(long deadline, boolean isClients) {

    /// Of the call that this thread is just serving, if it serves one.
    static CallDeadline ofCall(long ownNanos) {
        var clients = Context.current().getDeadline();
        if (clients != null) {
            long nanos = clients.timeRemaining(TimeUnit.NANOSECONDS);
            if (nanos < ownNanos) {
                return new CallDeadline(System.nanoTime() + nanos, true);
            }
        }
        return new CallDeadline(System.nanoTime() + ownNanos, false);
    }

    /// Why a read was not possible in this time. If the client's own deadline has passed, etcd
    /// answers in the client library's words.
    EtcdError error(Readiness notReady) {
        return isClients ? EtcdError.DEADLINE_EXCEEDED : EtcdError.of(notReady);
    }
}
