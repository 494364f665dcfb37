package dev.mainstay.consensus.lease;

import static dev.mainstay.consensus.lease.LeaderTerm.NEVER;

import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ReadIndexRounds.LocalMember;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One member's side of the lease protocol, as a reader, a follower, a candidate and a leader.
/// Thread-safe; a read takes no lock.
///
/// The goal: while a member holds a lease, nothing is committed beyond its [#readIndex]. The
/// transport must keep four rules for that:
///
/// - A follower calls [#received] before Raft checks the request's term, and [#answer] afterwards.
/// - A voter calls [#promises] after Raft has raised its term.
/// - A candidate calls [#voted] before Raft counts the vote.
/// - A leader lets Raft count an acknowledgement only when [#commitDelayNanos] is 0.
public final class ReadLeases {

    /// How long a lease lasts on its holder's clock.
    static final long LEASE_NANOS = 400_000_000;

    /// How long others wait for a lease on their clocks, which may therefore run 25 % faster than
    /// the holder's. A restarted member assumes this length, so no release may use a greater one.
    static final long PROMISE_NANOS = 500_000_000;

    /// A follower wants a lease for so long after its last read.
    private static final long WANTED_NANOS = 60_000_000_000L;

    private static final long STOP_POLL_NANOS = 10_000_000;

    /// An offer on its way to a follower.
    ///
    /// @param time when it was made; holding time
    public record Sent(
            long term, MemberId follower, LeaseOffer offer, long time, boolean isHeartbeat) {}

    /// @param until holding time
    /// @param known on a follower, the highest index that the leader of `term` may have committed
    private record Lease(long term, long until, long known) {
        static final Lease NONE = new Lease(0, NEVER, -1);
    }

    private final LocalMember local;
    private final ReadLeaseClock clock;
    private final long self;

    /// Distinguishes this run from earlier ones, whose clocks had other origins.
    private final long run = ThreadLocalRandom.current().nextLong() | 1;

    private final LongAdder reads = new LongAdder();

    /// Until when the next leader must wait for each leader, this member included; waiting time.
    /// Guarded by `this`, as are the next two fields.
    private final Map<Long, Long> promised = new HashMap<>();

    private @Nullable LeaderTerm leading;

    /// The number of leadership transfers under way, during which no lease is granted.
    private int transfers;

    /// Volatile, like the next two fields: written under `this`, read by readers.
    private volatile LeaseMode mode = LeaseMode.OFF;

    private volatile Lease asLeader = Lease.NONE;
    private volatile Lease asFollower = Lease.NONE;

    /// Holding time. Volatile: written by readers.
    private volatile long wantedUntil = NEVER;

    /// @param hasRunBefore whether an earlier process may have made promises as this member. It has
    ///   ended before this call
    public ReadLeases(LocalMember local, ReadLeaseClock clock, boolean hasRunBefore) {
        this.local = local;
        this.clock = clock;
        assert LEASE_NANOS * 1.25 <= PROMISE_NANOS : LEASE_NANOS + " may outlast " + PROMISE_NANOS;
        self = local.self().number();
        if (hasRunBefore) {
            long until = clock.waitingNanos() + PROMISE_NANOS;
            promised.put(Promises.FORGOTTEN_LEADER, until);
            promised.put(self, until);
        }
    }

    /// Any change is safe at any time, and the members need not agree.
    public synchronized void setMode(LeaseMode mode) {
        this.mode = mode;
    }

    // --- reading

    /// Returns an index that covers everything committed before this call, or [LogIndex#NONE] if
    /// this member holds no lease. A follower's index may never be committed, if its leader fails.
    public LogIndex readIndex() {
        var modeNow = mode;
        if (modeNow == LeaseMode.OFF) {
            return LogIndex.NONE;
        }
        long now = clock.holdingNanos();
        var index = indexAt(now);
        if (!index.equals(LogIndex.NONE)) {
            reads.increment();
        }
        if (modeNow == LeaseMode.ALL && wantedUntil - now < WANTED_NANOS / 2) {
            wantedUntil = now + WANTED_NANOS;
        }
        return index;
    }

    /// Returns whether [#readIndex] would find a lease now.
    public boolean isHeld() {
        return mode != LeaseMode.OFF && !indexAt(clock.holdingNanos()).equals(LogIndex.NONE);
    }

    private LogIndex indexAt(long now) {
        var own = asLeader;
        if (now < own.until) {
            var committed = local.committed();
            // A leader's vote for another ends its lease, so the term is checked last.
            if (leads(own.term)) {
                return committed;
            }
        }
        var granted = asFollower;
        return now < granted.until ? new LogIndex(granted.known) : LogIndex.NONE;
    }

    private boolean leads(long term) {
        return local.isReady() && local.term() == term;
    }

    // --- as a follower and a voter

    /// Takes the offer of the leader of `term`.
    public synchronized void received(long term, LeaseOffer offer) {
        if (offer.needsPromise()) {
            promised.put(offer.leader(), clock.waitingNanos() + PROMISE_NANOS);
        }
        if (term >= asFollower.term) {
            var before = term == asFollower.term ? asFollower : Lease.NONE;
            long until = offer.holder() == run ? offer.until() : NEVER;
            assert until == NEVER || until - clock.holdingNanos() <= PROMISE_NANOS
                    : "the lease outlasts the wait of its leader: " + offer;
            asFollower =
                    new Lease(
                            term,
                            Math.max(before.until, until),
                            Math.max(before.known, offer.known()));
        }
    }

    public synchronized LeaseAnswer answer() {
        long now = clock.holdingNanos();
        boolean wantsLease = mode == LeaseMode.ALL && now < wantedUntil;
        return new LeaseAnswer(wantsLease ? run : 0, now, grantedNanos());
    }

    private long grantedNanos() {
        long nanos = Math.max(0, promised.getOrDefault(self, NEVER) - clock.waitingNanos());
        assert nanos <= PROMISE_NANOS : "a restart would forget a grant of " + nanos + " ns";
        return nanos;
    }

    public synchronized Promises promises() {
        long now = clock.waitingNanos();
        promised.values().removeIf(until -> until <= now);
        var remaining = new HashMap<>(promised);
        remaining.replaceAll((_, until) -> until - now);
        return new Promises(remaining);
    }

    // --- as a candidate and a leader

    /// Records the promises of a voter that has reached `term`, for which this member campaigns.
    public synchronized void voted(long term, MemberId voter, Promises promises) {
        termOf(term).voted(voter, promises);
        notifyAll();
    }

    /// Returns the state of `term`. An earlier term than the newest gets a state that is discarded.
    private LeaderTerm termOf(long term) {
        var known = leading;
        if (known != null && known.term == term) {
            return known;
        }
        var begun = new LeaderTerm(term, local.self(), clock, promised);
        if (known == null || known.term < term) {
            leading = begun;
        }
        return begun;
    }

    /// Returns the offer for a request of `term`, which has not been sent yet.
    ///
    /// @param index the highest index that the request carries or commits
    public synchronized Sent offer(long term, MemberId follower, long index, boolean isHeartbeat) {
        long now = clock.holdingNanos();
        var members = local.membership();
        boolean mayGrant =
                mode == LeaseMode.ALL && transfers == 0 && !members.isChanging() && leads(term);
        var state = termOf(term);
        var offer = state.offer(follower, index, mode != LeaseMode.OFF, mayGrant, members);
        assert offer.known() >= index : offer + " hides the index " + index;
        assert offer.holder() == 0 || (mayGrant && offer.needsPromise()) : offer + " in " + mode;
        if (offer.holder() != 0) {
            promised.merge(self, state.holdsUntil(follower), Math::max);
        }
        return new Sent(term, follower, offer, now, isHeartbeat);
    }

    /// Records the answer of a follower that has accepted this member as the leader.
    ///
    /// @param matched the index up to which the follower has stored this leader's log
    public synchronized void answered(Sent request, LeaseAnswer answer, long matched) {
        var state = termOf(request.term);
        state.answered(request, answer, matched);
        if (leads(request.term)) {
            assert asLeader.term <= request.term : request + " replaces the later " + asLeader;
            asLeader = new Lease(request.term, state.leaseEnd(local.membership()), -1);
            assert asLeader.until - clock.holdingNanos() <= PROMISE_NANOS
                    : asLeader + " outlasts the promises of the followers";
        }
        notifyAll();
    }

    /// Returns how long the leader of `term` must not commit `index`, unless a follower answers.
    public synchronized long commitDelayNanos(long term, long index) {
        var state = leading;
        return state == null || state.term != term
                ? Long.MAX_VALUE
                : state.commitDelayNanos(index, local.membership().isChanging());
    }

    /// Waits until [#commitDelayNanos] is 0. Returns false if `goesOn` ends the wait before.
    public synchronized boolean awaitCommit(long term, long index, BooleanSupplier goesOn)
            throws InterruptedException {
        while (true) {
            long delay = commitDelayNanos(term, index);
            if (delay == 0 || !goesOn.getAsBoolean()) {
                return delay == 0;
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(delay, STOP_POLL_NANOS));
        }
    }

    /// Returns whether a follower of this leader holds a lease or wants one. Commits wait for such
    /// a follower, and its reads wait for the commit index, so it gets both at once.
    public synchronized boolean isReading(MemberId follower) {
        return leading != null && leading.isReading(follower);
    }

    /// Returns the longest pause between two requests to a follower that keeps the leases alive. A
    /// follower's lease counts from its answer to the request before, and so needs twice as many.
    public long renewalMillis(MemberId follower) {
        return mode == LeaseMode.OFF
                ? Long.MAX_VALUE
                : TimeUnit.NANOSECONDS.toMillis(LEASE_NANOS / (isReading(follower) ? 4 : 2));
    }

    /// Grants no lease until [#resumeGrants], and returns how long the granted ones may last. A
    /// leadership transfer waits so long first, so that the successor need not.
    public synchronized long stopGrants() {
        transfers++;
        return grantedNanos();
    }

    public synchronized void resumeGrants() {
        assert transfers > 0 : "grants resume although no transfer has stopped them";
        transfers--;
    }

    public synchronized void collectGauges(Map<String, Double> into) {
        into.put("leases.reads", (double) reads.sum());
        into.put("leases.held", isHeld() ? 1.0 : 0.0);
        into.put("leases.granted", leading == null ? 0.0 : (double) leading.holders());
    }
}
