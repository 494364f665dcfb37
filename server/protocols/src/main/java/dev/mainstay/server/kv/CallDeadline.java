package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.support.Deadline;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The deadline of a call: the client's deadline or the server's own limit, whichever is earlier.
///
/// @param isClients whether the client's deadline is the earlier one
record CallDeadline(Deadline deadline, boolean isClients) {

    /// Returns the deadline of the call that this thread is serving, or the server's limit outside
    /// a call.
    static CallDeadline ofCall(Duration own) {
        var clients = Context.current().getDeadline();
        if (clients != null) {
            long nanos = clients.timeRemaining(TimeUnit.NANOSECONDS);
            if (nanos < own.toNanos()) {
                return new CallDeadline(Deadline.in(Duration.ofNanos(nanos)), true);
            }
        }
        return new CallDeadline(Deadline.in(own), false);
    }

    /// Returns the error for a read that was not ready in time. If the client's own deadline has
    /// passed, etcd uses the client library's message.
    EtcdError error(Readiness notReady) {
        return isClients ? EtcdError.DEADLINE_EXCEEDED : EtcdError.of(notReady);
    }
}
