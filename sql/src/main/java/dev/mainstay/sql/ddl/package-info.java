/// The statements that change the catalog, like PostgreSQL's `commands`. Each reads the descriptors
/// as its transaction sees them, checks what PostgreSQL checks, and stores new descriptors. Work on
/// rows is left to [TableRewrite].
///
/// A statement runs on its session's thread and takes PostgreSQL's lock on each table that it
/// changes. If the table changed during the wait, the statement restarts. Start at [DdlExecutor]
/// and [DdlDispatcher].
///
/// - Shared by all: [DdlContext], [DdlStatement], [DdlErrors], [DdlPermissions], [ObjectLocks],
///   [ObjectReferences], [NameAvailability], [GeneratedNames], [RelationKinds],
///   [StorageParameters].
/// - Mutable descriptors: [RelationDraft], [ColumnDraft], [IndexDraft], [ConstraintDraft],
///   [RoutineDraft].
/// - Tables: [CreateTable], [ColumnDdl], [ColumnTypes], [LikeClause], [Truncate], [TableRebuild],
///   [StorageSwap], [TemporaryObjects], [OnCommitActions].
/// - ALTER TABLE: [AlterTable], [AlterTableState], [AlterTablePasses], [AddColumn],
///   [AlterColumnType], [TypeWidening], [ColumnActions], [InapplicableActions], [TableFlagDdl],
///   [RowTypeUsers].
/// - Constraints and indexes: [KeyConstraintDdl], [KeyFromIndex], [CheckConstraintDdl],
///   [ForeignKeyDdl], [CreateIndex], [AlterIndex], [Reindex], [FunctionIndexes], [OperatorClasses],
///   [ConcurrentIndexes], [IndexPhases], [ExclusionDdl].
/// - Aggregates, operators and casts: [CreateAggregate], [OperatorDdl], [CastDdl],
///   [DefinitionOptions].
/// - Routines and triggers: [CreateRoutine], [AlterRoutine], [RoutineNames], [RoutineOptions],
///   [RoutineSignatures], [StandardBody], [TriggerDdl], [PolicyDdl], [TransitionTables].
/// - Other objects: [ViewDdl], [SequenceDdl], [SequenceOptions], [TypeDdl], [CreateRangeType],
///   [DomainDdl], [DomainValidation], [SchemaDdl], [ExtensionDdl], [CommentDdl], [AlterSystem],
///   [CatalogUpdateDdl], [StoredSettings], [CatalogUpdate].
/// - Subscriptions: [SubscriptionDdl], [SubscriptionOptions], [SubscriptionDraft].
/// - Text search: [TextSearchDdl].
/// - Publications: [PublicationDdl], [PublicationMemberDdl], [RowFilterAnalysis],
///   [ReplicaIdentityDdl].
/// - Databases: [DatabaseDdl], [DatabaseOptions], [DatabaseCopy].
/// - Roles and privileges: [RoleDdl], [RolePermissions], [GrantDdl], [GrantList], [OwnerGrants],
///   [OwnershipDdl], [LargeObjectDdl].
/// - DROP: [DropStatements], [DropOwned], [DropPlan], [ObjectRemoval], [RemovalLocks].
/// - Collations: [CollationDdl], [IndexCollations].
/// - Renames and stored SQL: [RenameDdl], [StoredSqlWriter], [StoredSqlRewrite],
///   [DomainTextRewrite], [RoutineTextRewrite], [PolicyTextRewrite], [QueryReferences],
///   [MissingValues], [CatalogRepair].
/// - Partitions and inheritance: [NewChild], [ParentLinks], [InheritedColumns], [InheritanceRules],
///   [RecursiveAlter], [PartitionKeyDdl], [PartitionBoundDdl], [PartitionDdl], [ConcurrentDetach],
///   [PartitionParts], [ReferencedPartitions].
@NullMarked
package dev.mainstay.sql.ddl;

import org.jspecify.annotations.NullMarked;
