package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.HashSet;
import java.util.Set;

/// Which entries of a level's range table something speaks of that is not prepared yet.
final class References {

    private final Level level;
    private final Set<Integer> seen = new HashSet<>();
    private long entries;
    private boolean isVolatile;

    private References(Level level) {
        this.level = level;
    }

    /// @param scope in which the query stands
    static References of(Query query, Scope scope) {
        var references = new References(scope.level);
        QueryWalk.all(query, (node, depth) -> references.add(node, scope, depth + 1));
        return references;
    }

    static References of(Expr expression, Scope scope) {
        var references = new References(scope.level);
        references.add(expression, scope);
        return references;
    }

    private void add(Expr node, Scope scope, int depth) {
        isVolatile |= Volatility.isVolatileItself(node);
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

    private void add(Expr expression, Scope scope) {
        QueryWalk.expression(expression, (node, depth) -> add(node, scope, depth));
    }

    /// As [Level#bits].
    long entries() {
        return entries;
    }

    boolean isVolatile() {
        return isVolatile;
    }
}
