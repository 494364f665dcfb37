package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.PullStatus;
import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The interface through which this node's APIs (SQL, etcd, HTTP) read and write the replicated
/// database.
///
/// Callbacks run on the event loop, but a [WakeUp] may run on any thread.
public interface Gateway {

    /// Returns a new transaction id of this node.
    TxnId newId();

    /// Returns the revision to use as `Command.since` in a new command.
    long since();

    /// Replicates `command` through the leader, and completes when this node has applied it, so the
    /// next local read sees it. After a lost leader or a full queue, the command is retried under
    /// the same id until the deadline. `done` is called exactly once, on the event loop.
    void write(Command command, Deadline deadline, Consumer<Outcome> done);

    /// Like [#write], but if this member leads, `appended` also runs, on any thread, each time that
    /// the command is appended to its log; see [dev.mainstay.consensus.ReplicatedLog#proposeEarly].
    default void writeEarly(
            Command command, Deadline deadline, Runnable appended, Consumer<Outcome> done) {
        write(command, deadline, done);
    }

    /// Calls `decided` when this node next applies a command with this id, whichever node has
    /// proposed it. Returns an action that ends the wait.
    default Runnable whenApplied(TxnId id, WakeUp<Verdict> decided) {
        throw new UnsupportedOperationException("there are no other nodes");
    }

    /// Limits the total size of the commands pending on this node. A write beyond it is refused.
    default void limitInflightBytes(long most) {}

    /// If this member leads, asks the others to prefetch the ranges that `command` will scan, see
    /// [ReadAhead]. Runs `done` on any thread when they have, or after `atMost`.
    default void readAheadElsewhere(Command command, Duration atMost, Runnable done) {
        done.run();
    }

    /// Calls `ready` on the event loop once this node's store contains every write that any node
    /// acknowledged before this call. Open the view only then.
    void whenStrict(Deadline deadline, Consumer<Readiness> ready);

    /// Like [#whenStrict], but a read lease may replace the question to a majority. A node that
    /// holds a lease sends no message, and a follower without one may get its answer from the
    /// leader's lease.
    default void whenLeased(Deadline deadline, Consumer<Readiness> ready) {
        whenStrict(deadline, ready);
    }

    /// Returns whether [#whenLeased] would send no message now. This is a hint, and proves nothing.
    default boolean holdsReadLease() {
        return false;
    }

    /// Like [#whenStrict], with a read index that the caller has got from the leader.
    default void whenAtIndex(long index, Deadline deadline, Consumer<Readiness> ready) {
        whenStrict(deadline, ready);
    }

    /// Calls `ready` on the event loop once this node's store contains `revision`.
    void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready);

    /// Returns the gaps in the positions, as far as this node has applied the log.
    default Forks forks() {
        return store().forks();
    }

    /// Calls `applied` once this node has applied all entries that it knows to be committed now.
    default void whenCaughtUp(WakeUp<Readiness> applied) {
        applied.accept(Readiness.READY);
    }

    /// Returns the current store. Do not cache it: installing a checkpoint replaces it.
    Store store();

    Feed feed();

    /// Returns this member's role, term and indexes, as far as it knows them itself.
    MemberStatus status();

    /// See [dev.mainstay.consensus.ReplicatedLog#leadingTerm].
    default long leadingTerm() {
        var now = status();
        return now.isLeader() && now.isReady() ? now.term() : 0;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#termBefore].
    default long termBefore(long term) {
        return term - 1;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#offer].
    default LeadershipOffer offer() {
        return LeadershipOffer.NONE;
    }

    /// Returns the members of this node's own cluster, cascading replicas included.
    Membership membership();

    /// See [dev.mainstay.consensus.ReplicatedLog#pullStatus].
    default @Nullable PullStatus pullStatus() {
        return null;
    }

    /// Returns whether this node belongs to a standby cluster.
    default boolean isStandbyCluster() {
        var pulled = pullStatus();
        return pulled != null && pulled.isStandby();
    }

    /// See [WriteFence].
    default boolean isFenced() {
        return false;
    }

    /// Returns whether every write is refused, because the cluster is a standby or is fenced.
    /// [#leadingTerm] is then 0.
    default boolean isReadOnly() {
        return false;
    }

    /// Returns the group's number, which never changes and is never 0.
    long clusterId();

    /// Returns an upper bound on the staleness of this node's state; -1 before the first proof.
    long stalenessMillis();

    /// Like [#stalenessMillis], for monitoring. A node that pulls its entries reports what its
    /// upstream has proven, and does not ask the leader.
    default long reportedStalenessMillis() {
        return stalenessMillis();
    }

    /// Calls `ready` on the event loop once [#stalenessMillis] is at most `millis`.
    void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready);

    Leases leases();

    Members members();

    default MemberConditions conditions() {
        return MemberConditions.NONE;
    }

    /// Returns the cluster's time, by which commits are stamped.
    default ClusterClock clock() {
        return ClusterClock.ofSystem(() -> 0);
    }

    /// Returns whether this node refuses writes because its disk is nearly full.
    boolean isDiskFull();

    /// What the leader may keep of the rows of dropped tables.
    ///
    /// @param floor no reader needs what was dropped at or before this revision
    /// @param bytes the part of the history's size limit that such rows may take
    record DroppedRowLimits(long floor, long bytes) {}

    /// Counts so many bytes of dropped rows as history, and returns their limits.
    default DroppedRowLimits limitDroppedRows(long bytes) {
        return new DroppedRowLimits(0, Long.MAX_VALUE);
    }

    /// Returns whether this node is still catching up after its start, see [CatchUpCheck].
    default boolean isStarting() {
        return false;
    }

    /// Returns whether this member's data is known to differ from the majority's. It then serves no
    /// clients; its own commands and its log continue, because the repair needs them.
    default boolean isDiverged() {
        return false;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#majoritySilentMillis].
    default long majoritySilentMillis() {
        return 0;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#isCutOff].
    default boolean isCutOff() {
        return false;
    }

    /// Sets the result of the digest check.
    default void setDiverged(boolean isDiverged) {
        throw new UnsupportedOperationException("there is nobody to compare with");
    }

    /// See [dev.mainstay.server.group.GroupStateMachine#applyTimes].
    default RecentTimes applyTimes() {
        return new RecentTimes();
    }

    /// Returns the one thread that answers gRPC calls. Nothing on it may block.
    Executor eventLoop();

    /// Returns the threads for work that may block or take long.
    Executor storageThreads();
}
