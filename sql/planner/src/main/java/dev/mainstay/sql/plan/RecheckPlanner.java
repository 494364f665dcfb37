package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query.JoinKind;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds the [Recheck] of a level that locks rows, from its [JoinTree].
///
/// As in PostgreSQL's EvalPlanQual, a join keeps the row that it had matched. A LEFT JOIN whose row
/// no longer matches produces NULLs, and does not search for another. EXISTS and IN need their
/// first match to match again, and NOT EXISTS, which had no match, still holds.
final class RecheckPlanner {

    private final QueryLevel level;
    private final JoinTree tree;
    private final List<Integer> locked;

    /// By entry, a column that is null exactly when an outer join found no row of that entry.
    private final Map<Integer, Expr> witnesses = new HashMap<>();

    /// Placeholders whose value is in the row at the current point of the recheck.
    private final Set<Expr> ready = new HashSet<>();

    private RowLayout layout = RowLayout.EMPTY;

    /// @param locked the entries of the tables whose rows are locked
    RecheckPlanner(QueryLevel level, JoinTree tree, List<Integer> locked) {
        this.level = level;
        this.tree = tree;
        this.locked = locked;
        addWitnesses(tree, false);
    }

    /// Returns the columns that the plan must produce only for the recheck.
    Collection<Expr> witnesses() {
        return witnesses.values();
    }

    private void addWitnesses(JoinTree part, boolean isNullable) {
        switch (part) {
            case JoinTree.Leaf(int entry) -> {
                if (isNullable) {
                    witnesses.computeIfAbsent(entry, this::witness);
                }
            }
            case JoinTree.Inner inner ->
                    inner.items().forEach(item -> addWitnesses(item, isNullable));
            case JoinTree.Outer outer -> {
                addWitnesses(outer.left(), isNullable || outer.kind() == JoinKind.FULL);
                if (outer.kind() != JoinKind.ANTI) {
                    addWitnesses(outer.right(), isNullable || outer.kind() != JoinKind.SEMI);
                }
            }
        }
    }

    private Expr witness(int entry) {
        if (level.member(entry).entry() instanceof RangeEntry.Table table
                && !SystemTableEstimates.isComputed(level.planning.relation(table))) {
            return RowLockPlanner.key(entry);
        }
        var column = level.addPlaceholder(Simplifier.TRUE, level.bits(entry));
        ready.add(column);
        return column;
    }

    /// @param row what the locking step reads: the joined tables, then the keys of a sort
    Recheck plan(RowLayout row) {
        // A computed column is stale until the end, so no condition may use it.
        layout =
                new RowLayout(
                        ExprTree.map(
                                row.columns(),
                                column -> column instanceof Expr.Var ? column : Simplifier.TRUE));
        var root = join(tree, new ArrayList<>());
        var computed = placeholders(level.bits(tree));
        for (int i = 0; i < row.size(); i++) {
            var column = row.columns().get(i);
            if (!(column instanceof Expr.Var)) {
                computed.add(new Recheck.Computed(i, resolved(column)));
            }
        }
        var tables = locked.stream().map(this::table).toList();
        return new Recheck(row.size(), tables, above(root, computed, new int[0]));
    }

    private Recheck.Table table(int entry) {
        int[] places = places(column -> column.entry() == entry);
        var attributes =
                Arrays.stream(places)
                        .map(place -> ((Expr.Var) layout.columns().get(place)).attribute());
        return new Recheck.Table(places, attributes.toArray(), witnesses.containsKey(entry));
    }

    private int[] places(Predicate<Expr.Var> test) {
        return IntStream.range(0, layout.size())
                .filter(i ->
                        layout.columns().get(i) instanceof Expr.Var column && test.test(column))
                .toArray();
    }

    /// Each condition goes as far down as it can, as in the plan: a filter such as `x <> 0` must
    /// still guard a join's condition that divides by `x`.
    ///
    /// @param filters conditions on the rows of `part`; this method may change the list
    private Recheck.Join join(JoinTree part, List<Expr> filters) {
        return switch (part) {
            case JoinTree.Leaf(int entry) -> {
                var witness = witnesses.get(entry);
                if (witness != null) {
                    filters.addFirst(new Expr.NullTest(witness, true, false, 0));
                }
                var policies = level.policies.of(entry);
                var visible =
                        policies.isEmpty()
                                ? List.<Recheck.Join>of()
                                : List.of(Recheck.Join.inner(List.of(), condition(policies)));
                yield Recheck.Join.inner(visible, condition(filters));
            }
            case JoinTree.Inner inner -> inner(inner.items(), inner.conditions(), filters);
            case JoinTree.Outer outer when outer.kind() == JoinKind.SEMI ->
                    inner(List.of(outer.left(), outer.right()), outer.conditions(), filters);
            case JoinTree.Outer outer when outer.kind() == JoinKind.ANTI -> {
                within(level.bits(outer.right())).forEach(nulled -> ready.add(nulled.column()));
                yield inner(List.of(outer.left()), List.of(), filters);
            }
            case JoinTree.Outer outer -> outer(outer, filters);
        };
    }

    private Recheck.Join inner(
            List<JoinTree> items, List<JoinTree.Condition> own, List<Expr> filters) {
        filters.addAll(0, JoinTree.parts(own));
        var inputs = new ArrayList<Recheck.Join>(items.size());
        for (var item : items) {
            inputs.add(join(item, takeFilters(item, filters)));
        }
        return Recheck.Join.inner(inputs, condition(filters));
    }

    private Recheck.Join outer(JoinTree.Outer outer, List<Expr> filters) {
        boolean isFull = outer.kind() == JoinKind.FULL;
        var left =
                side(outer.left(), isFull ? new ArrayList<>() : takeFilters(outer.left(), filters));
        var right = side(outer.right(), new ArrayList<>());
        var on = condition(JoinTree.parts(outer.conditions()));
        var join = new Recheck.Join(outer.kind(), List.of(left, right), on, List.of(), new int[0]);
        return Recheck.Join.inner(List.of(join), condition(filters));
    }

    /// An input of an outer join, whose placeholders are computed before the join can null them.
    private Recheck.Join side(JoinTree part, List<Expr> filters) {
        long tables = level.bits(part);
        var join = join(part, filters);
        return above(
                join,
                placeholders(tables),
                places(column -> TableSets.contains(tables, level.bits(column))));
    }

    private static Recheck.Join above(
            Recheck.Join join, List<Recheck.Computed> computed, int[] nulled) {
        return new Recheck.Join(JoinKind.INNER, List.of(join), null, computed, nulled);
    }

    /// Removes the filters that need no other tables than those of `part`, and returns them.
    private List<Expr> takeFilters(JoinTree part, List<Expr> filters) {
        long tables = level.bits(part);
        var taken = new ArrayList<Expr>();
        filters.removeIf(
                filter -> TableSets.contains(tables, level.bits(filter)) && taken.add(filter));
        return taken;
    }

    private List<QueryLevel.Placeholder> within(long tables) {
        return level.placeholders().stream()
                .filter(placeholder -> TableSets.contains(tables, placeholder.tables()))
                .toList();
    }

    private List<Recheck.Computed> placeholders(long tables) {
        var computed = new ArrayList<Recheck.Computed>();
        for (var placeholder : within(tables)) {
            int place = layout.indexOf(placeholder.column());
            if (place >= 0 && ready.add(placeholder.column())) {
                computed.add(new Recheck.Computed(place, resolved(placeholder.expression())));
            }
        }
        return computed;
    }

    /// Subqueries come last, as in the plan: they cost most, and they may lock rows.
    private @Nullable Expr condition(List<Expr> parts) {
        var ordered = new ArrayList<>(ExprTree.map(parts, this::resolved));
        ordered.sort(
                Comparator.comparing(
                        part -> ExprTree.contains(part, node -> node instanceof Expr.SubPlan)));
        return ordered.isEmpty() ? null : Simplifier.conjunction(ordered);
    }

    private Expr resolved(Expr expression) {
        if (!(expression instanceof Expr.Var column)) {
            return ExprTree.map(expression, this::resolved);
        }
        var placeholder = level.placeholder(column.entry());
        return placeholder == null || ready.contains(column)
                ? new SlotResolver(layout, null, null).apply(column)
                : resolved(placeholder.expression());
    }
}
