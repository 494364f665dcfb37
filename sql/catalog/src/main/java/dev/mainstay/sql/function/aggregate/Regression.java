package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.float8;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.number.FloatFunctions;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The state of the linear regression aggregates over pairs (y, x): `regr_*`, `covar_*` and `corr`.
final class Regression implements Aggregate.State {

    private final Function<Regression, @Nullable Object> result;
    private double count;
    private double sumX;
    private double sumY;
    private double squaresX;
    private double squaresY;
    private double products;

    private Regression(Function<Regression, @Nullable Object> result) {
        this.result = result;
    }

    static void register(Builtins builtins) {
        add(builtins, 2819, "regr_sxx", r -> r.squaresX);
        add(builtins, 2820, "regr_syy", r -> r.squaresY);
        add(builtins, 2821, "regr_sxy", r -> r.products);
        add(builtins, 2822, "regr_avgx", r -> r.sumX / r.count);
        add(builtins, 2823, "regr_avgy", r -> r.sumY / r.count);
        add(builtins, 2824, "regr_r2", Regression::determination);
        add(
                builtins,
                2825,
                "regr_slope",
                r -> r.squaresX == 0 ? null : (Object) (r.products / r.squaresX));
        add(builtins, 2826, "regr_intercept", Regression::intercept);
        add(builtins, 2827, "covar_pop", r -> r.products / r.count);
        add(
                builtins,
                2828,
                "covar_samp",
                r -> r.count < 2 ? null : (Object) (r.products / (r.count - 1)));
        add(builtins, 2829, "corr", Regression::correlation);
        builtins.many("float8_regr_accum", (_, arguments) -> accumulated(arguments))
                .two("float8_regr_combine", (_, a, b) -> combined(a, b));
    }

    private static void add(
            Builtins builtins,
            int oid,
            String name,
            Function<Regression, @Nullable Object> result) {
        builtins.aggregate(oid, _ -> new Regression(result))
                .one("float8_" + name, (_, state) -> of(state, result).result());
    }

    /// Reads the array in which a user's aggregate keeps the state.
    private static Regression of(
            @Nullable Object state, Function<Regression, @Nullable Object> result) {
        var numbers = TransitionFunctions.floats(state, 6);
        var r = new Regression(result);
        r.count = numbers[0];
        r.sumX = numbers[1];
        r.squaresX = numbers[2];
        r.sumY = numbers[3];
        r.squaresY = numbers[4];
        r.products = numbers[5];
        return r;
    }

    private static Object accumulated(@Nullable Object[] arguments) {
        var r = of(arguments[0], _ -> null);
        r.add(new @Nullable Object[] {arguments[1], arguments[2]});
        return TransitionFunctions.stateOf(
                r.count, r.sumX, r.squaresX, r.sumY, r.squaresY, r.products);
    }

    private static @Nullable Object combined(@Nullable Object first, @Nullable Object second) {
        var a = TransitionFunctions.floats(first, 6);
        var b = TransitionFunctions.floats(second, 6);
        if (a[0] == 0 || b[0] == 0) {
            return a[0] == 0 ? second : first;
        }
        return TransitionFunctions.stateOf(
                a[0] + b[0],
                FloatFunctions.add(a[1], b[1]),
                a[2] + b[2] + TransitionFunctions.correction(a, b, 1, 1),
                FloatFunctions.add(a[3], b[3]),
                a[4] + b[4] + TransitionFunctions.correction(a, b, 3, 3),
                a[5] + b[5] + TransitionFunctions.correction(a, b, 1, 3));
    }

    private @Nullable Object determination() {
        if (squaresX == 0) {
            return null;
        }
        return squaresY == 0 ? 1.0 : products * products / (squaresX * squaresY);
    }

    private @Nullable Object intercept() {
        return squaresX == 0 ? null : (Object) ((sumY - sumX * products / squaresX) / count);
    }

    private @Nullable Object correlation() {
        return squaresX == 0 || squaresY == 0
                ? null
                : (Object) (products / Math.sqrt(squaresX * squaresY));
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        double y = float8(arguments[0]);
        double x = float8(arguments[1]);
        double beforeX = sumX;
        double beforeY = sumY;
        count++;
        sumX += x;
        sumY += y;
        if (count == 1) {
            squaresX = Double.isFinite(x) ? 0 : Double.NaN;
            squaresY = Double.isFinite(y) ? 0 : Double.NaN;
            products = squaresX + squaresY;
            return;
        }
        double differenceX = x * count - sumX;
        double differenceY = y * count - sumY;
        double scale = 1 / (count * (count - 1));
        squaresX += differenceX * differenceX * scale;
        squaresY += differenceY * differenceY * scale;
        products += differenceX * differenceY * scale;
        if (Double.isInfinite(sumX) || Double.isInfinite(squaresX)) {
            FloatFunctions.checkOverflow(beforeX, x);
            squaresX = Double.NaN;
        }
        if (Double.isInfinite(sumY) || Double.isInfinite(squaresY)) {
            FloatFunctions.checkOverflow(beforeY, y);
            squaresY = Double.NaN;
        }
        if (Double.isInfinite(products)) {
            FloatFunctions.checkOverflow(beforeX + beforeY, x + y);
            products = Double.NaN;
        }
    }

    @Override
    public @Nullable Object result() {
        return count == 0 ? null : result.apply(this);
    }
}
