package dev.mainstay.sql.function;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.CollatedCodec;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Ltree;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RowId;
import dev.mainstay.sql.type.TextCodec;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.TypeNames;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Hashes a value by the bytes that PostgreSQL would hold in memory for it.
///
/// @param seed the seed of the 64-bit hash, or null for the 32-bit hash
record ValueHash(@Nullable Long seed) {

    long of(PgType type, Object value) {
        if (type.codec() instanceof CollatedCodec(var plain, var collator)
                && !collator.isDeterministic()
                && plain.codec() instanceof TextCodec codec) {
            return bytes(collator.sortKey(codec.comparable(value)));
        }
        return switch (type.oid()) {
            case Oids.BOOL -> int4((boolean) value ? 1 : 0);
            case Oids.INTERNAL_CHAR -> int4(internalChar((String) value));
            case Oids.BPCHAR -> text(Texts.trimBlanks((String) value));
            case Oids.CITEXT -> text(folded(type, value));
            case Oids.OIDVECTOR -> oids((PgArray) value);
            case Oids.TID -> tid(RowId.hash(value));
            case Oids.MACADDR, Oids.MACADDR8 -> bytes(type.codec().encode(value));
            default -> ofValue(type, value);
        };
    }

    private static String folded(PgType citext, Object value) {
        return citext.codec() instanceof CollatedCodec codec
                ? folded(codec.plain(), value)
                : ((TextCodec) citext.codec()).comparable(value);
    }

    private long ofValue(PgType type, Object value) {
        return switch (value) {
            case Short number -> int4(number);
            case Integer number -> int4(number);
            case Long number -> type.length() == 4 ? int4((int) (long) number) : int8(number);
            case Float number -> real(number);
            case Double number -> real(number);
            case Numeric number -> numeric(number);
            case String text -> text(text);
            case Bytes bytes -> bytes(bytes.bytes());
            case UUID uuid -> bytes(type.codec().encode(uuid));
            case Hstore pairs -> bytes(pairs.image());
            case Ltree path -> path(path);
            case EnumValue label -> int4(label.oid());
            case Inet inet -> inet(inet);
            case PgArray array -> array(array);
            case PgRecord row -> row(row.withoutDropped());
            case TimeTz time -> int8(time.micros()) ^ int4(time.secondsWest());
            case Interval interval -> int8(length(interval));
            case Json json when seed == null -> JsonHash.of(json);
            default ->
                    throw SqlErrors.undefinedFunction(
                            "could not identify a hash function for type "
                                    + TypeNames.format(type));
        };
    }

    /// Returns the interval's length in microseconds, counting a month as 30 days.
    private static long length(Interval interval) {
        long days = interval.months() * 30L + interval.days();
        return days * 86_400_000_000L + interval.micros();
    }

    private long bytes(byte[] bytes) {
        return truncate(Lookup3.hash(bytes, seed == null ? 0 : seed));
    }

    private long int4(int value) {
        return truncate(Lookup3.hash(value, seed == null ? 0 : seed));
    }

    private long truncate(long hash) {
        return seed == null ? (int) hash : hash;
    }

    private long text(String text) {
        return bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static int internalChar(String value) {
        return value.isEmpty() ? 0 : (byte) value.charAt(0);
    }

    /// Hashes an int8 so that it agrees with an int4 of the same value.
    private long int8(long value) {
        int low = (int) value;
        int high = (int) (value >> 32);
        return int4(low ^ (value >= 0 ? high : ~high));
    }

    private long real(double value) {
        if (value == 0) {
            return seed == null ? 0 : seed;
        }
        return bytes(
                ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putDouble(value).array());
    }

    private long numeric(Numeric value) {
        if (!value.isFinite()) {
            return seed == null ? 0 : seed;
        }
        if (value.signum() == 0) {
            return seed == null ? -1 : seed - 1;
        }
        // The binary wire format has the same digit groups, but big-endian.
        var in = ByteBuffer.wrap(new NumericCodec().encode(value));
        int groups = in.getShort();
        int weight = in.getShort();
        in.position(8);
        var digits = ByteBuffer.allocate(groups * 2).order(ByteOrder.LITTLE_ENDIAN);
        while (in.hasRemaining()) {
            digits.putShort(in.getShort());
        }
        return bytes(digits.array()) ^ weight;
    }

    private long oids(PgArray oids) {
        var bytes = ByteBuffer.allocate(oids.elements().length * 4).order(ByteOrder.LITTLE_ENDIAN);
        for (var oid : oids.elements()) {
            bytes.putInt(oid == null ? 0 : (int) (long) oid);
        }
        return bytes(bytes.array());
    }

    /// Hashes both halves of the block number, then the row number.
    private long tid(long tid) {
        return bytes(
                ByteBuffer.allocate(6)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putShort((short) (tid >>> 32))
                        .putShort((short) (tid >>> 16))
                        .putShort((short) tid)
                        .array());
    }

    /// Hashes the family, the prefix length and the address.
    private long inet(Inet inet) {
        int length = inet.address().length;
        return bytes(
                ByteBuffer.allocate(length + 2)
                        .put((byte) (length == 4 ? 2 : 3))
                        .put((byte) inet.bits())
                        .put(inet.address())
                        .array());
    }

    private long array(PgArray array) {
        long hash = 1;
        for (var element : array.elements()) {
            hash = 31 * hash + (element == null ? 0 : of(array.elementType(), element));
        }
        return truncate(hash);
    }

    private long path(Ltree path) {
        long hash = path.text().isEmpty() && seed != null ? 1 + seed : 1;
        for (var label : path.labels()) {
            hash = 31 * hash + text(label);
        }
        return truncate(hash);
    }

    private long row(PgRecord row) {
        long hash = 0;
        for (int i = 0; i < row.fields().length; i++) {
            var field = row.fields()[i];
            hash = 31 * hash + (field == null ? 0 : of(row.types().get(i), field));
        }
        return truncate(hash);
    }
}
