/// Transactions over the replicated store. Start at [Transaction], then read [TransactionCommit].
/// The packages below this one have the store (`store`), the lock table (`lock`), and the lock
/// owners of this node (`owner`).
///
/// - Entry points: [TransactionManager] begins and commits transactions, and [CurrentTransaction]
///   supplies that of a session.
/// - Reading: [TransactionSnapshots], [StatementSnapshot], [MergedCursor], [KeyCursor],
///   [CommittedCursor], [StoredValue], [NewestRows], [Isolation], [ReadProof], [LeaderSnapshots],
///   [ExportedSnapshots], [SnapshotTooOld], [PastState], [PointInTime], [LargeObjectDescriptors],
///   [NewerIndexes].
/// - Writing: [WriteBuffer], [WriteCounts], [RelationCounts], [ReadSet], [Savepoints],
///   [DeferredChecks], [RowMoves], [PrivateRanges], [PrivateRange], [DeadRanges], [RetainedRanges],
///   [ReadRanges], [BufferedEffects], [ReusedKeys], [MoveCleanup].
/// - Which locks a transaction takes: [KeyLocks], [WriterLocks], [TablesInUse], [SlotLock],
///   [LoadLocks], [TablesRead].
/// - Committing: [TransactionCommit], [RangeValidation], [IntentStaging], [IdempotencyKey],
///   [IdempotencyKeys], [TransactionKeys], [DatabaseWideKeys], [OutcomeSweep], [LostPositions],
///   [AsyncCommits], [AsyncCommitWindow], [EarlyLockRelease], [Predecessors].
/// - Ids: [TransactionId], [LocalTransactionIds].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.txn;

import org.jspecify.annotations.NullMarked;
