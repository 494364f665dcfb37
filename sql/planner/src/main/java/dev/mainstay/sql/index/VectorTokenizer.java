package dev.mainstay.sql.index;

import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.SparseVector;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import org.apache.lucene.util.StringHelper;

/// The operator classes of `hnsw` and `ivfflat`. A vector has one token, which is the vector in
/// four bits for each dimension. Part of the disk format.
///
/// A token has the byte 1, a hash of the rest in two bytes, and the number of dimensions in four.
/// The hash shuffles the entries, so that a scan does not meet ever nearer rows. Then come the
/// [VectorCodes], the [SparseCodes], or the bits of a bit string in whole words.
///
/// Rounding hides the differences between vectors that lie around a common offset. So a
/// [VectorGraph] may use a tokenizer that first subtracts a *centre*. The tokens of such a
/// tokenizer begin with the byte 2, and are never stored in an index.
public final class VectorTokenizer implements Tokenizer {

    /// In the key of an entry, the token follows the five bytes of the index's prefix and the
    /// position of the column.
    private static final int TOKEN = 6;

    private static final int HEADER_BYTES = 7;
    private static final int DIMENSIONS = TOKEN + 3;
    private static final int CODES = TOKEN + HEADER_BYTES;

    private static final byte PLAIN = 1;
    private static final byte CENTRED = 2;

    /// The relative error of a distance that was summed in single precision.
    private static final double FLOAT_ERROR = 3e-7;

    /// With fewer dimensions, the rotation may leave two vectors of integers with the same token.
    private static final int MIXED_DIMENSIONS_MIN = 16;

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

    /// Empty if nothing is subtracted.
    private final double[] centre;

    private final double centreSquares;

    /// @param operatorClass a name such as `vector_cosine_ops`
    public VectorTokenizer(String operatorClass) {
        centre = new double[0];
        centreSquares = 0;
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

    /// @param centre a result of [#findCentre]
    VectorTokenizer(VectorTokenizer plain, double[] centre) {
        metric = plain.metric;
        isSparse = plain.isSparse;
        this.centre = centre;
        centreSquares = squares(centre);
    }

    double[] centre() {
        return centre;
    }

    boolean hasCentre() {
        return centre.length > 0;
    }

    /// Returns the mean of a sample if the vectors lie much nearer to the mean than to the origin,
    /// or else an empty array.
    double[] findCentre(List<FloatVector> sample) {
        var mean = new double[sample.getFirst().dimensions()];
        double meanSquares = 0;
        for (var vector : sample) {
            var elements = elements(vector);
            prepare(elements);
            meanSquares += squares(elements) / sample.size();
            Arrays.setAll(mean, i -> mean[i] + elements[i] / sample.size());
        }
        double variance = meanSquares - squares(mean);
        return squares(mean) > 2 * variance ? mean : new double[0];
    }

    @Override
    public void tokens(Object value, Consumer<byte[]> to) {
        if (value instanceof SparseVector sparse) {
            SparseCodes.checkIndexable(sparse);
        }
        to.accept(token(value));
    }

    /// Returns the key of an entry up to the end of the token, with zeros for the index's prefix.
    byte[] key(Object value) {
        return TokenBytes.concat(new byte[TOKEN], token(value));
    }

    /// Returns where the token ends in the key of an entry, and the row's key begins.
    int tokenEnd(byte[] key) {
        int words = Math.ceilDiv(dimensions(key), Long.SIZE);
        return isSparse
                ? SparseCodes.end(key, CODES)
                : CODES + (isRounded() ? VectorCodes.bytes(dimensions(key)) : words * Long.BYTES);
    }

    /// Returns a hash that two entries share only if their vectors are equal. The hash includes the
    /// row's key where the token alone does not prove that.
    long vectorId(byte[] key) {
        boolean isAmbiguous =
                isRounded()
                        && (metric == Metric.L1
                                || dimensions(key) < MIXED_DIMENSIONS_MIN
                                || !isModerate(VectorCodes.norm(key, CODES)));
        int end = isAmbiguous ? key.length : tokenEnd(key);
        return StringHelper.murmurhash3_x64_128(key, TOKEN, end - TOKEN, 0)[0];
    }

    boolean isTokenOf(byte[] key, Object value) {
        var token = token(value);
        return Arrays.equals(key, TOKEN, tokenEnd(key), token, 0, token.length);
    }

    static boolean isCentred(byte[] key) {
        return key[TOKEN] == CENTRED;
    }

    boolean isRounded() {
        return !isSparse && metric != Metric.HAMMING && metric != Metric.JACCARD;
    }

    private byte[] token(Object value) {
        if (value instanceof BitString bits) {
            return token(bits.length(), words(bits));
        }
        if (value instanceof SparseVector sparse) {
            return token(sparse.dimensions(), SparseCodes.encode(sparse));
        }
        var elements = elements(value);
        double norm = prepare(elements);
        subtractCentre(elements);
        return token(elements.length, VectorCodes.encode(elements, norm, metric == Metric.L1));
    }

    private void subtractCentre(double[] elements) {
        if (elements.length == centre.length) {
            Arrays.setAll(elements, i -> elements[i] - centre[i]);
        }
    }

    private static double squares(double[] elements) {
        double squares = 0;
        for (double element : elements) {
            squares += element * element;
        }
        return squares;
    }

    private byte[] token(int dimensions, byte[] codes) {
        return ByteBuffer.allocate(HEADER_BYTES + codes.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(hasCentre() ? CENTRED : PLAIN)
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
        double norm = Math.sqrt(squares(elements));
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
            case L2, COSINE -> squaredDistance(a, b);
            case INNER_PRODUCT ->
                    hasCentre()
                            ? squaredDistance(a, b) - excessSquares(a) - excessSquares(b)
                            : -VectorCodes.product(a, CODES, b, CODES, dimensions);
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

    /// Returns whether two entries differ by no more than their rounding errors.
    boolean areAlike(byte[] a, byte[] b) {
        if (!isRounded() || dimensions(a) != dimensions(b)) {
            return false;
        }
        double error = VectorCodes.error(a, CODES);
        return metric == Metric.L1
                ? distance(a, b) <= error
                : squaredDistance(a, b)
                        <= error * error + FLOAT_ERROR * VectorCodes.squares(a, CODES);
    }

    private static double squaredDistance(byte[] a, byte[] b) {
        return VectorCodes.squares(a, CODES)
                + VectorCodes.squares(b, CODES)
                - 2 * VectorCodes.product(a, CODES, b, CODES, dimensions(a));
    }

    /// Returns by how much the squared norm of an entry's vector exceeds that of the centre.
    private double excessSquares(byte[] key) {
        return VectorCodes.norm(key, CODES) * VectorCodes.norm(key, CODES) - centreSquares;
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
    /// @param deviations the distance of the bound from the estimate, in standard deviations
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
                double distance = bitDistance(key, words, 0);
                set(distance, distance);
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
                setUndefined();
            } else {
                double distance = sparseDistance(key, codes, 0);
                double squares = norm * norm + queryNorm * queryNorm;
                double lower =
                        switch (metric) {
                            case L2 -> Math.sqrt(Math.max(0, distance - 1e-5 * squares));
                            case INNER_PRODUCT -> distance - 1e-5 * norm * queryNorm;
                            case COSINE -> Math.max(0, 1 + distance - 1e-5);
                            case L1, HAMMING, JACCARD -> distance * (1 - 1e-5);
                        };
                set(distance, lower);
            }
        }
    }

    /// The L1 distance, whose bounds follow from the triangle inequality.
    private final class OfL1 extends DistanceEstimator {

        private final double[] query;

        OfL1(double[] query) {
            subtractCentre(query);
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
            set(sum, Math.max(0, sum * (1 - 1e-4) - VectorCodes.error(key, CODES)));
        }
    }

    /// The distances that follow from the inner product. After the rotation, the rounding errors
    /// have no preferred direction, so their product with any vector is about normally distributed.
    private final class OfProducts extends DistanceEstimator {

        private final int dimensions;
        private final boolean isKnown;
        private final double querySquares;

        /// The greatest likely cosine between the rounding errors and another vector.
        private final double margin;

        /// A cosine that is almost never exceeded, so that a row is found by its own vector.
        private final double safeMargin;

        /// The factor that brings the query of an inner product to the length of the centre.
        private final double scale;

        /// The rounded query, and its rounded rounding errors. Their sum has about eight bits.
        private final byte[] coarse;

        private final byte[] fine;
        private final double roundedSquares;

        OfProducts(double[] query, double deviations) {
            dimensions = query.length;
            double norm = prepare(query);
            boolean isScaled = metric == Metric.INNER_PRODUCT && hasCentre();
            isKnown = hasDistances((float) norm) && (norm > 0 || !isScaled);
            scale = isScaled && isKnown ? Math.sqrt(centreSquares) / norm : 1;
            Arrays.setAll(query, i -> query[i] * scale);
            subtractCentre(query);
            querySquares = squares(query);
            // With few dimensions the distances differ much, so a wider bound costs few rows.
            margin = Math.min(1, deviations / Math.sqrt(dimensions) + 3.0 / dimensions);
            safeMargin = Math.min(1, 5 / Math.sqrt(dimensions));
            coarse = VectorCodes.encode(query, norm, false);
            fine = VectorCodes.encode(query, norm, false);
            roundedSquares =
                    VectorCodes.squares(coarse, 0)
                            + VectorCodes.squares(fine, 0)
                            + 2 * VectorCodes.product(coarse, 0, fine, 0, dimensions);
        }

        @Override
        public void estimate(byte[] key) {
            double norm = VectorCodes.norm(key, CODES);
            if (dimensions(key) != dimensions || !isModerate(norm) || !isKnown) {
                setUnknown();
                return;
            }
            if (norm == 0 && metric == Metric.COSINE) {
                setUndefined();
                return;
            }
            double product =
                    VectorCodes.product(key, CODES, coarse, 0, dimensions)
                            + VectorCodes.product(key, CODES, fine, 0, dimensions);
            double squares = VectorCodes.squares(key, CODES);
            double rowError = VectorCodes.error(key, CODES);
            double queryError = VectorCodes.error(fine, 0);
            if (metric == Metric.INNER_PRODUCT && !hasCentre()) {
                double error = (margin * rowError + FLOAT_ERROR * norm) * Math.sqrt(querySquares);
                set(-product, -product - error - margin * queryError * norm);
                return;
            }
            // The query's errors meet either the difference of the two vectors or the row's vector,
            // and the shorter one gives the narrower bound.
            boolean isNear = querySquares < 4 * squares;
            double errors = rowError * rowError + (isNear ? queryError * queryError : 0);
            double estimate =
                    squares + (isNear ? roundedSquares : querySquares) - 2 * product - errors;
            double slack =
                    2 * safeMargin * queryError * (isNear ? rowError : Math.sqrt(squares))
                            + FLOAT_ERROR * (squares + querySquares);
            // For the distance d, the estimate is at most d² + 2 · spread · d + slack.
            double spread = margin * Math.sqrt(errors);
            setEuclidean(
                    key,
                    estimate,
                    Math.sqrt(spread * spread + Math.max(0, estimate - slack)) - spread);
        }

        /// @param estimate of the squared Euclidean distance
        /// @param least the lower bound of the Euclidean distance
        private void setEuclidean(byte[] key, double estimate, double least) {
            switch (metric) {
                case L2 -> set(estimate, least);
                case COSINE -> set(estimate, Math.max(0, least * least / 2 - FLOAT_ERROR));
                case INNER_PRODUCT -> {
                    double excess = excessSquares(key);
                    double squares = (excess + 2 * centreSquares) * (1 + FLOAT_ERROR);
                    set(estimate - excess, (least * least - squares) / 2 / scale);
                }
                case L1, HAMMING, JACCARD -> throw new AssertionError(metric);
            }
        }
    }
}
