package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the conditions at which a search of the nearest vectors can stop, such as `1 -
/// (embedding <=> $1) > $2`.
///
/// Applications turn a distance into a score in many ways. So no formula is solved for the
/// distance: it is enough that the condition is monotonic, and the scan evaluates the condition as
/// written.
final class DistanceBounds {

    private static final Expr DISTANCE = new Expr.Slot(0, 0, Oids.FLOAT8, -1);
    private static final Set<Integer> NUMBERS = Set.of(Oids.FLOAT8, Oids.FLOAT4, Oids.NUMERIC);

    /// The functions that never fall when their first argument rises.
    private static final Set<String> RISING_FUNCTIONS =
            Set.of("float4", "float8", "numeric", "round", "trunc", "floor", "ceil", "ceiling");

    /// How a value changes when the distance rises. True counts as greater than false.
    private enum Trend {
        CONSTANT,
        RISING,
        FALLING,
        UNKNOWN;

        Trend reversed() {
            return this == RISING ? FALLING : this == FALLING ? RISING : this;
        }

        Trend plus(Trend other) {
            return this == CONSTANT ? other : other == CONSTANT || other == this ? this : UNKNOWN;
        }

        Trend times(double sign) {
            return sign > 0 ? this : sign < 0 ? reversed() : UNKNOWN;
        }
    }

    private final IndexExpressions index;

    /// The first distance in the condition.
    private Expr.@Nullable OperatorCall distance;

    private DistanceBounds(IndexExpressions index) {
        this.index = index;
    }

    /// Returns null unless a filter limits a distance of the index from above. The bound's vector
    /// need not be the expression of ORDER BY, because JDBC gives each `?` a parameter of its own.
    static IndexCondition.@Nullable DistanceBound of(IndexExpressions index, Expr filter) {
        var finder = new DistanceBounds(index);
        if (finder.trend(filter) != Trend.FALLING) {
            return null;
        }
        var query = NearestPaths.query(index, Objects.requireNonNull(finder.distance));
        return new IndexCondition.DistanceBound(
                Objects.requireNonNull(query), finder.overDistance(filter));
    }

    private Expr overDistance(Expr expression) {
        return expression.equals(distance)
                ? DISTANCE
                : ExprTree.map(expression, this::overDistance);
    }

    private Trend trend(Expr expression) {
        if (SortOrders.isConstant(expression)) {
            return Trend.CONSTANT;
        }
        return switch (expression) {
            case Expr.OperatorCall call when NearestPaths.query(index, call) != null -> {
                distance = distance == null ? call : distance;
                yield call.equals(distance) ? Trend.RISING : Trend.UNKNOWN;
            }
            case Expr.OperatorCall call when isOverNumbers(call) -> ofOperator(call);
            case Expr.FunctionCall call when isRising(call) -> trend(call.arguments().getFirst());
            case Expr.Bool bool when bool.kind() != Expr.BoolKind.NOT -> ofAll(bool.arguments());
            default -> Trend.UNKNOWN;
        };
    }

    private Trend ofAll(List<Expr> operands) {
        return operands.stream().map(this::trend).reduce(Trend.CONSTANT, Trend::plus);
    }

    private Trend ofOperator(Expr.OperatorCall call) {
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        return switch (name(call)) {
            case "+" -> ofAll(call.arguments());
            case "-", ">", ">=" ->
                    (call.arguments().size() == 1 ? Trend.CONSTANT : trend(left))
                            .plus(trend(right).reversed());
            case "<", "<=" -> trend(right).plus(trend(left).reversed());
            case "*" ->
                    sign(left) == 0
                            ? trend(left).times(sign(right))
                            : trend(right).times(sign(left));
            case "/" ->
                    sign(left) == 0
                            ? trend(left).times(sign(right))
                            : ofReciprocal(right).times(sign(left));
            default -> Trend.UNKNOWN;
        };
    }

    /// Knows only `1 / (c + distance)` with a divisor that is always positive.
    private Trend ofReciprocal(Expr divisor) {
        return trend(divisor) == Trend.RISING
                        && !name(Objects.requireNonNull(distance)).equals("<#>")
                        && divisor instanceof Expr.OperatorCall sum
                        && name(sum).equals("+")
                        && sum.arguments().contains(distance)
                        && sum.arguments().stream().anyMatch(operand -> sign(operand) > 0)
                ? Trend.FALLING
                : Trend.UNKNOWN;
    }

    private static boolean isOverNumbers(Expr.OperatorCall call) {
        return call.kind() == OperatorForm.PLAIN
                && BuiltInProcedures.of(call.function()) != null
                && call.arguments().stream().allMatch(operand -> NUMBERS.contains(operand.type()));
    }

    private static boolean isRising(Expr.FunctionCall call) {
        var function = BuiltInProcedures.of(call.function());
        return function != null
                && RISING_FUNCTIONS.contains(function.name())
                && call.arguments().stream().skip(1).allMatch(SortOrders::isConstant);
    }

    private static String name(Expr.OperatorCall call) {
        return BuiltInOperators.get(call.operator()).name();
    }

    /// Returns the sign of a finite constant, or else 0.
    private static double sign(Expr expression) {
        double value =
                switch (expression instanceof Expr.Const known ? known.value() : null) {
                    case Number number -> number.doubleValue();
                    case Numeric number -> Double.parseDouble(number.toString());
                    case null, default -> 0;
                };
        return Double.isFinite(value) ? Math.signum(value) : 0;
    }
}
