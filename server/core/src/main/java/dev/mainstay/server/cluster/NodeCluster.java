package dev.mainstay.server.cluster;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Downstream;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members;
import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.server.sql.commit.LostCommits;
import dev.mainstay.sql.error.BlockingCalls;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.service.ArchiveService;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.service.MemberRequest.LogProgress;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.support.Threads;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Implements SQL's view of the cluster (the `ha.*` views and functions) from the members' own
/// reports.
public final class NodeCluster implements Cluster {

    private static final Logger LOG = LoggerFactory.getLogger(NodeCluster.class);
    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(60);
    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private final Gateway gateway;
    private final SettingCache<Epochs> epochs;
    private final LocalNode local;
    private final MemberPoll.Transport transport;

    private final PositionHistory past = new PositionHistory();

    private final NodeStatuses statuses;
    private final ApplyRate applyRate = new ApplyRate();

    private final EventLog eventLog;

    private final DigestCheck digestCheck;

    private final LogStatistics logStatistics;

    /// What SQL shows of this node's own configuration.
    ///
    /// @param settings see [Cluster#nodeSettings]
    /// @param joinOptions the options that follow the address in the command that starts a new
    ///   member
    /// @param etcdRoles see [Cluster#etcdRoles]
    public record LocalNode(
            @Nullable ArchiveService archive,
            Supplier<List<HbaRuleRow>> hbaRules,
            Map<String, String> settings,
            Supplier<String> joinOptions,
            Function<List<Member>, List<String>> clockProblems,
            IntFunction<Set<String>> etcdRoles) {}

    /// @param transport reaches every member, this one included
    public NodeCluster(
            Gateway gateway,
            LocalNode local,
            MemberPoll.Transport transport,
            EventLog eventLog,
            DigestCheck digestCheck,
            LogStatistics logStatistics) {
        this.gateway = gateway;
        epochs = new SettingCache<>(gateway::store, Epochs::of);
        this.local = local;
        this.transport = transport;
        statuses = new NodeStatuses(gateway, past);
        this.logStatistics = logStatistics;
        this.digestCheck = digestCheck;
        this.eventLog = eventLog;
    }

    /// Samples this node's position. The more often it is called, the more exact is the lag that
    /// [#nodes] reports.
    public void samplePosition() {
        var store = gateway.store();
        var now = store.position();
        past.add(now);
        applyRate.add(System.nanoTime(), now.lsn(), store);
    }

    @Override
    public Set<String> etcdRoles(int oid) {
        return local.etcdRoles.apply(oid);
    }

    @Override
    public Position position() {
        var now = gateway.store().position();
        return new Position(now.lsn(), now.term(), now.micros() - EPOCH_MICROS);
    }

    /// Returns whether this member has no vote.
    public boolean isReplica() {
        return gateway.membership().isReplica(gateway.status().self());
    }

    @Override
    public @Nullable ArchiveService archive() {
        return local.archive;
    }

    @Override
    public Map<String, String> nodeSettings() {
        // An upgraded cluster relies on no clock until its operator says so.
        boolean hasLeases = new FormatGate(gateway).wasFoundedWithLeases();
        var settings = new HashMap<>(local.settings);
        settings.put("ha.read_leases", hasLeases ? "leader" : "off");
        return settings;
    }

    @Override
    public SortedMap<String, byte[]> ask(MemberRequest request) {
        return ask(gateway.membership().members(), request);
    }

    @Override
    public byte[] ask(String member, MemberRequest request) {
        return ask(List.of(member(member)), request).getOrDefault(member, MemberPoll.NO_ANSWER);
    }

    @Override
    public SortedMap<String, byte[]> askEach(List<String> names, MemberRequest request) {
        var members = gateway.membership();
        return ask(names.stream().flatMap(name -> members.named(name).stream()).toList(), request);
    }

    private SortedMap<String, byte[]> ask(List<Member> members, MemberRequest request) {
        var timeout =
                members.stream()
                        .map(member -> gateway.conditions().answerTime(member.id(), ASK_TIMEOUT))
                        .max(Comparator.naturalOrder());
        return MemberPoll.ask(members, transport, request, timeout.orElse(ASK_TIMEOUT));
    }

    @Override
    public List<HbaRuleRow> hbaRules() {
        return local.hbaRules.get();
    }

    @Override
    public List<Node> nodes() {
        return nodes(gateway.membership().members());
    }

    @Override
    public List<Node> nodeRoles() {
        return reports(gateway.membership().members()).stream()
                .map(report -> statuses.node(report, null))
                .toList();
    }

    @Override
    public List<Node> downstreams() {
        var streams = List.copyOf(gateway.members().downstreams());
        var members =
                streams.stream()
                        .flatMap(stream -> gateway.membership().find(stream.member().id()).stream())
                        .toList();
        var nodes = new ArrayList<>(nodes(members));
        streams.stream().filter(Downstream::isStandby).map(statuses::standby).forEach(nodes::add);
        return nodes;
    }

    @Override
    public @Nullable Upstream upstream() {
        var pulled = gateway.pullStatus();
        return pulled == null ? null : new Upstream(pulled.upstreamAddress(), pulled.isStreaming());
    }

    @Override
    public List<String> memberProblems() {
        return gateway.conditions().problems();
    }

    @Override
    public boolean isReliable(Node node) {
        var member = gateway.membership().named(node.name());
        return node.isUp()
                && member.isPresent()
                && !gateway.conditions().isUnreliable(member.get().id());
    }

    @Override
    public List<String> clockProblems(List<String> members) {
        return BlockingCalls.ask(() ->
                local.clockProblems.apply(
                        gateway.membership().members().stream()
                                .filter(member -> members.contains(member.id().name()))
                                .toList()));
    }

    @Override
    public Site site() {
        if (gateway.isStandbyCluster()) {
            return Site.STANDBY;
        }
        return gateway.isFenced() ? Site.FENCED : Site.PRIMARY;
    }

    private List<MemberReport> reports(List<Member> members) {
        return BlockingCalls.ask(() -> gateway.members().collectReports(members, ASK_TIMEOUT));
    }

    private List<Node> nodes(List<Member> members) {
        samplePosition();
        var reports = reports(members);
        var up = reports.stream().filter(r -> r.applied() >= 0).map(MemberReport::member).toList();
        var progress = ask(up, new LogProgress());
        samplePosition();
        return reports.stream()
                .map(r ->
                        statuses.node(
                                r, LocalProgress.decode(progress.get(r.member().id().name()))))
                .toList();
    }

    /// Returns this node's answer to [LogProgress].
    ///
    /// @param isCopying whether this node is fetching a checkpoint from the leader
    public byte[] reportProgress(ReplayControl replay, boolean isCopying) {
        return LocalProgress.of(gateway, replay.position(), isCopying, applyRate.rate()).encode();
    }

    /// Returns the newest format that a member's running build reads; 0 if it does not answer.
    public int runningFormat(Member member) {
        var response = ask(List.of(member), new LogProgress()).get(member.id().name());
        var progress = LocalProgress.decode(response);
        return progress == null ? 0 : progress.format();
    }

    @Override
    public int format() {
        return new FormatGate(gateway).inUse();
    }

    @Override
    public SortedMap<String, String> sqlAddresses() {
        var addresses = new TreeMap<String, String>();
        gateway.membership()
                .members()
                .forEach(one -> addresses.put(one.id().name(), one.sqlAddress()));
        return addresses;
    }

    @Override
    public @Nullable String leaderAddress() {
        var leader = gateway.status().leader();
        return leader == null
                ? null
                : gateway.membership().find(leader).map(Member::sqlAddress).orElse(null);
    }

    @Override
    public long stalenessMillis() {
        return gateway.stalenessMillis();
    }

    @Override
    public String announce(String address, boolean isReplica) {
        checkAddress(address, null);
        requirePrimary();
        change(members -> members.announce(List.of("http://" + address), isReplica));
        return joinArguments();
    }

    @Override
    public String announceCascading(String address, String upstream) {
        checkAddress(address, null);
        requirePrimary();
        var _ = member(upstream);
        change(members -> members.announceCascading(List.of("http://" + address), upstream));
        return joinArguments();
    }

    private void requirePrimary() {
        if (gateway.isReadOnly()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION, "this cluster is a standby, or fenced");
        }
    }

    private String joinArguments() {
        return gateway.membership()
                        .find(gateway.status().self())
                        .map(Member::grpcAddress)
                        .orElse("HOST:PORT")
                + local.joinOptions.get();
    }

    /// Removes the member before it announces the new one, so that a machine that returns with an
    /// empty disk can reuse its address.
    @Override
    public String replace(String name, @Nullable String address) {
        var old = member(name);
        if (name.equals(self())) {
            // This node would stop before it had announced the new member.
            throw SqlErrors.wrongState("member \"" + name + "\" cannot replace itself")
                    .withHint("Connect to another member.");
        }
        var next = address == null ? old.raftAddress() : address;
        checkAddress(next, old);
        boolean isReplica = gateway.membership().isReplica(old.id());
        var upstream = gateway.membership().upstreams().get(old.id());
        requirePrimary();
        remove(name);
        return upstream == null || gateway.membership().named(upstream).isEmpty()
                ? announce(next, isReplica)
                : announceCascading(next, upstream);
    }

    /// @param leaving a member whose address counts as free
    private void checkAddress(String address, @Nullable Member leaving) {
        try {
            var host = new URI("http://" + address);
            if (host.getHost() == null || host.getPort() <= 0 || !host.getPath().isEmpty()) {
                throw new URISyntaxException(address, "a host and a port are wanted");
            }
        } catch (URISyntaxException e) {
            throw SqlErrors.invalidParameter("invalid address of a member: \"" + address + "\"")
                    .withHint("It is HOST:PORT, the port being that for Raft.");
        }
        boolean isKnown =
                gateway.members().list().stream()
                        .filter(known -> leaving == null || known.number() != leaving.id().number())
                        .anyMatch(known -> known.peerUrls().contains("http://" + address));
        if (isKnown) {
            throw SqlErrors.duplicateObject("a member has the address " + address + " already");
        }
    }

    @Override
    public List<String> announced() {
        return gateway.members().list().stream()
                .filter(view -> view.member() == null)
                .map(NodeCluster::address)
                .toList();
    }

    private static String address(Members.MemberView announced) {
        return String.join(",", announced.peerUrls()).replace("http://", "");
    }

    @Override
    public void remove(String name) {
        for (var view : gateway.members().list()) {
            if (view.member() == null && address(view).equals(name)) {
                change(members -> members.remove(view.number(), CHANGE_TIMEOUT));
                return;
            }
        }
        change(members -> members.change(null, member(name).id(), CHANGE_TIMEOUT));
    }

    @Override
    public void promote(String name) {
        change(members -> members.promote(member(name).id().number(), CHANGE_TIMEOUT));
    }

    private interface Change {
        void make(Members members) throws LogOperationException, InterruptedException;
    }

    private void change(Change change) {
        try {
            await(change);
        } catch (LogOperationException e) {
            throw failed(e, "the members were not changed");
        }
    }

    private void await(Change change) throws LogOperationException {
        var _ =
                BlockingCalls.change(
                        LogOperationException.class,
                        () -> {
                            change.make(gateway.members());
                            return change;
                        });
    }

    @Override
    public List<MemberDigest> verify(Duration timeout) {
        requirePrimary();
        return BlockingCalls.ask(() -> digestCheck.checkNow(timeout));
    }

    @Override
    public List<Step> commitSteps() {
        return logStatistics.commitSteps(gateway.applyTimes());
    }

    @Override
    public List<LogFile> logFiles() {
        return logStatistics.logFiles();
    }

    @Override
    public List<Event> events() {
        return eventLog.all();
    }

    @Override
    public List<LostCommit> lostCommits() {
        return LostCommits.all(gateway);
    }

    @Override
    public long id() {
        return gateway.clusterId();
    }

    @Override
    public String lineage() {
        return id()
                + "."
                + epochs.get().timelineId()
                + (gateway.isStandbyCluster() ? ".standby" : "");
    }

    @Override
    public String self() {
        return gateway.status().self().name();
    }

    @Override
    public @Nullable String switchOver(@Nullable String target, Duration timeout) {
        return transferLeadership(transferTarget(target), timeout);
    }

    @Override
    public void beginSwitchOver(@Nullable String target, Duration timeout) {
        var targetId = transferTarget(target);
        Threads.virtual("switchover")
                .start(() -> {
                    try {
                        var _ = transferLeadership(targetId, timeout);
                    } catch (SqlException e) {
                        LOG.warn("{}: {}", e.getMessage(), e.fields().detail());
                    }
                });
    }

    private @Nullable MemberId transferTarget(@Nullable String target) {
        if (gateway.isStandbyCluster()) {
            throw SqlErrors.wrongState("this is a standby cluster")
                    .withHint("The command \"mainstay site promote\" makes it a primary.");
        }
        var targetId = target == null ? null : member(target).id();
        if (targetId != null && gateway.membership().isReplica(targetId)) {
            throw SqlErrors.wrongState(
                            "member \"" + targetId.name() + "\" cannot lead: it has no vote")
                    .withHint("SELECT ha.promote_member('" + targetId.name() + "') gives it one.");
        }
        return targetId;
    }

    private @Nullable String transferLeadership(@Nullable MemberId targetId, Duration timeout) {
        try {
            Switchover.Transfer transfer =
                    (target, limit) -> await(members -> members.transferLeadership(target, limit));
            var leader = new Switchover(gateway::status, transfer).run(targetId, timeout);
            return leader == null ? null : leader.name();
        } catch (LogOperationException e) {
            throw failed(e, "the leadership was not handed over");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StatementErrors.terminated();
        }
    }

    private Member member(String name) {
        return gateway.membership().members().stream()
                .filter(known -> known.id().name().equals(name))
                .findFirst()
                .orElseThrow(() -> ObjectErrors.noMember(name));
    }

    private static SqlException failed(LogOperationException e, String what) {
        var state =
                e.kind() == LogOperationException.Kind.NOT_LEADER
                        ? SqlState.CANNOT_CONNECT_NOW
                        : SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
        return new SqlException(state, what).withDetail(String.valueOf(e.getMessage()));
    }
}
