package dev.mainstay.sql.row;

import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.BytesCodec;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.DomainCodec;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TextCodec;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.ValueLimit;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes the values of one type within a row, with a fixed or a variable size. Part of the disk
/// format: a type's encodings never change.
abstract class ValueFormat {

    private static final VarHandle INT2 =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT4 =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT8 =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /// Returns the size in bytes, or 0 if it varies.
    abstract int width();

    /// Writes a value of a fixed-size type.
    void write(byte[] row, int at, Object value) {
        throw new AssertionError("of varying length");
    }

    abstract Object read(byte[] row, int from, int to);

    /// Reads a value that fills an array, which the value may keep.
    Object readOwned(byte[] bytes) {
        return read(bytes, 0, bytes.length);
    }

    /// Returns how many times its size a value takes in memory during [#readOwned].
    int copiesToRead() {
        return 2;
    }

    /// Returns whether the encoding is a `bytea`'s own bytes, or the UTF-8 of a text.
    boolean isOctets() {
        return false;
    }

    /// Returns the type of the elements if the values are arrays, or else null.
    @Nullable PgType elementType() {
        return null;
    }

    /// Encodes a value of a variable-size type.
    byte[] bytes(Object value) {
        throw new AssertionError("of fixed length");
    }

    /// Like [#bytes], in the form of `Codec.storeSearchable`.
    byte[] searchableBytes(Object value) {
        return bytes(value);
    }

    static ValueFormat of(PgType type) {
        return switch (type.oid()) {
            case Oids.BOOL -> new Bool();
            case Oids.INT2 -> new Int2();
            case Oids.INT4, Oids.DATE -> new Int4();
            case Oids.INT8,
                    Oids.TIME,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ,
                    Oids.MONEY,
                    Oids.XID8,
                    Oids.PG_LSN ->
                    new Int8();
            case Oids.FLOAT4 -> new Float4();
            case Oids.FLOAT8 -> new Float8();
            case Oids.UUID -> new Uuids();
            case Oids.INTERVAL -> new Intervals();
            case Oids.TIMETZ -> new TimesWithZone();
            case Oids.TEXT,
                    Oids.VARCHAR,
                    Oids.CITEXT,
                    Oids.BPCHAR,
                    Oids.NAME,
                    Oids.INTERNAL_CHAR,
                    Oids.JSON,
                    Oids.XML ->
                    new Text();
            case Oids.BYTEA -> new Raw();
            default -> isOid(type) ? new Oid() : new Wire(type);
        };
    }

    private static boolean isOid(PgType type) {
        return type.kind() == TypeKind.BASE
                && switch (type.oid()) {
                    case Oids.OID,
                            Oids.XID,
                            Oids.CID,
                            Oids.REGPROC,
                            Oids.REGPROCEDURE,
                            Oids.REGOPER,
                            Oids.REGOPERATOR,
                            Oids.REGCLASS,
                            Oids.REGCOLLATION,
                            Oids.REGTYPE,
                            Oids.REGROLE,
                            Oids.REGNAMESPACE,
                            Oids.REGCONFIG,
                            Oids.REGDICTIONARY ->
                            true;
                    default -> false;
                };
    }

    private abstract static class Fixed extends ValueFormat {

        private final int width;

        private Fixed(int width) {
            this.width = width;
        }

        @Override
        final int width() {
            return width;
        }
    }

    private abstract static class Varying extends ValueFormat {

        @Override
        final int width() {
            return 0;
        }
    }

    private static final class Bool extends Fixed {

        private Bool() {
            super(1);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            row[at] = (byte) ((Boolean) value ? 1 : 0);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return row[from] != 0;
        }
    }

    private static final class Int2 extends Fixed {

        private Int2() {
            super(2);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT2.set(row, at, (short) (Short) value);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return (short) INT2.get(row, from);
        }
    }

    private static final class Int4 extends Fixed {

        private Int4() {
            super(4);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT4.set(row, at, (int) (Integer) value);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return (int) INT4.get(row, from);
        }
    }

    private static final class Oid extends Fixed {

        private Oid() {
            super(4);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT4.set(row, at, (int) (long) (Long) value);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return (int) INT4.get(row, from) & 0xFFFF_FFFFL;
        }
    }

    private static final class Int8 extends Fixed {

        private Int8() {
            super(8);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT8.set(row, at, (long) (Long) value);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return (long) INT8.get(row, from);
        }
    }

    private static final class Float4 extends Fixed {

        private Float4() {
            super(4);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT4.set(row, at, Float.floatToRawIntBits((Float) value));
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return Float.intBitsToFloat((int) INT4.get(row, from));
        }
    }

    private static final class Float8 extends Fixed {

        private Float8() {
            super(8);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            INT8.set(row, at, Double.doubleToRawLongBits((Double) value));
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return Double.longBitsToDouble((long) INT8.get(row, from));
        }
    }

    private static final class Uuids extends Fixed {

        private Uuids() {
            super(16);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            var uuid = (UUID) value;
            INT8.set(row, at, uuid.getMostSignificantBits());
            INT8.set(row, at + 8, uuid.getLeastSignificantBits());
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return new UUID((long) INT8.get(row, from), (long) INT8.get(row, from + 8));
        }
    }

    private static final class Intervals extends Fixed {

        private Intervals() {
            super(16);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            var interval = (Interval) value;
            INT8.set(row, at, interval.micros());
            INT4.set(row, at + 8, interval.days());
            INT4.set(row, at + 12, interval.months());
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return new Interval(
                    (int) INT4.get(row, from + 12),
                    (int) INT4.get(row, from + 8),
                    (long) INT8.get(row, from));
        }
    }

    private static final class TimesWithZone extends Fixed {

        private TimesWithZone() {
            super(12);
        }

        @Override
        void write(byte[] row, int at, Object value) {
            var time = (TimeTz) value;
            INT8.set(row, at, time.micros());
            INT4.set(row, at + 8, time.secondsWest());
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return new TimeTz((long) INT8.get(row, from), (int) INT4.get(row, from + 8));
        }
    }

    private static final class Text extends Varying {
        @Override
        boolean isOctets() {
            return true;
        }

        @Override
        byte[] bytes(Object value) {
            var text = (String) value;
            ValueLimit.checkStorable(text.length());
            // Storing asks for more room than reading will, so that a stored value can be dumped.
            NodeHeap.OF_PROCESS.need(text.length() * 3L / 2);
            return CheckedText.encode(text, StandardCharsets.UTF_8);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return CheckedText.decode(row, from, to - from, StandardCharsets.UTF_8);
        }
    }

    private static final class Raw extends Varying {
        @Override
        boolean isOctets() {
            return true;
        }

        @Override
        byte[] bytes(Object value) {
            return ((Bytes) value).bytes();
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return Bytes.wrap(Arrays.copyOfRange(row, from, to));
        }

        @Override
        Object readOwned(byte[] bytes) {
            return Bytes.wrap(bytes);
        }

        @Override
        int copiesToRead() {
            return 1;
        }
    }

    /// Uses the wire protocol's binary format, which never changes because drivers rely on it,
    /// unless the type's codec has a stored form of its own.
    private static final class Wire extends Varying {

        private final PgType type;

        private Wire(PgType type) {
            this.type = type;
        }

        @Override
        @Nullable PgType elementType() {
            return base(type.codec()) instanceof ArrayCodec array ? array.element() : null;
        }

        @Override
        boolean isOctets() {
            var base = base(type.codec());
            return base instanceof TextCodec || base instanceof BytesCodec;
        }

        private static Codec base(Codec codec) {
            return codec instanceof DomainCodec domain ? base(domain.base()) : codec;
        }

        @Override
        byte[] bytes(Object value) {
            Nesting.STORED_ROW.check(PgRecord.depthOf(value));
            return type.codec().store(value);
        }

        @Override
        byte[] searchableBytes(Object value) {
            Nesting.STORED_ROW.check(PgRecord.depthOf(value));
            return type.codec().storeSearchable(value);
        }

        @Override
        Object read(byte[] row, int from, int to) {
            return type.codec().load(row, from, to);
        }

        @Override
        Object readOwned(byte[] bytes) {
            return type.codec().load(bytes);
        }
    }
}
