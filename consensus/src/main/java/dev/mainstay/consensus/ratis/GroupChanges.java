package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Standing;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.jspecify.annotations.Nullable;

/// Leadership transfers and membership changes, on the leader. Every method blocks its caller.
final class GroupChanges {

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /// An offer that is made just before the caller's timeout still gets this long.
    private static final Duration OFFER_MIN = Duration.ofSeconds(1);

    /// No preparation for a transfer.
    static final Supplier<Runnable> AT_ONCE = () -> () -> {};

    /// Ratis' message for a transfer that failed after it began, as opposed to one that Ratis
    /// refused to begin.
    static final String OFFER_FAILED = "Failed to transfer leadership";

    /// What this leader knows of the other voters.
    interface Followers {

        LogIndex matchIndex(MemberId member);

        /// Returns the time since the member's last response to this leader, or `Long.MAX_VALUE` if
        /// there was none.
        long silentMillis(MemberId member);

        /// Returns how long a sync takes on this leader's own disk.
        default long syncMillis() {
            return 0;
        }

        /// Marks a replica as joined, so that no later change waits for it.
        default void hasJoined(MemberId replica) {}
    }

    private final Followers followers;
    private final Duration electionTimeout;

    /// The time limit of a transfer. Writes are refused until the transfer completes or this time
    /// is over.
    private final Duration offerTimeout;

    /// Held during a transfer.
    private final Object offering = new Object();

    GroupChanges(Followers followers, Duration electionTimeout) {
        this.followers = followers;
        this.electionTimeout = electionTimeout;
        this.offerTimeout = electionTimeout.multipliedBy(2);
    }

    /// @param preparation see [RatisLog#beforeTransfer]. It blocks writers, so it runs only after a
    ///   responsive successor has been found
    void transfer(
            RatisServer server,
            @Nullable MemberId target,
            Duration timeout,
            Supplier<Runnable> preparation)
            throws LogOperationException, InterruptedException {
        requireLeader(server);
        var end = Deadline.in(timeout);
        if (target != null && RatisTypes.peerId(target).equals(server.peerId)) {
            return;
        }
        if (target != null && !MemberLists.isVoter(server, target)) {
            throw new LogOperationException(
                    Kind.NO_SUCH_MEMBER, target + " is no voter of the group");
        }
        var successor = awaitSuccessor(server, target, timeout);
        var to = RatisTypes.peerId(successor);
        if (MemberLists.isAnyPreferred(server.voters())) {
            resetPriorities(server, timeout);
        }
        var limit = electionLimit(server, successor);
        if (target != null) {
            awaitCaughtUp(server, target, limit, end);
        }
        var resumption = preparation.get();
        try {
            synchronized (offering) {
                if (end.hasPassed()) {
                    throw new LogOperationException(Kind.TIMED_OUT, "no time is left for " + to);
                }
                offer(server, to, shorter(limit, end.later(Deadline.in(OFFER_MIN)).remaining()));
            }
        } finally {
            resumption.run();
        }
    }

    /// Returns how long `successor` may need to get elected. It stores the last entries and its
    /// term before it asks for votes.
    private Duration electionLimit(RatisServer server, MemberId successor) {
        long millis = Math.max(followers.syncMillis(), server.standing(successor).backlogMillis());
        return offerTimeout.plusMillis(4 * millis);
    }

    /// Returns `target`, or else the voter that ranks highest, as soon as it answers on a new
    /// connection. The offer needs such a connection, and a frozen member would find the offer when
    /// it wakes.
    private MemberId awaitSuccessor(RatisServer server, @Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        var end = Deadline.in(shorter(offerTimeout, timeout));
        do {
            var candidates =
                    target != null
                            ? List.of(target)
                            : Successors.rank(server, followers).stream()
                                    .map(Standing::member)
                                    .toList();
            if (candidates.isEmpty()) {
                throw new LogOperationException(Kind.NO_SUCH_MEMBER, "there is no other voter");
            }
            for (var candidate : candidates) {
                var peer = RatisTypes.peerId(candidate);
                if (isAnswering(peer) && server.canConnectTo(peer)) {
                    return candidate;
                }
            }
        } while (end.sleep(POLL_INTERVAL));
        throw new LogOperationException(
                Kind.FAILED,
                target == null ? "no other voter answers" : target + " does not answer");
    }

    /// Waits, while writes go on, until the successor gets new entries within `round` and has
    /// little left to apply. Otherwise nobody could write until it had caught up.
    private void awaitCaughtUp(RatisServer server, MemberId successor, Duration round, Deadline end)
            throws LogOperationException, InterruptedException {
        do {
            long goal = server.division().getInfo().getLastAppliedIndex();
            BooleanSupplier isClose =
                    () ->
                            followers.matchIndex(successor).value() >= goal
                                    && Successors.withLatestBacklog(server, successor).keepsUp();
            boolean isCaughtUp = Deadline.in(round).earlier(end).await(POLL_INTERVAL, isClose);
            requireLeader(server);
            if (isCaughtUp) {
                return;
            }
        } while (!end.hasPassed());
        throw new LogOperationException(
                Kind.TIMED_OUT, successor.name() + " has not caught up with the leader");
    }

    /// Returns whether the voter has responded within the last election timeout.
    private boolean isAnswering(RaftPeerId voter) {
        return followers.silentMillis(RatisTypes.memberId(voter)) < electionTimeout.toMillis();
    }

    /// Waits briefly for a response from `voter`. A new leader may not have heard from a healthy
    /// voter yet.
    private boolean awaitAnswer(RaftPeerId voter, Duration timeout) throws InterruptedException {
        return Deadline.in(shorter(offerTimeout, timeout))
                .await(POLL_INTERVAL, () -> isAnswering(voter));
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private void offer(RatisServer server, RaftPeerId to, Duration timeout)
            throws LogOperationException, InterruptedException {
        long term = server.term();
        long last = server.lastIndex();
        var halfTime = Deadline.in(timeout.dividedBy(2));
        try {
            ask(server, to, timeout);
        } catch (LogOperationException e) {
            // Ratis sends the offer once the successor has the whole log. If Ratis fails early, it
            // never cancels the transfer, and would keep refusing writes.
            boolean isOpen =
                    halfTime.hasPassed()
                            ? followers.matchIndex(RatisTypes.memberId(to)).value() >= last
                            : String.valueOf(e.getMessage()).contains(OFFER_FAILED);
            if (isOpen) {
                withdrawOffer(server, term, electionLimit(server, RatisTypes.memberId(to)));
            }
            if (!RatisTypes.memberId(to).equals(server.leaderId())) {
                throw e;
            }
        }
    }

    /// Ends the term in which an offer was made, and waits for the next leader.
    ///
    /// An offer lets its receiver campaign for the next term without a pre-vote, however late the
    /// offer arrives or the receiver's disk stores that term. No message can take an offer back.
    /// But once another member has won that term, the offer deposes nobody.
    private void withdrawOffer(RatisServer server, long term, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (server.term() == term && server.division().getInfo().isLeader()) {
            stepDown(server);
            server.campaignAgain(term);
        }
        var _ =
                Deadline.in(timeout)
                        .await(
                                POLL_INTERVAL,
                                () -> server.term() > term && server.leaderId() != null);
    }

    private static void ask(RatisServer server, @Nullable RaftPeerId to, Duration timeout)
            throws LogOperationException, InterruptedException {
        AdminRequests.await(
                () ->
                        server.server()
                                .transferLeadershipAsync(
                                        new TransferLeadershipRequest(
                                                server.client,
                                                server.peerId,
                                                server.groupId,
                                                AdminRequests.nextCall(),
                                                to,
                                                timeout.toMillis())),
                // Ratis may still send an offer until it has noticed the timeout itself.
                timeout.plus(OFFER_MIN));
    }

    /// Resets all priorities. An interrupted address change leaves the leader with a higher
    /// priority, and Ratis never transfers leadership to a lower one.
    private synchronized void resetPriorities(RatisServer server, Duration timeout)
            throws LogOperationException, InterruptedException {
        var present = server.voters();
        if (MemberLists.isAnyPreferred(present)) {
            MemberLists.set(server, present, MemberLists.next(present, null, null), timeout);
        }
    }

    /// Gives up leadership without choosing a successor. Works even while the log's disk hangs.
    void stepDown(RatisServer server) throws LogOperationException, InterruptedException {
        ask(server, null, TRANSFER_TIMEOUT);
    }

    /// Adds, removes or replaces a voter. If `add` has the id of `remove`, that voter's addresses
    /// change. Calls are serialized, because Ratis' compare-and-set of a configuration ignores
    /// addresses.
    ///
    /// A replacement takes two changes of one voter each. The new voter is added first, unless the
    /// old one no longer responds. A single change would be unsafe: a leader elected during a
    /// change drops the joint configuration, and two configurations that differ in two voters have
    /// disjoint majorities, so acknowledged writes could be lost.
    synchronized void change(
            RatisServer server, @Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        requireReadyLeader(server);
        if (add != null) {
            MemberLists.requireOwnAddress(server, add, remove);
        }
        if (remove != null && MemberLists.isReplica(server, remove)) {
            changeReplica(server, add, remove, timeout);
            return;
        }
        if (add != null && MemberLists.isReplica(server, add.id())) {
            throw MemberLists.alreadyThere(add);
        }
        if (add == null || remove == null || add.id().equals(remove)) {
            changeOne(server, add, remove, timeout);
            return;
        }
        if (!MemberLists.isVoter(server, remove)) {
            throw MemberLists.isVoter(server, add.id())
                    ? MemberLists.alreadyThere(add)
                    : new LogOperationException(
                            Kind.NO_SUCH_MEMBER,
                            remove + " is no voter of the group: add " + add.id() + " alone");
        }
        if (MemberLists.isVoter(server, add.id())) {
            // An earlier leader has already made the first change.
            changeOne(server, null, remove, timeout);
            return;
        }
        var deadline = Deadline.in(timeout);
        var old = RatisTypes.peerId(remove);
        if (old.equals(server.peerId) || awaitAnswer(old, timeout)) {
            changeOne(server, add, null, timeout);
            changeOne(server, null, remove, deadline.remaining());
        } else {
            changeOne(server, null, remove, timeout);
            changeOne(server, add, null, deadline.remaining());
        }
    }

    private static void requireReadyLeader(RatisServer server) throws LogOperationException {
        requireLeader(server);
        if (!server.division().getInfo().isLeaderReady()) {
            // A new leader's newest configuration may not be committed, so nothing can be concluded
            // from it.
            throw new LogOperationException(Kind.NOT_LEADER, "this member has just begun to lead");
        }
    }

    // --- members without a vote

    synchronized void changeReplicas(
            RatisServer server, @Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException, InterruptedException {
        requireReadyLeader(server);
        if (add != null) {
            addReplica(server, add, timeout);
        }
        if (promote != null) {
            promote(server, promote, timeout);
        }
    }

    /// Adds a replica. The voters stay the same, so no majority changes.
    private void addReplica(RatisServer server, Member add, Duration timeout)
            throws LogOperationException, InterruptedException {
        MemberLists.requireOwnAddress(server, add, null);
        if (MemberLists.isVoter(server, add.id()) || MemberLists.isReplica(server, add.id())) {
            throw MemberLists.alreadyThere(add);
        }
        setReplicas(server, MemberLists.with(server.replicas(), RatisTypes.peer(add)), timeout);
    }

    /// Removes a replica, or changes its addresses.
    private void changeReplica(
            RatisServer server, @Nullable Member add, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var others = MemberLists.without(server.replicas(), RatisTypes.peerId(replica));
        if (add == null) {
            setReplicas(server, others, timeout);
        } else if (add.id().equals(replica)) {
            // As with voters, Ratis ignores a change of addresses alone, so change the priority
            // too.
            var moved = RatisTypes.peer(add);
            setReplicas(
                    server, MemberLists.with(others, MemberLists.withPriority(moved, 1)), timeout);
            setReplicas(server, MemberLists.with(others, moved), timeout);
        } else {
            throw new LogOperationException(
                    Kind.FAILED,
                    replica + " has no vote that " + add.id() + " could take: remove it alone");
        }
    }

    /// Promotes a replica. From the first entry of the change on, the others need its log and its
    /// vote. So it must respond, and must have every entry committed before this call.
    private void promote(RatisServer server, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var id = RatisTypes.peerId(replica);
        var found = server.replicas().stream().filter(peer -> peer.getId().equals(id)).findFirst();
        if (found.isEmpty()) {
            throw MemberLists.isVoter(server, replica)
                    ? new LogOperationException(
                            Kind.ALREADY_A_MEMBER, replica + " is a voter already")
                    : new LogOperationException(
                            Kind.NO_SUCH_MEMBER, replica + " is no member of the group");
        }
        awaitCaughtUp(server, replica, timeout);
        var voter = RatisTypes.member(found.get());
        awaitMajorityBeside(server, voter);
        var present = server.voters();
        MemberLists.set(server, present, MemberLists.next(present, voter, null), timeout);
    }

    private void awaitCaughtUp(RatisServer server, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var committed = RatisTypes.index(server.division().getRaftLog().getLastCommittedIndex());
        var end = Deadline.in(shorter(offerTimeout, timeout));
        while (!isAnswering(RatisTypes.peerId(replica))
                || followers.matchIndex(replica).compareTo(committed) < 0) {
            if (!end.sleep(POLL_INTERVAL)) {
                throw new LogOperationException(
                        Kind.NOT_CAUGHT_UP,
                        "%s has the log up to %s, and %s is committed: it cannot vote yet"
                                .formatted(replica, followers.matchIndex(replica), committed));
            }
        }
    }

    private void setReplicas(RatisServer server, List<RaftPeer> replicas, Duration timeout)
            throws LogOperationException, InterruptedException {
        var voters = server.voters();
        releaseReplicas(server);
        MemberLists.set(server, voters, voters, replicas, timeout);
        releaseReplicas(server);
    }

    private void releaseReplicas(RatisServer server) {
        server.replicas().forEach(peer -> followers.hasJoined(RatisTypes.memberId(peer.getId())));
    }

    /// Waits until the responding voters are a majority even with `add` counted as absent. A new
    /// voter counts before it learns that it may vote. If it failed just then and the others could
    /// not elect without it, the group would never have a leader again.
    private void awaitMajorityBeside(RatisServer server, Member add)
            throws LogOperationException, InterruptedException {
        int present = server.voters().size();
        int needed = (present + 1) / 2 + 1;
        var end = Deadline.in(offerTimeout);
        // Ratis lets a single voter elect itself in that case.
        while (present > 1 && answering(server) < needed) {
            if (!end.sleep(POLL_INTERVAL)) {
                throw new LogOperationException(
                        Kind.FAILED,
                        ("cannot add %s now: %d of %d members answer, and a majority of %d is"
                                        + " needed; one that is lost must be removed first")
                                .formatted(add.id(), answering(server), present, present + 1));
            }
        }
    }

    /// Counts the voters that respond, including this leader.
    private long answering(RatisServer server) {
        return server.voters().stream()
                .map(RaftPeer::getId)
                .filter(id -> id.equals(server.peerId) || isAnswering(id))
                .count();
    }

    private void changeOne(
            RatisServer server, @Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        releaseReplicas(server);
        var present = server.voters();
        var next = MemberLists.next(present, add, remove);
        if (remove != null
                && RatisTypes.peerId(remove).equals(server.peerId)
                && (add == null || !add.id().equals(remove))) {
            // A leader that removes itself leaves the group without a leader for an election
            // timeout.
            transfer(server, null, timeout, AT_ONCE);
            throw new LogOperationException(
                    Kind.NOT_LEADER,
                    "leadership was handed over so that " + remove + " can go: ask the new leader");
        }
        if (add != null && remove == null) {
            awaitMajorityBeside(server, add);
        }
        if (add != null && add.id().equals(remove)) {
            // Ratis ignores a change of addresses alone, but not a change of priorities. Raising
            // the leader's priority triggers no transfer, and the second change resets it.
            MemberLists.set(server, present, MemberLists.preferring(server.peerId, next), timeout);
        }
        MemberLists.set(server, present, next, timeout);
    }

    private static void requireLeader(RatisServer server) throws LogOperationException {
        if (!server.division().getInfo().isLeader()) {
            throw new LogOperationException(Kind.NOT_LEADER, "this member does not lead");
        }
    }
}
