package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One row or entry: `revision` is 0 for this transaction's own write.
public record Row(byte[] value, int offset, long revision) {

    /// Whether both have the same value, whoever wrote it.
    public boolean isSame(@Nullable Row other) {
        return other != null
                && Arrays.equals(
                        value, offset, value.length, other.value, other.offset, other.value.length);
    }

    static @Nullable Row of(byte @Nullable [] record) {
        return record == null
                ? null
                : new Row(record, VersionRecords.SQL_HEADER, VersionRecords.modRevision(record));
    }
}
