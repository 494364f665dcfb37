/// Transactions over the replicated store. Start at [Transaction], then read [TransactionCommit]
/// and [LeaderLocks].
///
/// - Entry points: [TransactionManager] begins and commits transactions; [ReplicatedStore] is what
///   the server or a test provides underneath; [Feature] gates new formats.
/// - Reading: [TransactionSnapshots], [StatementSnapshot], [MergedCursor], [KeyCursor],
///   [CommittedCursor], [StoredRow], [NewestRows], [Isolation], [Recency], [ReadProof],
///   [LeaderSnapshots], [ExportedSnapshots], [SharedView], [ReplayControl], [SnapshotTooOld],
///   [PastState], [PointInTime], [LargeObjectDescriptors], [NewerIndexes].
/// - Writing: [WriteBuffer], [ReadSet], [Savepoints], [DeferredChecks], [RowMoves],
///   [PrivateRanges], [PrivateRange], [DeadRanges], [RetainedRanges], [ReadRanges],
///   [SpilledEffects], [BufferedEffects], [BeforeImages], [ReusedKeys], [MoveCleanup].
/// - Locks of a transaction or session: [OwnedLocks], [HeldLocks], [PendingLocks], [WriterLocks],
///   [TablesInUse], [SessionLocks], [SlotLock], [LoadLocks], [LoadedKeys], [RowLockMode],
///   [LockWait], [LeaderRetry].
/// - Locks of the node: [LocalLockOwners], [LeaderLocks], [Annulment], [DescriptorRenewals]. The
///   lock table itself is in `txn.lock`.
/// - Committing: [TransactionCommit], [RangeValidation], [CommitCommands], [IntentStaging],
///   [InternalCommits], [IdempotentAttempts], [SyncStandbyRule].
/// - Asynchronous commit: [AsyncCommits], [AsyncCommitWindow], [SessionAsyncCommits].
/// - Ids: [TransactionId], [LocalTransactionIds], [TransactionStatus].
@NullMarked
package dev.mainstay.sql.txn;

import org.jspecify.annotations.NullMarked;
