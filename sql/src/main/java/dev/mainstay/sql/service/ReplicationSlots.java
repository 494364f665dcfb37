package dev.mainstay.sql.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Named positions from which on history is kept, the same on all nodes. Each change is committed
/// at once, whatever becomes of the caller's transaction.
public interface ReplicationSlots {

    /// @param lsn null while it keeps nothing
    /// @param status as `wal_status`
    record Shown(String name, @Nullable Long lsn, @Nullable String status) {}

    /// In the order of their names.
    List<Shown> all();

    /// Answers its position; null unless it is to keep history from now on.
    ///
    /// @param most how many slots there may be
    @Nullable Long create(String name, boolean keepsHistory, long most);

    void copy(String original, String name, long most);

    /// Answers where it is then: no further than the log.
    long advance(String name, long lsn);

    void drop(String name);
}
