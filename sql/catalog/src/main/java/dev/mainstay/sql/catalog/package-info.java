/// The catalog: immutable descriptors of all that DDL creates. They are stored as keys in the same
/// store as the rows, and so are versioned and transactional like them. Views, defaults, checks and
/// index expressions are kept as SQL text with qualified names. `sql.system` shows the descriptors
/// as `pg_catalog`.
///
/// Start at [CatalogView] for reading, [CatalogEditor] for writing, and [Relation].
///
/// - Descriptors: [CatalogObject], [Relation], [Column], [Index], [Constraint], [Trigger],
///   [TableFlags], [StoredSql], [Routine], [UserType], [Extension], [ExtensionMembers],
///   [AggregateDefinition], [UserOperator], [UserCast], [PgDatabase], [Comment], [TableStatistics],
///   [StoredStatistics], [ObjectAddress], [DerivedOids].
/// - Text search: [TextSearchObject], [BuiltInTextSearch], [StoredStems].
/// - Statistics objects: [ExtendedStatistics].
/// - Logical replication: [Publication], [PublicationMember], [PublicationCodec], [Subscription],
///   [SubscriptionCodec], [PublishedTable], [ReplicaIdentity].
/// - Roles and privileges: [Grants], [DefaultGrants], [RoleMembership], [RoleSettings],
///   [Privileges], [StoredRoles], [RoleKey], [RoleKeys].
/// - Snapshots: [CatalogStore], [DatabaseCatalogs], [ChangedDatabases], [SharedParts],
///   [CatalogCache], [SessionCatalog], [CatalogSnapshot], [CatalogContents], [UserTypes],
///   [RangeTypes], [NewestCatalog], [CatalogHistory], [CatalogChangedException], [CatalogChange],
///   [PersistentMap], [MentionedOids], [RepeatedReads].
/// - What outlives DDL: [CatalogReads], [CatalogLookup], [DerivedValues].
/// - The past: [PastCatalog], [PastTable].
/// - Disk format: [CatalogKeys], [NameKeys], [CatalogCodec], [RelationCodec], [RoutineCodec],
///   [CatalogFieldWriter], [CatalogFieldReader], [KeyVersions].
/// - Collations: [Collation], [CollationCatalog], [PredefinedCollations], [LibcLocales],
///   [CollationCodec], [CtypeMark].
/// - Built in: [BuiltInObjects], [SystemRelations], [SystemViews], [ClusterRelations], [EtcdTable].
/// - Partitions and inheritance: [Inheritance], [InheritanceTree], [InheritanceCodec],
///   [PartitionKey], [PartitionBound], [ColumnMap].
///
/// `DESIGN.md` in this folder has the invariants, and the reasons for them.
@NullMarked
package dev.mainstay.sql.catalog;

import org.jspecify.annotations.NullMarked;
