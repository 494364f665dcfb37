package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the column names of each range table entry in the deparsed text. PostgreSQL:
/// `set_relation_column_names`.
///
/// Most columns keep their names. But columns that USING merges must share one name even after a
/// rename, and no other column may clash with that name. Then the table gets a list of column
/// aliases, such as `t(a, b)`.
final class ColumnAliases {

    private final CurrentNames catalog;
    private final Query query;
    private final ColumnOrder order;

    /// The names by entry and column; null until chosen, and for dropped columns.
    private final List<@Nullable String[]> names = new ArrayList<>();

    /// For each entry, whether it is written with a list of column aliases.
    private final boolean[] isListed;

    /// For each entry, the names that USING has taken in the enclosing joins.
    private final List<Set<String>> taken = new ArrayList<>();

    /// Whether names in USING must be unique in the whole query. That is so if a join without an
    /// alias computes a merged column, because only its unqualified name can refer to it.
    private final boolean areMergedUnique;

    private final Set<String> merged = new HashSet<>();

    ColumnAliases(CurrentNames catalog, Query query) {
        this.catalog = catalog;
        this.query = query;
        this.isListed = new boolean[query.range.size()];
        this.order = new ColumnOrder(catalog, query);
        for (int entry = 1; entry <= query.range.size(); entry++) {
            names.add(new @Nullable String[order.width(entry)]);
            taken.add(Set.of());
        }
        areMergedUnique = query.range.stream().anyMatch(ColumnAliases::hasComputedMergedColumn);
        for (var item : query.from) {
            chooseMerged(item, Set.of());
        }
        for (int i = 0; i < query.range.size(); i++) {
            if (!(query.range.get(i) instanceof RangeEntry.Join)) {
                choose(i);
            }
        }
        for (int i = 0; i < query.range.size(); i++) {
            if (query.range.get(i) instanceof RangeEntry.Join join) {
                chooseOfJoin(i, join);
            }
        }
    }

    /// Returns a column's name, or null if the column was dropped.
    @Nullable String of(int entry, int column) {
        var ofEntry = names.get(entry - 1);
        return column <= ofEntry.length ? ofEntry[column - 1] : null;
    }

    /// Returns the column aliases to write after the entry; empty if it needs none.
    List<String> list(int entry) {
        return isListed[entry - 1] || !fields(entry).isEmpty() ? aliases(entry) : List.of();
    }

    /// Returns the field names that stored SQL gives after an entry's aliases; empty if the aliases
    /// say the same. These names show in results, as the keys of `row_to_json` do. The row of a
    /// table or view has the field names of its type.
    List<String> fields(int entry) {
        var range = query.range.get(entry - 1);
        if (!catalog.objects().isForStorage || DeparseLevel.relation(range) != 0) {
            return List.of();
        }
        var own = range.columns();
        var fields =
                order.of(entry).stream()
                        .map(ColumnOrder.Column::slot)
                        .map(i -> i < own.size() ? own.get(i) : String.valueOf(of(entry, i + 1)))
                        .toList();
        return fields.equals(aliases(entry)) ? List.of() : fields;
    }

    private List<String> aliases(int entry) {
        return order.of(entry).stream()
                .map(column -> String.valueOf(of(entry, column.slot() + 1)))
                .toList();
    }

    private static boolean hasComputedMergedColumn(RangeEntry entry) {
        if (entry instanceof RangeEntry.Join join && DeparseLevel.isUnnamed(join)) {
            for (int i = 0; i < join.mergedColumns(); i++) {
                if (!(join.expressions().get(i) instanceof Expr.Var)) {
                    return true;
                }
            }
        }
        return false;
    }

    private void chooseMerged(FromItem item, Set<String> outer) {
        if (!(item instanceof FromItem.Join join)) {
            taken.set(((FromItem.Entry) item).entry() - 1, outer);
            return;
        }
        var inner = outer;
        if (join.entry() != 0
                && query.range.get(join.entry() - 1) instanceof RangeEntry.Join entry
                && entry.mergedColumns() > 0) {
            inner = new HashSet<>(outer);
            var ofJoin = names.get(join.entry() - 1);
            for (int i = 0; i < entry.mergedColumns(); i++) {
                var name = ofJoin[i];
                if (name == null) {
                    name = unique(entry.columns().get(i), join.entry() - 1);
                    merged.add(name);
                    ofJoin[i] = name;
                }
                inner.add(name);
                for (var source : sources(join, i)) {
                    push(source, name);
                }
            }
        }
        chooseMerged(join.left(), inner);
        chooseMerged(join.right(), inner);
    }

    /// Returns the two columns that USING compares for merged column `number` (from 0).
    static List<Expr.Var> sources(FromItem.Join join, int number) {
        var comparison = join.condition();
        if (comparison instanceof Expr.Bool all && all.kind() == Expr.BoolKind.AND) {
            comparison = all.arguments().get(number);
        }
        var found = new ArrayList<Expr.Var>();
        if (comparison instanceof Expr.OperatorCall call) {
            for (var argument : call.arguments()) {
                if (CastNode.withoutImplicit(argument) instanceof Expr.Var variable) {
                    found.add(variable);
                }
            }
        }
        return found;
    }

    private void push(Expr.Var column, String name) {
        if (column.attribute() > 0) {
            names.get(column.entry() - 1)[column.attribute() - 1] = name;
        }
        for (int i = 0; i < query.range.size(); i++) {
            if (query.range.get(i) instanceof RangeEntry.Join join) {
                for (int j = 0; j < join.mergedColumns(); j++) {
                    if (join.expressions().get(j) instanceof Expr.Var source
                            && source.entry() == column.entry()
                            && source.attribute() == column.attribute()
                            && names.get(i)[j] == null) {
                        names.get(i)[j] = name;
                    }
                }
            }
        }
    }

    private String unique(String name, int entry) {
        return DeparseLevel.unique(name, candidate -> isTaken(candidate, entry));
    }

    private boolean isTaken(String name, int entry) {
        return (areMergedUnique && merged.contains(name))
                || taken.get(entry).contains(name)
                || Arrays.asList(names.get(entry)).contains(name);
    }

    private void choose(int entry) {
        var range = query.range.get(entry);
        var real = realNames(range);
        var ofEntry = names.get(entry);
        boolean isChanged = false;
        for (var column : oldFirst(entry)) {
            int i = column.slot();
            var own = real == null || i >= real.size() ? column.name() : real.get(i);
            if (ofEntry[i] == null) {
                ofEntry[i] = unique(isAlias(range, i) ? range.columns().get(i) : own, entry);
            }
            isChanged |= !own.equals(ofEntry[i]);
        }
        isListed[entry] = isChanged || range instanceof RangeEntry.Function;
    }

    /// Returns an entry's columns with the new ones last, so that the old ones keep their names.
    private List<ColumnOrder.Column> oldFirst(int entry) {
        return order.of(entry + 1).stream()
                .sorted(Comparator.comparingInt(ColumnOrder.Column::slot))
                .toList();
    }

    /// Returns the unaliased column names of a subquery or of VALUES; null for other entries.
    private static @Nullable List<String> realNames(RangeEntry entry) {
        return switch (entry) {
            case RangeEntry.Subquery e when e.view() == 0 -> QueryText.names(e.query());
            case RangeEntry.Values e -> {
                var numbered = new ArrayList<String>();
                for (int i = 1; i <= e.columns().size(); i++) {
                    numbered.add("column" + i);
                }
                yield numbered;
            }
            default -> null;
        };
    }

    /// Returns true if the column's name is an alias from the query, not the table's own name.
    private boolean isAlias(RangeEntry entry, int column) {
        if (column >= entry.columns().size()) {
            return false;
        }
        int relation = DeparseLevel.relation(entry);
        var before = relation == 0 ? null : catalog.before(relation);
        return before == null
                || column >= before.columns().size()
                || !before.columns().get(column).name().equals(entry.columns().get(column));
    }

    private void chooseOfJoin(int entry, RangeEntry.Join join) {
        var ofJoin = names.get(entry);
        boolean isNamed = !DeparseLevel.isUnnamed(join);
        for (var column : oldFirst(entry)) {
            int i = column.slot();
            var input = column.input();
            if (input == null) {
                continue;
            }
            var own = String.valueOf(of(input.entry(), input.slot() + 1));
            var wanted = i < join.columns().size() ? join.columns().get(i) : own;
            ofJoin[i] = isNamed ? unique(wanted, entry) : own;
            isListed[entry] |= isNamed && !own.equals(ofJoin[i]);
        }
    }
}
