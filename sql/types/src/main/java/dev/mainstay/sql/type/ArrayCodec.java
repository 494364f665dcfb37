package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The codec for arrays of one element type.
public record ArrayCodec(PgType element) implements ContainerCodec {

    static final int MAX_DIMENSIONS = 6;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var literal = new ArrayLiteral(text, element.delimiter());
        var texts = literal.elements();
        @Nullable Object[] elements = new @Nullable Object[texts.size()];
        for (int i = 0; i < elements.length; i++) {
            Interrupts.check();
            var part = texts.get(i);
            elements[i] = part == null ? null : element.codec().parse(part, typmod, formats);
        }
        return new PgArray(element, literal.lengths(), literal.lowerBounds(), elements);
    }

    @Override
    public String format(Object value, Formats formats) {
        return new ArrayWriter((PgArray) value, formats).write();
    }

    @Override
    public Object read(ByteBuffer in, int typmod, BinaryInput.Reader reader) {
        int dimensions = in.getInt();
        int flags = in.getInt();
        int oid = in.getInt();
        check(dimensions, flags, oid);
        var lengths = new int[dimensions];
        var lowerBounds = new int[dimensions];
        long count = dimensions == 0 ? 0 : 1;
        for (int i = 0; i < dimensions; i++) {
            lengths[i] = in.getInt();
            lowerBounds[i] = in.getInt();
            count = Math.multiplyExact(count, Math.max(0, lengths[i]));
            // Each element needs at least its four-byte length, so a bad count cannot cause a large
            // allocation.
            if (count > in.remaining()) {
                throw StatementErrors.messageTooShort();
            }
        }
        @Nullable Object[] elements = new @Nullable Object[(int) count];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = BinaryInput.value(in, element, typmod, reader);
        }
        if (in.hasRemaining()) {
            throw BinaryInput.malformed();
        }
        return count == 0
                ? PgArray.of(element)
                : new PgArray(element, lengths, lowerBounds, elements);
    }

    private void check(int dimensions, int flags, int oid) {
        if (dimensions < 0) {
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION,
                    "invalid number of dimensions: " + dimensions);
        }
        if (dimensions > MAX_DIMENSIONS) {
            throw ArrayLiteral.tooManyDimensions(dimensions);
        }
        if (flags != 0 && flags != 1) {
            throw new SqlException(SqlState.INVALID_BINARY_REPRESENTATION, "invalid array flags");
        }
        if (BinaryInput.isOtherType(oid, element)) {
            var other = Types.of(oid);
            throw SqlErrors.typeMismatch(
                    "binary data has array element type %d (%s) instead of expected %d (%s)"
                            .formatted(
                                    oid,
                                    other == null ? "???" : other.name(),
                                    element.oid(),
                                    element.name()));
        }
    }

    @Override
    public byte[] storeSearchable(Object value) {
        return write(value, Codec::storeSearchable);
    }

    @Override
    public byte[] write(Object value, BiFunction<Codec, Object, byte[]> form) {
        var array = (PgArray) value;
        var out = new CheckedByteStream(20 + array.elements().length * 8);
        out.putInt(array.dimensions());
        out.putInt(hasNull(array) ? 1 : 0);
        out.putInt(array.elementType().oid());
        for (int i = 0; i < array.dimensions(); i++) {
            out.putInt(array.lengths()[i]);
            out.putInt(array.lowerBounds()[i]);
        }
        for (var part : array.elements()) {
            out.putCounted(part == null ? null : form.apply(array.elementType().codec(), part));
        }
        return out.toByteArray();
    }

    private static boolean hasNull(PgArray array) {
        for (var part : array.elements()) {
            if (part == null) {
                return true;
            }
        }
        return false;
    }

    /// Compares the elements in order, then their number, then the dimensions. NULL sorts last.
    @Override
    public int compare(Object a, Object b) {
        return compare(a, b, Collator.C);
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        var left = (PgArray) a;
        var right = (PgArray) b;
        var codec = left.elementType().codec();
        int end = Math.min(left.elements().length, right.elements().length);
        for (int i = 0; i < end; i++) {
            Interrupts.check();
            var x = left.elements()[i];
            var y = right.elements()[i];
            int order = x == null || y == null ? nulls(x, y) : codec.compare(x, y, collator);
            if (order != 0) {
                return order;
            }
        }
        int order = Integer.compare(left.elements().length, right.elements().length);
        if (order == 0) {
            order = Integer.compare(left.dimensions(), right.dimensions());
        }
        for (int i = 0; order == 0 && i < left.dimensions(); i++) {
            order = Integer.compare(left.lengths()[i], right.lengths()[i]);
        }
        for (int i = 0; order == 0 && i < left.dimensions(); i++) {
            order = Integer.compare(left.lowerBounds()[i], right.lowerBounds()[i]);
        }
        return order;
    }

    static int nulls(@Nullable Object a, @Nullable Object b) {
        return Boolean.compare(a == null, b == null);
    }

    @Override
    public int hash(Object value) {
        return hash(value, Collator.C);
    }

    @Override
    public int hash(Object value, Collator collator) {
        var array = (PgArray) value;
        int hash = 1;
        for (var part : array.elements()) {
            Interrupts.check();
            hash =
                    31 * hash
                            + (part == null ? 0 : array.elementType().codec().hash(part, collator));
        }
        return hash;
    }
}
