/// The lock table of one leader: lock modes, wait queues and deadlock detection, as in PostgreSQL's
/// lock manager. Start at [LockTable].
///
/// - Requests: [LockOwner], [LockRequest], [LockWait], [RowLockMode], [TableLockMode],
///   [LockStatus]. [DatabaseKeys] keeps the locks and catalog keys of different databases apart.
/// - Waiting: [LockQueue], [DeadlockDetector], [DeadlockVictim], [StarvationGuard].
///   [FollowingRequests] moves the waiters for a row ([RowPosition]) to its new primary key.
/// - [EarlyGrants] gives a row to its next writer while its holder has a [QueuedCommit].
/// - [SpilledOwners] and [SpilledLocks] keep the row locks of large transactions in files.
/// - [LockHistory] decides which locks a new leader gives back.
/// - [LockLease] limits how long a node relies on its advisory locks, and [DelayedWaiters] finds
///   the waiters that a slow node delays.
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.txn.lock;

import org.jspecify.annotations.NullMarked;
