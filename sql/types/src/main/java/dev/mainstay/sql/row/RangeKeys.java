package dev.mainstay.sql.row;

import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;

/// Encodes ranges as sortable bytes: the empty range first, then by the lower and by the upper
/// bound.
///
/// @param element the encoder for the bounds' values
record RangeKeys(KeyEncoder element) implements KeyEncoder {

    @Override
    public void write(KeyBuilder sink, Object value) {
        if (value instanceof PgMultirange(var ranges)) {
            ranges.forEach(range -> write(sink, range));
            // No range of a multirange is empty, so this byte sorts before a further range.
            sink.int1(0);
        } else if (value instanceof PgRange range && !range.isEmpty()) {
            sink.int1(1);
            bound(sink, range.lower());
            bound(sink, range.upper());
        } else {
            sink.int1(0);
        }
    }

    private void bound(KeyBuilder sink, PgRange.Bound bound) {
        var value = bound.value();
        if (value == null) {
            sink.int1(bound.isLower() ? 0 : 2);
        } else {
            element.write(sink.int1(1), value);
            sink.int1(bound.isInclusive() ? 1 : bound.isLower() ? 2 : 0);
        }
    }
}
