/// Reads stored tables. Start at [TableScan] and [IndexScan].
///
/// - What a scan reads and decodes: [ScanSource], [ScanProjection], [EntryProjection].
/// - Btrees and `ctid`: [IndexSeeks], [RowBitmap], [TidScan].
/// - GIN, GiST, hash and BRIN: [TokenScan], [FoundRows].
/// - `hnsw` and `ivfflat`: [NearestScan], [ScannedCandidates], [DistanceQueue].
/// - Their graphs: [VectorGraphs], [IndexGraph], [VectorGraphFiles], [RowVectors].
/// - Scans beside DDL that is newer than the snapshot: [FixedSnapshotScans], [OwnRewrites].
/// - The parts of a parallel scan: [KeyRangeSplitter].
/// - What has changed between two states: [RangeChanges], [RowChangeTexts].
/// - For `amcheck`: [IndexCheck].
@NullMarked
package dev.mainstay.sql.table.scan;

import org.jspecify.annotations.NullMarked;
