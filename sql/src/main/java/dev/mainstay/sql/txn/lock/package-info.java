/// The lock table of one leader: lock modes, wait queues and deadlock detection, as in PostgreSQL's
/// lock manager. Start at [LockTable].
@NullMarked
package dev.mainstay.sql.txn.lock;

import org.jspecify.annotations.NullMarked;
