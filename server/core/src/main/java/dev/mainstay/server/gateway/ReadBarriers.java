package dev.mainstay.server.gateway;

import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.server.group.GroupStateMachine;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delays a read until this node's state satisfies the read mode. Any thread; callbacks run on the
/// event loop, except a [WakeUp].
final class ReadBarriers {

    private static final long RETRY_MILLIS = 20;

    /// How long a read waits for the index of a lease, before it asks the leader for one.
    private static final Duration LEASED_WAIT = Duration.ofMillis(250);

    private final ReplicatedLog log;
    private final GroupStateMachine machine;
    private final Freshness freshness;
    private final GroupGateway.Threads threads;
    private final BooleanSupplier isStopping;

    ReadBarriers(
            ReplicatedLog log,
            GroupStateMachine machine,
            Freshness freshness,
            GroupGateway.Threads threads,
            BooleanSupplier isStopping) {
        this.log = log;
        this.machine = machine;
        this.freshness = freshness;
        this.threads = threads;
        this.isStopping = isStopping;
    }

    /// Gets a read index, waits until it is applied, and only then lets the read run. A state read
    /// earlier could miss a transaction that was acknowledged before this call.
    void whenStrict(Deadline deadline, Consumer<Readiness> ready) {
        if (ready instanceof WakeUp) {
            log.readIndexForThread(awaiting(deadline, ready));
        } else {
            log.readIndex(awaiting(deadline, ready));
        }
    }

    /// Like [#whenStrict], with the index of this node's read lease if it holds one.
    void whenLeased(Deadline deadline, Consumer<Readiness> ready) {
        long index = log.leasedIndex().value();
        if (index < 0) {
            log.readIndexLeased(awaiting(deadline, ready));
        } else if (machine.appliedIndex().get() >= index || log.committed().value() >= index) {
            new Wait(deadline, ready).until(index);
        } else {
            // A follower's index may not be committed yet, and never will be if the leader fails.
            Consumer<Readiness> orAsk =
                    readiness -> {
                        if (readiness instanceof Readiness.Ready) {
                            ready.accept(readiness);
                        } else if (log.committed().value() >= index) {
                            new Wait(deadline, ready).until(index);
                        } else {
                            log.readIndexLeased(awaiting(deadline, ready));
                        }
                    };
            var waiter = ready instanceof WakeUp ? (WakeUp<Readiness>) orAsk::accept : orAsk;
            new Wait(Deadline.in(LEASED_WAIT), waiter).until(index);
        }
    }

    private Consumer<ReadIndex> awaiting(Deadline deadline, Consumer<Readiness> ready) {
        return answer -> {
            switch (answer) {
                case ReadIndex.Reach(var index) -> new Wait(deadline, ready).until(index.value());
                case ReadIndex.NoLeader(var reason) -> strictAgain(deadline, reason, ready);
            }
        };
    }

    private void strictAgain(Deadline deadline, String reason, Consumer<Readiness> ready) {
        long left = deadline.remainingNanos();
        if (isStopping.getAsBoolean() || left < TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
            threads.eventLoop().execute(() -> ready.accept(new Readiness.NoLeader(reason)));
        } else {
            var _ =
                    threads.timer()
                            .schedule(
                                    () -> whenStrict(deadline, ready),
                                    RETRY_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    /// A read that waits for the applied index, but not longer than its deadline.
    private final class Wait implements AppliedIndex.Waiter {
        private final Deadline deadline;

        private final boolean isWakeUp;

        /// Null once the wait is over.
        private final AtomicReference<@Nullable Consumer<Readiness>> ready;

        Wait(Deadline deadline, Consumer<Readiness> ready) {
            this.deadline = deadline;
            this.ready = new AtomicReference<>(ready);
            isWakeUp = ready instanceof WakeUp;
        }

        /// The timeout, which [#end] cancels so that the timer does not keep thousands of finished
        /// reads. Written before anything but the timeout itself can call [#end].
        private volatile @Nullable ScheduledFuture<?> overdue;

        void until(long index) {
            var applied = machine.appliedIndex();
            if (applied.get() < index) {
                overdue =
                        threads.timer()
                                .schedule(
                                        () -> end(new Readiness.TooSlow()),
                                        deadline.remainingNanos(),
                                        TimeUnit.NANOSECONDS);
            }
            applied.whenAtLeast(index, this);
        }

        @Override
        public void reached() {
            end(Readiness.READY);
        }

        @Override
        public boolean isOver() {
            return ready.get() == null;
        }

        @Override
        public boolean isWakeUp() {
            return isWakeUp;
        }

        private void end(Readiness how) {
            var listener = ready.getAndSet(null);
            if (listener == null) {
                return;
            }
            var timeout = overdue;
            if (timeout != null) {
                timeout.cancel(false);
            }
            if (isWakeUp) {
                listener.accept(how);
            } else {
                threads.eventLoop().execute(() -> listener.accept(how));
            }
        }
    }

    void whenAtIndex(long index, Deadline deadline, Consumer<Readiness> ready) {
        new Wait(deadline, ready).until(index);
    }

    void whenCaughtUp(WakeUp<Readiness> applied) {
        machine.appliedIndex()
                .whenAtLeast(log.committed().value(), new Wait(Deadline.now(), applied));
    }

    void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready) {
        if (machine.store().position().revision() >= revision) {
            threads.eventLoop().execute(() -> ready.accept(Readiness.READY));
        } else if (isStopping.getAsBoolean() || deadline.hasPassed()) {
            threads.eventLoop().execute(() -> ready.accept(new Readiness.TooSlow()));
        } else {
            var _ =
                    threads.timer()
                            .schedule(
                                    () -> whenAtRevision(revision, deadline, ready),
                                    1,
                                    TimeUnit.MILLISECONDS);
        }
    }

    /// Returns the staleness for a bounded read, and keeps the proof renewed for later ones.
    long stalenessMillis() {
        freshness.markWanted();
        return provenStalenessMillis();
    }

    long provenStalenessMillis() {
        return freshness.stalenessMillis();
    }

    void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready) {
        long staleness = stalenessMillis();
        if (staleness >= 0 && staleness <= millis) {
            threads.eventLoop().execute(() -> ready.accept(Readiness.READY));
            return;
        }
        // A strict read is as fresh as the moment at which it was requested.
        long asked = System.nanoTime();
        whenStrict(
                deadline,
                readiness -> {
                    if (readiness instanceof Readiness.Ready) {
                        freshness.markProven(asked);
                    }
                    ready.accept(readiness);
                });
    }
}
