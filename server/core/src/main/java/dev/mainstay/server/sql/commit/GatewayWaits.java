package dev.mainstay.server.sql.commit;

import static dev.mainstay.server.sql.commit.CommitVerdicts.unavailable;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WakeUp;
import dev.mainstay.sql.error.BlockingCalls;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.LsnText;
import dev.mainstay.support.ThreadOwner;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Blocks a session until this node has started, knows a leader, or has applied enough of the log.
/// A wait that times out becomes an SQL error. Thread-safe.
final class GatewayWaits {

    static final Duration POLL = Duration.ofMillis(5);
    private static final Duration APPLY_POLL = Duration.ofMillis(1);
    private static final Duration VOTER_TIMEOUT = Duration.ofMillis(800);
    private static final Duration VOTER_POLL_PAUSE = Duration.ofMillis(500);

    /// The gateway usually answers at the deadline itself, and then knows the better reason.
    private static final Duration ANSWER_MARGIN = Duration.ofSeconds(1);

    /// How long a statement waits for a leader or a majority.
    final Duration timeout;

    private final Gateway gateway;

    /// Whether the last [#pollVoters] found no majority. Volatile: written by the threads of new
    /// connections.
    private volatile boolean lackedMajority;

    /// When the result of that poll is outdated. Guarded by `this`.
    private Deadline nextPoll = Deadline.in(Duration.ZERO);

    GatewayWaits(Gateway gateway, Duration timeout) {
        this.gateway = gateway;
        this.timeout = timeout;
    }

    void awaitPosition(long lsn) {
        if (lsn == 0) {
            return;
        }
        if (Long.compareUnsigned(lsn(), lsn) < 0
                && !ClusterWait.of(WaitEvent.LOG_APPLY, timeout)
                        .until(APPLY_POLL, () -> Long.compareUnsigned(lsn(), lsn) >= 0)) {
            throw new SqlException(
                            SqlState.QUERY_CANCELED,
                            "timed out while waiting for target LSN " + LsnText.of(lsn))
                    .withDetail("This node has replayed up to " + LsnText.of(lsn()) + ".");
        }
        LostPositions.checkLsn(gateway.forks(), lsn);
    }

    private long lsn() {
        return gateway.store().position().lsn();
    }

    void awaitRevision(long revision) {
        var deadline = deadline();
        for (var at = gateway.store().position();
                at.revision() < revision;
                at = gateway.store().position()) {
            if (deadline.hasPassed()) {
                throw unavailable("this node lags behind its leader");
            }
            long next = at.index() + 1;
            awaitReady(
                    WaitEvent.LOG_APPLY,
                    deadline,
                    (end, ready) -> gateway.whenAtIndex(next, end, ready));
        }
    }

    void awaitIndex(long index) {
        awaitReady(
                WaitEvent.LOG_APPLY,
                deadline(),
                (end, ready) -> gateway.whenAtIndex(index, end, ready));
    }

    /// Waits for everything that this node knows to be committed.
    void awaitCaughtUp() {
        var applied = new BlockingReply<Readiness>();
        gateway.whenCaughtUp(applied);
        if (applied.poll(ClusterWait.of(WaitEvent.LOG_APPLY, timeout), () -> {}) == null) {
            throw unavailable("this node lags behind its log");
        }
    }

    /// Like [#awaitCaughtUp], but never gives up.
    void catchUp() {
        var applied = new CompletableFuture<Readiness>();
        gateway.whenCaughtUp(applied::complete);
        var _ = ThreadOwner.await(applied);
    }

    /// Fails at once on a leader that is cut off: waiting would be useless, and would keep the
    /// client from trying other nodes.
    void checkNotCutOff() {
        if (gateway.isCutOff()) {
            throw unavailable(
                    "this node was the leader, and no majority of the members answers it");
        }
    }

    /// Asks the gateway whether a read may run, and waits for the answer.
    void awaitReadBarrier(Deadline deadline, BiConsumer<Deadline, Consumer<Readiness>> question) {
        awaitReady(WaitEvent.READ_BARRIER, deadline, question);
    }

    /// Waits for every acknowledged commit, but gives up at the deadline without an error.
    void tryCatchUp(Deadline deadline) {
        var isOver = new CompletableFuture<Readiness>();
        WakeUp<Readiness> ready = isOver::complete;
        if (!gateway.isCutOff()) {
            gateway.whenLeased(deadline, ready);
            var _ = ClusterWait.of(WaitEvent.READ_BARRIER, deadline).untilDone(isOver);
        }
    }

    private void awaitReady(
            WaitEvent event,
            Deadline deadline,
            BiConsumer<Deadline, Consumer<Readiness>> question) {
        checkNotCutOff();
        var ready = new BlockingReply<Readiness>();
        question.accept(deadline, ready);
        var wait = ClusterWait.of(event, deadline.remaining().plus(ANSWER_MARGIN));
        switch (ready.poll(wait, this::checkNotCutOff)) {
            case null -> throw unavailable("the leader does not answer this node");
            case Readiness.Ready _ -> {}
            case Readiness.NoLeader(var reason) -> throw unavailable(reason);
            case Readiness.TooSlow _ -> throw unavailable("this node lags behind its leader");
        }
    }

    /// Finds out whether a starting node waits for a majority that is down. An operator must not
    /// wait with it.
    void pollVoters() {
        if (!gateway.isStarting() || !needsOnlyLeader()) {
            return;
        }
        synchronized (this) {
            if (nextPoll.hasPassed()) {
                var voters = gateway.membership().voters();
                long silent =
                        BlockingCalls.ask(() ->
                                        gateway.members().collectReports(voters, VOTER_TIMEOUT))
                                .stream()
                                .filter(report -> report.role().equals("down"))
                                .count();
                lackedMajority = silent > 0 && 2 * silent >= voters.size();
                nextPoll = Deadline.in(VOTER_POLL_PAUSE);
            }
        }
    }

    /// Returns whether this node is a former member that has applied all it can without a leader.
    private boolean needsOnlyLeader() {
        var status = gateway.status();
        return status.leader() == null
                && status.flushed().value() > 0
                && status.applied().compareTo(status.committed()) >= 0
                && gateway.pullStatus() == null
                && gateway.membership().find(status.self()).isPresent();
    }

    boolean canServe() {
        return !gateway.isStarting() || (lackedMajority && needsOnlyLeader());
    }

    void awaitStart(Deadline deadline, BooleanSupplier hasStarted) {
        if (!ClusterWait.of(WaitEvent.NODE_START, deadline).until(POLL, hasStarted)) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW, "the database system is starting up")
                    .withDetail("This node has not caught up with the others yet.");
        }
    }

    /// Waits until a leader is known. Throws [LockOwner.LostException] if it is this node.
    Member awaitLeader() {
        var wait = ClusterWait.of(WaitEvent.LEADER_SEARCH, timeout);
        while (true) {
            if (gateway.leadingTerm() != 0) {
                throw new LockOwner.LostException();
            }
            CommitVerdicts.requireWritable(gateway);
            var status = gateway.status();
            var leader = status.leader();
            if (leader != null && !leader.equals(status.self())) {
                var member = gateway.membership().find(leader);
                if (member.isPresent()) {
                    return member.get();
                }
            }
            checkNotCutOff();
            if (!wait.pause(POLL)) {
                throw unavailable("no leader is known");
            }
        }
    }

    Deadline deadline() {
        return Deadline.in(timeout);
    }
}
