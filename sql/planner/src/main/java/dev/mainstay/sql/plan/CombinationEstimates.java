package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Estimates conditions on several keys of a statistics object, by trying them on its most common
/// combinations of values. PostgreSQL's counterpart is `statext_mcv_clauselist_selectivity`.
final class CombinationEstimates {

    private final QueryLevel level;
    private final Map<Trial, Optional<Match>> matches = new HashMap<>();

    private record Trial(int object, Expr firstKey, Expr condition) {}

    /// @param keys the positions of the keys that a condition reads, as bits
    /// @param passing the positions of the combinations that pass the condition
    private record Match(int keys, BitSet passing) {}

    CombinationEstimates(QueryLevel level) {
        this.level = level;
    }

    /// Removes the conditions that the objects cover, and returns the share of the rows that they
    /// keep.
    ///
    /// @param independent estimates conditions from the statistics of single keys
    double take(
            List<Expr> conditions,
            List<GroupEstimates.Keyed> objects,
            ToDoubleFunction<List<Expr>> independent) {
        double share = 1;
        for (var object = widest(conditions, objects);
                object != null;
                object = widest(conditions, objects)) {
            var common = object.statistics().common();
            var passing = new BitSet();
            passing.set(0, common.size());
            var covered = new ArrayList<Expr>();
            for (var condition : conditions) {
                match(object, condition)
                        .ifPresent(match -> {
                            passing.and(match.passing);
                            covered.add(condition);
                        });
            }
            conditions.removeAll(covered);
            double listed = passing.stream().mapToDouble(i -> common.get(i).frequency()).sum();
            double base = passing.stream().mapToDouble(i -> common.get(i).baseFrequency()).sum();
            double unlisted =
                    1 - common.stream().mapToDouble(Statistics.Combination::frequency).sum();
            share *=
                    listed
                            + Math.max(
                                    0,
                                    Math.min(unlisted, independent.applyAsDouble(covered) - base));
        }
        return share;
    }

    /// Returns the object of which the conditions read the most keys, and at least two.
    private GroupEstimates.@Nullable Keyed widest(
            List<Expr> conditions, List<GroupEstimates.Keyed> objects) {
        GroupEstimates.Keyed best = null;
        int most = 1;
        for (var object : objects) {
            int keys = 0;
            for (var condition : conditions) {
                keys |= match(object, condition).map(Match::keys).orElse(0);
            }
            if (Integer.bitCount(keys) > most) {
                best = object;
                most = Integer.bitCount(keys);
            }
        }
        return best;
    }

    private Optional<Match> match(GroupEstimates.Keyed object, Expr condition) {
        if (object.statistics().common().isEmpty() || !level.policies.maySeeHiddenRows(condition)) {
            return Optional.empty();
        }
        var trial =
                new Trial(
                        object.statistics().definition().oid(),
                        object.keys().getFirst(),
                        condition);
        return matches.computeIfAbsent(trial, _ -> tryOn(object, condition));
    }

    private Optional<Match> tryOn(GroupEstimates.Keyed object, Expr condition) {
        int[] keys = {0};
        var passing = new BitSet();
        var common = object.statistics().common();
        for (int i = 0; i < common.size(); i++) {
            var constant = withValues(condition, object.keys(), common.get(i).values(), keys);
            // A user's function must not see the values of rows that its caller may not read.
            var result =
                    keys[0] == 0 || ExprTree.contains(constant, CombinationEstimates::isUsersCall)
                            ? null
                            : level.planning.context.estimate(constant);
            if (result == null) {
                return Optional.empty();
            }
            passing.set(i, Boolean.TRUE.equals(result.value()));
        }
        return Optional.of(new Match(keys[0], passing));
    }

    private static boolean isUsersCall(Expr node) {
        int function = ExprTree.function(node);
        return function != 0 && BuiltInProcedures.of(function) == null;
    }

    /// @param read receives the bits of the keys that were replaced
    private static Expr withValues(
            Expr expression, List<Expr> keys, List<Expr.Const> values, int[] read) {
        int position = keys.indexOf(expression);
        if (position < 0) {
            return ExprTree.map(expression, child -> withValues(child, keys, values, read));
        }
        read[0] |= 1 << position;
        return values.get(position);
    }
}
