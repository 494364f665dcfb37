/// What all statements that change the catalog share. The statements themselves are in the packages
/// below this one, like PostgreSQL's `commands`; start at `dispatch`. Each reads the descriptors as
/// its transaction sees them, checks what PostgreSQL checks, and stores new descriptors. Work on
/// rows is left to `table.rewrite.TableRewrite`.
///
/// A statement runs on its session's thread and takes PostgreSQL's lock on each table that it
/// changes. If the table changed during the wait, the statement restarts.
///
/// - A running statement: [DdlRunner], [DdlContext], [DdlStatement], [ObjectLocks],
///   [ObjectReferences], [TemporaryObjects].
/// - Privileges: [DdlPermissions], [GrantList], [OwnerGrants].
/// - Changing descriptors: [RelationDraft], [IndexStorage].
/// - Names: [NameAvailability], [GeneratedNames], [RoutineNames], [SystemColumnNames].
/// - Options: [StorageParameters], [DefinitionOptions], [StoredSettings].
/// - Tables and their columns: [RelationKinds], [PartitionedTableRules], [ColumnTypes],
///   [RowTypeUsers], [MissingValues], [TableRebuild].
/// - Stored SQL: [StoredSqlWriter], [StoredText], [StandardBody], [StoredCalls], [QueryReferences].
@NullMarked
package dev.mainstay.sql.ddl;

import org.jspecify.annotations.NullMarked;
