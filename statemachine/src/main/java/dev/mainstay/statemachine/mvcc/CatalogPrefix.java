package dev.mainstay.statemachine.mvcc;

/// The second byte of every key that begins with [Keyspace#CATALOG]. This is the only list of these
/// letters. They are part of the disk format, so a letter is never changed or used again.
///
/// A lower-case letter begins the descriptor of a catalog object, which only DDL writes. An
/// upper-case letter begins other data of the SQL engine.
public final class CatalogPrefix {

    public static final byte FIRST_OBJECT = 'a';
    public static final byte LAST_OBJECT = 'z';

    public static final byte GRANTS = 'a';
    public static final byte DATABASE = 'b';
    public static final byte COLLATION = 'c';
    public static final byte COMMENT = 'd';
    public static final byte CTYPE_MARK = 'e';
    public static final byte ROUTINE = 'f';
    public static final byte ROLE_KEY = 'g';
    public static final byte TEXT_SEARCH = 'h';
    public static final byte EXTENDED_STATISTICS = 'j';
    public static final byte PUBLICATION_MEMBER = 'k';
    public static final byte EXTENSION_MEMBERSHIP = 'l';
    public static final byte ROLE_MEMBERSHIP = 'm';
    public static final byte SCHEMA = 'n';
    public static final byte PUBLICATION = 'o';
    public static final byte DEFAULT_GRANTS = 'p';
    public static final byte STATISTICS = 'q';
    public static final byte RELATION = 'r';
    public static final byte ROLE_SETTINGS = 's';
    public static final byte TYPE = 't';
    public static final byte ROLE = 'u';
    public static final byte SUBSCRIPTION = 'v';
    public static final byte CAST = 'w';
    public static final byte EXTENSION = 'x';
    public static final byte OPERATOR = 'y';

    /// The oid of a database follows, and then the letter of one of that database's own objects.
    public static final byte IN_DATABASE = 'z';

    /// A range of rows that an open transaction is storing ahead of its commit.
    public static final byte RANGE_BEING_LOADED = 'B';

    /// The key of each database that holds the end of its last transaction's change log.
    public static final byte CHANGE_LOG = 'C';

    /// The notes that a database's writers keep change logs.
    public static final byte CHANGE_LOG_SWITCH = 'D';

    /// The one key that every change of the catalog writes.
    public static final byte EPOCH = 'E';

    /// The revision before which the history of a database was erased.
    public static final byte ERASED_HISTORY = 'F';

    /// A range of rows that no table uses any more, and that the leader will delete.
    public static final byte DEAD_RANGE = 'G';

    /// A range of rows that no table uses any more, and that is kept for readers of the past.
    public static final byte RETAINED_RANGE = 'H';

    /// The number of the current attempt under an idempotency key, as releases up to 0.5 count.
    public static final byte ATTEMPT_COUNTER = 'I';

    /// What a session of the JDBC driver has committed last, or that it may commit no more.
    /// Releases that do not know these keys store them and never read them.
    public static final byte RECEIPT = 'J';

    /// That a transaction has committed with an idempotency key, or that its outcome was asked for.
    /// Releases that do not know these keys store them and never read them.
    public static final byte IDEMPOTENCY_KEY = 'K';

    /// A replication slot.
    public static final byte SLOT = 'L';

    /// The key of each database that holds what its last NOTIFY sent.
    public static final byte NOTIFICATIONS = 'M';

    /// A name that an object has taken.
    public static final byte NAME = 'N';

    /// The counter of oids.
    public static final byte OID_COUNTER = 'O';

    /// The counter of row numbers of a table without a primary key.
    public static final byte ROW_NUMBER_COUNTER = 'R';

    /// The one key by which a large commit states its size.
    public static final byte COMMIT_SIZE = 'S';

    /// A definition as it was before DDL, for the change logs of the transactions that were open.
    public static final byte REPLACED_DEFINITION = 'U';

    /// A note that a row has received another primary key.
    public static final byte MOVED_ROW = 'V';

    /// How far a subscription has come.
    public static final byte SUBSCRIPTION_STATE = 'W';

    /// A running transaction that has shown its id.
    public static final byte RUNNING_TRANSACTION = 'X';

    private CatalogPrefix() {}
}
