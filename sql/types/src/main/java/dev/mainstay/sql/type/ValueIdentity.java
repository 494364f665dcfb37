package dev.mainstay.sql.type;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Whether one value can stand in for another. Being equal is not enough: 1.0 and 1.00 are equal,
/// and print differently.
public final class ValueIdentity {

    private ValueIdentity() {}

    public static boolean isSame(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Json a && other instanceof Json b) {
            var binary = a.binary();
            var otherBinary = b.binary();
            if (binary != null && otherBinary != null) {
                return binary.isSame(otherBinary);
            }
        }
        return Objects.equals(one, other) && hasSameDigits(one, other);
    }

    /// Compares the numeric scales within two values that are known to be equal.
    private static boolean hasSameDigits(@Nullable Object one, @Nullable Object other) {
        return switch (one) {
            case Numeric a when other instanceof Numeric b -> a.scale() == b.scale();
            case Json.Numeral a when other instanceof Json.Numeral b ->
                    hasSameDigits(a.value(), b.value());
            case Json.Array a when other instanceof Json.Array b ->
                    haveSameDigits(a.elements(), b.elements());
            case Json.Members a when other instanceof Json.Members b ->
                    haveSameDigits(a.values(), b.values());
            case PgArray a when other instanceof PgArray b ->
                    haveSameDigits(a.elements(), b.elements());
            case PgRecord a when other instanceof PgRecord b ->
                    haveSameDigits(a.fields(), b.fields());
            case PgRange a when other instanceof PgRange b ->
                    hasSameDigits(a.lower().value(), b.lower().value())
                            && hasSameDigits(a.upper().value(), b.upper().value());
            case PgMultirange a when other instanceof PgMultirange b ->
                    haveSameDigits(a.ranges().toArray(), b.ranges().toArray());
            case null, default -> true;
        };
    }

    private static boolean haveSameDigits(@Nullable Object[] some, @Nullable Object[] others) {
        for (int i = 0; i < some.length; i++) {
            if (!hasSameDigits(some[i], others[i])) {
                return false;
            }
        }
        return true;
    }
}
