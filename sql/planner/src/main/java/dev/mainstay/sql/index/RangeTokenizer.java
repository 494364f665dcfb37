package dev.mainstay.sql.index;

import dev.mainstay.sql.index.TokenQuery.Span;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.Cube;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgMultirange;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// A token for a range, and for each range of a multirange. It holds the range's *level*, which is
/// the number of hexadecimal digits of its length, and then both bounds as ordinals.
///
/// Ranges of one level are about equally long, and sorted by their lower bounds. So those that
/// reach a point lie in one short span of each level, and no tree has to be maintained.
record RangeTokenizer(PgType element) implements Tokenizer {

    private static final byte[] EMPTY = {1};
    private static final int FIRST_LEVEL_BYTE = 2;
    private static final int LEVEL_BITS = 4;
    private static final int TOP_LEVEL = Long.SIZE / LEVEL_BITS;
    private static final long MIN = Long.MIN_VALUE;
    private static final long MAX = Long.MAX_VALUE;

    /// Returns the non-empty ranges of a range or multirange, or the range of a single element. A
    /// cube has the range of its first dimension.
    static List<PgRange> ranges(Object value) {
        return switch (value) {
            case PgMultirange(var ranges) -> ranges;
            case Cube cube -> List.of(firstDimension(cube));
            case PgRange range -> range.isEmpty() ? List.of() : List.of(range);
            default ->
                    List.of(
                            new PgRange(
                                    new PgRange.Bound(value, true, true),
                                    new PgRange.Bound(value, true, false)));
        };
    }

    private static PgRange firstDimension(Cube cube) {
        boolean isBounded = cube.dimensions() > 0 && !Double.isNaN(cube.lower(0));
        return new PgRange(
                new PgRange.Bound(isBounded ? cube.lower(0) : null, isBounded, true),
                new PgRange.Bound(isBounded ? cube.upper(0) : null, isBounded, false));
    }

    /// Maps bounds to numbers that never descend when the bounds ascend.
    long ordinal(PgRange.Bound bound) {
        var value = bound.value();
        if (value == null) {
            return bound.isLower() ? MIN : MAX;
        }
        if (value instanceof Integer number) {
            return number;
        }
        var sink = new KeyBuilder();
        if (value instanceof Numeric number) {
            double near =
                    number.isFinite()
                            ? number.toBigDecimal().doubleValue()
                            : number.isNaN() || number.signum() > 0
                                    ? Double.POSITIVE_INFINITY
                                    : Double.NEGATIVE_INFINITY;
            TokenBytes.encoder(Types.get(Oids.FLOAT8)).write(sink, near);
        } else {
            TokenBytes.encoder(element).write(sink, value);
        }
        return ByteBuffer.wrap(sink.int8(0).toByteArray()).getLong() ^ MIN;
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        var ranges = ranges(value);
        if (ranges.isEmpty()) {
            to.accept(EMPTY);
        }
        ranges.forEach(range -> to.accept(token(range)));
    }

    private byte[] token(PgRange range) {
        long lower = ordinal(range.lower());
        long upper = ordinal(range.upper());
        int level = Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(upper - lower), LEVEL_BITS);
        return begin(level, lower).int8(upper ^ MIN).toByteArray();
    }

    private static KeyBuilder begin(int level, long lower) {
        return new KeyBuilder().int1(FIRST_LEVEL_BYTE + level).int8(lower ^ MIN);
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var ranges = ranges(operand);
        var empty = new TokenQuery.Token(EMPTY);
        if (ranges.isEmpty()) {
            return switch (operator) {
                case "@>" -> TokenQuery.all();
                case "=", "<@" -> empty;
                default -> TokenQuery.none();
            };
        }
        var first = ranges.getFirst();
        long lower = ordinal(first.lower());
        long upper = ordinal(ranges.getLast().upper());
        return switch (operator) {
            case "=" -> new TokenQuery.Token(token(first));
            case "&&" ->
                    TokenQuery.or(
                            ranges.stream()
                                    .map(one ->
                                            bounded(
                                                    MIN,
                                                    ordinal(one.upper()),
                                                    ordinal(one.lower()),
                                                    MAX))
                                    .toList());
            case "@>" -> bounded(MIN, lower, ordinal(first.upper()), MAX);
            case "<@" -> TokenQuery.or(List.of(empty, bounded(lower, MAX, MIN, upper)));
            case "<<" -> bounded(MIN, MAX, MIN, lower);
            case ">>" -> bounded(upper, MAX, MIN, MAX);
            case "&<" -> bounded(MIN, MAX, MIN, upper);
            case "&>" -> bounded(lower, MAX, MIN, MAX);
            case "-|-" ->
                    TokenQuery.or(
                            List.of(
                                    bounded(MIN, MAX, lower, lower),
                                    bounded(upper, upper, MIN, MAX)));
            default -> TokenQuery.all();
        };
    }

    /// Finds the ranges whose two ordinals lie within these inclusive limits.
    private static TokenQuery bounded(long lowerMin, long lowerMax, long upperMin, long upperMax) {
        var spans = new ArrayList<Span>();
        long last = Math.min(lowerMax, upperMax);
        for (int level = 0; level <= TOP_LEVEL; level++) {
            long longest = (1L << (level * LEVEL_BITS)) - 1;
            long earliest =
                    level == TOP_LEVEL || upperMin < MIN + longest ? MIN : upperMin - longest;
            spans.add(
                    new Span(
                            begin(level, Math.max(lowerMin, earliest)).toByteArray(),
                            Span.of(begin(level, last).toByteArray()).to()));
        }
        return TokenQuery.spans(
                spans,
                (key, end) -> {
                    long upper = ByteBuffer.wrap(key).getLong(end - Long.BYTES) ^ MIN;
                    return upper >= upperMin && upper <= upperMax;
                });
    }
}
