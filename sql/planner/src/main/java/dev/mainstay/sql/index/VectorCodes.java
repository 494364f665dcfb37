package dev.mainstay.sql.index;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A vector that is rounded to a code of four bits for each element. The methods read it in place,
/// at an offset of an array. Part of the disk format.
///
/// The header has five floats and the sum of the codes. The floats are the norm of the row's
/// vector, the least element, the step from code to code, the norm of the rounding errors, and the
/// squared norm of the rounded vector. Then each block of 64 elements has four words, one for each
/// bit of the codes, so that an inner product takes 16 population counts for a block.
final class VectorCodes {

    private static final int NORM = 0;
    private static final int LEAST = 4;
    private static final int STEP = 8;
    private static final int ERROR = 12;
    private static final int SQUARES = 16;
    private static final int SUM = 20;
    private static final int BLOCKS = 24;
    private static final int BLOCK_BYTES = 32;
    private static final int CODE_MAX = 15;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private VectorCodes() {}

    static int bytes(int dimensions) {
        return BLOCKS + Math.ceilDiv(dimensions, Long.SIZE) * BLOCK_BYTES;
    }

    /// Rounds the elements, and leaves their rounding errors in the array.
    ///
    /// @param isL1 whether to store the L1 norm of the errors instead of the Euclidean one
    static byte[] encode(double[] elements, double norm, boolean isL1) {
        float least = Float.MAX_VALUE;
        double most = -Float.MAX_VALUE;
        for (double element : elements) {
            least = Math.min(least, (float) element);
            most = Math.max(most, element);
        }
        float step = (float) ((most - least) / CODE_MAX);
        var codes = new byte[bytes(elements.length)];
        double errors = 0;
        double squares = 0;
        int sum = 0;
        for (int i = 0; i < elements.length; i++) {
            int code = Math.clamp((long) ((elements[i] - least) / step + 0.5), 0, CODE_MAX);
            int position = position(i);
            for (int bit = 0; bit < 4; bit++) {
                codes[position + bit * Long.BYTES] |= (byte) ((code >> bit & 1) << (i & 7));
            }
            double rounded = least + code * (double) step;
            elements[i] -= rounded;
            errors += isL1 ? Math.abs(elements[i]) : elements[i] * elements[i];
            squares += rounded * rounded;
            sum += code;
        }
        ByteBuffer.wrap(codes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putFloat((float) norm)
                .putFloat(least)
                .putFloat(step)
                .putFloat((float) (isL1 ? errors : Math.sqrt(errors)))
                .putFloat((float) squares)
                .putInt(sum);
        return codes;
    }

    /// Returns the position of the byte that has the lowest bit of an element's code.
    private static int position(int element) {
        return BLOCKS + (element >> 6) * BLOCK_BYTES + (element >> 3 & 7);
    }

    static double norm(byte[] codes, int at) {
        return floatAt(codes, at + NORM);
    }

    static double error(byte[] codes, int at) {
        return floatAt(codes, at + ERROR);
    }

    static double squares(byte[] codes, int at) {
        return floatAt(codes, at + SQUARES);
    }

    /// Returns a rounded element.
    static double element(byte[] codes, int at, int element) {
        int position = at + position(element);
        int code = 0;
        for (int bit = 0; bit < 4; bit++) {
            code |= (codes[position + bit * Long.BYTES] >> (element & 7) & 1) << bit;
        }
        return floatAt(codes, at + LEAST) + code * floatAt(codes, at + STEP);
    }

    /// Returns the inner product of two rounded vectors.
    static double product(byte[] a, int atA, byte[] b, int atB, int dimensions) {
        int products = 0;
        int end = BLOCKS + ((dimensions + 63) >> 6) * BLOCK_BYTES;
        for (int block = BLOCKS; block < end; block += BLOCK_BYTES) {
            long ones = word(a, atA + block);
            long twos = word(a, atA + block + 8);
            long fours = word(a, atA + block + 16);
            long eights = word(a, atA + block + 24);
            for (int bit = 0; bit < 4; bit++) {
                long other = word(b, atB + block + bit * Long.BYTES);
                products +=
                        (Long.bitCount(ones & other)
                                        + 2 * Long.bitCount(twos & other)
                                        + 4 * Long.bitCount(fours & other)
                                        + 8 * Long.bitCount(eights & other))
                                << bit;
            }
        }
        double leastB = floatAt(b, atB + LEAST);
        double stepB = floatAt(b, atB + STEP);
        return floatAt(a, atA + LEAST) * (dimensions * leastB + stepB * intAt(b, atB + SUM))
                + floatAt(a, atA + STEP) * (leastB * intAt(a, atA + SUM) + stepB * products);
    }

    static long word(byte[] bytes, int offset) {
        return (long) LONG.get(bytes, offset);
    }

    static int intAt(byte[] bytes, int offset) {
        return (int) INT.get(bytes, offset);
    }

    static double floatAt(byte[] bytes, int offset) {
        return Float.intBitsToFloat(intAt(bytes, offset));
    }
}
