package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.RowCompareKind;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Estimates the fraction of rows that conditions keep, like PostgreSQL's `clausesel.c` and with
/// its defaults.
final class Selectivity {

    static final double DEFAULT_EQUAL = 0.005;
    private static final double DEFAULT_RANGE = 1.0 / 3;
    private static final double DEFAULT_BETWEEN = 0.005;
    private static final double DEFAULT_MATCH = 0.005;
    private static final double NARROWEST_RANGE = 1e-4;
    private static final double UNKNOWN = 0.5;

    /// A smaller share may rest on a single sampled value.
    private static final double SAMPLED_MIN = 0.04;

    private static final double DEFAULT_ELEMENTS = 10;

    /// Of a longer array, only a sample of so many elements is looked up in the statistics.
    private static final int ESTIMATED_ELEMENTS_MAX = 100;

    private final ColumnEstimates estimates;

    /// See [JoinGraph#impliedFilters]. The rows that these filters drop must not count twice.
    private final Map<Expr, List<Expr>> impliedFilters;

    Selectivity(ColumnEstimates estimates, Map<Expr, List<Expr>> impliedFilters) {
        this.impliedFilters = impliedFilters;
        this.estimates = estimates;
    }

    double of(List<Expr> conditions) {
        if (estimates.statisticsObjects().isEmpty()) {
            return independent(conditions);
        }
        var rest = new ArrayList<>(conditions);
        return estimates.combinations.take(rest, estimates.statisticsObjects(), this::independent)
                * independent(rest)
                * GroupEstimates.correction(rest, estimates, this);
    }

    private double independent(List<Expr> conditions) {
        var firsts = new HashMap<Bound, Integer>();
        for (int i = 0; i < conditions.size(); i++) {
            var bound = bound(conditions.get(i));
            if (bound != null) {
                firsts.putIfAbsent(bound, i);
            }
        }
        double part = 1;
        for (int i = 0; i < conditions.size(); i++) {
            var bound = bound(conditions.get(i));
            int other = bound == null ? -1 : firsts.getOrDefault(bound.opposite(), -1);
            if (other < 0) {
                part *= of(conditions.get(i));
            } else if (other > i) {
                part *= between(conditions.get(i), conditions.get(other));
            }
        }
        return part;
    }

    private double between(Expr one, Expr other) {
        var first = estimated(one);
        var second = estimated(other);
        if (first == null || second == null) {
            return DEFAULT_BETWEEN;
        }
        // Each side has left out the NULLs.
        double between =
                first
                        + second
                        - 1
                        + estimates.nulls(((Expr.OperatorCall) one).arguments().getFirst());
        return Math.max(between, NARROWEST_RANGE);
    }

    /// Returns whether a condition is a range that the statistics say nothing about.
    boolean isGuess(List<Expr> conditions) {
        return conditions.stream().anyMatch(one -> isRange(one) && estimated(one) == null);
    }

    private static boolean isRange(Expr condition) {
        return condition instanceof Expr.ScalarArrayCall call
                ? !OperatorFamilies.isEquality(call.operator())
                : condition instanceof Expr.RowCompare || range(condition) != 0;
    }

    /// Tells the estimates about an index of the table.
    void noteIndex(IndexExpressions index) {
        estimates.noteIndex(index);
    }

    /// The operand that a condition such as `a < 5` bounds, and from which side.
    private record Bound(Expr operand, boolean isUpper) {
        Bound opposite() {
            return new Bound(operand, !isUpper);
        }
    }

    private static @Nullable Bound bound(Expr condition) {
        int strategy = range(condition);
        return strategy == 0
                ? null
                : new Bound(
                        ((Expr.OperatorCall) condition).arguments().getFirst(),
                        strategy < OperatorFamilies.EQUAL);
    }

    private static int range(Expr condition) {
        if (condition instanceof Expr.OperatorCall call && call.kind() == OperatorForm.PLAIN) {
            for (var member : OperatorFamilies.of(call.operator())) {
                return member.strategy() == OperatorFamilies.EQUAL ? 0 : member.strategy();
            }
        }
        return 0;
    }

    double of(Expr condition) {
        return switch (condition) {
            case Expr.Const known -> Boolean.TRUE.equals(known.value()) ? 1 : 0;
            case Expr.Bool e ->
                    switch (e.kind()) {
                        case AND -> of(e.arguments());
                        case NOT -> 1 - of(e.arguments().getFirst());
                        case OR -> {
                            double none = 1;
                            for (var part : e.arguments()) {
                                none *= 1 - of(part);
                            }
                            var implied = impliedFilters.isEmpty() ? null : impliedFilters.get(e);
                            double kept = implied == null ? 1 : of(implied);
                            yield kept > 1 - none ? (1 - none) / kept : 1;
                        }
                    };
            case Expr.OperatorCall e -> operator(e);
            case Expr.ScalarArrayCall e -> array(e);
            case Expr.NullTest e -> {
                double nulls = estimates.nulls(e.argument());
                yield e.isNot() ? 1 - nulls : nulls;
            }
            case Expr.Var e when e.type() == Oids.BOOL -> estimates.equal(e, Simplifier.TRUE);
            case Expr.BooleanTest e -> {
                var value = e.value();
                double part =
                        value == null
                                ? estimates.nulls(e.argument())
                                : value ? of(e.argument()) : 1 - of(e.argument());
                yield e.isNot() ? 1 - part : part;
            }
            case Expr.RowCompare e -> Objects.requireNonNullElse(estimated(e), DEFAULT_RANGE);
            case Expr.FunctionCall e when LikePrefix.of(e) != null -> matching(e);
            case Expr _
                    when estimates.hasStatistics(condition) && estimates.mayUseValues(condition) ->
                    estimates.equal(condition, Simplifier.TRUE);
            default -> UNKNOWN;
        };
    }

    private double operator(Expr.OperatorCall call) {
        if (call.arguments().size() != 2) {
            return UNKNOWN;
        }
        var left = call.arguments().getFirst();
        var right = call.arguments().getLast();
        if (call.kind() != OperatorForm.PLAIN) {
            double equal = equal(call, left, right);
            return call.kind() == OperatorForm.IS_DISTINCT_FROM ? 1 - equal : UNKNOWN;
        }
        for (var member : OperatorFamilies.of(call.operator())) {
            return member.strategy() == OperatorFamilies.EQUAL
                    ? equal(call, left, right)
                    : Objects.requireNonNullElse(estimated(call), DEFAULT_RANGE);
        }
        var name = BuiltInOperators.get(call.operator()).name();
        if (name.equals("<>")) {
            return Math.max(0, 1 - equal(call, left, right) - estimates.knownNulls(left));
        }
        var searched =
                LikePrefix.of(call) == null && estimates.mayUseValues(call) ? searched(call) : null;
        if (searched != null) {
            return searched;
        }
        return switch (name) {
            case "~~", "~~*", "~", "~*", "^@" -> matching(call);
            case "!~~", "!~~*", "!~", "!~*" -> 1 - DEFAULT_MATCH;
            case "@@", "@@@", "@?", "?&", "?|", "-|-", "%", "%>", "<%", "%>>", "<<%" ->
                    DEFAULT_MATCH;
            case "@>", "<@", "&&", "?", "<<", "<<=", ">>", ">>=" -> 0.01;
            default -> UNKNOWN;
        };
    }

    /// Estimates an operator that no btree knows, or returns null. A sample of the values shows
    /// best how common a frequent match is, and the tokens of an index how rare a rare one is.
    private @Nullable Double searched(Expr.OperatorCall call) {
        var sampled = estimates.sampled.of(call);
        var indexed = estimates.tokens.of(call);
        if (sampled == null) {
            return indexed == null ? null : indexed.share();
        }
        if (indexed == null || sampled > SAMPLED_MIN) {
            return Math.max(sampled, SampledSelectivity.RARE);
        }
        return indexed.isGuess()
                ? Math.max(sampled, indexed.share())
                : Math.min(indexed.share(), SAMPLED_MIN);
    }

    /// Estimates the rows that match a pattern by the range of its fixed prefix.
    private double matching(Expr condition) {
        var match = LikePrefix.of(condition);
        if (match == null
                || !estimates.mayUseValues(condition)
                || !(match.condition().pattern() instanceof Expr.Const known)
                || known.value() == null) {
            return DEFAULT_MATCH;
        }
        var bounds = LikePrefix.bounds(match.condition(), known.value());
        var from = estimates.range(match.text(), bounds.begin(), true, false);
        var to =
                bounds.end() == null
                        ? null
                        : estimates.range(match.text(), bounds.end(), true, false);
        if (from == null || to == null) {
            return DEFAULT_MATCH;
        }
        double prefixed = Math.max(to - from, estimates.equal(match.text(), bounds.begin()));
        int length =
                known.value() instanceof Bytes bytes
                        ? bytes.length()
                        : ((String) known.value()).length();
        // What follows the prefix, other than a final `%`, rejects some more rows.
        return length > bounds.length() + 1 ? prefixed * DEFAULT_RANGE : prefixed;
    }

    /// Estimates the rows in which two operands of a condition are equal.
    private double equal(Expr condition, Expr left, Expr right) {
        return estimates.mayUseValues(condition) ? equal(left, right) : equalOnAverage(left, right);
    }

    private double equal(Expr left, Expr right) {
        var value = estimates.value(right, left);
        if (value != null) {
            return estimates.equal(left, value);
        }
        value = estimates.value(left, right);
        return value == null ? equalOnAverage(left, right) : estimates.equal(right, value);
    }

    private double equalOnAverage(Expr left, Expr right) {
        if (estimates.isFixed(right) || estimates.isFixed(left)) {
            var column = estimates.isFixed(right) ? left : right;
            estimates.noteUnknownValue(column);
            return (1 - estimates.knownNulls(column)) / estimates.distinct(column);
        }
        double a = estimates.distinct(left);
        double b = estimates.distinct(right);
        if (estimates.areOfOneRow(left, right)) {
            // Columns of one row are compared because they are related.
            return Math.max(DEFAULT_EQUAL, 1 / Math.max(a, b));
        }
        return (1 - estimates.knownNulls(left))
                * (1 - estimates.knownNulls(right))
                / Math.max(1, Math.max(a, b));
    }

    /// Estimates `<`, `<=`, `>=` or `>` from the statistics, or returns null. Of a row comparison
    /// only the first fields count.
    private @Nullable Double estimated(Expr condition) {
        return switch (condition) {
            case Expr _ when !estimates.mayUseValues(condition) -> null;
            case Expr.OperatorCall e ->
                    estimated(e.arguments().getFirst(), e.arguments().getLast(), range(e));
            case Expr.RowCompare e -> {
                boolean isLess =
                        e.kind() == RowCompareKind.LESS || e.kind() == RowCompareKind.LESS_OR_EQUAL;
                yield estimated(
                        e.left().getFirst(),
                        e.right().getFirst(),
                        isLess
                                ? OperatorFamilies.LESS_OR_EQUAL
                                : OperatorFamilies.GREATER_OR_EQUAL);
            }
            default -> null;
        };
    }

    private @Nullable Double estimated(Expr left, Expr right, int number) {
        var strategy = IndexCondition.Strategy.of(number);
        var value = estimates.value(right, left);
        if (value != null) {
            return estimates.range(left, value, strategy.isUpperBound(), strategy.isInclusive());
        }
        value = estimates.value(left, right);
        return value == null
                ? null
                : estimates.range(right, value, strategy.isLowerBound(), strategy.isInclusive());
    }

    private double array(Expr.ScalarArrayCall call) {
        if (OperatorFamilies.isEquality(call.operator()) && !call.isAll()) {
            return listed(call);
        }
        if (BuiltInOperators.get(call.operator()).name().equals("<>")) {
            return call.isAll() ? 1 - listed(call) : 1;
        }
        double elements = elements(call.array());
        return call.isAll()
                ? Math.pow(DEFAULT_RANGE, elements)
                : 1 - Math.pow(1 - DEFAULT_RANGE, elements);
    }

    /// Estimates the fraction of rows whose value is an element of the array.
    private double listed(Expr.ScalarArrayCall call) {
        if (!estimates.mayUseValues(call)) {
            return listedOnAverage(call);
        }
        if (call.array() instanceof Expr.Const known && known.value() instanceof PgArray array) {
            return listed(
                    call.scalar(),
                    array.elements().length,
                    i -> new Expr.Const(array.elementType().oid(), -1, array.elements()[i], 0));
        }
        if (call.array() instanceof Expr.ArrayOf array && !array.isNested()) {
            return listed(call.scalar(), array.elements().size(), array.elements()::get);
        }
        estimates.noteUnknownValue(call.scalar());
        return listedOnAverage(call);
    }

    private double listedOnAverage(Expr.ScalarArrayCall call) {
        return Math.min(1, elements(call.array()) / estimates.distinct(call.scalar()));
    }

    private double listed(Expr scalar, int count, IntFunction<Expr> elements) {
        int sampled = Math.min(count, ESTIMATED_ELEMENTS_MAX);
        double sum = 0;
        for (long i = 0; i < sampled; i++) {
            sum += equal(scalar, elements.apply((int) (i * count / sampled)));
        }
        return Math.min(1, sum * count / Math.max(1, sampled));
    }

    static double elements(@Nullable Expr array) {
        return switch (array) {
            case Expr.Const known when known.value() instanceof PgArray value ->
                    value.elements().length;
            case Expr.ArrayOf e -> e.elements().size();
            case null, default -> DEFAULT_ELEMENTS;
        };
    }
}
