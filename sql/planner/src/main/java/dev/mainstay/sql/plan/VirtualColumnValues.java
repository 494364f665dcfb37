package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The expressions that stand for the virtual generated columns of one [QueryLevel]'s tables.
///
/// An expression such as `coalesce(a, 0)` has a value even where the row is missing: below an outer
/// join, and in OLD or NEW of RETURNING. There it becomes `CASE WHEN tableoid IS NOT NULL THEN
/// expression ELSE column END`. The stored column is always null, and makes the result differ from
/// every other expression, which the keys of grouping sets need too.
final class VirtualColumnValues {

    private final QueryLevel level;
    private final Map<Expr.Var, Expr> values = new HashMap<>();

    /// The entries that no outer join can null.
    private final Set<Integer> present = new HashSet<>();

    VirtualColumnValues(QueryLevel level) {
        this.level = level;
    }

    void markPresent(int entry) {
        present.add(entry);
    }

    /// Returns the preprocessed value of a table's column, which is the column itself if it is
    /// stored.
    Expr of(Expr.Var column, RangeEntry.Table source) {
        var context = level.planning.context;
        var table = source.descriptor(context.catalog());
        if (table == null || !VirtualColumns.isIn(table, column)) {
            return column;
        }
        var value = values.get(column);
        if (value == null) {
            var written = new VirtualColumns(table, context::read).expand(column.withEntry(1));
            value = level.policies.preprocessor(column.entry()).apply(written);
            if (level.keepsColumns() || mayBeMissing(column.entry(), source)) {
                value = guarded(column, value);
            }
            values.put(column, value);
        }
        return value;
    }

    private boolean mayBeMissing(int entry, RangeEntry.Table source) {
        var scope = level.member(entry).scope();
        var query = scope.query;
        int own = entry - scope.offset;
        boolean isInserted = query.command == Query.Command.INSERT && own == query.resultEntry;
        return query.isOldOrNew(own)
                || (source.isInFrom() && !isInserted && !present.contains(entry));
    }

    private static Expr guarded(Expr.Var column, Expr value) {
        var tableOid = new Expr.Var(column.entry(), Expr.Var.TABLE_OID, Oids.OID, -1, 0, 0);
        var when = new Expr.When(new Expr.NullTest(tableOid, true, false, 0), value);
        var otherwise =
                column.attribute() == 0 ? new Expr.Const(column.type(), -1, null, 0) : column;
        return new Expr.Case(null, List.of(when), otherwise, column.type(), 0);
    }
}
