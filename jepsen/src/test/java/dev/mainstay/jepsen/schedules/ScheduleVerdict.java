package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.StepTiming.StepId;
import java.util.List;

/// What the comparison of one schedule has shown.
sealed interface ScheduleVerdict {
    /// The outcomes are equal, or this is the reason why they may differ.
    enum Accepted implements ScheduleVerdict {
        EQUAL,
        /// The outcomes are equal if some steps that waited reach PostgreSQL later: [StepTiming].
        OTHER_TIMING,
        /// Both servers found the deadlock, and chose different victims.
        OTHER_DEADLOCK_VICTIM,
        /// PostgreSQL waits for the sharers of a row one at a time, so it finds a deadlock with the
        /// second only when the first has ended.
        EARLIER_DEADLOCK,
        /// PostgreSQL's FOR KEY SHARE waits for a lock on an uncommitted version of the row, even
        /// with NOWAIT or SKIP LOCKED.
        KEY_SHARE_DOES_NOT_WAIT,

        /// Since version 17, a request that must not wait passes the waiters for a lock that its
        /// session holds. PostgreSQL 15 refuses it, and judges this case.
        NO_WAIT_AS_IN_15,

        /// PostgreSQL checks an unchanged foreign key when a transaction updates a row for the
        /// second time, and waits for the parent. The key is valid without that check.
        UNCHANGED_KEY_NOT_CHECKED,

        /// PostgreSQL locks the parent for a write into a partition, if its session has not cached
        /// the partition's bound. No DDL changes that bound without locking the partition.
        PARENT_NOT_LOCKED,
        /// Two waiting sessions were woken together, and either may go first.
        ORDER_OF_WAITERS,
        /// A statement was stopped between locks that it may take in any order.
        ORDER_OF_LOCKS,
        /// A rollback to a savepoint freed a row that was written in a released savepoint.
        /// PostgreSQL lets the waiter of such a row wait for the whole transaction.
        WAIT_FOR_RELEASED_SAVEPOINT,
        /// PostgreSQL answered from a catalog cache that another session's DDL had outdated. Once
        /// it has refreshed that cache, it gives Mainstay's error.
        STALE_CATALOG_CACHE,
        /// PostgreSQL gave XX000, as it does for some concurrent DDL.
        POSTGRES_FAILED,
        /// Two sessions made one name, and PostgreSQL reported the unique index of its catalog.
        DUPLICATE_NAME,
        /// DDL has waited for an object that was then dropped. PostgreSQL says so with 42704, and
        /// Mainstay gives the error of a statement that begins after the drop.
        DROPPED_OBJECT,
        /// A deferred key and a deferred foreign key are both violated, and each server names one.
        ORDER_OF_DEFERRED_ERRORS,
        /// DDL waited for other DDL over a schema, type or function, which PostgreSQL does not
        /// lock.
        STRICTER_OBJECT_LOCK,
        /// Only PostgreSQL waits in a concurrent build or drop of an index, as it does for readers
        /// and old snapshots.
        SHORTER_CONCURRENT_BUILD,
        /// PostgreSQL's REINDEX and the table's readers wait for each other at the lock of the
        /// index.
        REINDEX_BESIDE_READERS,
        /// Mainstay's REINDEX waited for the open REINDEX of another index of the table.
        REINDEX_BESIDE_REINDEX,
        /// Mainstay showed the snapshot's rows of a table that was truncated after the snapshot:
        /// [TruncateReplay].
        SNAPSHOT_BEFORE_TRUNCATE,

        /// Mainstay refused a scan after the insert of a key that was freed after the snapshot.
        STRICTER_REUSE_OF_KEY,
        /// Mainstay refused a write under a fixed snapshot after ATTACH PARTITION had added the
        /// primary key to a table, which rewrites the table.
        STRICTER_AFTER_REWRITE,
        /// Mainstay failed a SERIALIZABLE transaction with 40001 where PostgreSQL did not.
        STRICTER_SERIALIZABLE,
        /// PostgreSQL failed a SERIALIZABLE transaction at a step that Mainstay let pass.
        LATER_SERIALIZATION_FAILURE
    }

    /// An outcome that PostgreSQL could not give.
    ///
    /// @param kind the two statuses that differ, which shrinking preserves
    /// @param statement the step at which they differ
    /// @param involvesWait whether a session had waited by then, so that the pace may be the cause
    /// @param transcript the outcomes of both servers, step by step
    /// @param steps how many steps ran; the comparison of the tables at the end counts as one
    /// @param stoppedSteps the steps that waited on Mainstay, and waited or failed on PostgreSQL
    record Finding(
            String kind,
            String statement,
            boolean involvesWait,
            String transcript,
            int steps,
            List<StepId> stoppedSteps)
            implements ScheduleVerdict {}
}
