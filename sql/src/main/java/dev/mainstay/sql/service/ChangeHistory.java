package dev.mainstay.sql.service;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What was committed to tables, for whoever follows them.
public interface ChangeHistory {

    /// What is asked for.
    ///
    /// @param after the LSN behind which it begins; null to begin with all rows that there are
    /// @param tables their names as SQL has them; null for all that the user may read
    /// @param waitMicros how long to wait if there is nothing
    /// @param rowsMax ends with the transaction that has reached so many rows
    record Request(
            @Nullable Long after, @Nullable List<String> tables, long waitMicros, long rowsMax) {}

    /// The position from which on a revision of the etcd API is shown.
    long lsnOf(long revision);

    /// The revision that is shown at a position.
    long revisionOf(long lsn);

    /// The rows of `ha.changes`.
    Iterator<@Nullable Object> read(Request request);
}
