package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Estimates the fraction of rows that conditions keep, like PostgreSQL's `clausesel.c` and with
/// its defaults.
final class Selectivity {

    static final double DEFAULT_EQUAL = 0.005;
    private static final double DEFAULT_RANGE = 1.0 / 3;
    private static final double DEFAULT_BETWEEN = 0.005;
    private static final double DEFAULT_MATCH = 0.005;
    private static final double UNKNOWN = 0.5;
    private static final double DEFAULT_ELEMENTS = 10;

    private final ColumnEstimates estimates;

    Selectivity(ColumnEstimates estimates) {
        this.estimates = estimates;
    }

    double of(List<Expr> conditions) {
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
                double between = of(conditions.get(i)) + of(conditions.get(other)) - 1;
                part *=
                        between > 0 && estimates.isKnown(conditions.get(i))
                                ? between
                                : DEFAULT_BETWEEN;
            }
        }
        return part;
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
                            yield 1 - none;
                        }
                    };
            case Expr.OperatorCall e -> operator(e);
            case Expr.ScalarArrayCall e -> array(e);
            case Expr.NullTest e -> {
                double nulls = estimates.nulls(e.argument());
                yield e.isNot() ? 1 - nulls : nulls;
            }
            case Expr.Var e when e.type() == Oids.BOOL -> estimates.equal(e, Simplifier.TRUE);
            case Expr.BooleanTest e -> e.isNot() ? 1 - UNKNOWN : UNKNOWN;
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
            double equal = equal(left, right);
            return call.kind() == OperatorForm.IS_DISTINCT_FROM ? 1 - equal : UNKNOWN;
        }
        for (var member : OperatorFamilies.of(call.operator())) {
            return member.strategy() == OperatorFamilies.EQUAL
                    ? equal(left, right)
                    : range(left, right, member.strategy());
        }
        return switch (BuiltInOperators.get(call.operator()).name()) {
            case "<>" -> 1 - equal(left, right);
            case "~~", "~~*", "~", "~*" -> DEFAULT_MATCH;
            case "!~~", "!~~*", "!~", "!~*" -> 1 - DEFAULT_MATCH;
            case "@>", "<@", "&&", "?" -> 0.01;
            default -> UNKNOWN;
        };
    }

    private double equal(Expr left, Expr right) {
        if (right instanceof Expr.Const known) {
            return estimates.equal(left, known);
        }
        if (left instanceof Expr.Const known) {
            return estimates.equal(right, known);
        }
        double a = estimates.distinct(left);
        double b = estimates.distinct(right);
        return 1 / Math.max(1, Math.max(a, b));
    }

    private double range(Expr left, Expr right, int strategy) {
        boolean isBelow = strategy < OperatorFamilies.EQUAL;
        Double below = null;
        if (right instanceof Expr.Const known) {
            below = estimates.below(left, known);
        } else if (left instanceof Expr.Const known) {
            below = estimates.below(right, known);
            isBelow = !isBelow;
        }
        return below == null ? DEFAULT_RANGE : isBelow ? below : 1 - below;
    }

    private double array(Expr.ScalarArrayCall call) {
        double elements = elements(call.array());
        boolean isEquality = OperatorFamilies.equalityFamily(call.operator()) != 0;
        double one = isEquality ? 1 / estimates.distinct(call.scalar()) : DEFAULT_RANGE;
        if (!isEquality && BuiltInOperators.get(call.operator()).name().equals("<>")) {
            one = 1 - 1 / estimates.distinct(call.scalar());
        }
        return call.isAll() ? Math.pow(one, elements) : Math.min(1, one * elements);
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
