package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.FloatVector;
import java.util.Objects;
import java.util.function.ToDoubleBiFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.lucene.util.VectorUtil;
import org.jspecify.annotations.Nullable;

/// The distance functions of the extension `vector`. As in pgvector, they sum in single precision,
/// so the last digits depend on the processor, and a sum may overflow to infinity.
public final class VectorDistances {

    private VectorDistances() {}

    /// Lucene's kernels, which are loaded by the first distance.
    private static final class Kernels {

        /// Held so that the level stays. Lucene warns that the JDK's incubating vector module is
        /// absent.
        private static final Logger LOG =
                Logger.getLogger("org.apache.lucene.internal.vectorization");

        static {
            LOG.setLevel(Level.SEVERE);
            // Lucene asserts that a sum is finite, which here is up to the user.
            Kernels.class
                    .getClassLoader()
                    .setClassAssertionStatus("org.apache.lucene.util.VectorUtil", false);
        }

        static double dot(float[] a, float[] b) {
            return VectorUtil.dotProduct(a, b);
        }

        static int differentBits(byte[] a, byte[] b) {
            return VectorUtil.xorBitCount(a, b);
        }

        static double squaredL2(float[] a, float[] b) {
            return VectorUtil.squareDistance(a, b);
        }
    }

    static void register(Builtins builtins) {
        for (var prefix : new String[] {"", "halfvec_"}) {
            add(builtins, prefix + "l2_distance", (a, b) -> Math.sqrt(Kernels.squaredL2(a, b)));
            add(builtins, prefix + "inner_product", Kernels::dot);
            add(builtins, prefix + "cosine_distance", VectorDistances::cosine);
            add(builtins, prefix + "l1_distance", VectorDistances::l1);
        }
        for (var prefix : new String[] {"vector_", "halfvec_"}) {
            add(builtins, prefix + "l2_squared_distance", Kernels::squaredL2);
            add(builtins, prefix + "negative_inner_product", (a, b) -> -Kernels.dot(a, b));
            add(
                    builtins,
                    prefix + "spherical_distance",
                    (a, b) -> Math.acos(Math.clamp(Kernels.dot(a, b), -1, 1)) / Math.PI);
        }
        builtins.two("hamming_distance", (_, a, b) -> hamming(bits(a), bits(b)))
                .two("jaccard_distance", (_, a, b) -> jaccard(bits(a), bits(b)));
    }

    private static void add(
            Builtins builtins, String source, ToDoubleBiFunction<float[], float[]> distance) {
        builtins.two(
                source,
                (_, a, b) -> {
                    var left = FloatVectorFunctions.vector(a);
                    return distance.applyAsDouble(
                            left.elements(), FloatVectorFunctions.matching(left, b));
                });
    }

    /// Returns NaN if a vector is zero.
    private static double cosine(float[] a, float[] b) {
        double similarity = Kernels.dot(a, b) / Math.sqrt(Kernels.dot(a, a) * Kernels.dot(b, b));
        return 1 - Math.clamp(similarity, -1, 1);
    }

    private static double l1(float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += Math.abs(a[i] - b[i]);
        }
        return sum;
    }

    private static BitString bits(@Nullable Object value) {
        return (BitString) Objects.requireNonNull(value);
    }

    /// Returns the number of bits that differ.
    private static double hamming(BitString a, BitString b) {
        if (a.length() != b.length()) {
            throw FloatVector.invalid("different bit lengths " + a.length() + " and " + b.length());
        }
        return Kernels.differentBits(a.bytes(), b.bytes());
    }

    /// Returns the share of the bits that differ among those that are set in either string.
    private static double jaccard(BitString a, BitString b) {
        double different = hamming(a, b);
        long common = 0;
        for (int i = 0; i < a.bytes().length; i++) {
            common += Integer.bitCount(a.bytes()[i] & b.bytes()[i] & 0xFF);
        }
        return common == 0 ? 1 : 1 - common / (common + different);
    }
}
