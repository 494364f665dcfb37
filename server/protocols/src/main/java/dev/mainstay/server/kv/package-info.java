/// The etcd v3 API over gRPC, except for watches (`kv.watch`) and the JSON gateway (`kv.json`).
/// Start at [EtcdServices], which assembles the services, and at [KvService].
///
/// Unary calls are parsed, proposed and answered on the event loop, which never blocks. Slow reads
/// run on the storage threads, and calls that wait run on virtual threads.
///
/// - Keys: [KvService], [StoreService], [KvRequests], [DuplicateKeyCheck], [KvResponses],
///   [ResponseHeaders].
/// - Reads: [KvReads], [RangeReader], [ReadOnlyTxn], [KeyCounts].
/// - Writes: [KvWrites], [RetriedTxnResults].
/// - Leases: [LeaseService], [KeepAliveStream].
/// - Locks and elections: [LockService], [ElectionService], [ElectionObserver], [LockRecipes],
///   [KeyChanges].
/// - The cluster: [ClusterService], [PeerUrls], [MaintenanceService], [SnapshotSource],
///   [SnapshotStream].
/// - Users: [AuthService], [Accounts], [AccountStore], [MergedAccounts], [RoleLink], [SqlUsers],
///   [UserChanges], [PasswordChecks], [AuthTokens].
/// - Permissions: [AccessGuard], [AccessRules], [StoredAccountDirectory].
/// - Other interceptors: [MessageLimit], [MinimumLsn], [LeaderRequired], [LearnerLimits],
///   [DivergenceGuard], [OpenStreams], [ResponseBudget], [ResponseQueue].
/// - Calls and errors: [UnaryReply], [WaitingCall], [CallDeadline], [EtcdError], [StoreError],
///   [Rejection].
@NullMarked
package dev.mainstay.server.kv;

import org.jspecify.annotations.NullMarked;
