package dev.mainstay.consensus;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The Raft log of a group, as one member uses it: proposals, read indexes, status and membership
/// changes.
public interface ReplicatedLog extends AutoCloseable {

    /// Appends `command` to the log if this member leads. Queued commands share an entry (group
    /// commit). The log takes ownership of the array. This never blocks: a full queue refuses the
    /// command.
    ///
    /// Success shows only in [StateMachine#apply]. Otherwise `lost` is called, at most once and on
    /// any thread, with a refusal or an unknown result.
    void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost);

    /// Like [#propose], for an asynchronous commit. `placed` runs once the command is in this
    /// leader's log, on any thread, and must not block. After that only a change of leader can lose
    /// the command, along with everything appended after it. Within its entry the command precedes
    /// ordinary proposals. The default implementation never runs `placed`.
    default void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        propose(command, footprint, lost);
    }

    /// As [#propose], but only into an entry of `term`: in any other term the command is refused.
    void proposeIn(long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost);

    /// Obtains a read index (Raft dissertation, section 6.4): a state that has applied it contains
    /// every command acknowledged before this call. A follower asks the leader. `done` is called
    /// once, on any thread, and must not block.
    void readIndex(Consumer<ReadIndex> done);

    /// Like [#readIndex], for a thread that blocks until `done` wakes it. The confirmation then
    /// avoids the event loop of [Peers], which is the faster way only for callers on that loop.
    default void readIndexForThread(Consumer<ReadIndex> done) {
        readIndex(done);
    }

    /// Returns a read index without any message if this member holds a read lease, else
    /// [LogIndex#NONE]. A follower's index may never be committed, if its leader fails.
    default LogIndex leasedIndex() {
        return LogIndex.NONE;
    }

    /// Returns whether [#leasedIndex] would find a lease now.
    default boolean holdsReadLease() {
        return false;
    }

    /// Like [#readIndexForThread], but a follower lets its leader answer under a lease.
    default void readIndexLeased(Consumer<ReadIndex> done) {
        readIndexForThread(done);
    }

    /// Sets which members get read leases while this member leads, and whether it uses one itself.
    default void setLeaseMode(LeaseMode mode) {}

    /// Like [#readIndex], but succeeds only if this member is the leader. Serves requests from
    /// peers. It never forwards, so two members that each think the other leads cannot deadlock.
    default void readIndexHere(Consumer<ReadIndex> done) {
        if (status().isLeader()) {
            readIndex(done);
        } else {
            done.accept(new ReadIndex.NoLeader("this member does not lead"));
        }
    }

    /// Notes that a peer waits for this leader's next commit. For a short while the commit index is
    /// then sent at once, instead of with the next entry.
    default void commitAwaited() {}

    /// Returns the commit index of [#status], without taking a lock.
    default LogIndex committed() {
        return status().committed();
    }

    /// Waits until the state is as new as before this member's restart, apart from the
    /// [#replayGap]. This needs no other member. No client may read the state earlier.
    default void awaitReplay() throws CannotStartException {}

    /// Returns what the state may still lack after [#awaitReplay]. Never blocks.
    default ReplayGap replayGap() {
        return ReplayGap.NONE;
    }

    /// Returns the committed entries that this member still has in its own log.
    EntrySource entries();

    /// Returns the size of this member's closed log files that have entries after `index`. A hold
    /// at `index` keeps these files. May wait for the disk.
    default long closedBytesAfter(LogIndex index) throws IOException {
        return 0;
    }

    MemberStatus status();

    /// Returns this member's condition. Cheap, and never waits for a lock or the disk.
    default LogCondition condition() {
        return LogCondition.PROMPT;
    }

    /// Sets the source of this member's answers to [#askForReport], which must not block.
    default void serveReports(Supplier<byte[]> reports) {}

    /// Asks `member` for its report on a new connection to its Raft port, such as a vote would
    /// need. Blocks for a few seconds at most. The report is empty while that member starts.
    default byte[] askForReport(Member member) throws IOException {
        throw new IOException("this node takes no part in Raft");
    }

    /// Returns null on a Raft member.
    default @Nullable PullStatus pullStatus() {
        return null;
    }

    /// Returns the term in which this member leads and is ready, else 0. Cheaper than [#status],
    /// for checks on every statement. The same nonzero result twice means that nobody else led in
    /// between.
    long leadingTerm();

    /// Returns a term below `term`, which this member leads, such that no leader between the two
    /// has committed anything. It is usually the previous leader's term.
    long termBefore(long term);

    Membership membership();

    /// Starts replacing this member's state with the leader's, because the state has diverged.
    /// Returns at once.
    default void replaceState() {}

    /// Returns whether the leader's log differs from an entry that this member knows to be
    /// committed, as after a majority was put back to old data. This member cannot follow then.
    default boolean isContradicted() {
        return false;
    }

    /// Returns the time since this follower last heard from its leader, or -1 if it follows none.
    default long leaderSilentMillis() {
        return -1;
    }

    /// Returns, on the leader, the time since a majority last answered it.
    default long majoritySilentMillis() {
        return 0;
    }

    /// Returns whether this member is the newest leader that it knows of, and no majority has
    /// responded for an election timeout. This is a cheap hint for failing fast.
    default boolean isCutOff() {
        return false;
    }

    /// Returns the last leadership transfer that was offered to this member.
    default LeadershipOffer offer() {
        return LeadershipOffer.NONE;
    }

    /// Returns the thread that sends this leader's log to `member`, or null if this member does not
    /// lead.
    default @Nullable ReplicationThread replicationThread(MemberId member) {
        return null;
    }

    /// Transfers leadership to `target`, or to the voter that ranks highest if `target` is null.
    /// Works only on the leader. Blocks, and throws with the reason on failure. A transfer that has
    /// failed has no effect later.
    void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Sets the voters' standings. They order the candidates in an election, and choose the
    /// successor of a transfer without a target. Does not block.
    default void setStandings(List<Standing> standings) {}

    /// Adds `add`, then removes `remove`; either may be null. If `remove` does not respond, it is
    /// removed first. An added voter catches up before it votes. Works only on the leader, and
    /// blocks until the last configuration is committed. After a failure half-way, the same call on
    /// the next leader completes the change, or reports that only `add` is missing.
    void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Adds the non-voting replica `add`, or promotes the replica `promote` to a voter. A promoted
    /// replica has all entries committed before this call. Works only on the leader, and blocks
    /// until the configuration is committed. After a failure half-way, the same call on the next
    /// leader completes the change. [#changeMembers] removes a replica or changes its addresses.
    void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Sets a hook for leadership transfers. `preparation` runs before a transfer and may block
    /// briefly. The task that it returns runs after the transfer, whether or not it succeeded.
    default void beforeTransfer(Supplier<Runnable> preparation) {}

    /// Returns whether writes are refused because the disk is nearly full.
    default boolean isDiskFull() {
        return false;
    }

    /// Returns the log's metrics by name.
    default Map<String, Double> gauges() {
        return Map.of();
    }

    /// Applies what is committed and stops the member. Blocks.
    @Override
    void close();
}
