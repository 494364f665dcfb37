/// The lock table of one leader: lock modes, wait queues and deadlock detection, as in PostgreSQL's
/// lock manager. Start at [LockTable]. [SpilledOwners] and [SpilledLocks] keep the row locks of
/// large transactions in files, and [LockHistory] decides which locks a new leader gives back.
/// [FollowingRequests] moves the waiters for a row to its new primary key. [DatabaseKeys] keeps the
/// locks and catalog keys of different databases apart.
@NullMarked
package dev.mainstay.sql.txn.lock;

import org.jspecify.annotations.NullMarked;
