package dev.mainstay.sql.row;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.CollatedCodec;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Cube;
import dev.mainstay.sql.type.DomainCodec;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.Ltree;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.RowId;
import dev.mainstay.sql.type.SparseVector;
import dev.mainstay.sql.type.TextCodec;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import dev.mainstay.sql.type.Types;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Encodes a value so that the bytes sort as the type's btree operators do, and equal values have
/// equal bytes. Part of the disk format.
public interface KeyEncoder {

    long MICROS_PER_DAY = 86_400_000_000L;

    void write(KeyBuilder sink, Object value);

    /// Returns the encoder for a type. Throws 0A000 if the type cannot be indexed.
    ///
    /// @param version the version of the index's key format. Version 0 drops the blanks before a
    ///   final line break of a `char(n)`, sorts arrays by the first lower bound before the second
    ///   length, and lacks the fraction of an enum label.
    static KeyEncoder of(PgType type, int version) {
        var form = find(type, version);
        if (form == null) {
            throw SqlException.unsupported("an index on type " + type.name());
        }
        return form;
    }

    private static @Nullable KeyEncoder find(PgType type, int version) {
        var collator = type.codec() instanceof CollatedCodec codec ? codec.collator() : Collator.C;
        if (type.isArray()) {
            return (sink, value) -> array(sink, (PgArray) value, version, collator);
        }
        if (type.codec() instanceof CollatedCodec(var plain, _) && !isRow(type)) {
            return collated(plain, version, collator);
        }
        if (type.kind() == TypeKind.ENUM) {
            return (sink, value) -> label(sink, (EnumValue) value, version);
        }
        if (isRow(type)) {
            return (sink, value) -> record(sink, (PgRecord) value, version, collator);
        }
        if (type.codec() instanceof RangeCodec range) {
            return new RangeKeys(of(range.element(), version));
        }
        if (type.codec() instanceof MultirangeCodec multirange) {
            return of(multirange.range(), version);
        }
        if (type.kind() == TypeKind.DOMAIN) {
            var base = base(type);
            return base == null ? null : find(base, version);
        }
        if (type.oid() == Oids.CITEXT) {
            return collated(type, version, Collator.C);
        }
        if (type.oid() == Oids.BPCHAR) {
            var padding = version == 0 ? " +$" : " +\\z";
            return (sink, value) -> text(sink, ((String) value).replaceAll(padding, ""));
        }
        return scalar(type.oid());
    }

    private static @Nullable PgType base(PgType domain) {
        return domain.codec() instanceof DomainCodec codec
                ? codec.baseType()
                : Types.of(domain.base());
    }

    private static boolean isRow(PgType type) {
        return type.kind() == TypeKind.COMPOSITE || type.oid() == Oids.RECORD;
    }

    private static @Nullable KeyEncoder collated(PgType type, int version, Collator collator) {
        if (type.codec() instanceof TextCodec codec) {
            return (sink, value) -> CollatedKeys.write(sink, codec.comparable(value), collator);
        }
        if (type.kind() == TypeKind.DOMAIN) {
            var base = base(type);
            return base == null ? null : find(collator.applyTo(base), version);
        }
        return type.oid() == Oids.JSONB
                ? (sink, value) -> JsonbKeys.write(sink, (Json) value, collator)
                : find(type, version);
    }

    private static @Nullable KeyEncoder scalar(int type) {
        return switch (type) {
            case Oids.BOOL -> (sink, value) -> sink.int1((Boolean) value ? 1 : 0);
            case Oids.INT2 ->
                    (sink, value) -> {
                        int number = (Short) value ^ 0x8000;
                        sink.int1(number >>> 8).int1(number);
                    };
            case Oids.INT4, Oids.DATE ->
                    (sink, value) -> sink.int4((Integer) value ^ Integer.MIN_VALUE);
            case Oids.INT8, Oids.TIME, Oids.TIMESTAMP, Oids.TIMESTAMPTZ, Oids.MONEY ->
                    (sink, value) -> sink.int8((Long) value ^ Long.MIN_VALUE);
            case Oids.TID -> (sink, value) -> sink.int8(RowId.number(value, "an index on"));
            case Oids.XID8, Oids.PG_LSN, Oids.MACADDR, Oids.MACADDR8 ->
                    (sink, value) -> sink.int8((Long) value);
            case Oids.JSONB -> (sink, value) -> JsonbKeys.write(sink, (Json) value, Collator.C);
            case Oids.HSTORE -> (sink, value) -> sink.raw(((Hstore) value).sortKey());
            case Oids.CUBE -> KeyEncoder::cube;
            case Oids.LTREE -> (sink, value) -> sink.raw(((Ltree) value).sortKey());
            case Oids.TSVECTOR -> (sink, value) -> sink.raw(((TsVector) value).sortKey());
            case Oids.TSQUERY -> (sink, value) -> sink.raw(((TsQuery) value).sortKey());
            case Oids.INET, Oids.CIDR -> (sink, value) -> inet(sink, (Inet) value);
            case Oids.BIT, Oids.VARBIT -> (sink, value) -> text(sink, value.toString());
            case Oids.VECTOR, Oids.HALFVEC -> KeyEncoder::vector;
            case Oids.SPARSEVEC -> KeyEncoder::sparseVector;
            case Oids.FLOAT4 -> (sink, value) -> sink.int4(ordered((Float) value));
            case Oids.FLOAT8 -> (sink, value) -> sink.int8(ordered((Double) value));
            case Oids.NUMERIC -> (sink, value) -> NumericKeys.write(sink, (Numeric) value);
            case Oids.TEXT, Oids.VARCHAR, Oids.NAME, Oids.INTERNAL_CHAR -> KeyEncoder::text;

            case Oids.BYTEA -> (sink, value) -> sink.escaped(((Bytes) value).bytes());
            case Oids.UUID ->
                    (sink, value) -> {
                        var uuid = (UUID) value;
                        sink.int8(uuid.getMostSignificantBits());
                        sink.int8(uuid.getLeastSignificantBits());
                    };
            case Oids.INTERVAL -> (sink, value) -> interval(sink, (Interval) value);
            case Oids.TIMETZ ->
                    (sink, value) -> {
                        var time = (TimeTz) value;
                        sink.int8(
                                (time.micros() + time.secondsWest() * 1_000_000L) ^ Long.MIN_VALUE);
                        sink.int4(time.secondsWest() ^ Integer.MIN_VALUE);
                    };
            case Oids.OID,
                    Oids.XID,
                    Oids.CID,
                    Oids.REGCLASS,
                    Oids.REGTYPE,
                    Oids.REGPROC,
                    Oids.REGPROCEDURE,
                    Oids.REGCONFIG,
                    Oids.REGDICTIONARY,
                    Oids.REGROLE,
                    Oids.REGNAMESPACE ->
                    (sink, value) -> sink.int4((int) (long) (Long) value);
            default -> null;
        };
    }

    private static void label(KeyBuilder sink, EnumValue value, int version) {
        sink.int4(ordered(value.order()));
        if (version > 0) {
            text(sink, value.fraction());
        } else if (!value.fraction().isEmpty()) {
            throw SqlErrors.wrongState(
                            "an index is too old for enum label \"" + value.label() + "\"")
                    .withHint("REINDEX the table.");
        }
    }

    private static void vector(KeyBuilder sink, Object value) {
        for (float element : ((FloatVector) value).elements()) {
            sink.int1(1).int4(ordered(element));
        }
        sink.int1(0);
    }

    /// The first element that is not zero decides: a negative one sorts the earlier, and a positive
    /// one the later, the lower its position. The end sorts before any element at its position.
    private static void sparseVector(KeyBuilder sink, Object value) {
        var vector = (SparseVector) value;
        for (int i = 0; i < vector.positions().length; i++) {
            int position = vector.positions()[i];
            float element = vector.elements()[i];
            sink.int4(element < 0 ? position : ~position).int1(1).int4(ordered(element));
        }
        sink.int4(vector.dimensions()).int1(0);
    }

    /// Writes each corner without its zeros, like [#sparseVector]. A corner's end sorts between the
    /// negative and the positive coordinates, as the zeros do that follow it.
    private static void cube(KeyBuilder sink, Object value) {
        var cube = (Cube) value;
        for (var corner : List.<IntToDoubleFunction>of(cube::lower, cube::upper)) {
            for (int i = 0; i < cube.dimensions(); i++) {
                double coordinate = corner.applyAsDouble(i);
                if (coordinate != 0) {
                    sink.int1(coordinate < 0 ? i : 0xFF - i).int8(ordered(coordinate));
                }
            }
            sink.int1(0x80);
        }
        sink.int1(cube.dimensions());
    }

    private static void text(KeyBuilder sink, Object value) {
        sink.escaped(((String) value).getBytes(StandardCharsets.UTF_8));
    }

    /// Writes the family, then the network's bits one by one, so that a network sorts before its
    /// subnets, then the whole address.
    private static void inet(KeyBuilder sink, Inet inet) {
        var address = inet.address();
        sink.int1(address.length);
        for (int bit = 0; bit < inet.bits(); bit += 4) {
            int digits = 0;
            for (int i = bit; i < bit + 4; i++) {
                // Each bit takes two: 0 past the end of the network, else 1 or 2.
                digits =
                        digits << 2
                                | (i < inet.bits() ? 1 + (address[i / 8] >> (7 - i % 8) & 1) : 0);
            }
            sink.int1(digits);
        }
        sink.int1(0).raw(address);
    }

    /// Writes days and microseconds, since their sum needs more than 64 bits. A month counts 30
    /// days and a day 24 hours, as in the type's comparison.
    private static void interval(KeyBuilder sink, Interval interval) {
        // An infinity lies one day beyond the finite interval with the same fields.
        long days = interval.months() * 30L + interval.days() + interval.infinitySign();
        days += Math.floorDiv(interval.micros(), MICROS_PER_DAY);
        sink.int8(days ^ Long.MIN_VALUE);
        sink.int8(Math.floorMod(interval.micros(), MICROS_PER_DAY));
    }

    /// Writes each element behind a 1 (NULL is a 2), then a 0, then the bounds, which order arrays
    /// with equal elements.
    private static void array(KeyBuilder sink, PgArray array, int version, Collator collator) {
        var form = of(collator.applyTo(array.elementType()), version);
        for (var element : array.elements()) {
            nullable(sink, form, element);
        }
        sink.int1(0).int4(array.dimensions());
        // With one dimension both versions have the same keys, so most indexes need no rebuild.
        for (int i = 0; version > 0 && array.dimensions() > 1 && i < array.dimensions(); i++) {
            sink.int4(array.lengths()[i]);
        }
        for (int i = 0; i < array.dimensions(); i++) {
            sink.int4(array.lengths()[i]).int4(array.lowerBounds()[i] ^ Integer.MIN_VALUE);
        }
    }

    private static void record(KeyBuilder sink, PgRecord row, int version, Collator collator) {
        for (int i = 0; i < row.fields().length; i++) {
            var type = collator.field(i).applyTo(row.types().get(i));
            nullable(sink, of(type, version), row.fields()[i]);
        }
        sink.int1(0);
    }

    private static void nullable(KeyBuilder sink, KeyEncoder form, @Nullable Object value) {
        if (value == null) {
            sink.int1(2);
        } else {
            sink.int1(1);
            form.write(sink, value);
        }
    }

    /// Returns bits that sort as unsigned numbers. −0 equals 0, and NaN is greatest.
    private static int ordered(float value) {
        int bits = Float.floatToIntBits(value == 0 ? 0 : value);
        return bits < 0 ? ~bits : bits ^ Integer.MIN_VALUE;
    }

    private static long ordered(double value) {
        long bits = Double.doubleToLongBits(value == 0 ? 0 : value);
        return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    }
}
