package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.RowCompareKind;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Matches conditions to the columns of one index, from its first column on. PostgreSQL's
/// counterpart is `match_clauses_to_index`.
final class IndexMatcher {

    private final QueryLevel level;
    private final long table;
    private final Relation.Index index;
    private final IndexExpressions source;
    private final List<Expr> keys;
    private final List<Clause> clauses;

    private final List<Expr> equal = new ArrayList<>();
    private @Nullable Expr anyOf;
    private Plan.@Nullable Bound from;
    private Plan.@Nullable Bound to;
    private final Set<Clause> exact = new LinkedHashSet<>();
    private final Set<Clause> bounding = new LinkedHashSet<>();

    /// A comparison of an index column with a value. With `isExact` it expresses the whole
    /// condition.
    private record Match(int strategy, Expr value, boolean isExact) {}

    IndexMatcher(IndexExpressions index, List<Clause> clauses) {
        this.level = index.table().level;
        this.table = index.table().bit;
        this.index = index.index();
        this.source = index;
        this.keys = index.expressions();
        this.clauses = clauses;
        for (var clause : clauses) {
            if (index.implies(clause)) {
                exact.add(clause);
            }
        }
    }

    IndexUse match() {
        for (int i = 0; i < keys.size(); i++) {
            boolean isSorted = !source.isOutdated(index.parts().get(i));
            if (!isSorted && anyOf != null) {
                break;
            }
            if (!equal(i)) {
                if (anyOf == null && elements(i)) {
                    continue;
                }
                if (isSorted) {
                    range(i);
                }
                break;
            }
        }
        if (source.isOutdated()) {
            // The scan reads the whole index for an ambiguous value, so each row must be checked.
            exact.clear();
        }
        boolean isUnique =
                index.isAlwaysUnique()
                        && !source.isOutdated()
                        && index.predicate() == null
                        && equal.size() == keys.size();
        return new IndexUse(
                index,
                equal,
                anyOf,
                from,
                to,
                List.copyOf(exact),
                List.copyOf(bounding),
                false,
                isUnique);
    }

    /// Binds the column to one value, and returns whether matching can continue. After an `anyOf`,
    /// the value becomes a range and matching ends.
    private boolean equal(int position) {
        for (var clause : clauses) {
            var match = match(clause, position);
            if (match != null && match.strategy() == OperatorFamilies.EQUAL) {
                note(clause, match);
                if (anyOf == null) {
                    equal.add(match.value());
                    return true;
                }
                from = new Plan.Bound(match.value(), true);
                to = from;
                return false;
            }
        }
        return false;
    }

    private void note(Clause clause, Match match) {
        bounding.add(clause);
        if (match.isExact()) {
            exact.add(clause);
        }
    }

    private boolean elements(int position) {
        for (var clause : clauses) {
            if (clause.expression instanceof Expr.ScalarArrayCall call
                    && !call.isAll()
                    && isKey(call.scalar(), position)
                    && strategy(call.operator(), position) == OperatorFamilies.EQUAL
                    && isKnownBeforeScan(call.array())) {
                anyOf = IndexBoundValues.fitElements(call.array(), call.operator());
                if (anyOf == null) {
                    continue;
                }
                bounding.add(clause);
                exact.add(clause);
                return true;
            }
        }
        return false;
    }

    private void range(int position) {
        for (var clause : clauses) {
            if (from != null && to != null) {
                return;
            }
            var match = match(clause, position);
            if (match != null) {
                range(clause, match);
            } else if (LikePrefix.isPattern(clause.expression)) {
                prefix(clause, position);
            }
        }
    }

    private void range(Clause clause, Match match) {
        boolean isInclusive =
                match.strategy() == OperatorFamilies.LESS_OR_EQUAL
                        || match.strategy() == OperatorFamilies.GREATER_OR_EQUAL;
        var bound = new Plan.Bound(match.value(), isInclusive);
        if (match.strategy() > OperatorFamilies.EQUAL && from == null) {
            from = bound;
            note(clause, match);
        } else if (match.strategy() < OperatorFamilies.EQUAL && to == null) {
            to = bound;
            note(clause, match);
        }
    }

    private void prefix(Clause clause, int position) {
        var call = (Expr.OperatorCall) clause.expression;
        var prefix = LikePrefix.prefix(call);
        if (prefix != null
                && from == null
                && to == null
                && isKey(call.arguments().getFirst(), position)) {
            from = new Plan.Bound(LikePrefix.text(prefix), true);
            var end = LikePrefix.upperBound(prefix);
            to = end == null ? null : new Plan.Bound(LikePrefix.text(end), false);
            bounding.add(clause);
        }
    }

    private @Nullable Match match(Clause clause, int position) {
        return switch (clause.expression) {
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN && call.arguments().size() == 2 -> {
                var found = match(call, position);
                if (found == null) {
                    var commuted = OperatorFamilies.commuted(call);
                    found = commuted == null ? null : match(commuted, position);
                }
                yield found;
            }
            case Expr.RowCompare rows -> first(rows, position);
            case Expr.Bool e when e.kind() == Expr.BoolKind.NOT ->
                    isKey(e.arguments().getFirst(), position)
                            ? new Match(OperatorFamilies.EQUAL, Simplifier.FALSE, true)
                            : null;
            default ->
                    clause.expression.type() == Oids.BOOL && isKey(clause.expression, position)
                            ? new Match(OperatorFamilies.EQUAL, Simplifier.TRUE, true)
                            : null;
        };
    }

    private @Nullable Match match(Expr.OperatorCall call, int position) {
        var key = call.arguments().getFirst();
        var value = call.arguments().getLast();
        int strategy = strategy(call.operator(), position);
        if (strategy == 0 || !isKey(key, position) || !isKnownBeforeScan(value)) {
            return null;
        }
        var fitted =
                strategy == OperatorFamilies.EQUAL
                        ? IndexBoundValues.fitEqual(value, value.type(), key.type())
                        : IndexBoundValues.fit(value, value.type(), key.type());
        return fitted == null ? null : new Match(strategy, fitted, true);
    }

    /// Derives an inexact bound on `a` from `(a, b) > (1, 2)`.
    private @Nullable Match first(Expr.RowCompare rows, int position) {
        var value = rows.right().getFirst();
        if (!isKey(rows.left().getFirst(), position)
                || !isKnownBeforeScan(value)
                || value.type() != rows.left().getFirst().type()
                || strategy(rows.operators().getFirst(), position) == 0) {
            return null;
        }
        boolean isLess =
                rows.kind() == RowCompareKind.LESS || rows.kind() == RowCompareKind.LESS_OR_EQUAL;
        return new Match(
                isLess ? OperatorFamilies.LESS_OR_EQUAL : OperatorFamilies.GREATER_OR_EQUAL,
                value,
                false);
    }

    /// Returns whether the value can be computed before the table is read.
    private boolean isKnownBeforeScan(Expr value) {
        return !TableSets.overlap(level.bits(value), table) && !VolatilityCheck.isVolatile(value);
    }

    private int strategy(int operator, int position) {
        var part = index.parts().get(position);
        return OperatorFamilies.strategy(
                operator, OperatorFamilies.family(part.operatorClass(), part.type()));
    }

    private boolean isKey(Expr expression, int position) {
        var key = keys.get(position);
        return expression.equals(key)
                || (expression instanceof Expr.Relabel label && label.argument().equals(key));
    }
}
