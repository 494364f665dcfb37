package dev.mainstay.sql.index;

import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.SparseVector;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// The operator classes of `hnsw` and `ivfflat`. A vector has one token, which is the vector in
/// four bits for each dimension. Part of the disk format.
///
/// A token has the byte 1, a hash of the rest in two bytes, and the number of dimensions in four.
/// The hash shuffles the entries, so that a scan does not meet ever nearer rows. Then come the
/// [VectorCodes], the [SparseCodes], or the bits of a bit string in whole words.
public final class VectorTokenizer implements Tokenizer {

    /// In the key of an entry, the token follows the five bytes of the index's prefix and the
    /// position of the column.
    private static final int TOKEN = 6;

    private static final int HEADER_BYTES = 7;
    private static final int DIMENSIONS = TOKEN + 3;
    private static final int CODES = TOKEN + HEADER_BYTES;

    private enum Metric {
        L2,
        INNER_PRODUCT,
        COSINE,
        L1,
        HAMMING,
        JACCARD
    }

    private final Metric metric;
    private final boolean isSparse;

    /// @param operatorClass a name such as `vector_cosine_ops`
    public VectorTokenizer(String operatorClass) {
        isSparse = operatorClass.startsWith("sparsevec");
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
        if (value instanceof BitString bits) {
            to.accept(token(bits.length(), words(bits)));
            return;
        }
        if (value instanceof SparseVector sparse) {
            SparseCodes.checkIndexable(sparse);
            to.accept(token(sparse.dimensions(), SparseCodes.encode(sparse)));
            return;
        }
        var elements = elements(value);
        double norm = prepare(elements);
        to.accept(token(elements.length, VectorCodes.encode(elements, norm, metric == Metric.L1)));
    }

    private static byte[] token(int dimensions, byte[] codes) {
        return ByteBuffer.allocate(HEADER_BYTES + codes.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put((byte) 1)
                .putShort((short) Arrays.hashCode(codes))
                .putInt(dimensions)
                .put(codes)
                .array();
    }

    private static byte[] words(BitString bits) {
        return Arrays.copyOf(bits.bytes(), Math.ceilDiv(bits.length(), Long.SIZE) * Long.BYTES);
    }

    private static double[] elements(Object value) {
        var vector = (FloatVector) value;
        var elements = new double[vector.dimensions()];
        Arrays.setAll(elements, i -> vector.elements()[i]);
        return elements;
    }

    /// Makes the elements ready for rounding, and returns the norm that they had. Unit vectors are
    /// ordered by the Euclidean distance as by the cosine. A rotation would change the L1 distance.
    private double prepare(double[] elements) {
        double squares = 0;
        for (double element : elements) {
            squares += element * element;
        }
        double norm = Math.sqrt(squares);
        if (!isModerate((float) norm)) {
            // The codes of such a vector are not used, and a NaN in them could differ by processor.
            Arrays.fill(elements, 0);
        } else if (metric == Metric.COSINE && norm > 0) {
            Arrays.setAll(elements, i -> elements[i] / norm);
        }
        if (metric != Metric.L1) {
            VectorRotation.apply(elements);
        }
        return norm;
    }

    /// Returns whether the distance functions neither overflow nor underflow for such a vector.
    private static boolean isModerate(double norm) {
        return norm == 0 || (norm > 1e-15 && norm < 1e15);
    }

    private static int dimensions(byte[] key) {
        return VectorCodes.intAt(key, DIMENSIONS);
    }

    @Override
    public TokenQuery query(String operator, Object operand, ToDoubleFunction<String> settings) {
        throw new AssertionError("a class for vectors has no search operator: " + operator);
    }

    /// Returns whether [#distance] works for an entry.
    boolean hasDistances(byte[] key) {
        if (metric == Metric.HAMMING || metric == Metric.JACCARD) {
            return true;
        }
        return hasDistances(VectorCodes.norm(key, CODES));
    }

    private boolean hasDistances(double norm) {
        return isModerate(norm) && (norm > 0 || metric != Metric.COSINE);
    }

    /// Returns a number that orders pairs of entries about as their distances do.
    double distance(byte[] a, byte[] b) {
        int dimensions = dimensions(a);
        if (dimensions != dimensions(b)) {
            return Float.MAX_VALUE;
        }
        if (isSparse) {
            return sparseDistance(a, b, CODES);
        }
        return switch (metric) {
            case L2, COSINE ->
                    VectorCodes.squares(a, CODES)
                            + VectorCodes.squares(b, CODES)
                            - 2 * VectorCodes.product(a, CODES, b, CODES, dimensions);
            case INNER_PRODUCT -> -VectorCodes.product(a, CODES, b, CODES, dimensions);
            case L1 -> {
                double sum = 0;
                for (int i = 0; i < dimensions; i++) {
                    sum +=
                            Math.abs(
                                    VectorCodes.element(a, CODES, i)
                                            - VectorCodes.element(b, CODES, i));
                }
                yield sum;
            }
            case HAMMING, JACCARD -> bitDistance(a, b, CODES);
        };
    }

    /// Returns a number that grows with the distance between an entry and the [SparseCodes] at an
    /// offset of another array.
    private double sparseDistance(byte[] key, byte[] other, int offset) {
        double sum = SparseCodes.combine(key, CODES, other, offset, metric != Metric.L1);
        double a = VectorCodes.norm(key, CODES);
        double b = VectorCodes.norm(other, offset);
        return switch (metric) {
            case L2 -> a * a + b * b - 2 * sum;
            case INNER_PRODUCT -> -sum;
            case COSINE -> -sum / (a * b);
            case L1 -> sum;
            case HAMMING, JACCARD -> throw new AssertionError(metric);
        };
    }

    /// Returns the exact distance between an entry and the bits at an offset of another array.
    private double bitDistance(byte[] key, byte[] other, int offset) {
        int different = 0;
        int common = 0;
        for (int i = 0; i * Byte.SIZE < dimensions(key); i += Long.BYTES) {
            long a = VectorCodes.word(key, CODES + i);
            long b = VectorCodes.word(other, offset + i);
            different += Long.bitCount(a ^ b);
            common += Long.bitCount(a & b);
        }
        if (metric == Metric.HAMMING) {
            return different;
        }
        return common == 0 ? 1 : 1 - common / (double) (common + different);
    }

    /// Returns the estimator for a query vector.
    ///
    /// @param deviations the distance of each bound from the estimate, in standard deviations
    public DistanceEstimator estimator(Object query, double deviations) {
        if (query instanceof BitString bits) {
            return new OfBits(bits);
        }
        if (query instanceof SparseVector sparse) {
            return new OfSparse(sparse);
        }
        var elements = elements(query);
        return metric == Metric.L1 ? new OfL1(elements) : new OfProducts(elements, deviations);
    }

    /// The distances of bit strings, which are exact.
    private final class OfBits extends DistanceEstimator {

        private final int length;
        private final byte[] words;

        OfBits(BitString query) {
            length = query.length();
            words = words(query);
        }

        @Override
        public void estimate(byte[] key) {
            if (dimensions(key) == length) {
                set(bitDistance(key, words, 0), 0);
            } else {
                setUnknown();
            }
        }
    }

    /// The distances of sparse vectors. The bounds allow for sums in single precision.
    private final class OfSparse extends DistanceEstimator {

        private final int dimensions;
        private final byte[] codes;

        OfSparse(SparseVector query) {
            dimensions = query.dimensions();
            codes = SparseCodes.encode(query);
        }

        @Override
        public void estimate(byte[] key) {
            double norm = VectorCodes.norm(key, CODES);
            double queryNorm = VectorCodes.norm(codes, 0);
            if (dimensions(key) != dimensions || !isModerate(norm) || !hasDistances(queryNorm)) {
                setUnknown();
            } else if (!hasDistances(norm)) {
                set(Double.POSITIVE_INFINITY, 0);
            } else {
                double distance = sparseDistance(key, codes, 0);
                double scale =
                        switch (metric) {
                            case L2 -> norm * norm + queryNorm * queryNorm;
                            case INNER_PRODUCT -> norm * queryNorm;
                            case COSINE -> 1;
                            case L1, HAMMING, JACCARD -> distance;
                        };
                set(distance, 1e-5 * scale);
            }
        }
    }

    /// The L1 distance, whose bounds follow from the triangle inequality.
    private static final class OfL1 extends DistanceEstimator {

        private final double[] query;

        OfL1(double[] query) {
            this.query = query;
        }

        @Override
        public void estimate(byte[] key) {
            double norm = VectorCodes.norm(key, CODES);
            if (dimensions(key) != query.length || !isModerate(norm)) {
                setUnknown();
                return;
            }
            double sum = 0;
            for (int i = 0; i < query.length; i++) {
                sum += Math.abs(VectorCodes.element(key, CODES, i) - query[i]);
            }
            set(sum, VectorCodes.error(key, CODES) + 1e-4 * (sum + norm));
        }
    }

    /// The distances that follow from the inner product. After the rotation, the rounding errors
    /// have no preferred direction, so their product with any vector is about normally distributed.
    private final class OfProducts extends DistanceEstimator {

        private final int dimensions;
        private final boolean isKnown;
        private final double querySquares;
        private final double margin;

        /// The rounded query, and its rounded rounding errors. Their sum has about eight bits.
        private final byte[] coarse;

        private final byte[] fine;

        OfProducts(double[] query, double deviations) {
            dimensions = query.length;
            double norm = prepare(query);
            isKnown = hasDistances((float) norm);
            querySquares = metric == Metric.COSINE ? 1 : norm * norm;
            margin = deviations / Math.sqrt(dimensions);
            coarse = VectorCodes.encode(query, norm, false);
            fine = VectorCodes.encode(query, norm, false);
        }

        @Override
        public void estimate(byte[] key) {
            double norm = VectorCodes.norm(key, CODES);
            if (dimensions(key) != dimensions || !isModerate(norm) || !isKnown) {
                setUnknown();
                return;
            }
            if (norm == 0 && metric == Metric.COSINE) {
                // The distance is NaN, which sorts after all numbers.
                set(Double.POSITIVE_INFINITY, 0);
                return;
            }
            double product =
                    VectorCodes.product(key, CODES, coarse, 0, dimensions)
                            + VectorCodes.product(key, CODES, fine, 0, dimensions);
            double squares = VectorCodes.squares(key, CODES);
            double rowError = VectorCodes.error(key, CODES) * VectorCodes.error(key, CODES);
            double queryError = VectorCodes.error(fine, 0) * VectorCodes.error(fine, 0) * squares;
            if (metric == Metric.INNER_PRODUCT) {
                double error = margin * Math.sqrt(rowError * querySquares + queryError);
                set(-product, error + 1e-6 * Math.sqrt(squares * querySquares));
                return;
            }
            // Only the difference of the two vectors meets the row's rounding errors, so the bounds
            // are narrowest for the nearest rows.
            double rounded = squares + querySquares - 2 * product;
            double error = 2 * margin * Math.sqrt(rowError * Math.abs(rounded) + queryError);
            set(rounded - rowError, error + 1e-6 * (squares + querySquares));
        }
    }
}
