package dev.mainstay.sql.index;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.SparseVector;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A sparse vector in a token, which is not rounded. The methods read it in place, at an offset of
/// an array. Part of the disk format.
///
/// The norm comes first, as in [VectorCodes]. Then come pairs of a position and an element, and a
/// position above all others.
final class SparseCodes {

    /// pgvector's limit, so that a dump restores there.
    private static final int INDEXED_MAX = 1_000;

    private static final int PAIRS = 4;
    private static final int PAIR_BYTES = 8;
    private static final int END = Integer.MAX_VALUE;

    private SparseCodes() {}

    static void checkIndexable(SparseVector vector) {
        if (vector.positions().length > INDEXED_MAX) {
            throw SqlErrors.limitExceeded(
                    "sparsevec cannot have more than %d non-zero elements for hnsw index"
                            .formatted(INDEXED_MAX));
        }
    }

    static byte[] encode(SparseVector vector) {
        int count = vector.positions().length;
        var out = ByteBuffer.allocate(PAIRS + count * PAIR_BYTES + Integer.BYTES);
        out.order(ByteOrder.LITTLE_ENDIAN).putFloat((float) vector.norm());
        for (int i = 0; i < count; i++) {
            out.putInt(vector.positions()[i]).putFloat(vector.elements()[i]);
        }
        return out.putInt(END).array();
    }

    /// Returns the offset behind the codes that begin at `at`.
    static int end(byte[] codes, int at) {
        int pair = at + PAIRS;
        while (VectorCodes.intAt(codes, pair) != END) {
            pair += PAIR_BYTES;
        }
        return pair + Integer.BYTES;
    }

    /// Returns the inner product, or else the L1 distance.
    static double combine(byte[] a, int atA, byte[] b, int atB, boolean isProduct) {
        double sum = 0;
        for (int i = atA + PAIRS, j = atB + PAIRS; ; ) {
            int positionA = VectorCodes.intAt(a, i);
            int positionB = VectorCodes.intAt(b, j);
            if (positionA == END && positionB == END) {
                return sum;
            }
            double x = 0;
            double y = 0;
            if (positionA <= positionB) {
                x = VectorCodes.floatAt(a, i + Integer.BYTES);
                i += PAIR_BYTES;
            }
            if (positionB <= positionA) {
                y = VectorCodes.floatAt(b, j + Integer.BYTES);
                j += PAIR_BYTES;
            }
            sum += isProduct ? x * y : Math.abs(x - y);
        }
    }
}
