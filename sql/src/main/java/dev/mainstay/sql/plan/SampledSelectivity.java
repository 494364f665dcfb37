package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Estimates a condition such as `@>` or `@@` by trying it on the common values and the histogram
/// of its column, like PostgreSQL's `matchingsel`. That takes time, so it is done only where the
/// result decides for or against a GIN, GiST or SP-GiST index.
final class SampledSelectivity {

    /// With fewer values the sample says too little.
    private static final int VALUES_MIN = 20;

    /// The share of the rows if no value of the sample passes.
    private static final double RARE = 0.002;

    private final PlanContext context;
    private final Map<Expr, Statistics.Column> columns = new HashMap<>();
    private final Map<Expr, Double> known = new HashMap<>();

    SampledSelectivity(PlanContext context) {
        this.context = context;
    }

    void addColumn(Expr column, Statistics.Column statistics) {
        columns.put(column, statistics);
    }

    /// Returns the share of the rows that pass, or null if it cannot be estimated in this way.
    @Nullable Double of(Expr.OperatorCall call) {
        if (columns.isEmpty() || BuiltInProcedures.of(call.function()) == null) {
            return null;
        }
        return known.computeIfAbsent(
                call,
                _ -> {
                    var share = sample(call, 0);
                    return share == null ? sample(call, 1) : share;
                });
    }

    private @Nullable Double sample(Expr.OperatorCall call, int side) {
        var column = call.arguments().get(side);
        var statistics = columns.get(Simplifier.withoutRelabel(column));
        var other = statistics == null ? null : context.estimate(call.arguments().get(1 - side));
        if (statistics == null || other == null) {
            return null;
        }
        var values = new ArrayList<>(statistics.common());
        values.addAll(statistics.histogram());
        double rest =
                1
                        - statistics.nullFraction()
                        - statistics.frequencies().stream().mapToDouble(share -> share).sum();
        if (values.size() < VALUES_MIN && rest > RARE) {
            return null;
        }
        double passing = 0;
        for (int i = 0; i < values.size(); i++) {
            List<Expr> both = List.of(new Expr.Const(column.type(), -1, values.get(i), 0), other);
            var result =
                    context.estimate(
                            new Expr.OperatorCall(
                                    call.kind(),
                                    call.operator(),
                                    call.function(),
                                    call.type(),
                                    side == 0 ? both : both.reversed(),
                                    0));
            if (result == null) {
                return null;
            }
            if (Boolean.TRUE.equals(result.value())) {
                passing +=
                        i < statistics.common().size()
                                ? statistics.frequencies().get(i)
                                : rest / statistics.histogram().size();
            }
        }
        return Math.max(RARE, passing);
    }
}
