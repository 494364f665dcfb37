/// Scans, locks and writes stored tables through a `txn.Transaction`, with all constraints and
/// triggers. Start at [StoredTables], which the executor calls as its `TableAccess`; a node that
/// writes or locks calls back into the executor for its input rows. Everything but the ranges of a
/// parallel scan runs on the statement's thread.
///
/// - Storage layout: [TableLayout], [TableLayouts], [IndexKeys], [EtcdKeys], [IndexEntryBuilder],
///   [RowNumbers], [HiddenKeys].
/// - Values outside their rows: [LargeValues], [LargeValueWriter].
/// - Scans: [ScanSource], [TableScan], [IndexScan], [IndexSeeks], [IndexRange], [ScanProjection],
///   [LastWrite], [EntryProjection], [RowBitmap], [TidScan].
/// - Scans beside DDL that is newer than the snapshot: [FixedSnapshotScans], [OwnRewrites].
/// - Parallel scans: [KeyRangeSplitter], [CommittedTables].
/// - `hnsw` and `ivfflat`: [NearestScan], [VectorGraphs], [IndexGraph].
/// - GIN, GiST, hash and BRIN: [TokenScan], [FoundRows], [ExclusionCheck].
/// - Row locks: [LockedRows], [RowLock], [RecheckRun], [PrefetchedRows].
/// - Writes: [ModifiedRows], [MergedRows], [ViewRows], [ConflictAction], and below them
///   [TableWriter].
/// - Writes of index entries: [IndexWriter], [ValidIndex], [UniqueKeys], [StoredEntries],
///   [EntryRecords].
/// - Constraints: [ForeignKeyChecks], [ParentCheck], [ReferentialActions], [KeyConversion],
///   [DeferrableKeys], [KeyRechecks], [ConstraintViolations], [ReplicaIdentityChecks],
///   [CurrentTables].
/// - For foreign keys with PERIOD: [TemporalParents], [Periods].
/// - The index for the children of a key: [ForeignKeyIndex]. The values that an action sets:
///   [KeyAssignments].
/// - Triggers: [TableTriggers], [TransitionRows], [EventQueue], [TriggerColumns].
/// - For subscriptions: [ReplicaWriter], [RowSearch], [SortedLoad]. For large loads:
///   [StorageTransfer].
/// - For DDL: [TableRewrite], [StoredRewrite], [DdlScan], [RowLoader], [RowRekeying], [IndexBuild],
///   [ForeignKeyValidation].
/// - For concurrent index builds: [InvalidIndex], [IndexValidation], [RangeChanges].
/// - For `amcheck`: [IndexCheck].
/// - For ANALYZE: [RowSampler], [ExpressionSampler], [ModifiedRowCounts].
/// - For materialized views: [RowDifferences]. For `ha.rewind_table`: [RowRewind].
/// - For monitoring: [TableCounts], [StoredSizes], [RowChangeTexts].
/// - Partitions and inheritance: [ResultTable], [PartitionRouter], [ChildTables],
///   [PartitionedKeys].
@NullMarked
package dev.mainstay.sql.table;

import org.jspecify.annotations.NullMarked;
