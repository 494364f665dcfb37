package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.HashSet;
import java.util.Set;

/// Which entries of a level's range table something speaks of that is not prepared yet.
final class TableReferences {

    private final QueryLevel level;
    private final Set<Integer> seen = new HashSet<>();
    private long entries;
    private boolean isVolatile;

    private TableReferences(QueryLevel level) {
        this.level = level;
    }

    /// @param scope in which the query stands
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

    /// The columns of a merged query may be those of tables beside it, by LATERAL.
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

    /// As [QueryLevel#bits].
    long entries() {
        return entries;
    }

    boolean isVolatile() {
        return isVolatile;
    }
}
