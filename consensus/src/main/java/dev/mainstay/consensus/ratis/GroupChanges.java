package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers.Fitness;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.jspecify.annotations.Nullable;

/// Who leads and who votes, changed on the leader. Every method blocks its caller.
final class GroupChanges {

    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofMillis(20);

    /// No preparation for a transfer.
    static final Supplier<Runnable> AT_ONCE = () -> () -> {};

    /// What Ratis says when it had begun to hand over; it also refuses to begin.
    static final String OFFER_FAILED = "Failed to transfer leadership";

    /// What this leader knows of the other voters.
    interface Followers {

        LogIndex matchIndex(MemberId member);

        /// Since its last answer to this leader; `Long.MAX_VALUE` if there was none yet.
        long silentMillis(MemberId member);

        /// This replica belongs to the group: no later change waits for it.
        default void hasJoined(MemberId replica) {}
    }

    private final Followers followers;
    private final Function<Member, Fitness> fitness;

    private final Duration electionTimeout;

    /// Writes are refused from the moment that leadership is offered until it is taken or this time
    /// is over.
    private final Duration offered;

    /// Held while it is offered.
    private final Object offering = new Object();

    /// @param fitness what another member says of itself; may block for a moment
    GroupChanges(Followers followers, Duration electionTimeout, Function<Member, Fitness> fitness) {
        this.followers = followers;
        this.fitness = fitness;
        this.electionTimeout = electionTimeout;
        this.offered = electionTimeout.multipliedBy(2);
    }

    /// @param preparation see [RatisLog#beforeTransfer]. It holds writers back, so it runs only
    ///   when the others have been asked and there is an heir
    void transfer(
            RatisServer server,
            @Nullable MemberId target,
            Duration timeout,
            Supplier<Runnable> preparation)
            throws LogOperationException, InterruptedException {
        requireLeader(server);
        var to = target == null ? furthest(server, timeout) : RaftNames.peerId(target);
        if (to.equals(server.peerId)) {
            return;
        }
        if (server.voters().stream().noneMatch(voter -> voter.getId().equals(to))) {
            throw new LogOperationException(Kind.NO_SUCH_MEMBER, to + " is no voter of the group");
        }
        if (!awaitAnswer(List.of(to), timeout)) {
            throw new LogOperationException(Kind.FAILED, to + " does not answer");
        }
        if (MemberLists.isAnyPreferred(server.voters())) {
            makeEqual(server, timeout);
        }
        var resumption = preparation.get();
        try {
            offer(server, to, shorter(offered, timeout));
        } finally {
            resumption.run();
        }
    }

    /// Because the own disk is nearly full. A member whose disk is as full is no better leader, and
    /// each election writes on all disks.
    void handOverForSpace(RatisServer server, Duration timeout)
            throws LogOperationException, InterruptedException {
        requireLeader(server);
        if (others(server).stream().map(fitness).allMatch(Fitness::isDiskFull)) {
            throw new LogOperationException(Kind.FAILED, "the other disks are as full");
        }
        transfer(server, null, timeout, AT_ONCE);
    }

    private static List<Member> others(RatisServer server) {
        return server.voters().stream()
                .filter(voter -> !voter.getId().equals(server.peerId))
                .map(RaftNames::member)
                .toList();
    }

    /// Within an election timeout.
    private boolean isAnswering(RaftPeerId voter) {
        return followers.silentMillis(RaftNames.memberId(voter)) < electionTimeout.toMillis();
    }

    /// Whether one of them answers within a while: whom a new leader has not heard of yet, or who
    /// was held up, may do so at once.
    private boolean awaitAnswer(List<RaftPeerId> voters, Duration timeout)
            throws InterruptedException {
        long end = System.nanoTime() + shorter(offered, timeout).toNanos();
        while (voters.stream().noneMatch(this::isAnswering)) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            Thread.sleep(LOOK_AGAIN_AFTER);
        }
        return true;
    }

    private static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    private void offer(RatisServer server, RaftPeerId to, Duration timeout)
            throws LogOperationException, InterruptedException {
        synchronized (offering) {
            long began = System.nanoTime();
            try {
                ask(server, to, timeout);
            } catch (LogOperationException e) {
                boolean isEarly = System.nanoTime() - began < timeout.toNanos() / 2;
                boolean wasOffered = String.valueOf(e.getMessage()).contains(OFFER_FAILED);
                if (isEarly && wasOffered && server.division().getInfo().isLeader()) {
                    // The offer could not be sent: Ratis never takes it back, and refuses writes.
                    stepDown(server);
                }
                throw e;
            }
        }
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
                timeout);
    }

    /// Ratis hands over to nobody of a lower priority than the leader's, and a change of addresses
    /// that broke off half-way has left the leader a higher one.
    private synchronized void makeEqual(RatisServer server, Duration timeout)
            throws LogOperationException, InterruptedException {
        var present = server.voters();
        if (MemberLists.isAnyPreferred(present)) {
            MemberLists.set(server, present, MemberLists.next(present, null, null), timeout);
        }
    }

    /// Only gives leadership up; works even while the log's disk hangs.
    void stepDown(RatisServer server) throws LogOperationException, InterruptedException {
        ask(server, null, TRANSFER_TIMEOUT);
    }

    /// Of those that answer, and have room on their disks. By what they have applied first: one
    /// that has just started has the whole log long before it could take a write.
    private RaftPeerId furthest(RatisServer server, Duration timeout)
            throws LogOperationException, InterruptedException {
        var voters = others(server);
        if (voters.isEmpty()) {
            throw new LogOperationException(Kind.NO_SUCH_MEMBER, "there is no other voter");
        }
        var said = new HashMap<RaftPeerId, Fitness>();
        voters.forEach(voter -> said.put(RaftNames.peerId(voter.id()), fitness.apply(voter)));
        if (!said.values().stream().allMatch(Fitness::isDiskFull)) {
            said.values().removeIf(Fitness::isDiskFull);
        }
        var others = List.copyOf(said.keySet());
        if (!awaitAnswer(others, timeout)) {
            throw new LogOperationException(Kind.FAILED, "no other voter answers");
        }
        return others.stream()
                .max(
                        Comparator.comparing(this::isAnswering)
                                .thenComparingLong(
                                        id -> said.getOrDefault(id, Fitness.UNKNOWN).applied())
                                .thenComparing(id -> followers.matchIndex(RaftNames.memberId(id))))
                .orElseThrow();
    }

    /// `add` with the id of the removed voter changes that voter's addresses. One at a time: Ratis
    /// compares ids when it replaces a configuration, and no addresses.
    ///
    /// A voter takes another one's place in two changes, each of one voter: first the new one
    /// comes, unless the old one does not answer any more. A leader that is elected in the middle
    /// of a change forgets the joint half of it, and two configurations that differ in two voters
    /// have majorities without a common member: acknowledged writes could be lost.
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
            // A former leader has made the first half.
            changeOne(server, null, remove, timeout);
            return;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        var old = RaftNames.peerId(remove);
        if (old.equals(server.peerId) || awaitAnswer(List.of(old), timeout)) {
            changeOne(server, add, null, timeout);
            changeOne(server, null, remove, until(deadline));
        } else {
            changeOne(server, null, remove, timeout);
            changeOne(server, add, null, until(deadline));
        }
    }

    private static void requireReadyLeader(RatisServer server) throws LogOperationException {
        requireLeader(server);
        if (!server.division().getInfo().isLeaderReady()) {
            // Its newest configuration may not be committed: nobody may conclude anything from it.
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

    /// Whoever they are, the voters stay: no majority changes.
    private void addReplica(RatisServer server, Member add, Duration timeout)
            throws LogOperationException, InterruptedException {
        MemberLists.requireOwnAddress(server, add, null);
        if (MemberLists.isVoter(server, add.id()) || MemberLists.isReplica(server, add.id())) {
            throw MemberLists.alreadyThere(add);
        }
        setReplicas(server, MemberLists.with(server.replicas(), RaftNames.peer(add)), timeout);
    }

    /// Removes a replica, or changes its addresses.
    private void changeReplica(
            RatisServer server, @Nullable Member add, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var others = MemberLists.without(server.replicas(), RaftNames.peerId(replica));
        if (add == null) {
            setReplicas(server, others, timeout);
        } else if (add.id().equals(replica)) {
            // As with voters: other addresses alone are no change to Ratis.
            var moved = RaftNames.peer(add);
            setReplicas(
                    server, MemberLists.with(others, MemberLists.withPriority(moved, 1)), timeout);
            setReplicas(server, MemberLists.with(others, moved), timeout);
        } else {
            throw new LogOperationException(
                    Kind.FAILED,
                    replica + " has no vote that " + add.id() + " could take: remove it alone");
        }
    }

    /// From the first entry of the change on, the replica's log counts and the others need its
    /// vote. So it has to answer, and to have everything that is committed when it is asked.
    private void promote(RatisServer server, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var id = RaftNames.peerId(replica);
        var found = server.replicas().stream().filter(peer -> peer.getId().equals(id)).findFirst();
        if (found.isEmpty()) {
            throw MemberLists.isVoter(server, replica)
                    ? new LogOperationException(
                            Kind.ALREADY_A_MEMBER, replica + " is a voter already")
                    : new LogOperationException(
                            Kind.NO_SUCH_MEMBER, replica + " is no member of the group");
        }
        awaitCaughtUp(server, replica, timeout);
        var voter = RaftNames.member(found.get());
        awaitMajorityBeside(server, voter);
        var present = server.voters();
        MemberLists.set(server, present, MemberLists.next(present, voter, null), timeout);
    }

    private void awaitCaughtUp(RatisServer server, MemberId replica, Duration timeout)
            throws LogOperationException, InterruptedException {
        var committed = RaftNames.index(server.division().getRaftLog().getLastCommittedIndex());
        long end = System.nanoTime() + shorter(offered, timeout).toNanos();
        while (!isAnswering(RaftNames.peerId(replica))
                || followers.matchIndex(replica).compareTo(committed) < 0) {
            if (System.nanoTime() - end > 0) {
                throw new LogOperationException(
                        Kind.NOT_CAUGHT_UP,
                        "%s has the log up to %s, and %s is committed: it cannot vote yet"
                                .formatted(replica, followers.matchIndex(replica), committed));
            }
            Thread.sleep(LOOK_AGAIN_AFTER);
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
        server.replicas().forEach(peer -> followers.hasJoined(RaftNames.memberId(peer.getId())));
    }

    private static Duration until(long deadline) {
        return Duration.ofNanos(Math.max(1, deadline - System.nanoTime()));
    }

    /// A new voter's vote counts before it knows that it has one, and until a leader has told it,
    /// it elects nobody. Should it fall silent just then, the others must be able to elect one
    /// without it: else there is no leader for ever, though a majority runs.
    private void awaitMajorityBeside(RatisServer server, Member add)
            throws LogOperationException, InterruptedException {
        int present = server.voters().size();
        int needed = (present + 1) / 2 + 1;
        long end = System.nanoTime() + offered.toNanos();
        // One that is alone elects itself: Ratis sees to that.
        while (present > 1 && answering(server) < needed) {
            if (System.nanoTime() - end > 0) {
                throw new LogOperationException(
                        Kind.FAILED,
                        ("cannot add %s now: %d of %d members answer, and a majority of %d is"
                                        + " needed; one that is lost must be removed first")
                                .formatted(add.id(), answering(server), present, present + 1));
            }
            Thread.sleep(LOOK_AGAIN_AFTER);
        }
    }

    /// With this leader.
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
                && RaftNames.peerId(remove).equals(server.peerId)
                && (add == null || !add.id().equals(remove))) {
            // A leader that removes itself costs the group an election timeout.
            transfer(server, null, timeout, AT_ONCE);
            throw new LogOperationException(
                    Kind.NOT_LEADER,
                    "leadership was handed over so that " + remove + " can go: ask the new leader");
        }
        if (add != null && remove == null) {
            awaitMajorityBeside(server, add);
        }
        if (add != null && add.id().equals(remove)) {
            // Other addresses alone are no change to Ratis, other priorities are. With a higher one
            // for the leader nobody else is called to lead; the second change takes it back.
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
