package dev.mainstay.server.gateway;

import dev.mainstay.support.Deadline;
import java.util.List;
import java.util.function.Consumer;

/// Renews leases and reads their remaining time. The clocks run on the leader, but any node may be
/// asked. Granting and revoking are commands ([Gateway#write]).
public interface Leases {

    /// Restarts the lease's time to live. `done` is called once, on the event loop.
    void keepAlive(long lease, Deadline deadline, Consumer<Answer> done);

    /// Reads the remaining time without renewing. `done` is called once, on the event loop.
    void timeToLive(long lease, Deadline deadline, Consumer<Answer> done);

    /// Sorts leases by deadline, as etcd lists them. Only the leader knows the deadlines; other
    /// nodes leave the order unchanged.
    List<Long> soonestFirst(List<Long> leases);

    sealed interface Answer {

        record Alive(long grantedSeconds, long remainingSeconds) implements Answer {}

        record NotFound() implements Answer {}

        record NoLeader(String reason) implements Answer {}
    }
}
