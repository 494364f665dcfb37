package dev.mainstay.server.security;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The privilege that each gRPC method and HTTP page requires. This is the only list: a node
/// refuses every method and page that is missing here. The JSON gateway calls the gRPC methods.
public enum Privilege {
    /// Health checks, reflection, and calls that check a password or a join token themselves.
    ANYBODY,
    /// Anybody who reaches the port; after `auth enable` a user, within the user's permissions.
    CLIENT,
    /// Anybody who reaches the port; after `auth enable` a user with the role `monitor` or `root`.
    MONITOR,
    /// Calls that reach SQL data, accounts, members or history. They are audited.
    ADMINISTRATOR,
    /// Calls between nodes.
    MEMBER;

    /// Every service in this protobuf package is for members.
    private static final String PEER_PACKAGE = "mainstay.peer.";

    private static final Map<String, Privilege> METHODS = new HashMap<>();
    private static final Map<String, Privilege> PAGES = new HashMap<>();

    static {
        ANYBODY.methods("grpc.health.v1.Health", "Check Watch");
        ANYBODY.methods("etcdserverpb.Auth", "Authenticate");
        ANYBODY.methods("mainstay.v1.Joining", "Certify");
        ANYBODY.methods("mainstay.v1.Sql", "Execute Session");
        ANYBODY.methods("grpc.reflection.v1.ServerReflection", "ServerReflectionInfo");
        ANYBODY.methods("grpc.reflection.v1alpha.ServerReflection", "ServerReflectionInfo");

        CLIENT.methods("etcdserverpb.KV", "Range Put DeleteRange Txn");
        CLIENT.methods("etcdserverpb.Watch", "Watch");
        CLIENT.methods("etcdserverpb.Lease", "LeaseGrant LeaseRevoke LeaseKeepAlive");
        CLIENT.methods("etcdserverpb.Lease", "LeaseTimeToLive LeaseLeases");
        CLIENT.methods("etcdserverpb.Cluster", "MemberList");
        // No call raises or clears an alarm.
        CLIENT.methods("etcdserverpb.Maintenance", "Status Alarm");
        CLIENT.methods("etcdserverpb.Auth", "AuthStatus");
        CLIENT.methods("v3lockpb.Lock", "Lock Unlock");
        CLIENT.methods("v3electionpb.Election", "Campaign Proclaim Leader Observe Resign");
        CLIENT.methods("mainstay.v1.Store", "Read Commit Outcome");
        CLIENT.methods("mainstay.v1.Admin", "Members");

        ADMINISTRATOR.methods("etcdserverpb.KV", "Compact");
        ADMINISTRATOR.methods("etcdserverpb.Cluster", "MemberAdd MemberRemove");
        ADMINISTRATOR.methods("etcdserverpb.Cluster", "MemberUpdate MemberPromote");
        ADMINISTRATOR.methods("etcdserverpb.Maintenance", "Snapshot Hash HashKV Defragment");
        ADMINISTRATOR.methods("etcdserverpb.Maintenance", "MoveLeader Downgrade");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "AuthEnable AuthDisable");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "UserAdd UserGet UserList UserDelete");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "UserChangePassword");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "UserGrantRole UserRevokeRole");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "RoleAdd RoleGet RoleList RoleDelete");
        ADMINISTRATOR.methods("etcdserverpb.Auth", "RoleGrantPermission RoleRevokePermission");
        ADMINISTRATOR.methods("mainstay.v1.Admin", "Transfer ChangeMembers Digest");
        ADMINISTRATOR.methods("mainstay.v1.Backups", "Backup");
        ADMINISTRATOR.methods("mainstay.v1.Sites", "Announce Status Promote Switchover");
        ADMINISTRATOR.methods("mainstay.v1.Sites", "Follow Resume Forget");

        ANYBODY.pages("/version /health /livez /readyz /liveness /readiness");
        ANYBODY.pages("/ /primary /master /leader /read-write /standby-leader /standby_leader");
        ANYBODY.pages("/replica /read-only /sync /synchronous /read-only-sync");
        ANYBODY.pages("/quorum /read-only-quorum /async /asynchronous");
        MONITOR.pages("/metrics /patroni /cluster /history /config");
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

    /// Returns null for a method that is not listed, and so must be refused.
    ///
    /// @param method the full name, such as `etcdserverpb.KV/Range`
    public static @Nullable Privilege ofMethod(String method) {
        return method.startsWith(PEER_PACKAGE) ? MEMBER : METHODS.get(method);
    }

    /// Returns null for a page that is not listed, and so must be refused.
    public static @Nullable Privilege ofPage(String path) {
        return PAGES.get(path);
    }
}
