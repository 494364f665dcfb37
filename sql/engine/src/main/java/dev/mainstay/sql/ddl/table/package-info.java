/// The statements that define tables, views and sequences, and their parts. Start at [CreateTable]
/// and [AlterTable]. Partitions belong here because the two call each other: a changed table
/// changes its partitions, and a partition takes its parts through ALTER TABLE.
///
/// - Tables: [ColumnDdl], [LikeClause], [Truncate], [StorageSwap], [OnCommitActions].
/// - ALTER TABLE: [AlterTableState], [AlterTablePasses], [AddColumn], [AlterColumnType],
///   [TypeWidening], [ColumnActions], [InapplicableActions], [TableFlagDdl], [AlterIndex].
/// - Constraints: [CheckConstraintDdl], [ForeignKeyDdl], [TemporalForeignKeys], [KeyFromIndex],
///   [NotNullDdl], [NotNullActions].
/// - Statistics objects: [StatisticsDdl].
/// - Triggers and policies: [TriggerDdl], [TransitionTables], [PolicyDdl].
/// - Inheritance: [NewChild], [ParentLinks], [InheritedColumns], [InheritanceRules],
///   [RecursiveAlter].
/// - Partitions: [PartitionDdl], [PartitionKeyDdl], [PartitionBoundDdl], [PartitionParts],
///   [ConcurrentDetach], [ReferencedPartitions].
/// - Views and sequences: [ViewDdl], [SequenceDdl], [SequenceOptions].
@NullMarked
package dev.mainstay.sql.ddl.table;

import org.jspecify.annotations.NullMarked;
