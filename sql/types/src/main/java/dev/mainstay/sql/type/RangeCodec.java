package dev.mainstay.sql.type;

import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.PgRange.Bound;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// The codec for ranges of one element type.
///
/// @param isDiscrete whether ranges get the canonical form `[1,5)`
public record RangeCodec(PgType element, boolean isDiscrete) implements ContainerCodec {

    private static final int EMPTY = 1;
    private static final int LOWER_INCLUSIVE = 2;
    private static final int UPPER_INCLUSIVE = 4;
    private static final int LOWER_INFINITE = 8;
    private static final int UPPER_INFINITE = 16;

    public RangeOrder order() {
        return new RangeOrder(element, isDiscrete);
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var literal = new RangeLiteral(text);
        if (literal.isEmpty()) {
            return PgRange.EMPTY;
        }
        var lower = read(literal.lower(), typmod, formats);
        var upper = read(literal.upper(), typmod, formats);
        return order().between(
                        new Bound(lower, literal.isLowerInclusive(), true),
                        new Bound(upper, literal.isUpperInclusive(), false));
    }

    private @Nullable Object read(@Nullable String bound, int typmod, Formats formats) {
        return bound == null ? null : element.codec().parse(bound, typmod, formats);
    }

    @Override
    public String format(Object value, Formats formats) {
        var range = (PgRange) value;
        if (range.isEmpty()) {
            return "empty";
        }
        var text = new StringBuilder(range.lower().isInclusive() ? "[" : "(");
        append(text, range.lower().value(), formats);
        text.append(',');
        append(text, range.upper().value(), formats);
        return text.append(range.upper().isInclusive() ? ']' : ')').toString();
    }

    private void append(StringBuilder text, @Nullable Object bound, Formats formats) {
        if (bound != null) {
            LiteralReader.append(text, element.codec().format(bound, formats), true);
        }
    }

    @Override
    public Object read(ByteBuffer in, int typmod, BinaryInput.Reader reader) {

        int flags = in.get();
        if ((flags & EMPTY) != 0) {
            if (in.hasRemaining()) {
                throw BinaryInput.bytesBehindRange();
            }
            return PgRange.EMPTY;
        }
        var lower =
                (flags & LOWER_INFINITE) != 0
                        ? null
                        : BinaryInput.value(in, element, typmod, reader);
        var upper =
                (flags & UPPER_INFINITE) != 0
                        ? null
                        : BinaryInput.value(in, element, typmod, reader);
        if (in.hasRemaining()) {
            throw BinaryInput.bytesBehindRange();
        }
        return order().between(
                        new Bound(lower, (flags & LOWER_INCLUSIVE) != 0, true),
                        new Bound(upper, (flags & UPPER_INCLUSIVE) != 0, false));
    }

    @Override
    public byte[] write(Object value, BiFunction<Codec, Object, byte[]> form) {
        var range = (PgRange) value;
        if (range.isEmpty()) {
            return new byte[] {EMPTY};
        }
        var out = new CheckedByteStream(32);
        out.write(flags(range));
        for (var bound : new Bound[] {range.lower(), range.upper()}) {
            var limit = bound.value();
            if (limit != null) {
                out.putCounted(form.apply(element.codec(), limit));
            }
        }
        return out.toByteArray();
    }

    private static int flags(PgRange range) {
        return (range.lower().isInclusive() ? LOWER_INCLUSIVE : 0)
                | (range.upper().isInclusive() ? UPPER_INCLUSIVE : 0)
                | (range.lower().isInfinite() ? LOWER_INFINITE : 0)
                | (range.upper().isInfinite() ? UPPER_INFINITE : 0);
    }

    @Override
    public int compare(Object a, Object b) {
        return order().compare((PgRange) a, (PgRange) b);
    }

    @Override
    public int hash(Object value) {
        var range = (PgRange) value;
        return hash(range.lower()) * 31 + hash(range.upper());
    }

    private int hash(Bound bound) {
        var value = bound.value();
        int hash = value == null ? 0 : element.codec().hash(value);
        return bound.isInclusive() ? hash : ~hash;
    }
}
