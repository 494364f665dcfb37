package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The codec of one composite type, or of `record`, whose values carry their own field types.
///
/// A dropped column remains as a null field of type void. The text and binary formats omit it.
///
/// @param acceptsShort whether a binary value may lack its last fields, which are then null
public record RecordCodec(int type, List<Field> fields, boolean acceptsShort)
        implements ContainerCodec {

    public RecordCodec(int type, List<Field> fields) {
        this(type, fields, false);
    }

    public record Field(PgType type, int typmod) {}

    private List<PgType> types() {
        return fields.stream().map(Field::type).toList();
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        checkIsKnown();
        var literal = new RecordLiteral(text);
        @Nullable Object[] values = new @Nullable Object[fields.size()];
        boolean isFirst = true;
        for (int i = 0; i < values.length; i++) {
            var field = fields.get(i);
            if (!isDropped(field.type())) {
                var part = literal.next(isFirst);
                values[i] =
                        part == null
                                ? null
                                : field.type().codec().parse(part, field.typmod(), formats);
                isFirst = false;
            }
        }
        literal.end();
        return new PgRecord(type, types(), values);
    }

    private void checkIsKnown() {
        if (type == Oids.RECORD) {
            throw SqlErrors.notSupported("input of anonymous composite types is not implemented");
        }
    }

    private static boolean isDropped(PgType type) {
        return type.oid() == Oids.VOID;
    }

    @Override
    public String format(Object value, Formats formats) {
        var row = (PgRecord) value;
        var text = new StringBuilder("(");
        boolean isFirst = true;
        for (int i = 0; i < row.fields().length; i++) {
            var type = row.types().get(i);
            if (row.isDropped(i)) {
                continue;
            }
            if (!isFirst) {
                text.append(',');
            }
            isFirst = false;
            var field = row.fields()[i];
            if (field != null) {
                LiteralReader.append(text, type.codec().format(field, formats), false);
            }
        }
        return text.append(')').toString();
    }

    @Override
    public Object read(ByteBuffer in, int typmod, BinaryInput.Reader reader) {
        if (!reader.equals(BinaryInput.Reader.STORED)) {
            checkIsKnown();
        }
        int expected = (int) fields.stream().filter(field -> !isDropped(field.type())).count();
        int count = in.getInt();
        if (count != expected && !(acceptsShort && count >= 0 && count < expected)) {
            throw SqlErrors.typeMismatch(
                    "wrong number of columns: %d, expected %d".formatted(count, expected));
        }
        @Nullable Object[] values = new @Nullable Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            var field = fields.get(i);
            if (isDropped(field.type()) || count-- <= 0) {
                continue;
            }
            int oid = in.getInt();
            if (BinaryInput.isOtherType(oid, field.type())) {
                throw SqlErrors.typeMismatch(
                        "binary data has type %d instead of expected %d in record column %d"
                                .formatted(oid, field.type().oid(), i + 1));
            }
            values[i] = BinaryInput.value(in, field.type(), field.typmod(), reader);
        }
        if (in.hasRemaining()) {
            throw BinaryInput.malformed();
        }
        return reader.equals(BinaryInput.Reader.STORED)
                ? PgRecord.unlimited(type, types(), values)
                : new PgRecord(type, types(), values);
    }

    @Override
    public byte[] storeSearchable(Object value) {
        return write(value, Codec::storeSearchable);
    }

    @Override
    public byte[] write(Object value, BiFunction<Codec, Object, byte[]> form) {
        var row = ((PgRecord) value).withoutDropped();
        var out = new CheckedByteStream(32);
        out.putInt(row.fields().length);
        for (int i = 0; i < row.fields().length; i++) {
            var type = row.types().get(i);
            out.putInt(type.oid());
            var field = row.fields()[i];
            out.putCounted(field == null ? null : form.apply(type.codec(), field));
        }
        return out.toByteArray();
    }

    /// Compares the fields in order. NULL sorts last.
    @Override
    public int compare(Object a, Object b) {
        return compare(a, b, Collator.C);
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        return compareFields(
                (PgRecord) a,
                (PgRecord) b,
                (type, index, x, y) -> type.codec().compare(x, y, collator.field(index)));
    }

    /// Compares two values of the field at `index`.
    @FunctionalInterface
    public interface FieldOrder {
        int compare(PgType type, int index, Object a, Object b);
    }

    /// Compares two rows by their first field that differs. Throws 42804 if their types differ up
    /// to there.
    public static int compareFields(PgRecord a, PgRecord b, FieldOrder fields) {
        Interrupts.check();
        var left = a.withoutDropped();
        var right = b.withoutDropped();
        int end = Math.min(left.fields().length, right.fields().length);
        for (int i = 0; i < end; i++) {
            var type = left.types().get(i);
            if (type.oid() != right.types().get(i).oid()) {
                throw SqlErrors.typeMismatch(
                        "cannot compare dissimilar column types %s and %s at record column %d"
                                .formatted(
                                        TypeNames.format(type),
                                        TypeNames.format(right.types().get(i)),
                                        i + 1));
            }
            var x = left.fields()[i];
            var y = right.fields()[i];
            int order =
                    x == null || y == null ? ArrayCodec.nulls(x, y) : fields.compare(type, i, x, y);
            if (order != 0) {
                return order;
            }
        }
        if (left.fields().length != right.fields().length) {
            throw SqlErrors.typeMismatch(
                    "cannot compare record types with different numbers of columns");
        }
        return 0;
    }

    @Override
    public int hash(Object value) {
        return hash(value, Collator.C);
    }

    @Override
    public int hash(Object value, Collator collator) {
        Interrupts.check();
        var row = ((PgRecord) value).withoutDropped();
        int hash = 1;
        for (int i = 0; i < row.fields().length; i++) {
            var field = row.fields()[i];
            hash =
                    31 * hash
                            + (field == null
                                    ? 0
                                    : row.types().get(i).codec().hash(field, collator.field(i)));
        }
        return hash;
    }
}
