package dev.mainstay.sql.service;

import dev.mainstay.sql.txn.PointInTime;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The committed changes of tables, for change data capture with `ha.changes`.
public interface ChangeHistory {

    /// The arguments of `ha.changes`.
    ///
    /// @param after the LSN after which to begin; null to begin with all existing rows
    /// @param tables table names in SQL syntax; null for all tables that the user may read
    /// @param waitMicros how long to wait if there are no changes
    /// @param rowsMax the result ends with the transaction that reaches this many rows
    record Request(
            @Nullable Long after, @Nullable List<String> tables, long waitMicros, long rowsMax) {}

    /// The arguments of `ha.erase_history`.
    ///
    /// @param before the point whose state stays readable; null for the present
    /// @param patience how long to wait for replication slots
    /// @param isForced whether to erase what a slot has not read by then
    record Erasure(@Nullable PointInTime before, Duration patience, boolean isForced) {}

    /// Makes the earlier states of the session's database unreadable, at once and for good. Returns
    /// the LSN at which its history begins now.
    long erase(Erasure request);

    /// Returns the LSN from which a revision of the etcd API is visible.
    long lsnOf(long revision);

    /// Returns the revision that is visible at an LSN.
    long revisionOf(long lsn);

    /// Returns the rows of `ha.changes`.
    Iterator<@Nullable Object> read(Request request);
}
