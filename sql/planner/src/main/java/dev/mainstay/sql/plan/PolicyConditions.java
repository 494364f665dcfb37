package dev.mainstay.sql.plan;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/// The conditions of row level security on the tables of one [QueryLevel]. PostgreSQL's counterpart
/// is `process_security_barrier_quals`.
///
/// Each condition becomes a filter of its table's scan, where it may bound an index. An equality
/// also joins its class, but stays a filter.
///
/// This class alone decides what may precede the policies. Every index asks [#forIndexes], which is
/// PostgreSQL's `restriction_is_securely_promotable`. Filters and estimates ask
/// [#maySeeHiddenRows].
final class PolicyConditions {

    private final QueryLevel level;
    private final Map<Integer, List<Expr>> byEntry = new HashMap<>();

    PolicyConditions(QueryLevel level) {
        this.level = level;
    }

    /// Returns a table's conditions as analyzed. Fails if nobody has looked them up, so that a new
    /// way to plan a query cannot bypass the policies.
    static List<Expr> written(RangeEntry.Table entry, CatalogView catalog) {
        if (entry.policies() != null) {
            return entry.policies();
        }
        var table = entry.descriptor(catalog);
        if (table != null && table.rowSecurity().isEnabled()) {
            throw new IllegalStateException("no policies were applied to " + table.name());
        }
        return List.of();
    }

    /// Returns the preprocessed conjuncts for an entry, in the order of their evaluation.
    List<Expr> of(int entry) {
        if (!(level.member(entry).entry() instanceof RangeEntry.Table table)) {
            return List.of();
        }
        var written = written(table, level.planning.context.catalog());
        if (written.isEmpty()) {
            return written;
        }
        return byEntry.computeIfAbsent(
                entry,
                _ ->
                        written.stream()
                                .distinct()
                                .map(preprocessor(entry))
                                .flatMap(condition ->
                                        Simplifier.conjuncts(OrFactoring.factor(condition))
                                                .stream())
                                .distinct()
                                .toList());
    }

    /// Returns whether an expression may be evaluated on rows that the policies have not accepted:
    /// by a scan, or on the values in statistics.
    boolean maySeeHiddenRows(Expr expression) {
        return byEntry.isEmpty()
                || isLeakproof(
                        expression, entry -> !byEntry.getOrDefault(entry, List.of()).isEmpty());
    }

    /// Returns the conditions that may choose and bound an index of a table. The columns of other
    /// tables have passed their policies by the time of the scan.
    List<Clause> forIndexes(BaseTable table, List<Clause> clauses) {
        return of(table.entry).isEmpty()
                ? clauses
                : clauses.stream()
                        .filter(clause ->
                                clause.isPolicy
                                        || isLeakproof(
                                                clause.expression, entry -> entry == table.entry))
                        .toList();
    }

    private boolean isLeakproof(Expr expression, IntPredicate hidesRows) {
        return SecurityBarriers.isLeakproof(
                level.expanded(expression),
                column -> hidesRows.test(column.entry()),
                level.planning.context.catalog());
    }

    /// Returns the preprocessor for expressions that call this entry number 1.
    ExpressionPreprocessor preprocessor(int entry) {
        return new ExpressionPreprocessor(
                level, new NameScope(level, new Query(), null, entry - 1));
    }
}
