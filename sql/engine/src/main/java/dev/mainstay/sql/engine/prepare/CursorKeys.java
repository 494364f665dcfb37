package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Makes a cursor's query return the keys of its tables' rows behind its columns, for WHERE CURRENT
/// OF. As in PostgreSQL, these are the tables that the query locks, or else its only table.
final class CursorKeys {
    private CursorKeys() {}

    /// @param columns the number of the query's result columns
    static void addTo(Query query, int columns) {
        boolean isSimple =
                query.setOperation == null
                        && !query.hasAggregates
                        && !query.hasWindows
                        && query.groupBy.isEmpty()
                        && query.groupingSets.isEmpty()
                        && query.having == null
                        && query.distinct.isEmpty();
        var entries =
                query.rowMarks.isEmpty()
                                && query.from.size() == 1
                                && query.from.getFirst() instanceof Query.FromItem.Entry only
                        ? List.of(only.entry())
                        : query.rowMarks.stream().map(Query.RowMark::entry).toList();
        for (int entry : entries) {
            if (isSimple
                    && query.range.get(entry - 1) instanceof RangeEntry.Table table
                    && Integer.compareUnsigned(table.relation(), Oids.FIRST_USER_OID) >= 0) {
                var key = new Expr.Var(entry, Plan.ROW_KEY, Oids.BYTEA, -1, 0, 0);
                query.targets.add(
                        columns, new Query.Target(key, "ctid", 0, false, 0, table.relation(), 0));
            }
        }
    }

    /// Returns the oids of the tables whose keys follow the result columns.
    static List<Integer> tables(Plan.Statement plan, int columns) {
        return plan.columns().stream().skip(columns).map(Plan.OutputColumn::table).toList();
    }
}
