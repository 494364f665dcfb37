/// What transactions need of the replicated store. The server or a test implements
/// [ReplicatedStore].
///
/// - Reading: [Recency], [SharedView], [ReplayControl].
/// - Committing: [CommitCommands], [SpilledEffects], [InternalCommits], [SessionAsyncCommits],
///   [SyncStandbyRule], [TransactionStatus].
@NullMarked
package dev.mainstay.sql.txn.store;

import org.jspecify.annotations.NullMarked;
