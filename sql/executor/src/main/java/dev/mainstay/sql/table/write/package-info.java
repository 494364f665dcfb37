/// Writes single rows, with their index entries, constraints and triggers. These belong together,
/// because a constraint or a trigger may write further rows. Start at [TableWriter].
///
/// - Rows: [HiddenKeys], [RowNumbers], [LargeValueWriter], [RowLogger], [LastWrite].
/// - Index entries: [IndexWriter], [ValidIndex], [InvalidIndex], [UniqueKeys].
/// - Constraints: [DeferrableKeys], [ExclusionCheck], [KeyRechecks], [ConstraintViolations],
///   [ReplicaIdentityChecks].
/// - Foreign keys: [ForeignKeyChecks], [ParentCheck], [ReferentialActions], [KeyAssignments],
///   [KeyConversion], [ForeignKeyIndex], [CurrentTables]. With PERIOD: [TemporalParents],
///   [Periods].
/// - Triggers: [TableTriggers], [StatementTriggerState], [TransitionRows], [EventQueue],
///   [TriggerColumns].
/// - Partitions and inheritance: [ResultTable], [PartitionRouter], [PartitionedKeys].
@NullMarked
package dev.mainstay.sql.table.write;

import org.jspecify.annotations.NullMarked;
