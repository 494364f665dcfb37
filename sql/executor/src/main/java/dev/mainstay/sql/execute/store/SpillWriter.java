package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.RowId;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.UnreadValue;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Writes rows as bytes, each value behind a [SpillTag]. Read again by [SpillReader].
final class SpillWriter {

    private final InternedObjects interned;
    private byte[] bytes = new byte[1 << 10];
    private int length;

    SpillWriter(InternedObjects interned) {
        this.interned = interned;
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return length;
    }

    void clear() {
        length = 0;
    }

    void row(@Nullable Object[] row) {
        number(row.length);
        for (var value : row) {
            value(value);
        }
    }

    private void value(@Nullable Object value) {
        switch (value) {
            case null -> one(SpillTag.NULL);
            case Boolean truth -> one(truth ? SpillTag.TRUE : SpillTag.FALSE);
            case Integer number -> signed(SpillTag.INT, number);
            case Long number -> signed(SpillTag.LONG, number);
            case Short number -> signed(SpillTag.SHORT, number);
            case String text -> array(SpillTag.TEXT, text.getBytes(StandardCharsets.UTF_8));
            case Numeric number when number.isSmall() -> {
                signed(SpillTag.SMALL_NUMERIC, number.smallValue());
                number(number.scale());
            }
            case Double number -> fixed(SpillTag.DOUBLE, Double.doubleToRawLongBits(number));
            case Float number -> signed(SpillTag.FLOAT, Float.floatToRawIntBits(number));
            case Bytes binary -> array(SpillTag.BYTES, binary.bytes());
            case byte[] binary -> array(SpillTag.RAW, binary);
            default -> composed(value);
        }
    }

    private void composed(Object value) {
        switch (value) {
            case UnreadValue unread -> value(unread.read());
            case UUID id -> {
                fixed(SpillTag.UUID, id.getMostSignificantBits());
                fixed(id.getLeastSignificantBits());
            }
            case Interval span when !span.isFinite() ->
                    signed(SpillTag.INFINITE_INTERVAL, span.infinitySign());
            case Interval(int months, int days, long micros, _) -> {
                signed(SpillTag.INTERVAL, months);
                signed(days);
                signed(micros);
            }
            case TimeTz(long micros, int west) -> {
                signed(SpillTag.TIMETZ, micros);
                signed(west);
            }
            case RowId(Bytes key, long version) -> {
                array(SpillTag.ROW_ID, key.bytes());
                value(version);
            }
            case PgArray array -> {
                one(SpillTag.ARRAY);
                number(interned.number(array.elementType()));
                number(array.lengths().length);
                for (int i = 0; i < array.lengths().length; i++) {
                    number(array.lengths()[i]);
                    signed(array.lowerBounds()[i]);
                }
                row(array.elements());
            }
            case PgRecord row -> {
                one(SpillTag.ROW);
                number(interned.number(row.types()));
                signed(row.typeOid());
                row(row.fields());
            }
            case PgRange(var lower, var upper) -> {
                one(SpillTag.RANGE);
                bound(lower);
                bound(upper);
            }
            case PgMultirange(var ranges) -> {
                one(SpillTag.MULTIRANGE);
                row(ranges.toArray());
            }
            case Object[] values -> {
                one(SpillTag.TUPLE);
                row(values);
            }
            default -> other(value);
        }
    }

    private void bound(PgRange.Bound bound) {
        value(bound.value());
        value(bound.isInclusive());
    }

    private void other(Object value) {
        var type = InternedObjects.typeOf(value);
        if (type == null) {
            one(SpillTag.INTERNED);
            number(interned.number(value));
        } else {
            one(SpillTag.CODED);
            number(interned.number(type));
            array(type.codec().storeSearchable(value));
        }
    }

    private void array(int tag, byte[] binary) {
        one(tag);
        array(binary);
    }

    private void array(byte[] binary) {
        number(binary.length);
        reserve(binary.length);
        System.arraycopy(binary, 0, bytes, length, binary.length);
        length += binary.length;
    }

    private void one(int b) {
        reserve(1);
        bytes[length++] = (byte) b;
    }

    private void signed(int tag, long value) {
        one(tag);
        signed(value);
    }

    /// Writes a zigzag varint.
    private void signed(long value) {
        number((value << 1) ^ (value >> 63));
    }

    private void number(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
    }

    private void fixed(int tag, long value) {
        one(tag);
        fixed(value);
    }

    private void fixed(long value) {
        reserve(8);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
    }

    private void reserve(int more) {
        if (length + more > bytes.length) {
            bytes = CheckedByteStream.grow(bytes, (long) length + more);
        }
    }
}
