package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns that each entry of a query will have when its text is read again.
///
/// A table may have got or lost columns since the query was analyzed, and so have the joins over it
/// and the functions that return its rows. A list of aliases names columns by position, so a list
/// in the old order would give the names to other columns.
final class ColumnOrder {

    /// @param slot the column's position in the analyzed entry, from 0; new columns follow the old
    /// @param name the name of a table's or function's column without an alias
    /// @param input the column of a join's input; null for merged columns and other entries
    record Column(int entry, int slot, String name, @Nullable Column input) {}

    private final CurrentNames catalog;
    private final Query query;
    private final List<List<Column>> columns = new ArrayList<>();

    ColumnOrder(CurrentNames catalog, Query query) {
        this.catalog = catalog;
        this.query = query;
        for (var entry : query.range) {
            columns.add(of(columns.size() + 1, entry));
        }
        query.from.forEach(this::arrange);
    }

    List<Column> of(int entry) {
        return columns.get(entry - 1);
    }

    /// Returns the number of slots, including those of dropped columns.
    int width(int entry) {
        int width = query.range.get(entry - 1).columns().size();
        for (var column : of(entry)) {
            width = Math.max(width, column.slot() + 1);
        }
        return width;
    }

    private List<Column> of(int number, RangeEntry entry) {
        var found = new ArrayList<Column>();
        int relation = DeparseLevel.relation(entry);
        if (relation != 0) {
            for (var column : live(catalog.relation(relation))) {
                found.add(new Column(number, column.number() - 1, column.name(), null));
            }
        } else if (entry instanceof RangeEntry.Function function) {
            addResults(found, number, function);
        } else {
            addUnchanged(found, number, 0, entry.columns().size());
        }
        return found;
    }

    private static List<dev.mainstay.sql.catalog.Column> live(Relation relation) {
        return relation.columns().stream().filter(column -> !column.isDropped()).toList();
    }

    private void addUnchanged(List<Column> found, int entry, int from, int to) {
        for (int slot = from; slot < to; slot++) {
            found.add(
                    new Column(entry, slot, query.range.get(entry - 1).columns().get(slot), null));
        }
    }

    private void addResults(List<Column> found, int number, RangeEntry.Function entry) {
        int first = 0;
        int next = entry.columns().size();
        for (int i = 0; i < entry.calls().size(); i++) {
            var before = catalog.before().relationOfType(entry.calls().get(i).type());
            if (before == null) {
                addUnchanged(found, number, first, first + entry.widths().get(i));
            } else {
                for (var column : live(catalog.relation(before.oid()))) {
                    boolean isNew = column.number() > entry.widths().get(i);
                    int slot = isNew ? next++ : first + column.number() - 1;
                    found.add(new Column(number, slot, column.name(), null));
                }
            }
            first += entry.widths().get(i);
        }
        addUnchanged(found, number, first, entry.columns().size());
    }

    /// Computes the columns of the joins in an item of FROM, and returns the item's entry.
    private int arrange(FromItem item) {
        if (!(item instanceof FromItem.Join join)) {
            return ((FromItem.Entry) item).entry();
        }
        int number = join.entry();
        if (number == 0) {
            // The join of a MERGE has no columns of its own.
            return arrange(join.left());
        }
        var entry = (RangeEntry.Join) query.range.get(number - 1);
        var inputs = new ArrayList<>(of(arrange(join.left())));
        inputs.addAll(of(arrange(join.right())));
        var found = new ArrayList<Column>();
        addUnchanged(found, number, 0, entry.mergedColumns());
        int next = entry.columns().size();
        int from = entry.mergedColumns();
        for (var input : inputs) {
            boolean isNew = input.slot() >= query.range.get(input.entry() - 1).columns().size();
            int slot = isNew ? next++ : find(entry, from, input);
            if (slot >= 0) {
                found.add(new Column(number, slot, "", input));
                from = isNew ? from : slot + 1;
            }
        }
        columns.set(number - 1, found);
        return number;
    }

    /// Returns the join's slot for a column of an input, or -1 if USING has merged the column.
    private int find(RangeEntry.Join join, int from, Column input) {
        var inner =
                query.range.get(input.entry() - 1) instanceof RangeEntry.Join nested
                        ? nested.expressions().get(input.slot())
                        : null;
        for (int slot = from; slot < join.expressions().size(); slot++) {
            if (join.expressions().get(slot) instanceof Expr.Var shown
                    && (isColumn(shown, input.entry(), input.slot() + 1)
                            || (inner instanceof Expr.Var source
                                    && isColumn(shown, source.entry(), source.attribute())))) {
                return slot;
            }
        }
        return -1;
    }

    private static boolean isColumn(Expr.Var variable, int entry, int attribute) {
        return variable.entry() == entry && variable.attribute() == attribute;
    }
}
