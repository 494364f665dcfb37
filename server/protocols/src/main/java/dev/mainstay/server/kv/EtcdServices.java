package dev.mainstay.server.kv;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.LoginThrottle;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;

/// Assembles a node's etcd services, all but Watch, with their interceptors. The gRPC server must
/// run their calls on its event loop (`directExecutor`).
public final class EtcdServices {

    /// What a gRPC message may hold beyond the largest request, as in etcd.
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    private final AccountStore accountStore;
    private final AccessControl access;
    private final AccessGuard guard;
    private final ResponseBudget answers = new ResponseBudget();
    private final Gateway gateway;
    private final LeaderRequired leaderRequired;
    private final LearnerLimits learnerLimits;
    private final DivergenceGuard divergence;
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
        this.divergence = new DivergenceGuard(gateway);
        this.minimumLsn = new MinimumLsn(gateway, limits.requestTimeout());
        this.limits = limits;
        this.gateway = gateway;
        this.accountStore = new AccountStore(gateway, sql, limits.requestTimeout());
        var throttle = new LoginThrottle();
        var passwordChecks = new PasswordChecks(accountStore, throttle);
        var directory = new StoredAccountDirectory(accountStore, passwordChecks);
        this.access = new AccessControl(authenticators, directory, throttle);
        this.guard = new AccessGuard(access, accountStore, gateway);
        this.services =
                services(
                        gateway,
                        limits,
                        snapshots,
                        new AuthService(
                                new ResponseHeaders(gateway),
                                accountStore,
                                new UserChanges(accountStore, sql),
                                passwordChecks),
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
        var writes = new KvWrites(gateway, timeout);
        var reads = new KvReads(gateway, timeout);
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

    /// Wraps a service in the checks that precede every call. Public for Watch, which is created
    /// elsewhere.
    public ServerServiceDefinition guarded(BindableService service) {
        // These run after the size limit, which works on the raw bytes.
        var checked = ServerInterceptors.intercept(service.bindService(), learnerLimits, guard);
        var limited = new MessageLimit(messageBytesMax()).wrap(checked);
        return ServerInterceptors.intercept(
                limited, leaderRequired, divergence, answers, minimumLsn);
    }

    /// Wraps a service that is not etcd's in the access check.
    public ServerServiceDefinition authorized(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, guard);
    }

    /// Wraps a service so that it refuses calls while this member's state has diverged.
    public ServerServiceDefinition unlessDiverged(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(service, divergence);
    }

    /// Returns the node's access control, which knows this API's accounts.
    public AccessControl access() {
        return access;
    }

    /// On the leader, creates the key that signs tokens. Call this periodically, on a thread that
    /// may block.
    public void prepareTokenKey() throws InterruptedException {
        if (gateway.status().isReady() && !gateway.isReadOnly()) {
            accountStore.prepareTokenKey();
        }
    }

    /// Returns the size above which this API refuses a gRPC message. The server's own limit must be
    /// higher ([#transportBytesMax]), because its error differs from etcd's.
    public int messageBytesMax() {
        return limits.requestBytesMax() + MESSAGE_OVERHEAD_BYTES;
    }

    /// Returns the server's `maxInboundMessageSize`.
    public int transportBytesMax() {
        return Math.toIntExact(Math.min(2L * messageBytesMax(), Integer.MAX_VALUE));
    }

    /// Detects clients that do not read their responses. Call this about once a second.
    ///
    /// @param now a value of [System#nanoTime]
    public void checkSlowClients(long now) {
        answers.checkSlowClients(now);
    }

    /// Ends all streams if this member has diverged. Call this about once a second.
    public void checkDivergence() {
        divergence.endStreamsIfDiverged();
    }

    /// Ends the streams that require a leader if there has been none for a while. One thread calls
    /// this once per election timeout.
    public void checkLeader() {
        leaderRequired.checkLeader();
    }
}
