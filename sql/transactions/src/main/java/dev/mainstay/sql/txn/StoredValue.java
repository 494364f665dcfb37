package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The stored value of a row or an index entry.
///
/// @param offset where the value begins in its array
/// @param revision the revision that wrote it; 0 for the transaction's own write
public record StoredValue(byte[] value, int offset, long revision) {

    /// Whether both have the same value, regardless of their revisions.
    public boolean isSame(@Nullable StoredValue other) {
        return other != null
                && Arrays.equals(
                        value, offset, value.length, other.value, other.offset, other.value.length);
    }

    /// Returns a row that the transaction has sent ahead, which counts as its own write.
    static @Nullable StoredValue own(byte @Nullable [] record) {
        return record == null ? null : new StoredValue(record, VersionRecords.SQL_HEADER, 0);
    }

    public static @Nullable StoredValue of(byte @Nullable [] record) {
        return record == null
                ? null
                : new StoredValue(
                        record, VersionRecords.SQL_HEADER, VersionRecords.modRevision(record));
    }
}
