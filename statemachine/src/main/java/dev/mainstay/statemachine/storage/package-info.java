/// An ordered byte store with atomic batches. This is the only code that imports `org.rocksdb`.
/// Start at [ByteStore]. Any thread may read; one thread at a time writes, flushes and takes
/// checkpoints.
///
/// - The interface: [ByteStore], [ByteReader], [ByteBatch], [ByteCursor], [ByteSnapshot],
///   [ColumnFamily], [SortedRows], [StorageFailure], [StoreClosedException].
/// - Bulk loads: [FileIngestion], [SortedFileWriter], [IngestJournal].
/// - RocksDB: [RocksByteStore] and the other `Rocks…` classes, [NativeLifetime], [PerFamily],
///   [CompactionErrors], [CompactionDebt].
/// - Long scans: [FileScan], [LiveFiles], [UnflushedDeletions], [IteratorBytes].
/// - Scans over tombstones: [EmptyRanges], [SkippingCursor].
/// - Disk space on a quiet store: [DeletedSpace].
/// - Rows on the heap: [RowCache], [PackedRows], [PageChanges], [RecentWrites], [CachingCursor].
/// - Reads by key: [PointCache], [LastKeys].
/// - Many keys in order: [AscendingLookup].
/// - Prefetching: [Prefetcher], [ReadPlan], [ReadaheadCursor], [DiskWaits], [ParallelReads].
@NullMarked
package dev.mainstay.statemachine.storage;

import org.jspecify.annotations.NullMarked;
