/// Holds the locks of this node's transactions and sessions at the leader, and reclaims them from a
/// new leader. Start at [OwnedLocks], then read [LeaderLocks].
///
/// - One owner: [HeldLocks], [PrefetchedLocks], [AssumedLocks], [LockLoss], [SessionLocks],
///   [LockKeeper], [LeaderRetry].
/// - All owners of the node: [LocalLockOwners], [LoadedKeys].
/// - The leader's side: [LeaderLockOwner], [LockTerm], [SwitchoverDrain], [CachedLocks],
///   [Annulment].
@NullMarked
package dev.mainstay.sql.txn.owner;

import org.jspecify.annotations.NullMarked;
