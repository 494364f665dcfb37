package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;

/// The value of the system column `ctid`: it names one version of a stored row.
///
/// A row has no block and no offset here, and its key does not fit into a `tid`. So such a value
/// can only be compared with its like. Every other use fails with 0A000: printing it, storing it,
/// or comparing it with a `tid` that was written as `(0,1)`.
///
/// @param version a `Long`, the revision of a committed row. A row that its own transaction has
///   written has no revision yet, and the version is the snapshot that has read the row
public record RowId(Bytes key, Object version) implements Comparable<RowId> {

    /// Returns the number of a `tid` that is no `ctid`.
    public static long number(Object tid) {
        if (tid instanceof RowId) {
            throw unsupported();
        }
        return (long) tid;
    }

    public static SqlException unsupported() {
        return SqlException.unsupported("using ctid other than to compare it with ctid");
    }

    @Override
    public int compareTo(RowId other) {
        int order = key.compareTo(other.key);
        if (order != 0 || version.equals(other.version)) {
            return order;
        }
        if (version instanceof Long revision && other.version instanceof Long otherRevision) {
            return revision.compareTo(otherRevision);
        }
        throw SqlException.unsupported(
                "using an earlier statement's ctid of a row that this transaction has written");
    }
}
