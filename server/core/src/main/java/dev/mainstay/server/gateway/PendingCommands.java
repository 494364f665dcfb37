package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.server.gateway.Outcome.Applied;
import dev.mainstay.server.gateway.Outcome.NotApplied;
import dev.mainstay.server.group.AwaitedTransactions;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.Deadline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The commands whose clients wait on this node. Each is registered by id, proposed or forwarded,
/// and answered when this member applies it. A failed attempt is retried under the same id until
/// the deadline; the state machine executes an id only once.
final class PendingCommands implements AwaitedTransactions {

    /// Sends an attempt to the log or to the leader. Set once, before the first command.
    interface Route {

        /// Sends `call` as attempt number `attempt`; returns false if it must wait, as for a
        /// leader.
        boolean send(PendingCommand call, int attempt);
    }

    /// Wakes the timers that pending commands need. Any thread.
    interface Timers {

        /// A command waits for its next attempt: [#retry] is needed soon.
        void parked();

        /// A command waits for its outcome: [#expire] is needed periodically.
        void waiting();
    }

    private static final Logger LOG = LoggerFactory.getLogger(PendingCommands.class);
    private static final int CALLS_MAX = 100_000;

    private final ConcurrentHashMap<TxnId, PendingCommand> byId = new ConcurrentHashMap<>();

    /// The total size of the commands in `byId`, which pile up while there is no leader.
    private final AtomicLong commandBytes = new AtomicLong();

    /// `ha.max_inflight_bytes`. Volatile: written by SQL's upkeep.
    private volatile long commandBytesMax = 64L << 20;

    private final ConcurrentLinkedQueue<PendingCommand> parked = new ConcurrentLinkedQueue<>();
    final VerdictWatchers watchers = new VerdictWatchers();

    private final Executor eventLoop;
    private final Timers timers;
    private volatile Route route = (_, _) -> false; // volatile: set while the node starts

    PendingCommands(Executor eventLoop, Timers timers) {
        this.eventLoop = eventLoop;
        this.timers = timers;
    }

    void routeBy(Route newRoute) {
        route = newRoute;
    }

    void limitBytes(long most) {
        commandBytesMax = most;
    }

    long bytesMax() {
        return commandBytesMax;
    }

    long bytes() {
        return commandBytes.get();
    }

    void start(Command command, Deadline deadline, Consumer<Outcome> done) {
        start(command, deadline, null, done);
    }

    /// @param appended see [Gateway#writeEarly]
    void start(
            Command command,
            Deadline deadline,
            @Nullable Runnable appended,
            Consumer<Outcome> done) {
        var id = command.id();
        boolean hasAnswers = command instanceof Command.KvTxn;
        var bytes = CommandCodec.encode(command);
        if (byId.size() >= CALLS_MAX || commandBytes.get() + bytes.length > commandBytesMax) {
            refuse(done);
            return;
        }
        var call =
                new PendingCommand(
                        id,
                        bytes,
                        CommandFootprints.of(command),
                        hasAnswers,
                        deadline,
                        appended,
                        done,
                        this);
        while (true) {
            var known = byId.putIfAbsent(id, call);
            if (known == null) {
                commandBytes.addAndGet(bytes.length);
                timers.waiting();
                attempt(call);
                return;
            }
            switch (known.join(done, hasAnswers, deadline)) {
                case YES -> {
                    return;
                }
                case TOO_MANY -> {
                    refuse(done);
                    return;
                }
                case OVER -> remove(known);
            }
        }
    }

    private void refuse(Consumer<Outcome> done) {
        var refused = new NotApplied(new Refused(Reason.QUEUE_FULL, null));
        eventLoop.execute(() -> deliver(done, refused));
    }

    private void remove(PendingCommand call) {
        if (byId.remove(call.id(), call)) {
            commandBytes.addAndGet(-call.command().length);
        }
    }

    private void attempt(PendingCommand call) {
        int number = call.beginAttempt();
        if (number != 0 && !route.send(call, number)) {
            call.attemptFailed(number, new Refused(Reason.NOT_LEADER, null));
        }
    }

    void attemptFailed(PendingCommand call, ProposalFailure lost) {
        if (lost instanceof Refused refused && isFinal(refused.reason())) {
            finish(call, call.endAfter(refused));
        } else {
            parked.add(call);
            timers.parked();
        }
    }

    private static boolean isFinal(Reason reason) {
        return switch (reason) {
            case DISK_FULL, SHUTTING_DOWN, TOO_LARGE, READ_ONLY -> true;
            case NOT_LEADER, NO_QUORUM, QUEUE_FULL, TIMED_OUT -> false;
        };
    }

    /// Retries the parked commands. Called every few milliseconds while there are any, and when a
    /// leader appears.
    void retry() {
        // Only those parked now: a command that fails again waits for the next round.
        var again = new ArrayList<PendingCommand>();
        for (var call = parked.poll(); call != null; call = parked.poll()) {
            again.add(call);
        }
        again.forEach(this::attempt);
    }

    boolean hasParked() {
        return !parked.isEmpty();
    }

    int size() {
        return byId.size();
    }

    /// Fails the commands whose deadline has passed.
    void expire(long now) {
        for (var call : byId.values()) {
            if (call.deadline().hasPassedAt(now)) {
                finish(call, call.endAtDeadline(now));
            }
        }
    }

    private void finish(PendingCommand call, PendingCommand.@Nullable End end) {
        if (end != null) {
            remove(call);
            eventLoop.execute(() -> deliver(end.listener(), new NotApplied(end.why())));
        }
    }

    @Override
    public boolean isAwaited(TxnId id) {
        var call = byId.get(id);
        if (call == null) {
            return false;
        }
        call.expect();
        return true;
    }

    private record Answer(Consumer<Outcome> listener, Outcome outcome) {}

    @Override
    public void applied(LogPosition at, List<CommandResult> results, List<Runnable> due) {
        watchers.applied(results);
        var answers = new ArrayList<Answer>();
        if (!byId.isEmpty()) {
            sampleWait(results);
            for (var result : results) {
                answer(at, result, answers);
            }
        }
        if (answers.isEmpty() && due.isEmpty()) {
            return;
        }
        // One hand-over for the whole entry.
        eventLoop.execute(() -> {
            answers.forEach(a -> deliver(a.listener, a.outcome));
            due.forEach(PendingCommands::runIsolated);
        });
    }

    /// Reports the wait of the entry's first command from this node, which has waited longest.
    private void sampleWait(List<CommandResult> results) {
        for (var result : results) {
            var call = byId.get(result.id());
            if (call != null) {
                BackgroundBudget.ofThread()
                        .noteCommand(
                                System.nanoTime() - call.beganNanos,
                                CommandCodec.isShortTransaction(ByteBuffer.wrap(call.command())));
                return;
            }
        }
    }

    static void deliver(Consumer<Outcome> listener, Outcome outcome) {
        runIsolated(() -> listener.accept(outcome));
    }

    /// Runs a callback, and logs its failure so that the other callbacks still run.
    private static void runIsolated(Runnable answer) {
        try {
            answer.run();
        } catch (RuntimeException | Error e) {
            LOG.error("an answer could not be given", e);
        }
    }

    private void answer(LogPosition at, CommandResult result, List<Answer> answers) {
        var call = byId.get(result.id());
        if (call == null) {
            return;
        }
        if (result.verdict() instanceof Verdict.Postponed) {
            call.postponed();
            return;
        }
        boolean isExpired = result.verdict() instanceof Verdict.Expired;
        if (!result.isRepeated() && !isExpired && !call.isExpected()) {
            // The client registered after the command was applied, so the responses were not kept.
            // A retry gets them as a repeated command.
            call.failAsUnknown();
            return;
        }
        remove(call);
        var listener = call.takeListener();
        if (listener instanceof WakeUp) {
            deliver(listener, outcome(at, result, call));
        } else if (listener != null) {
            answers.add(new Answer(listener, outcome(at, result, call)));
        }
    }

    /// Returns the client's outcome. An id that has expired at the first attempt was never
    /// executed; after an attempt in doubt, the outcome is unknown.
    private static Outcome outcome(LogPosition at, CommandResult result, PendingCommand call) {
        return result.verdict() instanceof Verdict.Expired && call.isInDoubt()
                ? new NotApplied(new Unknown(Reason.TIMED_OUT))
                : new Applied(at.term(), at.index(), result);
    }

    @Override
    public void installed() {
        byId.values().forEach(PendingCommand::failAsUnknown);
    }
}
