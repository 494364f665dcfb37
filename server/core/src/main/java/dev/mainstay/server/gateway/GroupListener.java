package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Role;
import dev.mainstay.support.Threads;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reacts to the log's events: changes of leader, changes of members, and failures. Called on the
/// log's threads, even before the gateway has started, so work that needs the rest of the node is
/// deferred to the timer.
final class GroupListener implements LogListener {

    private static final Logger LOG = LoggerFactory.getLogger(GroupListener.class);

    private final Leadership leadership;
    private final PendingCommands pending;
    private final LeaseClock clock;
    private final GatewayScheduler scheduler;
    private final Supplier<GroupGateway.Dependencies> node;
    private final Consumer<String> fatal;

    /// @param node available once `scheduler` has begun
    /// @param fatal halts the process with a message
    GroupListener(
            Leadership leadership,
            PendingCommands pending,
            LeaseClock clock,
            GatewayScheduler scheduler,
            Supplier<GroupGateway.Dependencies> node,
            Consumer<String> fatal) {
        this.leadership = leadership;
        this.pending = pending;
        this.clock = clock;
        this.scheduler = scheduler;
        this.node = node;
        this.fatal = fatal;
    }

    @Override
    public void leaderChanged(@Nullable MemberId leader, long term) {
        leadership.setLeader(leader);
        scheduler.later(() -> {
            node.get().remote().setLeader(leadership.leader().orElse(null));
            pending.retry();
        });
    }

    @Override
    public void leadershipReady(long term) {
        scheduler.later(() -> {
            var now = node.get().log().status();
            if (now.role() != Role.LEADER || now.term() != term) {
                // Leadership was lost again, and that event came first.
                return;
            }
            clock.lead(term);
            // There may be a million leases, and writes need not wait for them.
            Threads.platform("leases").start(scheduler.guarded(() -> loadLeases(term))::run);
            leadership.startLeading();
            LOG.info("leads the group in term {}", term);
            pending.retry();
        });
    }

    private void loadLeases(long term) {
        try (var view = node.get().machine().store().openReadView()) {
            clock.load(term, view.leases(), System.nanoTime());
        }
    }

    @Override
    public void leadershipLost() {
        leadership.stopLeading();
        scheduler.later(() -> {
            leadership.stopLeading();
            clock.stop();
        });
    }

    @Override
    public void membershipChanged(Membership membership) {
        leadership.setMembers(membership);
    }

    @Override
    public void removed() {
        fatal.accept("this member is no longer part of the group: a new one can take its place");
    }

    @Override
    public void failed(String reason, @Nullable Throwable cause) {
        if (cause == null) {
            fatal.accept(reason);
            return;
        }
        LOG.error("the group stops on this node", cause);
        // The last line is what an operator sees first.
        fatal.accept(reason + ": " + describe(cause));
    }

    /// Returns a failure's message with its causes: "failed to flush" alone does not say that the
    /// disk is broken.
    private static String describe(Throwable failure) {
        var why = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        var cause = failure.getCause();
        if (cause == null || why.contains(String.valueOf(cause.getMessage()))) {
            return why;
        }
        return why + ": " + describe(cause);
    }
}
