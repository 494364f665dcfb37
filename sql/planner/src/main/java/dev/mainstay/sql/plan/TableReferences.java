package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.HashSet;
import java.util.Set;

/// Finds the tables of a level that a query or expression references, before it is preprocessed.
/// PostgreSQL's counterpart is `pull_varnos`.
final class TableReferences {

    private final QueryLevel level;
    private final Set<Integer> seen = new HashSet<>();
    private long entries;
    private boolean isVolatile;

    private TableReferences(QueryLevel level) {
        this.level = level;
    }

    /// @param scope the scope of the enclosing query
    static TableReferences of(Query query, NameScope scope) {
        var references = new TableReferences(scope.level);
        QueryWalk.all(query, (node, depth) -> references.add(node, scope, depth + 1));
        return references;
    }

    static TableReferences of(Expr expression, NameScope scope) {
        var references = new TableReferences(scope.level);
        references.add(expression, scope);
        return references;
    }

    private void add(Expr node, NameScope scope, int depth) {
        isVolatile |= VolatilityCheck.isVolatileItself(node);
        if (node instanceof Expr.Var column && column.levelsUp() >= depth) {
            var owner = scope.up(column.levelsUp() - depth);
            if (owner.level == level) {
                add(column.entry() + owner.offset);
            }
        }
    }

    /// Adds an entry, and follows the columns of a merged subquery, which may be lateral
    /// references.
    private void add(int entry) {
        if (!seen.add(entry)) {
            return;
        }
        entries |= level.bits(entry);
        var merged = level.mergedScope(entry);
        var member = level.member(entry);
        if (merged != null) {
            merged.query.targets.forEach(target -> add(target.expression(), merged));
        } else if (member.entry() instanceof RangeEntry.Join join) {
            join.expressions().forEach(expression -> add(expression, member.scope()));
        }
    }

    private void add(Expr expression, NameScope scope) {
        QueryWalk.expression(expression, (node, depth) -> add(node, scope, depth));
    }

    /// Returns the tables as a set of bits, like [QueryLevel#bits].
    long entries() {
        return entries;
    }

    boolean isVolatile() {
        return isVolatile;
    }
}
