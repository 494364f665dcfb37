package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// Waits until this node has every acknowledged commit, in a way that a read lease may prove.
/// Thread-safe.
///
/// The gateway sends one request for a read index at a time, so a read on a follower may wait for
/// the end of another's before its own begins. A follower without a lease therefore asks on its
/// lock stream, where each read has a request of its own.
final class LeasedReads {
    /// With more reads than this at once, sharing the gateway's requests saves more than it costs.
    private static final int REQUESTS_MAX = 16;

    /// A read goes through the gateway this often, because only that makes a follower want a lease.
    private static final Duration GATEWAY_INTERVAL = Duration.ofMillis(100);

    private final Gateway gateway;
    private final LeaderLink link;
    private final GatewayWaits waits;
    private final Semaphore requests = new Semaphore(REQUESTS_MAX);

    /// Volatile: written by any reader.
    private volatile Deadline nextThroughGateway = Deadline.now();

    LeasedReads(Gateway gateway, LeaderLink link, GatewayWaits waits) {
        this.gateway = gateway;
        this.link = link;
        this.waits = waits;
    }

    void await() {
        long index = gateway.holdsReadLease() ? -1 : askOnLink();
        if (index < 0) {
            waits.awaitReadBarrier(waits.deadline(), gateway::whenLeased);
        } else {
            waits.awaitIndex(index);
        }
    }

    /// Returns a read index, or -1 if the gateway must get one.
    private long askOnLink() {
        if (nextThroughGateway.hasPassed()) {
            nextThroughGateway = Deadline.in(GATEWAY_INTERVAL);
            return -1;
        }
        var status = gateway.status();
        var id = status.leader();
        var leader =
                id == null || status.isLeader() ? null : gateway.membership().find(id).orElse(null);
        if (leader == null || gateway.isReadOnly() || !requests.tryAcquire()) {
            return -1;
        }
        try {
            return link.readIndex(leader);
        } finally {
            requests.release();
        }
    }
}
