package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps the tables of a [QueryLevel] within the bits of [TableSets]. A subquery is merged only
/// while there is room, and parts of a FROM that is too long become subqueries. [SubqueryPaths]
/// passes filters, orders and join keys to those parts. PostgreSQL's `join_collapse_limit` also
/// divides a join.
final class WideJoins {

    /// The other bits are for entries outside FROM, such as OLD and NEW.
    private static final int TABLES_MAX = TableSets.TABLES_MAX - 3;

    /// A FROM that is divided keeps so many items, which leaves room for views and EXISTS.
    private static final int ITEMS_KEPT = 48;

    /// Stands for the entries outside a part, so that the part's own keep their numbers.
    private static final RangeEntry OUTSIDE =
            new RangeEntry.Values(List.of(), false, "", List.of(), List.of(), List.of());

    private static final String ALIAS = "joined";

    private final QueryLevel level;

    /// For each entry that has moved into a part, the entry of that part.
    private final Map<Integer, Integer> parts = new HashMap<>();

    private int room = TABLES_MAX;

    WideJoins(QueryLevel level) {
        this.level = level;
    }

    /// Returns the FROM of the level's own query, divided if necessary. Call it once, before
    /// [#reserve].
    List<Query.FromItem> from() {
        var from = level.scope.query.from;
        if (tables(from) > room) {
            var all =
                    from.stream()
                            .reduce((a, b) ->
                                    new Query.FromItem.Join(Query.JoinKind.INNER, a, b, null, 0));
            from = List.of(fit(all.orElseThrow(), ITEMS_KEPT));
        }
        room -= tables(from);
        return from;
    }

    /// Takes room for further tables, and returns false if there is none.
    boolean reserve(int tables) {
        if (tables > Math.max(0, room)) {
            return false;
        }
        room -= tables;
        return true;
    }

    static int tables(List<Query.FromItem> items) {
        int count = 0;
        for (var item : items) {
            count += tables(item);
        }
        return count;
    }

    private static int tables(Query.FromItem item) {
        return item instanceof Query.FromItem.Join join
                ? tables(join.left()) + tables(join.right())
                : 1;
    }

    private Query.FromItem fit(Query.FromItem item, int most) {
        if (!(item instanceof Query.FromItem.Join join) || tables(join) <= most) {
            return item;
        }
        var part = most <= 1 ? asPart(join) : null;
        if (part != null) {
            return part;
        }
        var right = fit(join.right(), Math.max(most - tables(join.left()), most / 2));
        return new Query.FromItem.Join(
                join.kind(),
                fit(join.left(), most - tables(right)),
                right,
                join.condition(),
                join.entry());
    }

    /// Moves a join into a subquery. Returns null if the statement locks or writes one of its
    /// tables, or if a LATERAL reference leaves it.
    private Query.@Nullable FromItem asPart(Query.FromItem.Join join) {
        var whole = level.scope.query;
        var entries = new HashSet<Integer>();
        collect(join, entries);
        var query = new Query();
        query.from.add(join);
        query.hasSubLinks = whole.hasSubLinks;
        for (int entry = 1; entry <= whole.range.size(); entry++) {
            query.range.add(entries.contains(entry) ? whole.range.get(entry - 1) : OUTSIDE);
        }
        var referenced = new ArrayList<Integer>();
        QueryWalk.all(
                query,
                (node, depth) -> {
                    if (node instanceof Expr.Var column && column.levelsUp() == depth) {
                        referenced.add(column.entry());
                    }
                });
        if (!entries.containsAll(referenced)
                || entries.contains(whole.resultEntry)
                || whole.rowMarks.stream().anyMatch(mark -> entries.contains(mark.entry()))) {
            return null;
        }
        int part = level.add(query.asSubquery(ALIAS), level.scope.aroundPart());
        for (int entry : entries) {
            parts.put(entry, part);
            level.setJoin(entry, new JoinTree.Leaf(part), false);
        }
        return new Query.FromItem.Entry(part);
    }

    private static void collect(Query.FromItem item, Set<Integer> entries) {
        switch (item) {
            case Query.FromItem.Entry table -> entries.add(table.entry());
            case Query.FromItem.Join join -> {
                if (join.entry() != 0) {
                    entries.add(join.entry());
                }
                collect(join.left(), entries);
                collect(join.right(), entries);
            }
        }
    }

    boolean isPart(int entry) {
        return parts.containsValue(entry);
    }

    /// Makes a part return one of its columns, and returns that result column. Returns null for a
    /// column outside all parts.
    @Nullable Expr export(Expr.Var column) {
        var part = parts.get(column.entry());
        if (part == null) {
            return null;
        }
        var member = level.member(part);
        var query = ((RangeEntry.Subquery) member.entry()).query();
        int position = query.results().indexOf(column);
        if (position < 0) {
            position = query.targets.size();
            query.targets.add(
                    new Query.Target(column, "column" + (position + 1), 0, false, 0, 0, 0));
            level.replace(part, query.asSubquery(ALIAS), member.scope());
        }
        return new Expr.Var(part, position + 1, column.type(), column.typmod(), 0, 0);
    }
}
