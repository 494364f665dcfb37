package dev.mainstay.jepsen.schedules;

/// Why a replay on PostgreSQL may be adjusted. [DifferenceRules] has the exact conditions, and
/// `differences.txt` has an example and a planted wrong answer for each reason.
enum AcceptedDifference {
    /// A step that waits on both servers arrives or wakes up later.
    OTHER_TIMING(4),
    /// Only waits differed, and a second run on Mainstay did not have them.
    TRANSIENT_WAIT(0.2),
    /// Mainstay waits for a lock before it notices the error that PostgreSQL reports at once.
    WAIT_BEFORE_ERROR(0.5),
    /// A statement was stopped between locks that it may take in any order.
    ORDER_OF_LOCKS(0.5),
    /// Mainstay's victim is another member of PostgreSQL's deadlock.
    OTHER_DEADLOCK_VICTIM(1),
    /// PostgreSQL waits for the sharers of a row one at a time, so it finds a deadlock with the
    /// second only when the first has ended.
    EARLIER_DEADLOCK(0.2),
    /// PostgreSQL's FOR KEY SHARE waits for a lock on an uncommitted version of the row, even with
    /// NOWAIT or SKIP LOCKED.
    KEY_SHARE_DOES_NOT_WAIT(0.2),
    /// Since version 17, a request that must not wait passes the waiters for a lock that its
    /// session holds. PostgreSQL 15 refuses it, and judges this case.
    NO_WAIT_AS_IN_15(0.5),
    /// PostgreSQL checks an unchanged foreign key when a transaction updates a row for the second
    /// time, and waits for the parent. The key is valid without that check.
    UNCHANGED_KEY_NOT_CHECKED(0.2),
    /// PostgreSQL locks the parent for a write into a partition, if its session has not cached the
    /// partition's bound. No DDL changes that bound without locking the partition.
    PARENT_NOT_LOCKED(0.2),
    /// PostgreSQL answered from a catalog cache that another session's DDL had outdated.
    STALE_CATALOG_CACHE(0.2),
    /// A deferred key and a deferred foreign key are both violated, and each server names one.
    ORDER_OF_DEFERRED_ERRORS(0.2),
    /// DDL waited for other DDL over a schema, type or function, which PostgreSQL does not lock.
    STRICTER_OBJECT_LOCK(1),
    /// Mainstay's concurrent build of an index does not wait for old snapshots.
    SHORTER_CONCURRENT_BUILD(1),
    /// Mainstay's REINDEX locks the table in EXCLUSIVE mode, and does not lock the index.
    REINDEX_LOCKS_TABLE(2),
    /// Mainstay shows the snapshot's rows of a table that was truncated or rewritten later.
    SNAPSHOT_BEFORE_TRUNCATE(0.5),
    /// Mainstay refused a scan after the insert of a key that was freed after the snapshot.
    STRICTER_REUSE_OF_KEY(0.2),
    /// Mainstay refused to use a table that was rewritten after the snapshot.
    STRICTER_AFTER_REWRITE(0.2),
    /// Mainstay failed a SERIALIZABLE writer for one read/write dependency; PostgreSQL needs two.
    STRICTER_SERIALIZABLE(3),
    /// PostgreSQL's 40001 for read/write dependencies involves a transaction that never commits on
    /// Mainstay, which checks these dependencies at COMMIT.
    LATER_SERIALIZATION_FAILURE(2),
    /// PostgreSQL gives that 40001 although the committed transactions have a serial order.
    NEEDLESS_SERIALIZATION_FAILURE(1);

    /// The largest share of generated schedules that may need this reason.
    final double maxPercent;

    AcceptedDifference(double maxPercent) {
        this.maxPercent = maxPercent;
    }
}
