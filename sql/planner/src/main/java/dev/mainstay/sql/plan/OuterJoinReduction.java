package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Simplifies outer joins by the conditions above them: `LEFT JOIN b … WHERE b.x = 1` is an inner
/// join, and `LEFT JOIN b ON b.x = a.x … WHERE b.x IS NULL` an anti-join. PostgreSQL's counterpart
/// is `reduce_outer_joins`.
final class OuterJoinReduction {

    private final QueryLevel level;
    private final Strictness strictness;

    /// Columns that an anti-join makes NULL, so that their IS NULL tests can be dropped.
    private final Set<Expr> settled = new HashSet<>();

    OuterJoinReduction(QueryLevel level) {
        this.level = level;
        this.strictness = new Strictness(level);
    }

    /// Drops the NULL columns of anti-joins where nothing needs them.
    ///
    /// @param asked tables whose columns are needed above the tree
    static JoinTree withoutNulls(QueryLevel level, JoinTree tree, long asked) {
        if (!hasOuter(tree)) {
            return tree;
        }
        return switch (tree) {
            case JoinTree.Leaf leaf -> leaf;
            case JoinTree.Inner inner -> {
                long all = asked | bits(level, inner.conditions());
                var items = new ArrayList<JoinTree>(inner.items().size());
                for (var item : inner.items()) {
                    items.add(withoutNulls(level, item, all | beside(level, inner, item)));
                }
                yield new JoinTree.Inner(items, inner.conditions());
            }
            case JoinTree.Outer outer -> {
                long all = asked | bits(level, outer.conditions());
                yield new JoinTree.Outer(
                        outer.kind(),
                        withoutNulls(level, outer.left(), all | inside(level, outer.right())),
                        withoutNulls(level, outer.right(), all | inside(level, outer.left())),
                        outer.conditions(),
                        outer.isNullable() && TableSets.overlap(asked, level.bits(outer.right())));
            }
        };
    }

    /// Returns the tables that conditions inside the other items reference, as a LATERAL item's
    /// may.
    static long beside(QueryLevel level, JoinTree.Inner inner, JoinTree own) {
        long bits = 0;
        for (var item : inner.items()) {
            bits |= item.equals(own) ? 0 : inside(level, item);
        }
        return bits;
    }

    /// Returns the tables that any condition inside the tree references.
    static long inside(QueryLevel level, JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf _ -> 0;
            case JoinTree.Inner inner -> {
                long bits = bits(level, inner.conditions());
                for (var item : inner.items()) {
                    bits |= inside(level, item);
                }
                yield bits;
            }
            case JoinTree.Outer outer ->
                    bits(level, outer.conditions())
                            | inside(level, outer.left())
                            | inside(level, outer.right());
        };
    }

    /// Returns the tables that the conditions reference.
    static long bits(QueryLevel level, List<JoinTree.Condition> conditions) {
        long bits = 0;
        for (var condition : JoinTree.parts(conditions)) {
            bits |= level.bits(condition);
        }
        return bits;
    }

    static boolean hasOuter(JoinTree tree) {
        return switch (tree) {
            case JoinTree.Leaf _ -> false;
            case JoinTree.Inner inner -> inner.items().stream().anyMatch(item -> hasOuter(item));
            case JoinTree.Outer _ -> true;
        };
    }

    /// @param present tables whose nulled rows a condition above rejects
    /// @param absent columns that a condition above requires to be NULL
    JoinTree reduce(JoinTree tree, long present, List<Expr> absent) {
        if (!hasOuter(tree)) {
            return tree;
        }
        return switch (tree) {
            case JoinTree.Leaf leaf -> leaf;
            case JoinTree.Inner inner -> inner(inner, present, absent);
            case JoinTree.Outer outer -> outer(outer, present, absent);
        };
    }

    private JoinTree inner(JoinTree.Inner inner, long present, List<Expr> absent) {
        var conditions = JoinTree.parts(inner.conditions());
        long needed = present | strictness.nonNullableTables(conditions);
        var nulls = new ArrayList<>(absent);
        for (var condition : conditions) {
            if (condition instanceof Expr.NullTest test && !test.isNot() && !test.isRow()) {
                nulls.add(test.argument());
            }
        }
        var items = new ArrayList<JoinTree>(inner.items().size());
        for (var item : inner.items()) {
            items.add(reduce(item, needed, nulls));
        }
        if (settled.isEmpty()) {
            return new JoinTree.Inner(items, inner.conditions());
        }
        var open = new ArrayList<>(conditions);
        open.removeIf(condition ->
                condition instanceof Expr.NullTest test
                        && !test.isNot()
                        && settled.contains(test.argument()));
        var rest = JoinTree.Condition.ready(level.scope, open);
        return new JoinTree.Inner(items, List.of(rest));
    }

    private JoinTree outer(JoinTree.Outer outer, long present, List<Expr> absent) {
        var left = outer.left();
        var right = outer.right();
        boolean needsLeft = TableSets.overlap(present, level.bits(left));
        boolean needsRight = TableSets.overlap(present, level.bits(right));
        return switch (outer.kind()) {
            case FULL -> {
                if (needsLeft && needsRight) {
                    yield inner(joined(outer), present, absent);
                }
                if (needsLeft) {
                    yield left(outer, left, right, present, absent);
                }
                yield needsRight
                        ? left(outer, right, left, present, absent)
                        : outer.withSides(reduce(left, 0, List.of()), reduce(right, 0, List.of()));
            }
            case LEFT ->
                    needsRight
                            ? inner(joined(outer), present, absent)
                            : left(outer, left, right, present, absent);
            case SEMI -> {
                long needed = strictness.nonNullableTables(JoinTree.parts(outer.conditions()));
                yield outer.withSides(
                        reduce(left, present | needed, absent), reduce(right, needed, List.of()));
            }
            default -> {
                long needed = strictness.nonNullableTables(JoinTree.parts(outer.conditions()));
                yield outer.withSides(
                        reduce(left, present, absent), reduce(right, needed, List.of()));
            }
        };
    }

    private static JoinTree.Inner joined(JoinTree.Outer outer) {
        return new JoinTree.Inner(List.of(outer.left(), outer.right()), outer.conditions());
    }

    private JoinTree left(
            JoinTree.Outer outer, JoinTree left, JoinTree right, long present, List<Expr> absent) {
        var conditions = JoinTree.parts(outer.conditions());
        long needed = strictness.nonNullableTables(conditions);
        var reducedLeft = reduce(left, present, absent);
        var reducedRight = reduce(right, needed, List.of());
        boolean isAnti = false;
        for (var column : absent) {
            // In a matching row this column is not NULL: the join condition or a constraint demands
            // that.
            if (column instanceof Expr.Var v
                    && TableSets.contains(level.bits(right), level.bits(v))
                    && (needsValue(conditions, v) || isNotNull(right, v))) {
                isAnti = true;
                settled.add(v);
            }
        }
        return new JoinTree.Outer(
                isAnti ? Query.JoinKind.ANTI : Query.JoinKind.LEFT,
                reducedLeft,
                reducedRight,
                outer.conditions(),
                isAnti);
    }

    /// Returns whether the column is NOT NULL, and no outer join in the tree could null it.
    private boolean isNotNull(JoinTree tree, Expr.Var column) {
        return !hasOuter(tree)
                && column.attribute() > 0
                && level.placeholder(column.entry()) == null
                && level.member(column.entry()).entry() instanceof RangeEntry.Table table
                && level.planning.relation(table).column(column.attribute()).isNotNull()
                // An inheritance child may drop NOT NULL, and a snapshot may be older than that of
                // a partition.
                && !ChildPaths.isNeeded(
                        table, level.planning.relation(table), level.planning.context.catalog());
    }

    /// Returns whether one of the conditions compares this very column by a strict operator.
    private boolean needsValue(List<Expr> conditions, Expr.Var column) {
        for (var condition : conditions) {
            if (condition instanceof Expr.OperatorCall call
                    && strictness.strictTables(call) != 0
                    && call.arguments().contains(column)) {
                return true;
            }
        }
        return false;
    }
}
