package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hands the leadership to another voter: on request, or because this member was elected with much
/// to apply ([InterimLeader]). Thread-safe.
final class LeadershipTransfers {

    private final ServerLifecycle lifecycle;
    private final MemberEvents events;
    private final GroupChanges changes;
    private final Executor workers;
    private final InterimLeader interimLeader;

    /// See [ReplicatedLog#beforeTransfer]. Set once, after the node has started.
    private volatile Supplier<Runnable> preparation = GroupChanges.AT_ONCE;

    LeadershipTransfers(
            ServerLifecycle lifecycle,
            MemberEvents events,
            GroupChanges changes,
            Peers peers,
            Executor workers,
            Duration electionTimeout) {
        this.lifecycle = lifecycle;
        this.events = events;
        this.changes = changes;
        this.workers = workers;
        interimLeader = new InterimLeader(events, peers::fitness, electionTimeout);
    }

    void beforeTransfer(Supplier<Runnable> preparation) {
        this.preparation = preparation;
    }

    void transfer(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.transfer(lifecycle.running(), target, timeout, this::prepare);
    }

    /// Lets the followers' read leases run out while writes go on. Otherwise the successor would
    /// wait for them, and commit nothing meanwhile.
    private Runnable prepare() {
        var leases = events.leases();
        var end = Deadline.in(Duration.ofNanos(leases.stopGrants()));
        Runnable resumption;
        try {
            var _ = end.awaitUninterruptibly(end.remaining(), () -> false);
            resumption = preparation.get();
        } catch (RuntimeException | Error e) {
            leases.resumeGrants();
            throw e;
        }
        return () -> {
            leases.resumeGrants();
            resumption.run();
        };
    }

    /// Reports that this member has won an election. Returns at once.
    void elected() {
        if (!lifecycle.isClosing()) {
            workers.execute(this::passOnIfBehind);
        }
    }

    /// Returns whether this member is passing on a leadership that it has just won.
    boolean isPassingOn() {
        return interimLeader.isOffering();
    }

    private void passOnIfBehind() {
        var server = lifecycle.awaitCurrent();
        try {
            if (server != null) {
                interimLeader.lead(server, events.offer().isSwitchoverTo(server.term()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
