package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.RowId;
import dev.mainstay.sql.type.Types;
import org.jspecify.annotations.Nullable;

/// The equality of `tid` for one plan step. It refuses to mix values of `ctid` with other `tid`s:
/// their hashes differ, so no comparison would notice them, and the step would just find no match.
final class TidEquality implements HashableEquality {

    private @Nullable Class<?> seen;

    @Override
    public boolean isEqual(Object a, Object b) {
        return Types.get(Oids.TID).codec().compare(a, b) == 0;
    }

    @Override
    public int hash(Object value) {
        if (RowId.isBlockBoundary(value)) {
            return Long.hashCode(RowId.hash(value));
        }
        if (seen != null && !seen.isInstance(value)) {
            throw RowId.notComparable();
        }
        seen = value.getClass();
        return Long.hashCode(RowId.hash(value));
    }
}
