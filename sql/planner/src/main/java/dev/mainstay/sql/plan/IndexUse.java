package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The bounds of a [Plan.IndexScan] as expressions of the query. PostgreSQL's counterpart is the
/// `indexclauses` of an `IndexPath`.
///
/// @param predicate the conditions of a partial index
/// @param exact conditions that the bounds enforce completely; all others are checked on each row
/// @param bounding all conditions that the bounds come from
record IndexUse(
        Index index,
        List<Expr> predicate,
        List<IndexCondition> keys,
        List<IndexCondition> range,
        List<Clause> exact,
        List<Clause> bounding,
        boolean isBackward,
        boolean isUnique,
        Entries entries) {

    /// A skipped column costs two cursors for each value. They count twice, in case it has more
    /// values by now.
    private static final double SEEKS_PER_SKIP = 4;

    /// The parts of an [dev.mainstay.sql.plan.tree.EntryUse].
    record Entries(boolean isIndexOnly, List<Clause> filters, @Nullable Bitmap bitmap) {
        static final Entries UNUSED = new Entries(false, List.of(), null);
    }

    record Bitmap(IndexUse use, Plan.Cost cost) {}

    IndexUse with(Entries used) {
        return new IndexUse(
                index, predicate, keys, range, exact, bounding, isBackward, isUnique, used);
    }

    boolean isBounded() {
        return !keys.isEmpty() || !range.isEmpty();
    }

    /// Returns how many of the first columns have a single value.
    int fixedColumns() {
        return (int)
                keys.stream()
                        .takeWhile(key -> !isAny(key) && !(key instanceof IndexCondition.Skip))
                        .count();
    }

    /// Returns how many columns are looked up by `= ANY`.
    int arrays() {
        return (int) keys.stream().filter(IndexUse::isAny).count();
    }

    /// Estimates how often the scan seeks in the index.
    double seeks() {
        double seeks = 1;
        for (var key : keys) {
            seeks *=
                    isAny(key)
                            ? Math.max(1, Selectivity.elements(key.expressions().getFirst()))
                            : 1;
            seeks *= key instanceof IndexCondition.Skip skip ? skip.values() : 1;
        }
        long skips = keys.stream().filter(IndexCondition.Skip.class::isInstance).count();
        return seeks * Math.max(1, SEEKS_PER_SKIP * skips);
    }

    private static boolean isAny(IndexCondition key) {
        return (key instanceof IndexCondition.Comparison comparison && comparison.isAny())
                || (key instanceof IndexCondition.Search search && search.isAny());
    }

    IndexUse backward() {
        return new IndexUse(
                index, predicate, keys, range, exact, bounding, !isBackward, isUnique, entries);
    }
}
