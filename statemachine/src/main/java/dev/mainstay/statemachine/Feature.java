package dev.mainstay.statemachine;

/// Something that a node of an older build would refuse or misread, with the format that introduces
/// it. A feature may be used once the group's format has reached that number: see
/// `ReplicatedStore.allows`. The number of a released feature never changes.
public enum Feature {
    /// SQL's keys, transactions in parts, and everything else that the first release with SQL does.
    SQL(2, "SQL"),

    /// The value `route` of `ha.on_demote`, where it is stored for a role, database or function.
    ROUTE_ON_DEMOTE(3, "ha.on_demote = route"),
    /// The setting `ha.leader_priority`.
    LEADER_PRIORITY(3, "ha.leader_priority"),

    /// Index keys of jsonb, ranges, network addresses and bit strings, and version 1 of keys.
    MORE_KEY_TYPES(3, "an index on this type"),

    /// Every commit names the term of its locks, and a new leader lets their owners reclaim them.
    LOCK_TERMS(3, "reclaiming locks"),

    /// A domain lists the objects that its default and checks name.
    DOMAIN_REFERENCES(3, "a dependency of a domain"),

    /// Sorted runs of a private range travel as `Ingest` commands.
    INGEST(3, "ingesting sorted rows"),
    /// An enum label between two whose sort orders have no `float` between them.
    ENUM_FRACTIONS(3, "another enum label in this place"),
    /// A transaction of any size, whose writes are replicated ahead of its commit as intents.
    LARGE_TRANSACTIONS(3, "a transaction of this size"),

    /// Writers maintain an incomplete index, and the leader can wait for a table's lock holders.
    CONCURRENT_INDEXES(3, "a concurrent index build"),

    /// Statistics name the storage that they describe, and record automatic runs of ANALYZE.
    AUTO_ANALYZE(3, "automatic ANALYZE"),

    /// A value that is stored as chunks outside its row.
    LARGE_VALUES(3, "a value of this size"),

    /// Stored descriptors of databases, and the keys and locks of any database but the first.
    DATABASES(3, "more than one database"),

    /// The settings of the archive, which every member must obey by keeping its log.
    ARCHIVE(3, "archiving"),
    /// Nodes that pull committed entries from any node, their registration, and the fence of a
    /// site.
    PULLED_ENTRIES(3, "a cascading replica or a standby cluster"),

    /// The policies of a table, and the switches of its row level security.
    ROW_SECURITY(3, "row level security"),

    /// Publications, replica identities, slots for `pgoutput`, and subscriptions.
    LOGICAL_REPLICATION(3, "logical replication"),

    /// Columns and index keys of the text search types; text search configurations and
    /// dictionaries.
    TEXT_SEARCH(3, "text search"),
    /// Partitioned tables, partitions and inheritance children, and the marker of a row that has
    /// moved to another partition.
    PARTITIONS(3, "partitioning or inheritance"),
    /// The rows of dropped, truncated and rewritten tables are kept as long as other history.
    RETAINED_RANGES(3, "keeping the rows of dropped tables"),

    /// Indexes of other methods than btree, and exclusion constraints.
    INDEX_METHODS(3, "this index method or an exclusion constraint"),

    /// The extensions that bring more than functions, such as `citext`.
    EXTENSION_OBJECTS(3, "this extension"),

    /// Aggregates, operators and casts that a user defines.
    USER_OPERATORS(3, "a user-defined aggregate, operator or cast"),

    /// A body in BEGIN ATOMIC with statements other than SELECT.
    WRITING_BODIES(3, "a statement that writes in BEGIN ATOMIC"),

    /// Collations other than "default", "C" and "POSIX", and index keys that sort by them.
    COLLATIONS(3, "this collation"),

    /// The keys of large objects.
    LARGE_OBJECTS(3, "a large object"),

    /// Values of `ctid`, which tables may store, and rows that carry their `xmin`.
    SYSTEM_COLUMNS(3, "this system column"),

    /// Disabled foreign keys, CLUSTER ON, and new columns of a row type that tables store.
    TABLE_FLAGS(3, "this form of ALTER"),

    /// Range and multirange types that a user defines, and their constructors.
    RANGE_TYPES(3, "a user-defined range type"),

    /// An index with an expression or a predicate records the entries that it made for each row.
    ENTRY_RECORDS(4, "an index that records its entries"),

    /// The extension `vector`, with its types and index methods.
    VECTORS(4, "this extension"),

    /// The extension `amcheck`, and the grants on its functions.
    AMCHECK(4, "this extension"),

    /// Extensions that are installed from control files, and stored objects that belong to an
    /// extension.
    SQL_EXTENSIONS(4, "an extension with objects in SQL"),

    /// The extensions `ltree` and `fuzzystrmatch`.
    LTREE(4, "this extension"),

    /// A session has a cancel key of more than four bytes, which an older node would not forward.
    LONG_CANCEL_KEYS(4, "a long cancel key"),

    /// A node tells the leader the `deadlock_timeout` of its lock owners.
    DEADLOCK_TIMEOUTS(4, "deadlock_timeout on a follower"),

    /// A node asks the leader to lock a row under whichever primary key it has by then.
    FOLLOWING_LOCKS(4, "a lock request that follows its row"),

    /// A node caches weak table locks, names the id of a commit in advance, and asks for locks and
    /// a read index in one message.
    COMBINED_LOCK_REQUESTS(4, "a combined lock request"),

    /// An enum value keeps its former labels, by which older builds have stored it.
    FORMER_LABELS(4, "RENAME VALUE of an enum whose domain is stored in an array or a row"),

    /// Values of type `aclitem` refer to a role by a key that a rename does not change.
    ROLE_KEYS(4, "an aclitem that follows its role"),

    /// A row has a value that only PostgreSQL 17 and later know.
    NEWER_VALUES(4, "an infinite interval or a newer method of jsonpath in a table"),

    /// Stored SQL gives the field names of a whole row whose columns need other aliases.
    FIELD_NAMES(4, "field names in a stored query"),

    /// Stored SQL has a form, calls a built-in function or reads a catalog that PostgreSQL 15
    /// lacks; a child has its own generation expression; or a stored setting is
    /// `ha.postgres_version`.
    NEWER_SQL(4, "SQL of PostgreSQL 16 or later in a stored definition"),

    /// Temporal keys, constraints that are NOT ENFORCED, and the exclusion constraints and NOT
    /// VALID foreign keys of partitioned tables.
    NEWER_CONSTRAINTS(4, "a constraint of PostgreSQL 17 or later"),
    /// A generated column that is computed when it is read, and takes no space in a row.
    VIRTUAL_COLUMNS(4, "a virtual generated column"),
    /// The name, the comment, NOT VALID and NO INHERIT of a NOT NULL constraint.
    NOT_NULL_CONSTRAINTS(4, "this form of a NOT NULL constraint"),
    /// Statistics objects, and what ANALYZE computes for them.
    EXTENDED_STATISTICS(4, "CREATE STATISTICS"),

    /// A database in which case and character classes follow LC_CTYPE.
    CTYPE(4, "LC_CTYPE"),

    /// The provider `builtin`, and the predefined collations of PostgreSQL 16 to 18.
    NEWER_COLLATIONS(4, "a collation of PostgreSQL 16 or later"),

    /// A subscription stores that its tables mirror the publisher's.
    MIRROR_SUBSCRIPTIONS(4, "a subscription with mirror = true"),

    /// The options of publications, subscriptions and slots that PostgreSQL 16 to 18 have added, a
    /// subscription whose owner is no superuser, and the origin of a logged transaction.
    NEWER_REPLICATION(4, "a replication option of PostgreSQL 16 or later"),

    /// A subscription stores the publisher's LSN at which its worker stops.
    SUBSCRIPTION_LIMITS(4, "a subscription with upto_lsn"),

    /// The entries of a btree hold the values of its INCLUDE columns.
    INCLUDED_VALUES(4, "an index that stores its INCLUDE columns"),
    /// The setting `ha.archive_verify_interval`.
    ARCHIVE_VERIFICATION(4, "ha.archive_verify_interval"),

    /// A transaction stores its changes in their order for logical decoding, and a large commit
    /// advances the LSN by its size.
    CHANGE_LOGS(4, "pg_logical_emit_message"),

    /// The transaction ids that SQL shows rise across the cluster, and running ones are stored.
    TRANSACTION_SNAPSHOTS(4, "pg_current_snapshot"),

    /// A commit expects a row as another commit wrote it, whose verdict it does not know yet.
    EARLY_LOCK_RELEASE(4, "early lock release"),

    /// Rows hold jsonb in a binary form that can be searched.
    BINARY_JSONB(4, "the binary form of jsonb"),

    /// Every member refuses to read the history that an administrator has erased.
    ERASED_HISTORY(4, "ha.erase_history"),

    /// Every member that is elected waits for the read leases of the leader before.
    READ_LEASES(4, "ha.read_leases"),
    /// Every member obeys the stored `max_connections`, and the two numbers of reserved
    /// connections.
    CONNECTION_LIMITS(4, "a limit on connections"),

    /// The setting `transaction_timeout`, where it is stored.
    TRANSACTION_TIMEOUT(4, "a stored transaction_timeout"),

    /// The privilege MAINTAIN, the options INHERIT and SET and the several grantors of a role
    /// membership, default privileges on large objects, and the predefined roles of PostgreSQL 16
    /// to 18.
    NEWER_PRIVILEGES(4, "a privilege or predefined role of PostgreSQL 16 or later"),

    /// Identity columns whose GENERATED ALWAYS also holds for a write that names a partition.
    PARTITION_IDENTITY(4, "an identity column that binds partitions"),

    /// A load stores the rows of a table without a primary key under the keys that one would give
    /// them, so that adding the key moves no row.
    PRESUMED_KEYS(4, "a primary key that is added without a rewrite"),
    /// An invalid index stores that it was valid until a rebuild failed.
    FAILED_REBUILDS(4, "an index that awaits REINDEX"),
    /// A node asks the leader for several values of a sequence at once.
    SEQUENCE_RANGES(4, "a range of sequence values"),
    ;

    /// The newest format that this build reads. A new feature takes this number until a build with
    /// it is released; the first feature after a release raises it.
    public static final int NEWEST_FORMAT = 4;

    private final int format;
    private final String description;

    /// @param description the subject of the error "… cannot be used until the upgrade is finished"
    Feature(int format, String description) {
        this.format = format;
        this.description = description;
    }

    public int format() {
        return format;
    }

    public String description() {
        return description;
    }
}
