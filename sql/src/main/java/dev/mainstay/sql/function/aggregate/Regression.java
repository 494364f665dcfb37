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
        add(builtins, 2819, r -> r.squaresX);
        add(builtins, 2820, r -> r.squaresY);
        add(builtins, 2821, r -> r.products);
        add(builtins, 2822, r -> r.sumX / r.count);
        add(builtins, 2823, r -> r.sumY / r.count);
        add(builtins, 2824, Regression::determination);
        add(builtins, 2825, r -> r.squaresX == 0 ? null : (Object) (r.products / r.squaresX));
        add(builtins, 2826, Regression::intercept);
        add(builtins, 2827, r -> r.products / r.count);
        add(builtins, 2828, r -> r.count < 2 ? null : (Object) (r.products / (r.count - 1)));
        add(builtins, 2829, Regression::correlation);
    }

    private static void add(
            Builtins builtins, int oid, Function<Regression, @Nullable Object> result) {
        builtins.aggregate(oid, _ -> new Regression(result));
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
