/// Gives the executor the stored tables. Start at [StoredTables], which implements `TableAccess`
/// with the classes of the subpackages. A step that writes or locks calls back into the executor
/// for its input rows. Everything but the ranges of a parallel scan ([CommittedTables]) runs on the
/// statement's thread.
///
/// - Writing without a plan: [RowLoader] for DDL, [ReplicaWriter] for subscriptions.
/// - For monitoring: [StoredSizes].
@NullMarked
package dev.mainstay.sql.table;

import org.jspecify.annotations.NullMarked;
