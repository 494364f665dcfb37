package dev.mainstay.sql.plan;

import dev.mainstay.sql.index.TokenQuery;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Estimates a condition on a column of a GIN, GiST or SP-GiST index from the statistics of the
/// index's tokens. So one estimator serves text search, trigrams, arrays, jsonb and ranges.
/// PostgreSQL's counterparts are `tsmatchsel` and `arraycontsel`.
final class TokenSelectivity {
    /// If a token has a greater share of the rows, the plan depends on which one is sought.
    private static final double COMMON_MIN = 0.02;

    private final PlanContext context;

    /// The index that was noted last for each key, which is that of the partition being planned.
    private final Map<Expr, Indexed> indexes = new HashMap<>();

    private final Map<Expr, Optional<Expr.Const>> operands = new HashMap<>();

    private record Indexed(IndexExpressions source, int position) {}

    /// @param isGuess whether the share is only assumed to be small
    record Estimate(double share, boolean isGuess) {}

    TokenSelectivity(PlanContext context) {
        this.context = context;
    }

    void noteIndex(IndexExpressions source) {
        for (int i = 0; !source.index().isBtree() && i < source.expressions().size(); i++) {
            indexes.put(
                    Simplifier.withoutRelabel(source.expressions().get(i)), new Indexed(source, i));
        }
    }

    /// Returns null if no index can search for the condition.
    @Nullable Estimate of(Expr.OperatorCall call) {
        for (var argument : indexes.isEmpty() ? List.<Expr>of() : call.arguments()) {
            var indexed = indexes.get(Simplifier.withoutRelabel(argument));
            var search =
                    indexed == null
                            ? null
                            : new TokenMatcher(indexed.source).search(call, indexed.position);
            if (indexed != null && search != null) {
                return of(indexed.source, search);
            }
        }
        return null;
    }

    private @Nullable Estimate of(IndexExpressions source, IndexCondition.Search search) {
        var table = context.statistics(source.relation());
        var known =
                table == null
                        ? null
                        : table.expressions()
                                .get(Statistics.IndexPart.tokens(source.index().oid()));
        var operand =
                operands.computeIfAbsent(
                                search.expressions().getFirst(),
                                value -> Optional.ofNullable(context.estimate(value)))
                        .orElse(null);
        // With so few rows, sorting them beats a scan in the wanted order even under LIMIT 1. If
        // the
        // guess is too low, the index costs a few sequential scans; the opposite mistake has no
        // limit.
        double rare =
                Math.min(
                        Selectivity.DEFAULT_EQUAL,
                        0.25 / Math.sqrt(ColumnEstimates.rows(context, source.relation())));
        if (operand == null
                && known != null
                && !known.common().isEmpty()
                && known.frequencies().getFirst() > COMMON_MIN) {
            context.noteSkewedColumn();
        }
        var query =
                operand == null ? null : new TokenMatcher(source).query(search, operand.value());
        if (query != null && query.isAll()) {
            return null;
        }
        return query == null || known == null
                ? new Estimate(rare, true)
                : new Estimate(Math.min(1, share(query, known, rare)), false);
    }

    private static double share(TokenQuery query, Statistics.Column known, double rare) {
        return switch (query) {
            case TokenQuery.Token(var token) -> {
                int common = known.common().indexOf(Bytes.wrap(token));
                yield common >= 0
                        ? known.frequencies().get(common)
                        : known.frequencies().getLast()
                                / Math.max(1, known.distinct() - known.common().size());
            }
            case TokenQuery.Spans(var spans, _) ->
                    Math.max(rare, spans.stream().mapToDouble(span -> share(span, known)).sum());
            case TokenQuery.AtLeast(int count, var parts) ->
                    atLeast(
                            count,
                            parts.stream()
                                    .mapToDouble(part -> Math.min(1, share(part, known, rare)))
                                    .sorted()
                                    .toArray());
        };
    }

    private static double share(TokenQuery.Span span, Statistics.Column known) {
        double share = 0;
        for (int i = 0; i < known.common().size(); i++) {
            share += contains(span, known.common().get(i)) ? known.frequencies().get(i) : 0;
        }
        long buckets =
                known.histogram().stream().filter(bound -> contains(span, bound)).count() - 1;
        return buckets <= 0
                ? share
                : share + known.frequencies().getLast() * buckets / (known.histogram().size() - 1);
    }

    private static boolean contains(TokenQuery.Span span, Object token) {
        var bytes = ((Bytes) token).bytes();
        return Arrays.compareUnsigned(span.from(), bytes) <= 0
                && Arrays.compareUnsigned(bytes, span.to()) < 0;
    }

    /// @param shares ascending
    private static double atLeast(int count, double[] shares) {
        if (count < shares.length || shares.length == 0) {
            // A row with `count` of the tokens has one of the others than the `count - 1` most
            // common.
            return 1
                    - Arrays.stream(shares, 0, shares.length - count + 1)
                            .reduce(1, (none, share) -> none * (1 - share));
        }
        // The tokens of one search tend to occur together, so each further one counts half as much.
        double all = 1;
        for (int i = 0; i < shares.length; i++) {
            all *= Math.pow(shares[i], Math.pow(0.5, i));
        }
        return all;
    }
}
