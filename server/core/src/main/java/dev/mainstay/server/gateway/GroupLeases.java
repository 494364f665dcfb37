package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.gateway.LeaseClock.Reading;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.statemachine.command.Command.ExpireLease;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.support.Deadline;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/// Handles lease keepalives and expiry. The leader uses its [LeaseClock]; other members ask the
/// leader.
public final class GroupLeases implements Leases {

    private static final int EXPIRIES_PER_TICK_MAX = 500;
    private static final long RETRY_MILLIS = 20;

    private final LeaseClock clock;
    private final ReplicatedLog log;
    private final AppliedIndex applied;
    private final Leadership leadership;
    private final PeerCalls remote;
    private final Timers timers;

    /// The threads for retries and for responses.
    record Timers(ScheduledExecutorService timer, Executor eventLoop) {}

    GroupLeases(
            LeaseClock clock,
            ReplicatedLog log,
            AppliedIndex applied,
            Leadership leadership,
            PeerCalls remote,
            Timers timers) {
        this.clock = clock;
        this.log = log;
        this.applied = applied;
        this.leadership = leadership;
        this.remote = remote;
        this.timers = timers;
    }

    @Override
    public void keepAlive(long lease, Deadline deadline, Consumer<Answer> done) {
        ask(lease, true, deadline, answer -> timers.eventLoop.execute(() -> done.accept(answer)));
    }

    @Override
    public void timeToLive(long lease, Deadline deadline, Consumer<Answer> done) {
        ask(lease, false, deadline, answer -> timers.eventLoop.execute(() -> done.accept(answer)));
    }

    @Override
    public List<Long> soonestFirst(List<Long> leases) {
        return clock.soonestFirst(leases);
    }

    private void ask(long lease, boolean renews, Deadline deadline, Consumer<Answer> done) {
        Consumer<Answer> answered =
                answer -> {
                    if (answer instanceof Answer.NoLeader(var reason)) {
                        askAgain(lease, renews, deadline, reason, done);
                    } else {
                        done.accept(answer);
                    }
                };
        if (leadership.isLeading()) {
            askHere(lease, renews, deadline, answered);
            return;
        }
        var leader = leadership.leader();
        if (leader.isEmpty()) {
            answered.accept(new Answer.NoLeader("no leader"));
            return;
        }
        remote.lease(leader.get(), lease, renews, deadline, answered);
    }

    private void askAgain(
            long lease, boolean renews, Deadline deadline, String reason, Consumer<Answer> done) {
        if (deadline.remainingNanos() < TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
            done.accept(new Answer.NoLeader(reason));
            return;
        }
        var _ =
                timers.timer.schedule(
                        () -> ask(lease, renews, deadline, done),
                        RETRY_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    /// Reads or renews a lease on the leader, for a local or remote client; never forwards. `done`
    /// is called once, on any thread.
    public void askHere(long lease, boolean renews, Deadline deadline, Consumer<Answer> done) {
        // Only a read index round that begins after the request proves that no other leader has
        // expired the lease meanwhile.
        log.readIndexHere(answer -> {
            switch (answer) {
                case ReadIndex.NoLeader(var reason) -> done.accept(new Answer.NoLeader(reason));
                case ReadIndex.Reach(var index) -> {
                    if (renews) {
                        // A keep-alive that came in time counts, even if this member must first
                        // apply more of the log to know whether the lease exists.
                        var _ = clock.read(lease, true);
                    }
                    applied.whenAtLeast(
                            index.value(), () -> readClock(lease, renews, deadline, done));
                }
            }
        });
    }

    private void readClock(long lease, boolean renews, Deadline deadline, Consumer<Answer> done) {
        var reading = clock.read(lease, renews);
        if (reading.isEmpty()) {
            done.accept(new Answer.NoLeader("this member does not lead"));
            return;
        }
        switch (reading.get()) {
            case Reading.Running(var granted, var remaining) ->
                    done.accept(new Answer.Alive(granted, remaining));
            case Reading.Missing() -> done.accept(new Answer.NotFound());
            case Reading.Expiring() -> {
                // The expiry may already be in the log, so wait until it is decided.
                if (deadline.hasPassed()) {
                    done.accept(new Answer.NoLeader("the lease's end is being decided"));
                } else {
                    var _ =
                            timers.timer.schedule(
                                    () -> readClock(lease, renews, deadline, done),
                                    RETRY_MILLIS,
                                    TimeUnit.MILLISECONDS);
                }
            }
        }
    }

    /// Proposes the expiry of the leases that are due. Any thread on which `footprints` may run.
    void expire(TxnIds ids, LongSupplier since, LongFunction<Footprint> footprints) {
        var due = clock.takeDue(System.nanoTime(), EXPIRIES_PER_TICK_MAX);
        for (long lease : due.leases()) {
            var command = new ExpireLease(ids.next(), since.getAsLong(), due.term(), lease);
            log.proposeIn(
                    due.term(),
                    CommandCodec.encode(command),
                    footprints.apply(lease),
                    lost -> {
                        // An expiry is neither retried under this id nor forwarded. If its outcome
                        // is unknown, the term is over and the clock is reset anyway.
                        if (lost instanceof ProposalFailure.Refused) {
                            clock.expiryRefused(due.term(), lease);
                        }
                    });
        }
    }
}
