package dev.mainstay.sql.row;

import dev.mainstay.sql.type.Numeric;
import java.math.BigDecimal;

/// Encodes numerics as sortable bytes: a class (0 −∞, 1 negative, 2 zero, 3 positive, 4 ∞, 5 NaN),
/// then the exponent and the digits, two a byte. For negative numbers exponent and digits are
/// inverted. Trailing zeros are dropped.
final class NumericKeys {

    private NumericKeys() {}

    static void write(KeyBuilder sink, Numeric numeric) {
        if (numeric.isNaN()) {
            sink.int1(5);
        } else if (numeric.isInfinite()) {
            sink.int1(numeric.signum() < 0 ? 0 : 4);
        } else if (numeric.signum() == 0) {
            sink.int1(2);
        } else {
            finite(sink, numeric.toBigDecimal());
        }
    }

    private static void finite(KeyBuilder sink, BigDecimal value) {
        boolean isNegative = value.signum() < 0;
        sink.int1(isNegative ? 1 : 3);
        int begin = sink.length();
        var digits = value.unscaledValue().abs().toString();
        int count = digits.length();
        // The number is 0.d₁d₂… × 10^exponent.
        sink.int4((count - value.scale()) ^ Integer.MIN_VALUE);
        while (count > 1 && digits.charAt(count - 1) == '0') {
            count--;
        }
        for (int i = 0; i < count; i += 2) {
            int tens = digits.charAt(i) - '0';
            int ones = i + 1 < count ? digits.charAt(i + 1) - '0' : 0;
            sink.int1(tens * 10 + ones + 1);
        }
        sink.int1(0);
        if (isNegative) {
            sink.complement(begin);
        }
    }
}
