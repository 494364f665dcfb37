package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RowId;
import dev.mainstay.sql.type.TimeTz;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Decodes the rows that [SpillWriter] wrote, from an array that its owner fills.
final class SpillReader {

    private final InternedObjects interned;
    private byte[] bytes = {};
    private int at;

    SpillReader(InternedObjects interned) {
        this.interned = interned;
    }

    void reset(byte[] bytes, int at) {
        this.bytes = bytes;
        this.at = at;
    }

    @Nullable Object[] row() {
        @Nullable Object[] row = new @Nullable Object[(int) number()];
        for (int i = 0; i < row.length; i++) {
            row[i] = value();
        }
        return row;
    }

    private @Nullable Object value() {
        int tag = bytes[at++];
        return switch (tag) {
            case SpillTag.NULL -> null;
            case SpillTag.TRUE -> true;
            case SpillTag.FALSE -> false;
            case SpillTag.SHORT -> (short) signed();
            case SpillTag.INT -> (int) signed();
            case SpillTag.LONG -> signed();
            case SpillTag.FLOAT -> Float.intBitsToFloat((int) signed());
            case SpillTag.DOUBLE -> Double.longBitsToDouble(fixed());
            case SpillTag.SMALL_NUMERIC -> Numeric.of(signed(), (int) number());
            case SpillTag.TEXT -> text();
            case SpillTag.BYTES -> Bytes.wrap(array());
            case SpillTag.RAW -> array();
            case SpillTag.UUID -> new UUID(fixed(), fixed());
            case SpillTag.INTERVAL -> new Interval((int) signed(), (int) signed(), signed());
            case SpillTag.INFINITE_INTERVAL -> Interval.infinite(signed() > 0);
            case SpillTag.TIMETZ -> new TimeTz(signed(), (int) signed());
            case SpillTag.ROW_ID ->
                    new RowId(Bytes.wrap(array()), (long) Objects.requireNonNull(value()));
            case SpillTag.ARRAY -> pgArray();
            case SpillTag.ROW -> pgRecord();
            case SpillTag.TUPLE -> row();
            case SpillTag.RANGE -> new PgRange(bound(true), bound(false));
            case SpillTag.MULTIRANGE ->
                    new PgMultirange(Arrays.stream(row()).map(PgRange.class::cast).toList());
            case SpillTag.CODED -> ((PgType) interned.object((int) number())).codec().load(array());
            case SpillTag.INTERNED -> interned.object((int) number());
            default -> throw new AssertionError("no such tag: " + tag);
        };
    }

    private PgRange.Bound bound(boolean isLower) {
        return new PgRange.Bound(value(), Boolean.TRUE.equals(value()), isLower);
    }

    private String text() {
        int length = (int) number();
        var text = new String(bytes, at, length, StandardCharsets.UTF_8);
        at += length;
        return text;
    }

    private PgArray pgArray() {
        var type = (PgType) interned.object((int) number());
        int dimensions = (int) number();
        var lengths = new int[dimensions];
        var lowerBounds = new int[dimensions];
        for (int i = 0; i < dimensions; i++) {
            lengths[i] = (int) number();
            lowerBounds[i] = (int) signed();
        }
        return new PgArray(type, lengths, lowerBounds, row());
    }

    @SuppressWarnings("unchecked")
    private PgRecord pgRecord() {
        var types = (List<PgType>) interned.object((int) number());
        return PgRecord.unlimited((int) signed(), types, row());
    }

    private byte[] array() {
        int length = (int) number();
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    private long signed() {
        long value = number();
        return (value >>> 1) ^ -(value & 1);
    }

    private long number() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte b = bytes[at++];
            value |= (b & 0x7FL) << shift;
            if (b >= 0) {
                return value;
            }
        }
    }

    private long fixed() {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | (bytes[at++] & 0xFF);
        }
        return value;
    }
}
