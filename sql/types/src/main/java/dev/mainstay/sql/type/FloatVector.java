package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A value of the extension types `vector` and `halfvec`. Its elements are finite, and those of a
/// `halfvec` are exact in half precision. The array must not be modified.
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the elements
public record FloatVector(Precision precision, float[] elements)
        implements Comparable<FloatVector> {

    public static final int DIMENSIONS_MAX = 16_000;

    /// The two types, and the rules for their values.
    public enum Precision {
        SINGLE("vector", Oids.VECTOR),
        HALF("halfvec", Oids.HALFVEC);

        private final String typeName;
        private final int oid;

        Precision(String typeName, int oid) {
            this.typeName = typeName;
            this.oid = oid;
        }

        public String typeName() {
            return typeName;
        }

        public int oid() {
            return oid;
        }

        /// Returns the nearest number of this precision, which may be infinite.
        public float round(float number) {
            return this == HALF ? Float.float16ToFloat(Float.floatToFloat16(number)) : number;
        }

        /// Rounds the elements in place, and returns their vector. Throws if they do not fit the
        /// type or the type modifier.
        public FloatVector of(float[] elements, int typmod) {
            checkDimensions(elements.length, typmod);
            for (int i = 0; i < elements.length; i++) {
                elements[i] = element(elements[i]);
            }
            return new FloatVector(this, elements);
        }

        float element(float number) {
            float rounded = round(finite(number, typeName));
            if (Float.isInfinite(rounded)) {
                throw outOfRange(FloatText.write(number, 1), typeName);
            }
            return rounded;
        }

        /// @param typmod the required number of dimensions, or -1
        public void checkDimensions(long dimensions, int typmod) {
            FloatVector.checkDimensions(typeName, DIMENSIONS_MAX, dimensions, typmod);
        }

        /// Returns the type modifier of `vector(dimensions)`.
        public int typmod(int dimensions) {
            return FloatVector.typmod(typeName, DIMENSIONS_MAX, dimensions);
        }
    }

    static float finite(float number, String typeName) {
        if (!Float.isFinite(number)) {
            throw invalid(
                    (Float.isNaN(number) ? "NaN" : "infinite value")
                            + " not allowed in "
                            + typeName);
        }
        return number;
    }

    static SqlException outOfRange(String number, String typeName) {
        return SqlErrors.numberOutOfRange(
                "\"%s\" is out of range for type %s".formatted(number, typeName));
    }

    static void checkDimensions(String typeName, int most, long dimensions, int typmod) {
        if (dimensions < 1) {
            throw invalid(typeName + " must have at least 1 dimension");
        }
        if (dimensions > most) {
            throw SqlErrors.limitExceeded(
                    typeName + " cannot have more than " + most + " dimensions");
        }
        if (typmod != -1 && typmod != dimensions) {
            throw invalid("expected " + typmod + " dimensions, not " + dimensions);
        }
    }

    static int typmod(String typeName, int most, int dimensions) {
        if (dimensions < 1 || dimensions > most) {
            throw SqlErrors.invalidParameter(
                    "dimensions for type "
                            + typeName
                            + (dimensions < 1 ? " must be at least 1" : " cannot exceed " + most));
        }
        return dimensions;
    }

    /// Returns the error 22000, which pgvector gives for most values that it refuses.
    public static SqlException invalid(String message) {
        return new SqlException(SqlState.DATA_EXCEPTION, message);
    }

    public int dimensions() {
        return elements.length;
    }

    /// Compares element by element, and then by length. −0 equals 0.
    @Override
    public int compareTo(FloatVector other) {
        for (int i = 0; i < Math.min(elements.length, other.elements.length); i++) {
            if (elements[i] != other.elements[i]) {
                return elements[i] < other.elements[i] ? -1 : 1;
            }
        }
        return Integer.compare(elements.length, other.elements.length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FloatVector vector
                && precision == vector.precision
                && Arrays.equals(elements, vector.elements);
    }

    /// Returns the same hash for all vectors that [#compareTo] finds equal.
    @Override
    public int hashCode() {
        int hash = 0;
        for (float element : elements) {
            hash = 31 * hash + Integer.rotateLeft(Float.hashCode(element + 0.0f), 16);
        }
        return hash;
    }
}
