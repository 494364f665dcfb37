package dev.mainstay.server.security;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The right that each gRPC method and HTTP page requires. This is the only list: a node refuses
/// every method and page that is missing here. The JSON gateway calls the gRPC methods.
/// [AccessControl] says who has a right.
public enum Right {
    /// Health checks, reflection and the console's files.
    HEALTH,
    /// Calls that check a login themselves, by [AccessControl#sqlRule] or by a password.
    LOG_IN,
    /// The console's calls, each of which runs as the SQL role that has signed on.
    CONSOLE,
    /// The members and their state, which clients need to choose a node.
    STATUS,
    METRICS,
    /// After `auth enable`, only within the user's permissions.
    KEYS,
    /// etcd's permissions, and the history of its keys.
    MANAGE_KEYS,
    /// The members, the leader and the sites.
    MANAGE_CLUSTER,
    /// Calls that reach SQL's data or its roles.
    ADMINISTER,
    /// The exchange of a join token for a member's certificate.
    JOIN,
    /// Calls between nodes.
    MEMBER,
    /// The keys of the certificate authority, which need a member's certificate even while the
    /// cluster turns TLS on.
    AUTHORITY;

    /// Every service in this protobuf package is for members.
    private static final String PEER_PACKAGE = "mainstay.peer.";

    private static final Map<String, Right> METHODS = new HashMap<>();
    private static final Map<String, Right> PAGES = new HashMap<>();

    static {
        HEALTH.methods("grpc.health.v1.Health", "Check Watch");
        HEALTH.methods("grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
        HEALTH.methods("grpc.reflection.v1alpha.ServerReflection", "ServerReflectionInfo");
        LOG_IN.methods("etcdserverpb.Auth", "Authenticate");
        LOG_IN.methods("mainstay.v1.Sql", "Execute Session");

        STATUS.methods("etcdserverpb.Cluster", "MemberList");
        // No call raises or clears an alarm.
        STATUS.methods("etcdserverpb.Maintenance", "Status Alarm");
        STATUS.methods("etcdserverpb.Auth", "AuthStatus");
        STATUS.methods("mainstay.v1.Admin", "Members");

        KEYS.methods("etcdserverpb.KV", "Range Put DeleteRange Txn");
        KEYS.methods("etcdserverpb.Watch", "Watch");
        KEYS.methods("etcdserverpb.Lease", "LeaseGrant LeaseRevoke LeaseKeepAlive");
        KEYS.methods("etcdserverpb.Lease", "LeaseTimeToLive LeaseLeases");
        KEYS.methods("v3lockpb.Lock", "Lock Unlock");
        KEYS.methods("v3electionpb.Election", "Campaign Proclaim Leader Observe Resign");
        KEYS.methods("mainstay.v1.Store", "Read Commit Outcome");

        MANAGE_KEYS.methods("etcdserverpb.KV", "Compact");
        MANAGE_KEYS.methods("etcdserverpb.Maintenance", "Hash HashKV Defragment");
        MANAGE_KEYS.methods("etcdserverpb.Auth", "AuthEnable AuthDisable UserGet UserList");
        MANAGE_KEYS.methods("etcdserverpb.Auth", "UserGrantRole UserRevokeRole");
        MANAGE_KEYS.methods("etcdserverpb.Auth", "RoleAdd RoleGet RoleList RoleDelete");
        MANAGE_KEYS.methods("etcdserverpb.Auth", "RoleGrantPermission RoleRevokePermission");

        MANAGE_CLUSTER.methods("etcdserverpb.Cluster", "MemberAdd MemberRemove");
        MANAGE_CLUSTER.methods("etcdserverpb.Cluster", "MemberUpdate MemberPromote");
        MANAGE_CLUSTER.methods("etcdserverpb.Maintenance", "MoveLeader Downgrade");
        MANAGE_CLUSTER.methods("mainstay.v1.Admin", "Transfer ChangeMembers Digest");
        MANAGE_CLUSTER.methods("mainstay.v1.Sites", "Announce Status Promote Switchover");
        MANAGE_CLUSTER.methods("mainstay.v1.Sites", "Follow Resume Forget");

        // A snapshot is a full backup, and an etcd user may be a SQL role.
        ADMINISTER.methods("etcdserverpb.Maintenance", "Snapshot");
        ADMINISTER.methods("etcdserverpb.Auth", "UserAdd UserDelete UserChangePassword");
        ADMINISTER.methods("mainstay.v1.Backups", "Backup");

        JOIN.methods("mainstay.v1.Joining", "Certify");
        AUTHORITY.methods("mainstay.peer.Authority", "Offer");

        HEALTH.pages("/version /health /livez /readyz /liveness /readiness /console");
        HEALTH.pages("/ /primary /master /leader /read-write /standby-leader /standby_leader");
        HEALTH.pages("/replica /read-only /sync /synchronous /read-only-sync");
        HEALTH.pages("/quorum /read-only-quorum /async /asynchronous");
        METRICS.pages("/metrics /patroni /cluster /history /config");
        CONSOLE.pages("/console/api/");
    }

    private void methods(String service, String names) {
        for (var name : names.split(" ", -1)) {
            METHODS.put(service + "/" + name, this);
        }
    }

    private void pages(String paths) {
        for (var path : paths.split(" ", -1)) {
            PAGES.put(path, this);
        }
    }

    /// Returns whether calls with this right go to the audit log.
    public boolean isAudited() {
        return this == MANAGE_KEYS || this == MANAGE_CLUSTER || this == ADMINISTER;
    }

    /// Returns null for a method that is not listed, and so must be refused.
    ///
    /// @param method the full name, such as `etcdserverpb.KV/Range`
    public static @Nullable Right ofMethod(String method) {
        var listed = METHODS.get(method);
        return listed == null && method.startsWith(PEER_PACKAGE) ? MEMBER : listed;
    }

    /// Returns null for a page that is not listed, and so must be refused.
    public static @Nullable Right ofPage(String path) {
        if (path.startsWith("/console/")) {
            return PAGES.get(path.startsWith("/console/api/") ? "/console/api/" : "/console");
        }
        return PAGES.get(path);
    }

    /// Returns the paths of all pages that a node may serve.
    public static Set<String> pages() {
        return Set.copyOf(PAGES.keySet());
    }
}
