package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The expression of the query that each column of a step's rows holds. PostgreSQL's counterpart is
/// a plan's target list.
final class RowLayout {

    static final RowLayout EMPTY = new RowLayout(List.of());

    private final List<Expr> columns;
    private final Map<Expr, Integer> positions;
    private final boolean hasComputed;

    RowLayout(List<Expr> columns) {
        this.columns = columns;
        positions = HashMap.newHashMap(columns.size());
        boolean computed = false;
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            positions.putIfAbsent(column, i);
            computed |= !(column instanceof Expr.Var);
        }
        hasComputed = computed;
    }

    List<Expr> columns() {
        return columns;
    }

    int size() {
        return columns.size();
    }

    /// Returns the position of a column that holds exactly this expression, or -1.
    int indexOf(Expr expression) {
        if (!hasComputed && !(expression instanceof Expr.Var)) {
            return -1;
        }
        return positions.getOrDefault(expression, -1);
    }

    RowLayout with(List<? extends Expr> more) {
        var all = new ArrayList<>(columns);
        all.addAll(more);
        return new RowLayout(all);
    }
}
