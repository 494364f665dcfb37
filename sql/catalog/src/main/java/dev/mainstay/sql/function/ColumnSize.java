package dev.mainstay.sql.function;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.Types;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `pg_column_size`: the bytes that a value would take in PostgreSQL without compression. Users'
/// checks have limits that were chosen there, so our own stored size would be of no use to them.
public final class ColumnSize {

    public static final String SOURCE = "pg_column_size";

    private static final int HEADER = 4;
    private static final int ROW_HEADER = 23;

    /// Within a row, a value of up to so many bytes has a header of one byte.
    private static final int SHORT_MAX = 126;

    private static final Map<Integer, Seed.Row> BUILT_IN =
            Seed.of("pg_type").rows().stream()
                    .collect(Collectors.toMap(row -> row.oid("oid"), row -> row));

    private final CallSite call;

    private ColumnSize(CallSite call) {
        this.call = call;
    }

    /// @param isColumn whether the argument is a column, and not a computed value
    public static int of(CallSite call, Object value, boolean isColumn) {
        var sizes = new ColumnSize(call);
        var type = call.argumentType(0);
        // A reference to a whole row looks like a column, but has a full header.
        long size =
                isColumn && !(value instanceof PgRecord)
                        ? sizes.endOfField(0, type, value)
                        : sizes.size(type, value);
        return (int) Math.min(size, Integer.MAX_VALUE);
    }

    private long size(PgType declared, Object value) {
        Interrupts.check();
        var type = call.baseType(declared);
        if (type.length() > 0) {
            return type.length();
        }
        return switch (value) {
            case String text -> (type.length() == -1 ? HEADER : 1L) + Texts.byteLength(text);
            case Bytes bytes -> (long) HEADER + bytes.length();
            case Numeric number -> ofNumeric(number);
            case Json json ->
                    endOfJson(json.isScalar() ? HEADER + 2 * Integer.BYTES : HEADER, json);
            case PgArray array -> ofArray(array);
            case PgRecord row -> ofRow(row);
            case PgRange range when type.codec() instanceof RangeCodec codec ->
                    ofRange(codec.element(), range);
            case Inet inet -> HEADER + 2L + inet.address().length;
            case Hstore pairs -> (long) HEADER + pairs.image().length;
            case TsVector vector -> ofLexemes(vector);
            default -> (long) HEADER + type.codec().store(value).length;
        };
    }

    private static long ofNumeric(Numeric number) {
        var binary = ByteBuffer.wrap(Types.get(Oids.NUMERIC).codec().encode(number));
        int digits = Short.toUnsignedInt(binary.getShort());
        int weight = binary.getShort();
        boolean isShort =
                !number.isFinite() || (number.scale() < 64 && weight >= -64 && weight < 64);
        return HEADER + (isShort ? 2 : 4) + 2L * digits;
    }

    private static long endOfJson(long start, Json json) {
        Interrupts.check();
        return switch (json) {
            case Json.Null _, Json.Bool _ -> start;
            case Json.Text(var text) -> start + Texts.byteLength(text);
            case Json.Numeral(var number) -> aligned(start, Integer.BYTES) + ofNumeric(number);
            case Json.Array array -> endOfContainer(start, new String[0], array.elements());
            case Json.Members object -> endOfContainer(start, object.keys(), object.values());
        };
    }

    private static long endOfContainer(long start, String[] keys, Json[] values) {
        long end =
                aligned(start, Integer.BYTES) + Integer.BYTES * (1L + keys.length + values.length);
        for (var key : keys) {
            end += Texts.byteLength(key);
        }
        for (var value : values) {
            end = endOfJson(end, value);
        }
        return end;
    }

    private long ofArray(PgArray array) {
        var type = array.elementType();
        int alignment = alignment(type);
        long end = endOfHeader(Integer.BYTES * (4 + 2 * array.dimensions()), array.elements());
        for (var element : array.elements()) {
            end += element == null ? 0 : aligned(size(type, element), alignment);
        }
        return end;
    }

    private long ofRow(PgRecord row) {
        long end = endOfHeader(ROW_HEADER, row.fields());
        for (int i = 0; i < row.fields().length; i++) {
            end = endOfField(end, row.types().get(i), row.fields()[i]);
        }
        return end;
    }

    /// A range has the oid of its type, its bounds, and a byte of flags.
    private long ofRange(PgType element, PgRange range) {
        long end = endOfField(HEADER + Integer.BYTES, element, range.lower().value());
        return endOfField(end, element, range.upper().value()) + 1;
    }

    private static long ofLexemes(TsVector vector) {
        long end = HEADER + Integer.BYTES * (1L + vector.size());
        for (int i = 0; i < vector.size(); i++) {
            end += Texts.byteLength(vector.lexeme(i));
            if (vector.positionCount(i) > 0) {
                end = aligned(end, Short.BYTES) + Short.BYTES * (1L + vector.positionCount(i));
            }
        }
        return end;
    }

    /// A header is followed by a bitmap if any part is null.
    private static long endOfHeader(int header, @Nullable Object[] parts) {
        for (var part : parts) {
            if (part == null) {
                return aligned(header + Math.ceilDiv(parts.length, Byte.SIZE), Long.BYTES);
            }
        }
        return aligned(header, Long.BYTES);
    }

    private long endOfField(long start, PgType type, @Nullable Object value) {
        if (value == null) {
            return start;
        }
        long size = size(type, value);
        var seed = BUILT_IN.get(call.baseType(type).oid());
        boolean isPacked = seed == null ? type.length() == -1 : seed.letter("typstorage") != 'p';
        return isPacked && size - HEADER <= SHORT_MAX
                ? start + 1 + size - HEADER
                : aligned(start, alignment(type)) + size;
    }

    private int alignment(PgType declared) {
        var type = call.baseType(declared);
        var seed = BUILT_IN.get(type.oid());
        if (seed != null) {
            return 1 << "csid".indexOf(seed.letter("typalign"));
        }
        return type.kind() == TypeKind.COMPOSITE ? Long.BYTES : Integer.BYTES;
    }

    private static long aligned(long offset, int alignment) {
        return Math.ceilDiv(offset, alignment) * alignment;
    }
}
