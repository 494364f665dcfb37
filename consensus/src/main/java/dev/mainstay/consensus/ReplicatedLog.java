package dev.mainstay.consensus;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One group's log, seen from one member.
public interface ReplicatedLog extends AutoCloseable {

    /// Puts `command` into the log, if this member leads; waiting commands share an entry (group
    /// commit). That it was applied shows in the state machine's own apply; `lost` hears instead,
    /// at most once and on any thread, that it was refused or that nobody knows. The array belongs
    /// to the log from now on. Never blocks: a full queue refuses.
    void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost);

    /// As [#propose], for a command of which somebody hears before a majority has it: `placed` is
    /// told once it has its place in this leader's log, on any thread, and must not block. From
    /// then on only a change of leader can lose it, and with it all that was placed later. Within
    /// its entry it comes before commands that were proposed otherwise. A log that cannot tell
    /// never does.
    default void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        propose(command, footprint, lost);
    }

    /// As [#propose], but only into an entry of `term`: in any other term the command is refused.
    void proposeIn(long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost);

    /// An index such that a state which contains it contains every command acknowledged, to anyone,
    /// before this call (Raft dissertation, section 6.4). Works on every member: a follower asks
    /// the leader. `done` hears once, on any thread, and must not block.
    void readIndex(Consumer<ReadIndex> done);

    /// As [#readIndex], but only if this member itself can prove that it leads: what a peer asks
    /// for. It never asks on, so two members that take each other for the leader do not wait in a
    /// circle.
    default void readIndexHere(Consumer<ReadIndex> done) {
        if (standing().isLeader()) {
            readIndex(done);
        } else {
            done.accept(new ReadIndex.NoLeader("this member does not lead"));
        }
    }

    /// A peer waits for what this leader commits next: for a short while commits are told at once
    /// instead of with the next entry.
    default void commitAwaited() {}

    MemberStatus standing();

    /// The term in which this member leads and is ready, else 0: what [#standing] says of it, for
    /// those who ask with each statement. The same number means that nobody else led meanwhile.
    long leadingTerm();

    /// For a member that leads in `term`: a lower term such that no leader between the two has
    /// committed anything. Usually it is that of the previous leader.
    long termBefore(long term);

    Membership membership();

    /// This member's state is not that of the others: replaces it by the leader's, as soon as it
    /// can. Returns at once.
    default void renew() {}

    /// How long ago this follower has heard of its leader; -1 if it follows none.
    default long leaderSilentMillis() {
        return -1;
    }

    /// Whether this member leads, or knows of no leader after itself, and no majority has answered
    /// it for an election timeout. A hint that spares waiting; cheap.
    default boolean isCutOff() {
        return false;
    }

    /// The last time that a leader has offered this member its place.
    default LeadershipOffer offer() {
        return LeadershipOffer.NONE;
    }

    /// How far `member`'s log matches this leader's, or [LogIndex#NONE] if this member does not
    /// lead or does not know.
    LogIndex matchIndex(MemberId member);

    /// What sends this leader's log to `member`; null if this member does not lead.
    default @Nullable ReplicationThread feeder(MemberId member) {
        return null;
    }

    /// Hands leadership to `target`, or to the voter that is furthest when null. Only on the
    /// leader. Blocking. Throws with the reason when it did not work.
    void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Adds `add`, then removes `remove`; either may be null. One that does not answer is removed
    /// first. Returns when the last configuration is committed; an added voter has caught up before
    /// it votes. Only on the leader. Blocking. If it fails half-way, the same call to the next
    /// leader completes it, or says that only `add` is missing.
    void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Adds a member that does not vote, or gives `promote`, which is one, a vote. Returns when the
    /// configuration is committed. One that is to vote has everything by then that was committed
    /// before this call. [#changeMembers] removes a replica, or changes its addresses. Only on the
    /// leader. Blocking. If it fails half-way, the same call to the next leader completes it.
    void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException, InterruptedException;

    /// Makes the state durable now and lets the log be purged up to it. Blocking.
    void checkpoint() throws LogOperationException, InterruptedException;

    /// Stops taking part: finishes what is committed, closes. Blocking.
    @Override
    void close();
}
