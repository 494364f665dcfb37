package dev.mainstay.sql.index;

import dev.mainstay.sql.function.extension.VectorDistances;
import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.FloatVector;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// The operator classes of `hnsw` and `ivfflat`. A vector has one token, which is the vector in
/// four bits for each dimension. Part of the disk format.
///
/// A token has the byte 1, a hash of the rest in two bytes, and the number of dimensions in four.
/// The hash shuffles the entries, so that a search does not meet ever nearer rows. Then come the
/// bits of a bit string, or else four floats and the codes:
///
/// - The floats are the least element, the step from code to code, the norm of the vector, and the
///   norm of its rounding errors.
/// - The low halves of the bytes have the codes of the first half of the elements, and the high
///   halves have the others.
public final class VectorTokenizer implements Tokenizer {

    private static final int DIMENSIONS = 3;
    private static final int LEAST = 7;
    private static final int STEP = 11;
    private static final int NORM = 15;
    private static final int ERROR = 19;
    private static final int CODES = 23;
    private static final int BITS = 7;
    private static final int CODE_MAX = 15;

    /// A query's elements become integers up to this size, whose products with codes sum in an int.
    private static final int QUERY_MAX = 2047;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private enum Metric {
        L2,
        INNER_PRODUCT,
        COSINE,
        L1,
        HAMMING,
        JACCARD
    }

    private final Metric metric;

    /// @param operatorClass a name such as `vector_cosine_ops`
    public VectorTokenizer(String operatorClass) {
        metric =
                switch (operatorClass.substring(operatorClass.indexOf('_'))) {
                    case "_l2_ops" -> Metric.L2;
                    case "_ip_ops" -> Metric.INNER_PRODUCT;
                    case "_cosine_ops" -> Metric.COSINE;
                    case "_l1_ops" -> Metric.L1;
                    case "_hamming_ops" -> Metric.HAMMING;
                    case "_jaccard_ops" -> Metric.JACCARD;
                    default -> throw new AssertionError(operatorClass);
                };
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        var token =
                value instanceof BitString bits
                        ? begin(bits.length(), BITS + bits.bytes().length).put(bits.bytes())
                        : quantize(prepare((FloatVector) value));
        var bytes = new byte[token.capacity()];
        token.get(0, bytes);
        ByteBuffer.wrap(bytes).putShort(1, (short) Arrays.hashCode(bytes));
        to.accept(bytes);
    }

    private static ByteBuffer begin(int dimensions, int size) {
        return ByteBuffer.allocate(size).put((byte) 1).putShort((short) 0).putInt(dimensions);
    }

    /// Returns the elements to quantize. A rotation would change the L1 distance.
    private double[] prepare(FloatVector vector) {
        var elements = new double[vector.dimensions()];
        Arrays.setAll(elements, i -> vector.elements()[i]);
        if (metric != Metric.L1) {
            VectorRotation.apply(elements);
        }
        return elements;
    }

    private ByteBuffer quantize(double[] elements) {
        double least = elements[0];
        double most = least;
        for (double element : elements) {
            least = Math.min(least, element);
            most = Math.max(most, element);
        }
        double step = (most - least) / CODE_MAX;
        var codes = new byte[(elements.length + 1) / 2];
        double errors = 0;
        for (int i = 0; i < elements.length; i++) {
            int code = step == 0 ? 0 : (int) ((elements[i] - least) / step + 0.5);
            codes[i % codes.length] |= (byte) (i < codes.length ? code : code << 4);
            double error = Math.abs(least + code * step - elements[i]);
            errors += metric == Metric.L1 ? error : error * error;
        }
        return begin(elements.length, CODES + codes.length)
                .putFloat((float) least)
                .putFloat((float) step)
                .putFloat((float) norm(elements))
                .putFloat((float) (metric == Metric.L1 ? errors : Math.sqrt(errors)))
                .put(codes);
    }

    private static double norm(double[] elements) {
        double sum = 0;
        for (double element : elements) {
            sum += element * element;
        }
        return Math.sqrt(sum);
    }

    /// Returns whether the distance functions neither overflow nor underflow for such a vector.
    private static boolean isModerate(double norm) {
        return norm == 0 || (norm > 1e-15 && norm < 1e15);
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        throw new AssertionError("a class for vectors has no search operator: " + operator);
    }

    /// Returns the estimator for a query vector.
    ///
    /// @param deviations the distance of each bound from the estimate, in standard deviations
    public DistanceEstimator estimator(Object query, double deviations) {
        if (query instanceof BitString bits) {
            return new OfBits(bits);
        }
        var elements = prepare((FloatVector) query);
        return metric == Metric.L1 ? new OfL1(elements) : new OfProducts(elements, deviations);
    }

    private static int intAt(byte[] key, int offset) {
        return (int) INT.get(key, offset);
    }

    private static double floatAt(byte[] key, int offset) {
        return Float.intBitsToFloat(intAt(key, offset));
    }

    /// The distances of bit strings, which are exact.
    private final class OfBits extends DistanceEstimator {

        private final BitString query;

        OfBits(BitString query) {
            this.query = query;
        }

        @Override
        public void estimate(byte[] key, int offset) {
            if (intAt(key, offset + DIMENSIONS) != query.length()) {
                setUnknown();
                return;
            }
            int from = offset + BITS;
            var row =
                    new BitString(
                            query.length(),
                            Arrays.copyOfRange(key, from, from + query.bytes().length));
            set(
                    metric == Metric.HAMMING
                            ? VectorDistances.hamming(row, query)
                            : VectorDistances.jaccard(row, query),
                    0);
        }
    }

    /// The L1 distance, whose bounds follow from the triangle inequality.
    private static final class OfL1 extends DistanceEstimator {

        private final double[] query;

        OfL1(double[] query) {
            this.query = query;
        }

        @Override
        public void estimate(byte[] key, int offset) {
            double norm = floatAt(key, offset + NORM);
            if (intAt(key, offset + DIMENSIONS) != query.length || !isModerate(norm)) {
                setUnknown();
                return;
            }
            double least = floatAt(key, offset + LEAST);
            double step = floatAt(key, offset + STEP);
            int half = (query.length + 1) / 2;
            int codes = offset + CODES;
            double sum = 0;
            for (int i = 0; i < query.length; i++) {
                int code = (i < half ? key[codes + i] : key[codes + i - half] >> 4) & CODE_MAX;
                sum += Math.abs(least + code * step - query[i]);
            }
            set(sum, floatAt(key, offset + ERROR) + 1e-4 * (sum + norm));
        }
    }

    /// The distances that follow from the inner product. After the rotation, the rounding errors
    /// have no preferred direction, so their product with the query is about normally distributed.
    private final class OfProducts extends DistanceEstimator {

        private final int dimensions;
        private final double queryNorm;
        private final double margin;

        /// The query in multiples of `unit`, in the two halves that the codes have.
        private final int[] low;

        private final int[] high;
        private final double unit;
        private final long sum;

        OfProducts(double[] query, double deviations) {
            dimensions = query.length;
            queryNorm = norm(query);
            margin = deviations * queryNorm / Math.sqrt(dimensions);
            unit = Arrays.stream(query).map(Math::abs).max().orElseThrow() / QUERY_MAX;
            var rounded = Arrays.stream(query).mapToInt(x -> (int) Math.round(x / unit)).toArray();
            int half = (dimensions + 1) / 2;
            low = Arrays.copyOf(rounded, half);
            high = Arrays.copyOfRange(rounded, half, 2 * half);
            sum = Arrays.stream(rounded).sum();
        }

        @Override
        public void estimate(byte[] key, int offset) {
            double norm = floatAt(key, offset + NORM);
            if (intAt(key, offset + DIMENSIONS) != dimensions
                    || !isModerate(norm)
                    || !isModerate(queryNorm)) {
                setUnknown();
                return;
            }
            double product =
                    unit
                            * (floatAt(key, offset + LEAST) * sum
                                    + floatAt(key, offset + STEP) * dot(key, offset + CODES));
            double norms = norm * queryNorm;
            // The second term covers the rounding of the query.
            double error =
                    margin * floatAt(key, offset + ERROR) + 1e-3 * norms / Math.sqrt(dimensions);
            if (metric == Metric.L2) {
                double squares = norm * norm + queryNorm * queryNorm;
                set(squares - 2 * product, 2 * error + 1e-6 * squares);
            } else if (metric == Metric.INNER_PRODUCT) {
                set(-product, error);
            } else if (norms == 0) {
                // The distance is NaN, which sorts after all numbers.
                set(Double.POSITIVE_INFINITY, 0);
            } else {
                set(-product / norms, error / norms);
            }
        }

        private int dot(byte[] key, int from) {
            int product = 0;
            for (int i = 0; i < low.length; i++) {
                int codes = key[from + i];
                product += (codes & CODE_MAX) * low[i] + (codes >> 4 & CODE_MAX) * high[i];
            }
            return product;
        }
    }
}
