package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.type.Numeric;
import java.math.BigDecimal;

/// An exact sum of finite numerics, which may exceed the range of a numeric. It allocates nothing
/// while the digits fit a `long`.
final class ExactSum {

    /// The greatest scale of all inputs, which is the scale of the sum.
    private int scale;

    /// The unscaled part of the sum that fits a `long`. The whole sum is `small / 10^scale + rest`.
    private long small;

    private BigDecimal rest = BigDecimal.ZERO;

    int scale() {
        return scale;
    }

    void add(Numeric summand) {
        var value = summand.scale() < scale ? summand.round(scale) : summand;
        if (value.isSmall() && value.scale() == scale) {
            long sum = small + value.smallValue();
            if (((small ^ sum) & (value.smallValue() ^ sum)) >= 0) {
                small = sum;
                return;
            }
        }
        add(value.toBigDecimal());
    }

    void add(BigDecimal value) {
        rest = value().add(value);
        small = 0;
        scale = Math.max(scale, value.scale());
    }

    void subtract(Numeric value) {
        add(value.negate());
    }

    BigDecimal value() {
        return rest.add(BigDecimal.valueOf(small, scale));
    }
}
