package dev.mainstay.sql.execute.store;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// An equality operator with a matching hash function, even if its two sides have different types.
/// Values are never null.
public interface HashableEquality {

    boolean isEqual(Object a, Object b);

    int hash(Object value);

    /// @param operator the oid of a hashable `=`
    static HashableEquality of(int operator, IntFunction<PgType> typeOf) {
        var found = BuiltInOperators.get(operator);
        int left = found.left();
        int right = found.right();
        if (!CollatedOperators.isDeterministic(operator)) {
            return new OfType(CollatedOperators.collator(operator).applyTo(typeOf.apply(left)));
        }
        if (left == right) {
            return ofType(left, typeOf);
        }
        if (Oids.isInteger(left) && Oids.isInteger(right)) {
            return INTEGER;
        }
        if (isFloat(left) && isFloat(right)) {
            return FLOAT;
        }
        if (isPlain(left) && isPlain(right)) {
            return PLAIN;
        }
        throw SqlException.unsupported("hashing by operator " + found.name());
    }

    static HashableEquality[] of(List<Integer> operators, IntFunction<PgType> typeOf) {
        var found = new HashableEquality[operators.size()];
        for (int i = 0; i < found.length; i++) {
            found[i] = of(operators.get(i), typeOf);
        }
        return found;
    }

    /// Compares like IS NOT DISTINCT FROM: two NULLs are the same.
    static boolean areSame(HashableEquality equality, @Nullable Object a, @Nullable Object b) {
        if (a == null || b == null) {
            return a == null && b == null;
        }
        return equality.isEqual(a, b);
    }

    private static HashableEquality ofType(int type, IntFunction<PgType> typeOf) {
        if (type == Oids.BYTEA) {
            return BINARY;
        }
        if (isPlain(type)) {
            return PLAIN;
        }
        return switch (type) {
            case Oids.ANYARRAY, Oids.RECORD, Oids.ANYENUM -> STRUCTURE;
            case Oids.FLOAT4, Oids.FLOAT8 -> FLOAT;
            case Oids.ANYRANGE, Oids.ANYMULTIRANGE -> new RangeEquality();
            case Oids.TID -> new TidEquality();
            default -> new OfType(typeOf.apply(type));
        };
    }

    private static boolean isFloat(int type) {
        return type == Oids.FLOAT4 || type == Oids.FLOAT8;
    }

    /// Returns whether `equals` of the Java objects is the type's equality.
    private static boolean isPlain(int type) {
        return switch (type) {
            case Oids.BOOL,
                    Oids.BYTEA,
                    Oids.INTERNAL_CHAR,
                    Oids.NAME,
                    Oids.INT8,
                    Oids.INT2,
                    Oids.INT4,
                    Oids.TEXT,
                    Oids.OID,
                    Oids.XID,
                    Oids.CID,
                    Oids.VARCHAR,
                    Oids.DATE,
                    Oids.TIME,
                    Oids.TIMESTAMP,
                    Oids.TIMESTAMPTZ,
                    Oids.UUID ->
                    true;
            default -> false;
        };
    }

    HashableEquality PLAIN =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    return a.equals(b);
                }

                @Override
                public int hash(Object value) {
                    return value.hashCode();
                }
            };

    /// Values of `bytea`, and the keys of rows, which are plain arrays.
    HashableEquality BINARY =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    return Objects.deepEquals(a, b);
                }

                @Override
                public int hash(Object value) {
                    return value instanceof byte[] key ? Arrays.hashCode(key) : value.hashCode();
                }
            };

    HashableEquality INTEGER =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    return ((Number) a).longValue() == ((Number) b).longValue();
                }

                @Override
                public int hash(Object value) {
                    return Long.hashCode(((Number) value).longValue());
                }
            };

    HashableEquality FLOAT =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    double x = ((Number) a).doubleValue();
                    double y = ((Number) b).doubleValue();
                    return x == y || (Double.isNaN(x) && Double.isNaN(y));
                }

                @Override
                public int hash(Object value) {
                    // Minus zero equals zero, and the addition turns it into zero.
                    return Double.hashCode(((Number) value).doubleValue() + 0.0);
                }
            };

    /// Compares arrays, rows and enums by the types that the values carry.
    HashableEquality STRUCTURE =
            new HashableEquality() {
                @Override
                public boolean isEqual(Object a, Object b) {
                    if (a instanceof PgArray x && b instanceof PgArray y) {
                        return Arrays.equals(x.lengths(), y.lengths())
                                && Arrays.equals(x.lowerBounds(), y.lowerBounds())
                                && areEqual(x.elementType(), x.elements(), y.elements());
                    }
                    if (a instanceof PgRecord x && b instanceof PgRecord y) {
                        return areEqual(x.withoutDropped(), y.withoutDropped());
                    }
                    return a.equals(b);
                }

                @Override
                public int hash(Object value) {
                    return switch (value) {
                        case PgArray array -> {
                            int hash = 1;
                            for (var element : array.elements()) {
                                hash = 31 * hash + hashOf(array.elementType(), element);
                            }
                            yield hash;
                        }
                        case PgRecord whole -> {
                            var row = whole.withoutDropped();
                            int hash = 1;
                            for (int i = 0; i < row.fields().length; i++) {
                                hash = 31 * hash + hashOf(row.types().get(i), row.fields()[i]);
                            }
                            yield hash;
                        }
                        default -> value.hashCode();
                    };
                }
            };

    private static boolean areEqual(PgType type, @Nullable Object[] a, @Nullable Object[] b) {
        for (int i = 0; i < a.length; i++) {
            if (!type.codec().isEqual(a[i], b[i])) {
                return false;
            }
        }
        return true;
    }

    private static boolean areEqual(PgRecord a, PgRecord b) {
        if (a.fields().length != b.fields().length) {
            return false;
        }
        for (int i = 0; i < a.fields().length; i++) {
            if (!a.types().get(i).codec().isEqual(a.fields()[i], b.fields()[i])) {
                return false;
            }
        }
        return true;
    }

    private static int hashOf(PgType type, @Nullable Object value) {
        return value == null ? 0 : type.codec().hash(value);
    }

    /// Compares and hashes by the type's codec.
    record OfType(PgType type) implements HashableEquality {

        @Override
        public boolean isEqual(Object a, Object b) {
            return type.codec().compare(a, b) == 0;
        }

        @Override
        public int hash(Object value) {
            return type.codec().hash(value);
        }
    }
}
