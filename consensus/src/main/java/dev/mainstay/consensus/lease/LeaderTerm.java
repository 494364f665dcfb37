package dev.mainstay.consensus.lease;

import static dev.mainstay.consensus.lease.ReadLeases.LEASE_NANOS;
import static dev.mainstay.consensus.lease.ReadLeases.PROMISE_NANOS;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a member knows of leases in one term for which it campaigns, and which it then leads: the
/// leases of earlier leaders, its own lease, and the leases that it grants. Guarded by the
/// [ReadLeases] that owns it.
final class LeaderTerm {

    /// A time before every reading of a clock, by more than a lease.
    static final long NEVER = Long.MIN_VALUE / 2;

    private static final class Follower {
        final FollowerPace pace = new FollowerPace();

        /// When the last offer was sent for which the follower gave a promise; holding time.
        long promised = NEVER;

        /// The highest [LeaseOffer#known] that the follower has acknowledged.
        long known = -1;

        /// The follower's last answer, and when it arrived, in holding time and in waiting time.
        LeaseAnswer answer = new LeaseAnswer(0, 0, 0);

        long answeredHolding;
        long answeredWaiting;

        /// When the follower's lease has certainly ended; waiting time.
        long holdsUntil = NEVER;
    }

    final long term;
    private final MemberId self;
    private final ReadLeaseClock clock;

    /// Until when the voters have promised each earlier leader to wait; waiting time.
    private final Map<Long, Long> promised;

    /// When an earlier leader's last lease ends by that leader's own report, which it gave after it
    /// had stopped leading. A report replaces the promises to that leader.
    private final Map<Long, Long> reported = new HashMap<>();

    private final Map<MemberId, Follower> followers = new HashMap<>();

    /// The highest index that was sent to any follower, and the highest that one has stored.
    private long sent = -1;

    private long stored = -1;

    /// @param promised this member's own promises, with its own grants under its own number
    LeaderTerm(long term, MemberId self, ReadLeaseClock clock, Map<Long, Long> promised) {
        this.term = term;
        this.self = self;
        this.clock = clock;
        this.promised = new HashMap<>(promised);
        reported.put(self.number(), promised.getOrDefault(self.number(), NEVER));
    }

    /// Records the promises of a voter that has reached this term.
    void voted(MemberId voter, Promises promises) {
        long now = clock.waitingNanos();
        var remaining = promises.remainingNanos();
        // A vote that arrives after the election adds nothing to those of the majority.
        if (followers.isEmpty()) {
            remaining.forEach((leader, nanos) -> promised.merge(leader, now + nanos, Math::max));
        }
        report(voter, now + remaining.getOrDefault(voter.number(), 0L));
    }

    private void report(MemberId member, long until) {
        reported.merge(member.number(), until, Math::min);
    }

    /// Returns an offer, with a lease if `mayGrant` and the follower wants one and keeps up.
    ///
    /// @param index the highest index that the request carries or commits
    LeaseOffer offer(
            MemberId to, long index, boolean needsPromise, boolean mayGrant, Membership members) {
        assert !to.equals(self) : self + " offers a lease to itself in term " + term;
        var follower = followers.computeIfAbsent(to, _ -> new Follower());
        assert !mayGrant || (needsPromise && !members.isChanging())
                : "a lease for " + to + " without promises, or in a change of " + members;
        sent = Math.max(sent, index);
        if (mayGrant
                && follower.answer.holder() != 0
                && follower.pace.keepsUp(clock.waitingNanos())) {
            // The follower's lease ends no later than this leader's own.
            long nanos = Math.min(LEASE_NANOS, leaseEnd(members) - follower.answeredHolding);
            if (nanos > 0) {
                assert follower.holdsUntil <= follower.answeredWaiting + PROMISE_NANOS
                        : "a renewal shortens the wait for the lease of " + to;
                follower.holdsUntil = follower.answeredWaiting + PROMISE_NANOS;
                long until = follower.answer.time() + nanos;
                return new LeaseOffer(self.number(), true, sent, follower.answer.holder(), until);
            }
        }
        return new LeaseOffer(self.number(), needsPromise, sent, 0, 0);
    }

    /// Records the answer of a follower that is in this term.
    void answered(ReadLeases.Sent request, LeaseAnswer answer, long matched) {
        assert request.term() == term : request + " counts in term " + term;
        var follower = followers.computeIfAbsent(request.follower(), _ -> new Follower());
        long now = clock.waitingNanos();
        if (request.offer().needsPromise()) {
            follower.promised = Math.max(follower.promised, request.time());
        }
        follower.known = Math.max(follower.known, request.offer().known());
        follower.answer = answer;
        follower.answeredWaiting = now;
        follower.answeredHolding = clock.holdingNanos();
        if (!promised.isEmpty()) {
            report(request.follower(), now + answer.grantedNanos());
        }
        follower.pace.has(matched, now);
        stored = Math.max(stored, matched);
        long fastest = Long.MAX_VALUE;
        for (var each : followers.values()) {
            each.pace.otherHas(stored, now);
            fastest = Math.min(fastest, each.pace.roundTripNanos());
        }
        if (request.isHeartbeat()) {
            follower.pace.heartbeatTook(follower.answeredHolding - request.time(), fastest);
        }
    }

    /// Returns when this leader's own lease ends, in holding time. A lone voter has no lease: it
    /// needs none, and its commits wait for no follower.
    long leaseEnd(Membership members) {
        var voters = members.voters();
        if (voters.size() < 2 || voters.stream().noneMatch(voter -> voter.id().equals(self))) {
            return NEVER;
        }
        long since = promisedByMajority(voters);
        if (members.isChanging()) {
            since = Math.min(since, promisedByMajority(members.previous()));
        }
        return since + LEASE_NANOS;
    }

    private long promisedByMajority(List<Member> voters) {
        var times = new long[voters.size()];
        for (int i = 0; i < times.length; i++) {
            var id = voters.get(i).id();
            var follower = followers.get(id);
            times[i] =
                    id.equals(self) ? Long.MAX_VALUE : follower == null ? NEVER : follower.promised;
        }
        Arrays.sort(times);
        return times[(times.length - 1) / 2];
    }

    /// Returns how long the entry at `index` must stay uncommitted unless a follower answers.
    ///
    /// @param isChanging whether the voters are changing. The leader may be the only voter
    ///   afterwards, so every follower's lease must end first
    long commitDelayNanos(long index, boolean isChanging) {
        long now = clock.waitingNanos();
        long until = now;
        for (var earlier : promised.entrySet()) {
            until = Math.max(until, reported.getOrDefault(earlier.getKey(), earlier.getValue()));
        }
        if (until == now) {
            promised.clear();
        }
        for (var follower : followers.values()) {
            if (isChanging || follower.known < index) {
                until = Math.max(until, follower.holdsUntil);
            }
        }
        return until - now;
    }

    /// Returns when a follower's lease has certainly ended, in waiting time.
    long holdsUntil(MemberId follower) {
        var known = followers.get(follower);
        return known == null ? NEVER : known.holdsUntil;
    }

    /// Returns whether a follower holds a lease, or wants one.
    boolean isReading(MemberId follower) {
        var known = followers.get(follower);
        return known != null
                && (known.answer.holder() != 0 || known.holdsUntil > clock.waitingNanos());
    }

    long holders() {
        long now = clock.waitingNanos();
        return followers.values().stream().filter(follower -> follower.holdsUntil > now).count();
    }
}
