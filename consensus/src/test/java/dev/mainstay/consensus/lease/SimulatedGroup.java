package dev.mainstay.consensus.lease;

import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReadIndexRounds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Five members with the real [ReadLeases] on a model of Raft, in simulated time. Any voter may
/// campaign at any moment, as it does when it wrongly takes its leader for dead. Messages are lost,
/// delayed and reordered; members pause, are suspended and restart; the voters change.
final class SimulatedGroup {

    /// A broken condition of the protocol, which the simulation must notice.
    enum Fault {
        NONE,
        COMMITS_DO_NOT_WAIT,
        CLOCKS_BEYOND_THE_BOUND,
        SUSPENSION_GOES_UNNOTICED,
        RESTART_FORGETS_PROMISES
    }

    /// The numbers of reads under a lease.
    record Reads(long onLeaders, long onFollowers, long stale) {
        Reads plus(Reads other) {
            return new Reads(
                    onLeaders + other.onLeaders,
                    onFollowers + other.onFollowers,
                    stale + other.stale);
        }
    }

    private static final long MILLI = 1_000_000;
    private static final long TICK = 20 * MILLI;

    /// The last entry of a log, which stands for the whole log.
    private record Entry(long term, long index, Membership members) {}

    private record Event(long time, long order, Runnable action) {}

    private final Random random;
    private final Fault fault;
    private final List<Node> nodes = new ArrayList<>();
    private final Set<List<Node>> cut = new HashSet<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    private long now;
    private long order;

    /// The highest index that any leader has committed, and that a client may therefore have seen.
    private long committed;

    private Reads reads = new Reads(0, 0, 0);

    SimulatedGroup(long seed, Fault fault) {
        random = new Random(seed);
        this.fault = fault;
        var members = new ArrayList<Member>();
        for (int i = 1; i <= 5; i++) {
            members.add(new Member(new MemberId("n" + i, i), "", "", "", ""));
        }
        var voters = new Membership(members.subList(0, 2 + random.nextInt(4)), List.of());
        members.forEach(member -> nodes.add(new Node(member, new Entry(0, 0, voters))));
    }

    Reads run(int seconds) {
        after(0, this::tick);
        while (now < seconds * 1_000L * MILLI) {
            var event = events.remove();
            now = event.time;
            event.action.run();
        }
        return reads;
    }

    private void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, order++, action));
    }

    private void tick() {
        nodes.stream().filter(node -> node.pausedUntil <= now).forEach(Node::tick);
        if (random.nextInt(12) == 0) {
            disturb();
        }
        after(TICK, this::tick);
    }

    private void disturb() {
        var leader = nodes.stream().filter(Node::isReady).findFirst().orElse(anyNode());
        var node = random.nextBoolean() ? leader : anyNode();
        switch (random.nextInt(12)) {
            case 0 -> cut.add(List.of(node, anyNode()));
            case 1 -> isolate(node);
            case 2, 3, 4 -> cut.clear();
            case 5 -> node.pause(random.nextBoolean());
            case 6 -> node.restart();
            case 7 -> node.setWallClock();
            case 8 -> node.leases.setMode(anyMode());
            case 9 -> node.run(node::changeVoters);
            case 10 -> campaign();
            default -> {
                // The leader lives on and serves, while the others elect another at once.
                isolate(leader);
                if (random.nextBoolean()) {
                    leader.pause(true);
                }
                nodes.stream()
                        .filter(other -> !other.equals(leader) && random.nextBoolean())
                        .forEach(other -> other.restart());
                campaign();
            }
        }
    }

    private void campaign() {
        var candidate = anyNode();
        candidate.run(candidate::campaign);
    }

    private void isolate(Node node) {
        for (var other : nodes) {
            cut.add(List.of(node, other));
            cut.add(List.of(other, node));
        }
    }

    private Node anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private LeaseMode anyMode() {
        var other = random.nextBoolean() ? LeaseMode.LEADER : LeaseMode.OFF;
        return random.nextInt(3) > 0 ? LeaseMode.ALL : other;
    }

    private void send(Node from, Node to, Runnable delivery) {
        if (!cut.contains(List.of(from, to))) {
            long most = random.nextInt(60) == 0 ? 900 * MILLI : 4 * MILLI;
            after(random.nextLong(most), () -> to.run(delivery));
        }
    }

    private static boolean isQuorum(Membership members, Predicate<MemberId> agrees) {
        Predicate<List<Member>> isMajority =
                voters ->
                        voters.stream().map(Member::id).filter(agrees).count() * 2 > voters.size();
        return isMajority.test(members.voters())
                && (!members.isChanging() || isMajority.test(members.previous()));
    }

    private final class Node implements ReadIndexRounds.LocalMember {
        final Member member;

        // The state on disk.
        long term;
        @Nullable Node votedFor;
        Entry last;

        // The clocks. The slowest monotonic clock runs as the wall clocks do.
        final double rate;
        long suspended;
        long wallOffset;
        long pausedUntil;

        // The state of the process.
        ReadLeases leases;
        boolean isLeader;
        long commitIndex;
        long firstIndex;
        long changeIndex;
        long heard;
        final Set<MemberId> votes = new HashSet<>();
        final Map<MemberId, Long> matched = new HashMap<>();

        Node(Member member, Entry first) {
            this.member = member;
            last = first;
            double fastest = fault == Fault.CLOCKS_BEYOND_THE_BOUND ? 2 : 1.25;
            rate = random.nextBoolean() ? 1 : fastest;
            leases = newLeases(false);
        }

        ReadLeases newLeases(boolean hasRunBefore) {
            var clock = new ReadLeaseClock(this::monotonicNanos, this::wallMillis);
            boolean remembers = hasRunBefore && fault != Fault.RESTART_FORGETS_PROMISES;
            var made = new ReadLeases(this, clock, remembers);
            made.setMode(anyMode());
            return made;
        }

        long monotonicNanos() {
            return (long) ((now - suspended) * rate);
        }

        long wallMillis() {
            return fault == Fault.SUSPENSION_GOES_UNNOTICED
                    ? (now - suspended) / MILLI
                    : (now + wallOffset) / MILLI;
        }

        /// Sets the wall clock ahead, or back by more than any suspension lasts.
        void setWallClock() {
            boolean goesBack = member.id().number() % 2 == 0;
            wallOffset +=
                    MILLI * (goesBack ? -random.nextLong(2_000, 9_000) : random.nextLong(9_000));
        }

        void restart() {
            if (pausedUntil <= now) {
                follow(term);
                commitIndex = 0;
                leases = newLeases(true);
            }
        }

        void pause(boolean stopsClock) {
            if (pausedUntil <= now) {
                long nanos = random.nextLong(1_200 * MILLI);
                pausedUntil = now + nanos;
                suspended += stopsClock ? nanos : 0;
            }
        }

        void run(Runnable action) {
            if (pausedUntil > now) {
                after(pausedUntil - now + random.nextLong(2 * TICK), () -> run(action));
            } else {
                action.run();
            }
        }

        /// Sends a request whose response reaches only this run of the process, in this term.
        void ask(Node to, Supplier<Runnable> request) {
            var asking = leases;
            long asked = term;
            send(
                    this,
                    to,
                    () -> {
                        var response = request.get();
                        send(
                                to,
                                this,
                                () -> {
                                    if (asking.equals(leases) && asked == term) {
                                        response.run();
                                    }
                                });
                    });
        }

        void tick() {
            var index = leases.readIndex();
            if (!index.equals(LogIndex.NONE)) {
                long stale = index.value() < committed ? 1 : 0;
                reads = reads.plus(new Reads(isLeader ? 1 : 0, isLeader ? 0 : 1, stale));
            }
            if (isReady() && random.nextBoolean()) {
                append(last.members);
            } else if (isLeader && random.nextInt(3) == 0) {
                replicate(random.nextBoolean());
            } else if (!isLeader && now - heard > 600 * MILLI && random.nextInt(30) == 0) {
                campaign();
            }
        }

        void follow(long newTerm) {
            votedFor = newTerm > term ? null : votedFor;
            term = newTerm;
            isLeader = false;
            votes.clear();
        }

        void campaign() {
            if (!last.members.voters().contains(member)) {
                return;
            }
            follow(term + 1);
            votedFor = this;
            countVote(self());
            long asked = term;
            var end = last;
            others().forEach(voter -> ask(voter, () -> voter.vote(this, asked, end)));
        }

        Runnable vote(Node candidate, long asked, Entry end) {
            if (asked > term) {
                follow(asked);
            }
            boolean hasAll =
                    end.term > last.term || (end.term == last.term && end.index >= last.index);
            boolean isGranted = asked == term && votedFor == null && hasAll;
            votedFor = isGranted ? candidate : votedFor;
            var promises = Promises.decode(leases.promises().encode());
            return () -> {
                candidate.leases.voted(asked, self(), promises);
                if (isGranted && candidate.votes.contains(candidate.self())) {
                    candidate.countVote(self());
                }
            };
        }

        void countVote(MemberId voter) {
            votes.add(voter);
            if (!isLeader && isQuorum(last.members, votes::contains)) {
                isLeader = true;
                matched.clear();
                firstIndex = last.index + 1;
                changeIndex = firstIndex;
                append(last.members);
            }
        }

        void changeVoters() {
            var other = anyNode().member;
            if (isReady() && commitIndex >= changeIndex && !other.equals(member)) {
                var voters = new ArrayList<>(last.members.voters());
                if (!voters.remove(other)) {
                    voters.add(other);
                }
                changeIndex = last.index + 1;
                append(new Membership(voters, last.members.voters()));
            }
        }

        void append(Membership members) {
            last = new Entry(term, last.index + 1, members);
            replicate(false);
            matched.put(self(), last.index);
            advanceCommit(last.index);
        }

        void replicate(boolean isHeartbeat) {
            var end = isHeartbeat ? null : last;
            long index = end == null ? commitIndex : end.index;
            for (var to : others()) {
                var sent = leases.offer(term, to.self(), index, isHeartbeat);
                ask(to, () -> to.take(this, sent, end));
            }
        }

        Runnable take(Node leader, ReadLeases.Sent sent, @Nullable Entry end) {
            leases.received(sent.term(), LeaseOffer.decode(sent.offer().encode()));
            if (sent.term() < term) {
                long newer = term;
                return () -> leader.follow(newer);
            }
            follow(sent.term());
            heard = now;
            if (end != null && (end.term != last.term || end.index > last.index)) {
                last = end;
            }
            var answer = LeaseAnswer.decode(leases.answer().encode());
            return () -> {
                leader.leases.answered(sent, answer, end == null ? -1 : end.index);
                if (end != null) {
                    leader.countAcknowledgement(self(), sent.term(), end.index);
                }
            };
        }

        void countAcknowledgement(MemberId follower, long inTerm, long index) {
            if (!isLeader || term != inTerm) {
                return;
            }
            long delay = leases.commitDelayNanos(term, index);
            if (delay > 0 && fault != Fault.COMMITS_DO_NOT_WAIT) {
                Runnable again = () -> countAcknowledgement(follower, inTerm, index);
                after(Math.min((long) (delay / rate) + 1, TICK), () -> run(again));
            } else {
                matched.merge(follower, index, Math::max);
                advanceCommit(index);
            }
        }

        void advanceCommit(long index) {
            if (index > commitIndex
                    && isQuorum(last.members, id -> matched.getOrDefault(id, -1L) >= index)) {
                commitIndex = index;
                committed = Math.max(committed, index);
                if (last.members.isChanging() && index >= changeIndex) {
                    changeIndex = last.index + 1;
                    append(new Membership(last.members.voters(), List.of()));
                }
            }
        }

        List<Node> others() {
            return nodes.stream().filter(node -> !node.equals(this)).toList();
        }

        @Override
        public MemberId self() {
            return member.id();
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean isReady() {
            return isLeader && commitIndex >= firstIndex;
        }

        @Override
        public LogIndex committed() {
            return new LogIndex(commitIndex);
        }

        @Override
        public Membership membership() {
            return last.members;
        }

        @Override
        public @Nullable Member leader() {
            return null;
        }
    }
}
