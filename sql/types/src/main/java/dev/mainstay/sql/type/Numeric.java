package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ValueErrors;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// A numeric value: a decimal of arbitrary precision with a display scale, or NaN, or an infinity.
///
/// Equality ignores the scale, so `1.0` equals `1.00`. NaN equals itself and sorts last. A number
/// whose unscaled value fits a `long` needs no `BigInteger`.
public final class Numeric implements Comparable<Numeric> {

    public static final int MAX_SCALE = 16_383;

    private static final int MAX_INTEGER_DIGITS = 131_072;

    /// The `scale` of NaN and the infinities. `small` then gives their sort order.
    private static final int SPECIAL = -1;

    public static final Numeric NEGATIVE_INFINITY = new Numeric(-1, null, SPECIAL);
    public static final Numeric INFINITY = new Numeric(1, null, SPECIAL);
    public static final Numeric NAN = new Numeric(2, null, SPECIAL);
    public static final Numeric ZERO = new Numeric(0, null, 0);
    public static final Numeric ONE = new Numeric(1, null, 0);

    private final long small;

    /// The unscaled value if it does not fit `small`.
    private final @Nullable BigInteger big;

    private final int scale;

    private Numeric(long small, @Nullable BigInteger big, int scale) {
        this.small = small;
        this.big = big;
        this.scale = scale;
    }

    public static Numeric of(long value) {
        return new Numeric(value, null, 0);
    }

    /// Returns `unscaled / 10^scale`, with that display scale.
    public static Numeric of(long unscaled, int scale) {
        assert scale >= 0 && scale <= MAX_SCALE : scale;
        return new Numeric(unscaled, null, scale);
    }

    public static Numeric of(BigInteger unscaled, int scale) {
        if (unscaled.bitLength() < 64 && scale >= 0 && scale <= MAX_SCALE) {
            return new Numeric(unscaled.longValue(), null, scale);
        }
        return of(new BigDecimal(unscaled, scale));
    }

    /// Converts `value` and keeps its scale.
    public static Numeric of(BigDecimal value) {
        if (value.scale() > MAX_SCALE
                || (long) value.precision() - value.scale() > MAX_INTEGER_DIGITS) {
            throw ValueErrors.numericOverflow();
        }
        Interrupts.check();
        var exact = value.scale() < 0 ? value.setScale(0) : value;
        var unscaled = exact.unscaledValue();
        return unscaled.bitLength() < 64
                ? new Numeric(unscaled.longValue(), null, exact.scale())
                : new Numeric(0, unscaled, exact.scale());
    }

    public boolean isNaN() {
        return scale == SPECIAL && small == 2;
    }

    public boolean isInfinite() {
        return scale == SPECIAL && small != 2;
    }

    public boolean isFinite() {
        return scale != SPECIAL;
    }

    /// Digits behind the point; 0 for special values.
    public int scale() {
        return Math.max(scale, 0);
    }

    /// -1, 0 or 1; 1 for NaN.
    public int signum() {
        return big == null ? Long.signum(small) : big.signum();
    }

    /// The digits as an integer, without their point.
    public BigInteger unscaled() {
        return big == null ? BigInteger.valueOf(small) : big;
    }

    /// Converts this number, which must be finite.
    public BigDecimal toBigDecimal() {
        assert isFinite();
        return big == null ? BigDecimal.valueOf(small, scale) : new BigDecimal(big, scale);
    }

    /// Returns true if the number is finite and its unscaled value fits [#smallValue].
    public boolean isSmall() {
        return scale >= 0 && big == null;
    }

    /// Returns true if the number [#isSmall] and has scale 0.
    public boolean isSmallInteger() {
        return scale == 0 && big == null;
    }

    public long smallValue() {
        return small;
    }

    public Numeric add(Numeric other) {
        if (scale == other.scale && scale >= 0 && big == null && other.big == null) {
            long sum = small + other.small;
            if (((small ^ sum) & (other.small ^ sum)) >= 0) {
                return new Numeric(sum, null, scale);
            }
        }
        if (scale < 0 || other.scale < 0) {
            return addSpecial(other);
        }
        int to = Math.max(scale, other.scale);
        return fitsAt(to) && other.fitsAt(to)
                ? new Numeric(smallAt(to), null, to).add(new Numeric(other.smallAt(to), null, to))
                : of(toBigDecimal().add(other.toBigDecimal()));
    }

    private Numeric addSpecial(Numeric other) {
        if (isNaN() || other.isNaN() || (scale < 0 && other.scale < 0 && small != other.small)) {
            return NAN;
        }
        return scale < 0 ? this : other;
    }

    /// Returns true if the unscaled value at scale `to` is within half the range of a `long`.
    private boolean fitsAt(int to) {
        int power = to - scale;
        if (big != null || power >= PowersOfTen.COUNT) {
            return false;
        }
        long limit = Long.MAX_VALUE / 2 / PowersOfTen.POWERS[power];
        return small < limit && small > -limit;
    }

    private long smallAt(int to) {
        return small * PowersOfTen.POWERS[to - scale];
    }

    public Numeric subtract(Numeric other) {
        return add(other.negate());
    }

    public Numeric negate() {
        if (scale < 0) {
            return isNaN() ? this : small > 0 ? NEGATIVE_INFINITY : INFINITY;
        }
        return big == null && small != Long.MIN_VALUE
                ? new Numeric(-small, null, scale)
                : of(unscaled().negate(), scale);
    }

    public Numeric abs() {
        return signum() < 0 ? negate() : this;
    }

    public Numeric multiply(Numeric other) {
        if (scale < 0 || other.scale < 0) {
            return multiplySpecial(other);
        }
        int to = scale + other.scale;
        if (big == null && other.big == null && to <= MAX_SCALE) {
            long product = small * other.small;
            if (Math.multiplyHigh(small, other.small) == product >> 63) {
                return new Numeric(product, null, to);
            }
        }
        var product = toBigDecimal().multiply(other.toBigDecimal());
        return of(to > MAX_SCALE ? product.setScale(MAX_SCALE, RoundingMode.HALF_UP) : product);
    }

    private Numeric multiplySpecial(Numeric other) {
        if (isNaN() || other.isNaN() || signum() == 0 || other.signum() == 0) {
            return NAN;
        }
        return signum() == other.signum() ? INFINITY : NEGATIVE_INFINITY;
    }

    /// Divides, with the result scale that PostgreSQL chooses.
    public Numeric divide(Numeric other) {
        return scale < 0 || other.scale < 0
                ? divideSpecial(other)
                : divide(other, NumericScale.ofQuotient(this, other));
    }

    /// Divides finite numbers, and rounds to scale `to`.
    public Numeric divide(Numeric other, int to) {
        checkDivisor(other);
        int power = to + other.scale - scale;
        if (power >= 0 && power < PowersOfTen.COUNT && big == null && other.big == null) {
            long factor = PowersOfTen.POWERS[power];
            long dividend = small * factor;
            if (Math.multiplyHigh(small, factor) == dividend >> 63 && small != Long.MIN_VALUE) {
                return new Numeric(divideRounded(dividend, other.small), null, to);
            }
        }
        return of(toBigDecimal().divide(other.toBigDecimal(), to, RoundingMode.HALF_UP));
    }

    private static long divideRounded(long dividend, long divisor) {
        long quotient = dividend / divisor;
        long rest = Math.abs(dividend % divisor);
        // Not rest * 2, which may overflow.
        boolean isUp = rest != 0 && rest >= Math.abs(divisor) - rest;
        return isUp ? quotient + ((dividend ^ divisor) < 0 ? -1 : 1) : quotient;
    }

    private Numeric divideSpecial(Numeric other) {
        if (isNaN() || other.isNaN()) {
            return NAN;
        }
        if (isFinite()) {
            return ZERO;
        }
        if (other.isInfinite()) {
            return NAN;
        }
        checkDivisor(other);
        return signum() == other.signum() ? INFINITY : NEGATIVE_INFINITY;
    }

    private static void checkDivisor(Numeric divisor) {
        if (divisor.signum() == 0) {
            throw ValueErrors.divisionByZero();
        }
    }

    /// Divides, and truncates the quotient to an integer.
    public Numeric divideWhole(Numeric other) {
        if (scale < 0 || other.scale < 0) {
            return divideSpecial(other);
        }
        checkDivisor(other);
        return of(toBigDecimal().divide(other.toBigDecimal(), 0, RoundingMode.DOWN));
    }

    /// Returns the remainder of [#divideWhole], which has the sign of this number.
    public Numeric remainder(Numeric other) {
        if (isNaN() || other.isNaN()) {
            return NAN;
        }
        checkDivisor(other);
        if (scale < 0) {
            return NAN;
        }
        if (other.scale < 0) {
            return this;
        }
        int to = Math.max(scale, other.scale);
        if (fitsAt(to) && other.fitsAt(to)) {
            return new Numeric(smallAt(to) % other.smallAt(to), null, to);
        }
        // `BigDecimal.remainder` strips zeros one at a time, which takes quadratic time.
        var dividend = toBigDecimal().setScale(to).unscaledValue();
        return of(dividend.remainder(other.toBigDecimal().setScale(to).unscaledValue()), to);
    }

    /// Rounds to scale `to`. A negative scale rounds to the left of the point.
    public Numeric round(int to) {
        return toScale(to, RoundingMode.HALF_UP);
    }

    public Numeric truncate(int to) {
        return toScale(to, RoundingMode.DOWN);
    }

    public Numeric toScale(int to, RoundingMode mode) {
        if (scale < 0 || scale == to) {
            return this;
        }
        if (to > scale && fitsAt(to)) {
            return new Numeric(smallAt(to), null, to);
        }
        var rounded = toBigDecimal().setScale(to, mode);
        return of(to < 0 ? rounded.setScale(0) : rounded);
    }

    /// Removes trailing zeros after the point.
    public Numeric trim() {
        if (scale <= 0) {
            return this;
        }
        if (big == null) {
            long digits = small;
            int to = scale;
            while (to > 0 && digits % 10 == 0) {
                digits /= 10;
                to--;
            }
            return new Numeric(digits, null, to);
        }
        var stripped = toBigDecimal().stripTrailingZeros();
        return of(stripped.scale() < 0 ? stripped.setScale(0) : stripped);
    }

    @Override
    public int compareTo(Numeric other) {
        if (scale == other.scale && big == null && other.big == null) {
            return Long.compare(small, other.small);
        }
        if (scale < 0 || other.scale < 0) {
            // Finite numbers lie between the infinities, which are -1 and 1.
            return Long.compare(scale < 0 ? small : 0, other.scale < 0 ? other.small : 0);
        }
        int to = Math.max(scale, other.scale);
        return fitsAt(to) && other.fitsAt(to)
                ? Long.compare(smallAt(to), other.smallAt(to))
                : toBigDecimal().compareTo(other.toBigDecimal());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Numeric n && compareTo(n) == 0;
    }

    @Override
    public int hashCode() {
        if (scale > 0) {
            var trimmed = trim();
            return trimmed.unscaled().hashCode() * 31 + trimmed.scale;
        }
        return unscaled().hashCode() * 31 + scale;
    }

    /// As PostgreSQL prints it: never with an exponent.
    @Override
    public String toString() {
        if (scale < 0) {
            return isNaN() ? "NaN" : small > 0 ? "Infinity" : "-Infinity";
        }
        if (big != null || small == Long.MIN_VALUE) {
            return toBigDecimal().toPlainString();
        }
        return scale == 0 ? Long.toString(small) : withPoint();
    }

    private String withPoint() {
        var digits = Long.toString(Math.abs(small));
        int zeros = Math.max(scale + 1 - digits.length(), 0);
        var text = new StringBuilder(digits.length() + zeros + 2);
        text.append(small < 0 ? "-" : "").repeat('0', zeros).append(digits);
        return text.insert(text.length() - scale, '.').toString();
    }
}
