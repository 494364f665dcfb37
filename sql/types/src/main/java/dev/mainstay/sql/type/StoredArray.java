package dev.mainstay.sql.type;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The bytes that [ArrayCodec] has stored, or their beginning. The bounds or some elements are read
/// without decoding the other elements.
public final class StoredArray {

    /// The number of dimensions, the flags and the element type.
    private static final int FIXED_BYTES = 12;

    /// A dimension's length and its lower bound.
    private static final int DIMENSION_BYTES = 8;

    /// How many bytes [#bounds] may need.
    public static final int HEADER_BYTES_MAX =
            FIXED_BYTES + DIMENSION_BYTES * ArrayCodec.MAX_DIMENSIONS;

    private final PgType elementType;
    private final byte[] bytes;

    public StoredArray(PgType elementType, byte[] bytes) {
        this.elementType = elementType;
        this.bytes = bytes;
    }

    /// Returns an array that has the dimensions of the stored one, but no elements.
    public PgArray bounds() {
        var in = ByteBuffer.wrap(bytes);
        var lengths = new int[in.getInt()];
        var lowerBounds = new int[lengths.length];
        in.position(FIXED_BYTES);
        for (int i = 0; i < lengths.length; i++) {
            lengths[i] = in.getInt();
            lowerBounds[i] = in.getInt();
        }
        return new PgArray(elementType, lengths, lowerBounds, new @Nullable Object[0]);
    }

    public int cardinality() {
        var lengths = bounds().lengths();
        int count = lengths.length == 0 ? 0 : 1;
        for (int length : lengths) {
            count *= length;
        }
        return count;
    }

    /// Returns `count` elements in row-major order, from the one with this offset.
    public @Nullable Object[] elements(int offset, int count) {
        var in = ByteBuffer.wrap(bytes);
        int at = FIXED_BYTES + DIMENSION_BYTES * in.getInt();
        for (int i = 0; i < offset; i++) {
            // The length of NULL is -1.
            at += Integer.BYTES + Math.max(in.getInt(at), 0);
        }
        in.position(at);
        @Nullable Object[] elements = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            elements[i] = BinaryInput.value(in, elementType, -1, BinaryInput.Reader.STORED);
        }
        return elements;
    }
}
