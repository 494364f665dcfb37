package dev.mainstay.server.gateway;

import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.ReplicationThread;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.PeerCalls.Report;
import dev.mainstay.statemachine.Store;
import dev.mainstay.support.Deadline;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements [Members] over the log's voters and replicas, the [CascadingReplicas], and the
/// [MemberAnnouncements].
public final class GroupMembers implements Members {

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final Logger LOG = LoggerFactory.getLogger(GroupMembers.class);

    private static final Duration UPDATE_TIMEOUT = Duration.ofSeconds(10);

    /// What this member knows besides its Raft status.
    record Self(String version, BooleanSupplier isDiskFull, MemberConditions conditions) {}

    private final ReplicatedLog log;
    private final Leadership leadership;
    private final PeerCalls remote;
    private final MemberAnnouncements announcements;
    private final SettingWrites settings;
    private final CascadingReplicas cascading;
    private final boolean isStandby;
    private final Map<MemberId, Downstream> downstreams = new ConcurrentHashMap<>();
    private final Self self;
    private final SecureRandom random = new SecureRandom();

    GroupMembers(
            ReplicatedLog log,
            Leadership leadership,
            PeerCalls remote,
            Supplier<Store> store,
            SettingWrites settings,
            CascadingReplicas cascading,
            Self self) {
        this.log = log;
        this.leadership = leadership;
        this.remote = remote;
        this.announcements = new MemberAnnouncements(store, settings);
        this.settings = settings;
        this.cascading = cascading;
        var pulled = log.pullStatus();
        this.isStandby = pulled != null && pulled.isStandby();
        this.self = self;
    }

    boolean isStandby() {
        return isStandby;
    }

    /// The members and announcements in a standby's state are its primary's, and do not count.
    Membership membership() {
        return isStandby ? log.membership() : cascading.addTo(log.membership());
    }

    @Override
    public Collection<Downstream> downstreams() {
        return downstreams.values();
    }

    /// Records the progress of a node that pulls from this node.
    public void noteDownstream(Downstream downstream) {
        downstreams.put(downstream.member().id(), downstream);
    }

    /// Forgets a downstream, unless it has opened another stream meanwhile.
    public void forgetDownstream(Downstream last) {
        downstreams.remove(last.member().id(), last);
    }

    /// Returns null unless this number was announced for a cascading replica.
    public @Nullable String announcedUpstream(long number) {
        return announcements.upstream(number);
    }

    @Override
    public List<MemberView> list() {
        var members = new ArrayList<MemberView>();
        var membership = membership();
        for (var member : membership.members()) {
            members.add(
                    new MemberView(
                            member.id().number(),
                            member.id().name(),
                            List.of("http://" + member.raftAddress()),
                            List.of("http://" + member.grpcAddress()),
                            member,
                            membership.isReplica(member.id())));
        }
        for (var announced : isStandby ? List.<MemberView>of() : announcements.all()) {
            // A member that has just joined may still be announced for a moment.
            if (members.stream().noneMatch(m -> m.number() == announced.number())) {
                members.add(announced);
            }
        }
        return members;
    }

    @Override
    public List<MemberReport> collectReports(Duration timeout) throws InterruptedException {
        return collectReports(membership().members(), timeout);
    }

    @Override
    public List<MemberReport> collectReports(List<Member> members, Duration timeout)
            throws InterruptedException {
        return new MemberReports(membership(), remote, self.conditions)
                .collect(members, log.status().self(), ownReport(), timeout);
    }

    /// Returns this member's own report.
    public Report ownReport() {
        return ownReport(log.status());
    }

    private Report ownReport(MemberStatus status) {
        var role = status.role().name().toLowerCase(Locale.ROOT);
        if (isStandby && status.role() == Role.FOLLOWER) {
            role = status.self().equals(status.leader()) ? "standby_leader" : "standby";
        }
        return new Report(
                role,
                status.term(),
                status.applied().value(),
                status.committed().value(),
                self.version,
                self.isDiskFull.getAsBoolean());
    }

    @Override
    public @Nullable ReplicationThread replicationThread(MemberId member) {
        var downstream = downstreams.get(member);
        return downstream == null ? log.replicationThread(member) : downstream.sender();
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (isStandby || leadership.isLeading()) {
            log.transferLeadership(target, timeout);
        } else {
            remote.transfer(leader(), target, timeout);
        }
    }

    @Override
    public void change(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (isStandby) {
            log.changeMembers(add, remove, timeout);
            return;
        }
        if (add == null && remove != null && !membership().isReplica(remove)) {
            requireMajorityWithout(remove);
        }
        new MemberChange(add, remove, membership().members())
                .run(left -> changeAtLeader(add, remove, left), timeout);
        try {
            if (add != null) {
                // This member may not have applied the announcement yet.
                announcements.forget(add.id().number());
            } else if (remove != null && announcements.has(remove.number())) {
                announcements.forget(remove.number());
            }
        } catch (LogOperationException e) {
            // The change has succeeded. A leftover announcement is hidden while the member exists,
            // and its deletion is retried when the member is removed.
            LOG.warn("the announcement of a member stays: {}", e.getMessage());
        }
    }

    /// Refuses a removal unless a majority of the remaining voters answers: once the removal is in
    /// the log, they need that majority even to undo it. Retries briefly, because a member that has
    /// just started may not be reachable yet.
    private void requireMajorityWithout(MemberId gone)
            throws LogOperationException, InterruptedException {
        var end = Deadline.in(REPORT_TIMEOUT);
        while (true) {
            var voters = membership();
            var rest =
                    collectReports(REPORT_TIMEOUT).stream()
                            .filter(r -> !r.member().id().equals(gone))
                            .filter(r -> !voters.isReplica(r.member().id()))
                            .toList();
            long answering =
                    rest.stream().filter(r -> !r.role().equals(MemberReports.DOWN)).count();
            if (rest.isEmpty() || answering > rest.size() / 2) {
                return;
            }
            if (!end.sleep(RETRY_DELAY)) {
                throw new LogOperationException(
                        Kind.FAILED,
                        ("cannot remove %s now: %d of the %d other members answer, which is no"
                                        + " majority")
                                .formatted(gone, answering, rest.size()));
            }
        }
    }

    @Override
    public void setLeaseMode(LeaseMode mode) {
        log.setLeaseMode(mode);
    }

    private void changeAtLeader(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (leadership.isLeading()) {
            changeHere(add, remove, timeout);
        } else {
            remote.change(leader(), add, remove, timeout);
        }
    }

    /// Like [#change], but runs on the leader and never forwards.
    public void changeHere(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (remove != null && membership().isCascading(remove)) {
            changeCascading(add, remove);
            return;
        }
        if (add == null || remove != null) {
            log.changeMembers(add, remove, timeout);
            return;
        }
        awaitApplied(log.status().committed(), timeout);
        long number = add.id().number();
        var upstream = announcements.upstream(number);
        if (upstream != null || membership().isCascading(add.id())) {
            CascadingReplicas.checkNew(membership(), add, String.valueOf(upstream));
            settings.put(
                    cascading.setting(add.id()),
                    CascadingReplicas.value(add, String.valueOf(upstream)));
        } else if (announcements.isPromoted(number) && membership().isReplica(add.id())) {
            log.changeReplicas(null, add.id(), timeout);
        } else if (announcements.isReplica(number)) {
            log.changeReplicas(add, null, timeout);
        } else {
            log.changeMembers(add, null, timeout);
        }
    }

    /// Removes a cascading replica, or changes its addresses to those of `moved`.
    private void changeCascading(@Nullable Member moved, MemberId replica)
            throws LogOperationException, InterruptedException {
        if (moved != null && !moved.id().equals(replica)) {
            throw new LogOperationException(
                    Kind.FAILED, "remove the cascading replica %s first".formatted(replica));
        }
        var upstream = membership().upstreams().getOrDefault(replica, "");
        settings.put(
                cascading.setting(replica),
                moved == null ? null : CascadingReplicas.value(moved, upstream));
    }

    /// Waits until this member has applied `committed`, and so knows all committed announcements.
    private void awaitApplied(LogIndex committed, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (!Deadline.in(timeout)
                .await(POLL_INTERVAL, () -> log.status().applied().compareTo(committed) >= 0)) {
            throw new LogOperationException(Kind.TIMED_OUT, "the leader is slow to apply");
        }
    }

    private Member leader() throws LogOperationException {
        return leadership
                .leader()
                .orElseThrow(() ->
                        new LogOperationException(Kind.NOT_LEADER, "the group has no leader now"));
    }

    @Override
    public MemberView announce(List<String> peerUrls, boolean isReplica)
            throws LogOperationException, InterruptedException {
        return announcements.put(random.nextLong(), peerUrls, isReplica, null);
    }

    @Override
    public MemberView announceCascading(List<String> peerUrls, String upstream)
            throws LogOperationException, InterruptedException {
        if (membership().named(upstream).isEmpty()) {
            throw new LogOperationException(
                    Kind.NO_SUCH_MEMBER, "no member is called '" + upstream + "'");
        }
        return announcements.put(random.nextLong(), peerUrls, true, upstream);
    }

    @Override
    public void promote(long number, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (find(number).isEmpty() && announcements.isReplica(number)) {
            throw new LogOperationException(Kind.NOT_CAUGHT_UP, "this member has not started yet");
        }
        var replica = member(number);
        if (membership().isCascading(replica.id())) {
            throw new LogOperationException(
                    Kind.FAILED,
                    replica.id() + " is a cascading replica: remove it, and add it as a voter");
        }
        var voters = membership().voters();
        if (voters.contains(replica)) {
            throw new LogOperationException(
                    Kind.ALREADY_A_MEMBER, replica.id() + " is a voter already");
        }
        announcements.promote(number);
        try {
            new MemberChange(replica, null, voters)
                    .run(left -> changeAtLeader(replica, null, left), timeout);
        } finally {
            announcements.forget(number);
        }
    }

    @Override
    public void remove(long number, Duration timeout)
            throws LogOperationException, InterruptedException {
        if (find(number).isEmpty() && announcements.has(number)) {
            announcements.forget(number);
        } else {
            change(null, member(number).id(), timeout);
        }
    }

    @Override
    public void update(long number, List<String> peerUrls)
            throws LogOperationException, InterruptedException {
        if (find(number).isEmpty() && announcements.has(number)) {
            var _ =
                    announcements.put(
                            number,
                            peerUrls,
                            announcements.isReplica(number),
                            announcements.upstream(number));
            return;
        }
        var known = member(number);
        var raftAddress = peerUrls.getFirst().replaceFirst("^https?://", "");
        var moved =
                new Member(
                        known.id(),
                        known.sqlAddress(),
                        known.grpcAddress(),
                        raftAddress,
                        known.httpAddress());
        // Remove and add in one change, because an add alone fails for an existing member. Do so
        // even if the address is unchanged: an earlier update may have stopped halfway.
        change(moved, moved.id(), UPDATE_TIMEOUT);
    }

    @Override
    public void publish(Member own) throws LogOperationException, InterruptedException {
        var known = find(own.id().number());
        if (known.isPresent()
                && !known.get().equals(own)
                && known.get().raftAddress().equals(own.raftAddress())
                && leadership.leader().isPresent()) {
            change(own, own.id(), UPDATE_TIMEOUT);
            LOG.info("the others know that this member is reached at {} now", own.grpcAddress());
        }
    }

    private Optional<Member> find(long number) {
        return membership().members().stream().filter(m -> m.id().number() == number).findFirst();
    }

    private Member member(long number) throws LogOperationException {
        return find(number)
                .orElseThrow(() ->
                        new LogOperationException(
                                Kind.NO_SUCH_MEMBER,
                                "no member has the number " + HexFormat.of().toHexDigits(number)));
    }
}
