package dev.mainstay.server.kv;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.MonitorAccess;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;

/// The etcd API of one node, all services but Watch, ready to be registered with a gRPC server that
/// runs calls on its event loop (`directExecutor`).
public final class EtcdServices {

    /// What a gRPC message may hold beyond the largest request, as in etcd.
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    private final AccountStore book;
    private final AccessGuard access;
    private final AccountMonitors monitors;
    private final ResponseBudget answers = new ResponseBudget();
    private final Gateway gateway;
    private final LeaderRequired leaderRequired;
    private final LearnerLimits learnerLimits;
    private final DivergenceGuard deviation;
    private final MinimumLsn minimumLsn;
    private final NodeConfig.Limits limits;
    private final List<BindableService> services;

    public EtcdServices(
            Gateway gateway,
            SqlUsers sql,
            NodeConfig.Limits limits,
            SnapshotSource snapshots,
            Authenticators authenticators) {
        this.leaderRequired = new LeaderRequired(gateway);
        this.learnerLimits = new LearnerLimits(gateway);
        this.deviation = new DivergenceGuard(gateway);
        this.minimumLsn = new MinimumLsn(gateway, limits.requestTimeout().toNanos());
        this.limits = limits;
        this.gateway = gateway;
        this.book = new AccountStore(gateway, sql, limits.requestTimeout().toNanos());
        var signOns = new PasswordChecks(book, authenticators.throttle());
        this.access = new AccessGuard(book, gateway, authenticators);
        this.monitors = new AccountMonitors(book, signOns, authenticators);
        this.services =
                services(
                        gateway,
                        limits,
                        snapshots,
                        new AuthService(
                                new ResponseHeaders(gateway),
                                book,
                                new UserChanges(book, sql),
                                signOns),
                        authenticators.tls() != null);
    }

    private static List<BindableService> services(
            Gateway gateway,
            NodeConfig.Limits limits,
            SnapshotSource snapshots,
            AuthService auth,
            boolean isEncrypted) {
        var headers = new ResponseHeaders(gateway);
        var timeout = limits.requestTimeout();
        var writes = new KvWrites(gateway, timeout.toNanos());
        var reads = new KvReads(gateway, timeout.toNanos());
        var recipes = new LockRecipes(gateway, writes, reads);
        return List.of(
                new KvService(gateway, limits, headers, writes, reads),
                new LeaseService(gateway, headers, writes, reads),
                new ClusterService(gateway.members(), headers, reads, timeout, isEncrypted),
                new MaintenanceService(gateway, headers, reads, timeout, snapshots),
                auth,
                new StoreService(gateway, limits, headers),
                new LockService(headers, writes, recipes),
                new ElectionService(gateway, headers, writes, reads, recipes));
    }

    /// The services, with the checks that come before every call.
    public List<ServerServiceDefinition> definitions() {
        var definitions = new ArrayList<ServerServiceDefinition>();
        for (var service : services) {
            definitions.add(guarded(service));
        }
        return definitions;
    }

    /// `service` with the checks that come before every call: for Watch, which is made elsewhere.
    public ServerServiceDefinition guarded(BindableService service) {
        // Behind the limit, which looks at bytes.
        var checked = ServerInterceptors.intercept(service.bindService(), learnerLimits, access);
        var limited = new MessageLimit(messageBytesMax()).before(checked);
        return ServerInterceptors.intercept(
                limited, leaderRequired, deviation, answers, minimumLsn);
    }

    /// `service` with the check of who calls: for those that are not etcd's.
    public ServerServiceDefinition authorized(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, access);
    }

    /// `service`, which refuses its calls while this member's state differs from the others'.
    public ServerServiceDefinition unlessDeviant(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, deviation);
    }

    public MonitorAccess monitors() {
        return monitors;
    }

    /// Makes SQL know all users. To be called now and then, on a thread that may block.
    public void lookAtUsers() throws InterruptedException {
        if (gateway.standing().isReady()) {
            book.complete();
            book.prepareTokenKey();
        }
    }

    /// The size of a gRPC message from which on this API refuses it. The server's own limit should
    /// lie above ([#transportBytesMax]): its refusal has other words.
    public int messageBytesMax() {
        return limits.requestBytesMax() + MESSAGE_OVERHEAD_BYTES;
    }

    /// What to give the server as its `maxInboundMessageSize`.
    public int transportBytesMax() {
        return Math.toIntExact(Math.min(2L * messageBytesMax(), Integer.MAX_VALUE));
    }

    /// Sees which clients take their answers. To be called every second or so.
    ///
    /// @param now as of [System#nanoTime]
    public void lookAtAnswers(long now) {
        answers.look(now);
    }

    /// Ends all streams if this member deviates. To be called every second or so.
    public void lookForDeviation() {
        deviation.look();
    }

    /// Looks for a leader, for the streams that want a member with one. To be called once in an
    /// election timeout, by one thread.
    public void lookForLeader() {
        leaderRequired.look();
    }
}
