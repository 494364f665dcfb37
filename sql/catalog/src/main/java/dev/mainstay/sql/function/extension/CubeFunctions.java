package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Cube;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of the extension `cube`.
public final class CubeFunctions {

    private static final Cube EMPTY = new Cube(new double[0], new double[0]);

    private CubeFunctions() {}

    public static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "cube_", "", "cube_cmp", (a, b) -> cube(a).compareTo(cube(b)));
        builtins.one("cube_f8", (_, a) -> extended(EMPTY, float8(a), float8(a)))
                .two("cube_f8_f8", (_, a, b) -> extended(EMPTY, float8(a), float8(b)))
                .two("cube_c_f8", (_, a, b) -> extended(cube(a), float8(b), float8(b)))
                .many("cube_c_f8_f8", (_, a) -> extended(cube(a[0]), float8(a[1]), float8(a[2])))
                .one("cube_a_f8", (_, a) -> ofCorners(array(a), array(a), "array is too long"))
                .two(
                        "cube_a_f8_f8",
                        (_, a, b) -> ofCorners(array(a), array(b), "can't extend cube"))
                .two("cube_subset", (_, a, b) -> subset(cube(a), array(b)))
                .many("cube_enlarge", (_, a) -> enlarged(cube(a[0]), float8(a[1]), int4(a[2])))
                .two("cube_union", (_, a, b) -> combined(cube(a), cube(b), Math::min, Math::max))
                .two("cube_inter", (_, a, b) -> combined(cube(a), cube(b), Math::max, Math::min));
        builtins.one("cube_dim", (_, a) -> cube(a).dimensions())
                .one("cube_is_point", (_, a) -> cube(a).isPoint())
                .one("cube_size", (_, a) -> volume(cube(a)))
                .two("cube_ll_coord", (_, a, b) -> cube(a).lower(int4(b) - 1))
                .two("cube_ur_coord", (_, a, b) -> cube(a).upper(int4(b) - 1))
                .two("cube_coord", (_, a, b) -> coordinate(cube(a), int4(b)))
                .two("cube_coord_llur", (_, a, b) -> bound(cube(a), int4(b)));
        builtins.two("cube_contains", (_, a, b) -> contains(cube(a), cube(b)))
                .two("cube_contained", (_, a, b) -> contains(cube(b), cube(a)))
                .two("cube_overlap", (_, a, b) -> foldGaps(cube(a), cube(b), Math::max) == 0)
                .two("distance_chebyshev", (_, a, b) -> foldGaps(cube(a), cube(b), Math::max))
                .two("distance_taxicab", (_, a, b) -> foldGaps(cube(a), cube(b), Double::sum))
                .two(
                        "cube_distance",
                        (_, a, b) ->
                                Math.sqrt(
                                        foldGaps(cube(a), cube(b), (sum, gap) -> sum + gap * gap)));
    }

    private static Cube cube(@Nullable Object value) {
        return (Cube) Objects.requireNonNull(value);
    }

    private static Cube extended(Cube cube, double first, double second) {
        int last = cube.dimensions();
        checkDimensions(last + 1, "can't extend cube");
        return Cube.of(
                last + 1,
                i -> i < last ? cube.first()[i] : first,
                i -> i < last ? cube.second()[i] : second);
    }

    private static Cube ofCorners(PgArray first, PgArray second, String tooLong) {
        var cube = new Cube(numbers(first, tooLong), numbers(second, tooLong));
        if (cube.first().length != cube.second().length) {
            throw SqlErrors.arraySubscript("UR and LL arrays must be of same length");
        }
        return cube;
    }

    private static double[] numbers(PgArray array, String tooLong) {
        checkDimensions(array.elements().length, tooLong);
        var numbers = new double[array.elements().length];
        for (int i = 0; i < numbers.length; i++) {
            if (!(array.elements()[i] instanceof Number number)) {
                throw SqlErrors.arraySubscript("cannot work with arrays containing NULLs");
            }
            numbers[i] = number.doubleValue();
        }
        return numbers;
    }

    private static void checkDimensions(int count, String message) {
        if (count > Cube.DIMENSIONS_MAX) {
            throw SqlErrors.limitExceeded(message)
                    .withDetail("A cube cannot have more than 100 dimensions.");
        }
    }

    private static Cube subset(Cube cube, PgArray dimensions) {
        var kept = numbers(dimensions, "array is too long");
        if (Arrays.stream(kept).anyMatch(one -> one < 1 || one > cube.dimensions())) {
            throw SqlErrors.arraySubscript("Index out of bounds");
        }
        return Cube.of(
                kept.length,
                i -> cube.first()[(int) kept[i] - 1],
                i -> cube.second()[(int) kept[i] - 1]);
    }

    /// A negative radius shrinks each dimension, at most to its middle.
    private static Cube enlarged(Cube cube, double radius, int wanted) {
        int count = Math.clamp(radius > 0 ? wanted : 0, cube.dimensions(), Cube.DIMENSIONS_MAX);
        var lower = new double[count];
        var upper = new double[count];
        for (int i = 0; i < count; i++) {
            lower[i] = cube.lower(i) - radius;
            upper[i] = cube.upper(i) + radius;
            if (lower[i] > upper[i]) {
                lower[i] = (lower[i] + upper[i]) / 2;
                upper[i] = lower[i];
            }
        }
        return new Cube(lower, upper);
    }

    private static Cube combined(
            Cube a, Cube b, DoubleBinaryOperator lower, DoubleBinaryOperator upper) {
        return Cube.of(
                Math.max(a.dimensions(), b.dimensions()),
                i -> lower.applyAsDouble(a.lower(i), b.lower(i)),
                i -> upper.applyAsDouble(a.upper(i), b.upper(i)));
    }

    private static double volume(Cube cube) {
        return cube.isPoint()
                ? 0
                : IntStream.range(0, cube.dimensions())
                        .mapToDouble(i -> cube.upper(i) - cube.lower(i))
                        .reduce(1, (a, b) -> a * b);
    }

    /// Implements `->`, which counts through the first corner and then through the second.
    private static double coordinate(Cube cube, int index) {
        int count = cube.dimensions();
        if (index < 1 || index > 2 * count) {
            throw SqlErrors.arraySubscript("cube index " + index + " is out of bounds");
        }
        return index <= count ? cube.first()[index - 1] : cube.second()[index - count - 1];
    }

    /// Implements `~>`, which counts the lower and the upper bound of each dimension in turn.
    private static double bound(Cube cube, int index) {
        if (index == 0) {
            throw SqlErrors.arraySubscript("zero cube index is not defined");
        }
        int place = Math.abs(index) - 1;
        double bound = place % 2 == 0 ? cube.lower(place / 2) : cube.upper(place / 2);
        return index < 0 ? -bound : bound;
    }

    /// As in PostgreSQL, the dimensions that only the outer cube has do not count.
    private static boolean contains(Cube outer, Cube inner) {
        for (int i = 0; i < inner.dimensions(); i++) {
            if (outer.lower(i) > inner.lower(i) || outer.upper(i) < inner.upper(i)) {
                return false;
            }
        }
        return true;
    }

    /// Folds the distances between two cubes in each dimension, beginning with 0.
    private static double foldGaps(Cube a, Cube b, DoubleBinaryOperator step) {
        double result = 0;
        for (int i = 0; i < Math.max(a.dimensions(), b.dimensions()); i++) {
            if (a.upper(i) < b.lower(i)) {
                result = step.applyAsDouble(result, b.lower(i) - a.upper(i));
            } else if (b.upper(i) < a.lower(i)) {
                result = step.applyAsDouble(result, a.lower(i) - b.upper(i));
            }
        }
        return result;
    }
}
