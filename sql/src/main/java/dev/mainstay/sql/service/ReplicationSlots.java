package dev.mainstay.sql.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replication slots: named positions from which history is retained, shared by all nodes. Each
/// change commits at once, independently of the caller's transaction.
public interface ReplicationSlots {

    /// A row of `pg_replication_slots`.
    ///
    /// @param lsn null while the slot retains nothing
    /// @param status the `wal_status`
    record SlotStatus(String name, @Nullable Long lsn, @Nullable String status) {}

    /// Returns all slots in name order.
    List<SlotStatus> all();

    /// Creates a slot. Returns its LSN, or null if it does not retain history.
    ///
    /// @param most the limit on the number of slots
    @Nullable Long create(String name, boolean keepsHistory, long most);

    void copy(String original, String name, long most);

    /// Advances a slot, at most to the end of the log, and returns its new LSN.
    long advance(String name, long lsn);

    void drop(String name);
}
