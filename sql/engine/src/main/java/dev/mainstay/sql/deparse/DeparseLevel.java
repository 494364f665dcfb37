package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Texts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One query level during deparsing, with the names chosen for its tables and columns. PostgreSQL:
/// `deparse_namespace`.
final class DeparseLevel {

    final Query query;
    final @Nullable DeparseLevel parent;

    /// The name of each entry; null for a join without an alias.
    private final List<@Nullable String> tables = new ArrayList<>();

    private final ColumnAliases columns;

    /// The aliased joins that are being written. Inside them, the names of their inputs are
    /// visible.
    final Set<Integer> openJoins = new HashSet<>();

    /// The names of the result columns, as they are written.
    List<String> resultNames = List.of();

    /// @param reserved names that no table may get
    DeparseLevel(
            CurrentNames names, Query query, @Nullable DeparseLevel parent, List<String> reserved) {
        this.query = query;
        this.parent = parent;
        var taken = new HashSet<@Nullable String>(reserved);
        for (var at = parent; at != null; at = at.parent) {
            taken.addAll(at.tables);
        }
        for (var entry : query.range) {
            boolean isExcluded =
                    query.onConflict != null
                            && query.onConflict.excludedEntry() == tables.size() + 1;
            var name = tableName(names, entry);
            // No other table has a reserved name, so RETURNING's OLD and NEW can.
            if (name != null && !(query.isOldOrNew(tables.size() + 1) && reserved.contains(name))) {
                name = unique(name, taken::contains);
            }
            tables.add(isExcluded ? "excluded" : name);
            taken.add(tables.getLast());
        }
        columns = new ColumnAliases(names, query);
    }

    /// Returns the level for an expression over one table.
    static DeparseLevel of(CurrentNames names, Relation relation) {
        return of(names, relation, relation.name());
    }

    /// Returns the level for a trigger's condition, with `old` and `new`.
    static DeparseLevel ofTrigger(CurrentNames names, Relation relation) {
        return of(names, relation, "old", "new");
    }

    private static DeparseLevel of(CurrentNames names, Relation relation, String... aliases) {
        var query = new Query();
        var columns = new ArrayList<String>();
        var types = new ArrayList<Integer>();
        var typmods = new ArrayList<Integer>();
        for (var column : relation.columns()) {
            columns.add(column.isDropped() ? "" : column.name());
            types.add(column.type());
            typmods.add(column.typmod());
        }
        for (var alias : aliases) {
            query.range.add(
                    new RangeEntry.Table(
                            relation.oid(),
                            false,
                            alias,
                            columns,
                            types,
                            typmods,
                            true,
                            null,
                            null));
        }
        return new DeparseLevel(names, query, null, List.of());
    }

    private static @Nullable String tableName(CurrentNames names, RangeEntry entry) {
        int relation = relation(entry);
        if (relation != 0) {
            var before = names.before(relation);
            return before == null || !before.name().equals(entry.alias())
                    ? entry.alias()
                    : names.relation(relation).name();
        }
        return isUnnamed(entry) ? null : entry.alias();
    }

    /// Returns the oid of the table or view behind an entry, or 0.
    static int relation(RangeEntry entry) {
        return switch (entry) {
            case RangeEntry.Table e -> e.relation();
            case RangeEntry.Subquery e -> e.view();
            default -> 0;
        };
    }

    static boolean isUnnamed(RangeEntry entry) {
        return entry instanceof RangeEntry.Join join && join.alias().equals("unnamed_join");
    }

    /// Returns the name if it is free, and else the name with a number, in the length of a name.
    static String unique(String name, Predicate<String> isTaken) {
        var candidate = name;
        for (int i = 1; isTaken.test(candidate); i++) {
            var number = "_" + i;
            candidate = Texts.clip(name, Texts.NAME_BYTES - number.length()) + number;
        }
        return candidate;
    }

    RangeEntry entry(int number) {
        return query.range.get(number - 1);
    }

    @Nullable String table(int entry) {
        return tables.get(entry - 1);
    }

    ColumnAliases columns() {
        return columns;
    }
}
