package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Estimates a condition such as `@>`, `@@` or LIKE by trying it on common values and histogram
/// bounds of its column, like PostgreSQL's `matchingsel`.
final class SampledSelectivity {

    /// With fewer values the sample says too little.
    private static final int VALUES_MIN = 20;

    /// About so many common values are tried, and so many bounds.
    private static final int TRIED_MAX = 32;

    /// The share of the rows below which a sample finds nothing.
    static final double RARE = 0.002;

    private final PlanContext context;
    private final Function<Expr, Statistics.@Nullable Column> columns;
    private final Map<Expr, Double> known = new HashMap<>();

    SampledSelectivity(PlanContext context, Function<Expr, Statistics.@Nullable Column> columns) {
        this.columns = columns;
        this.context = context;
    }

    /// Returns the share of the rows that pass, or null if it cannot be estimated in this way.
    @Nullable Double of(Expr.OperatorCall call) {
        if (BuiltInProcedures.of(call.function()) == null) {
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
        var statistics = columns.apply(column);
        var other = statistics == null ? null : context.estimate(call.arguments().get(1 - side));
        if (statistics == null || other == null) {
            return null;
        }
        var common = statistics.common();
        int frequent = Math.min(TRIED_MAX, common.size());
        var values = new ArrayList<>(common.subList(0, frequent));
        var others =
                statistics.histogram().isEmpty()
                        ? common.subList(frequent, common.size())
                        : statistics.histogram();
        int stride = Math.max(1, others.size() / TRIED_MAX);
        for (int i = stride / 2; i < others.size(); i += stride) {
            values.add(others.get(i));
        }
        double rest =
                1
                        - statistics.nullFraction()
                        - statistics.frequencies().stream()
                                .limit(frequent)
                                .mapToDouble(share -> share)
                                .sum();
        if (values.size() < VALUES_MIN && rest > RARE) {
            return null;
        }
        double passing = 0;
        for (int i = 0; i < values.size(); i++) {
            List<Expr> both = List.of(new Expr.Const(column.type(), -1, values.get(i), 0), other);
            var result =
                    context.estimate(
                            call.with()
                                    .arguments(side == 0 ? both : both.reversed())
                                    .location(0)
                                    .build());
            if (result == null) {
                return null;
            }
            if (Boolean.TRUE.equals(result.value())) {
                passing +=
                        i < frequent
                                ? statistics.frequencies().get(i)
                                : rest / (values.size() - frequent);
            }
        }
        return passing;
    }
}
