package dev.mainstay.sql.index;

import dev.mainstay.sql.type.Cube;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// One token for a cube: that of its first dimension as a range, and then the bounds of its next
/// two dimensions. A search reads a slice of the first dimension, and rejects entries by the other
/// two before it fetches their rows.
///
/// Every operator of the class implies that two cubes overlap in the dimensions that both have. So
/// all operators have one query, and a dimension that a cube lacks is NaN, which rejects nothing.
final class CubeTokenizer implements Tokenizer {

    private static final int DIMENSIONS = 3;
    private static final int SUFFIX_BYTES = 2 * (DIMENSIONS - 1) * Double.BYTES;

    private final RangeTokenizer ranges = new RangeTokenizer(Types.get(Oids.FLOAT8));

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        var cube = (Cube) value;
        var suffix = ByteBuffer.allocate(SUFFIX_BYTES);
        for (int i = 1; i < DIMENSIONS; i++) {
            // Equal cubes have equal tokens: adding 0 turns −0 into 0, and NaN has one form.
            double offset = i < cube.dimensions() ? 0 : Double.NaN;
            suffix.putLong(Double.doubleToLongBits(cube.lower(i) + offset));
            suffix.putLong(Double.doubleToLongBits(cube.upper(i) + offset));
        }
        var bounds = suffix.array();
        ranges.tokens(cube, token -> to.accept(TokenBytes.concat(token, bounds)));
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        var slice = (TokenQuery.Spans) ranges.query("&&", operand, settings);
        return TokenQuery.spans(
                slice.spans(),
                (key, end) ->
                        slice.filter().accepts(key, end - SUFFIX_BYTES)
                                && overlaps(
                                        (Cube) operand,
                                        ByteBuffer.wrap(key, end - SUFFIX_BYTES, SUFFIX_BYTES)));
    }

    private static boolean overlaps(Cube cube, ByteBuffer bounds) {
        for (int i = 1; i < Math.min(DIMENSIONS, cube.dimensions()); i++) {
            if (bounds.getDouble() > cube.upper(i) || bounds.getDouble() < cube.lower(i)) {
                return false;
            }
        }
        return true;
    }
}
