/// Locks the rows that a plan has read, and finds their newest versions. Start at [RowLock].
///
/// - FOR UPDATE and its like: [LockedRows]. A row that has changed meanwhile: [RecheckRun].
/// - Asking for several locks in one message: [LockingReadAhead], [PrefetchedRows].
/// - Finding a row without a plan: [RowSearch].
@NullMarked
package dev.mainstay.sql.table.lock;

import org.jspecify.annotations.NullMarked;
