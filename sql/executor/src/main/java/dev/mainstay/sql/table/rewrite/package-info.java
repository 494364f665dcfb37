/// Scans, checks and rewrites whole tables, for DDL and large loads. Start at [TableRewrite].
///
/// - Rows: [DdlScan], [RowRekeying], [StorageCopy], [SortedLoad], [StorageTransfer].
/// - Indexes and constraints: [IndexBuild], [IndexValidation], [ForeignKeyValidation].
/// - For materialized views: [RowDifferences]. For `ha.rewind_table`: [RowRewind].
@NullMarked
package dev.mainstay.sql.table.rewrite;

import org.jspecify.annotations.NullMarked;
