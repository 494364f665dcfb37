package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;

/// Removes left joins whose right side is unused and has at most one match for each left row. Views
/// often have such joins. PostgreSQL's counterpart is `remove_useless_joins`.
final class JoinRemoval {

    private final QueryLevel level;

    JoinRemoval(QueryLevel level) {
        this.level = level;
    }

    /// @param asked tables whose columns are needed above the tree
    JoinTree reduce(JoinTree tree, long asked) {
        if (!OuterJoinReduction.hasOuter(tree)) {
            return tree;
        }
        return switch (tree) {
            case JoinTree.Leaf leaf -> leaf;
            case JoinTree.Inner inner -> {
                long all = asked | OuterJoinReduction.bits(level, inner.conditions());
                var items = new ArrayList<JoinTree>(inner.items().size());
                for (var item : inner.items()) {
                    long beside = OuterJoinReduction.beside(level, inner, item);
                    items.add(reduce(item, all | beside));
                }
                yield new JoinTree.Inner(items, inner.conditions());
            }
            case JoinTree.Outer outer -> {
                if (outer.kind() == Query.JoinKind.LEFT
                        && outer.right() instanceof JoinTree.Leaf leaf
                        && !TableSets.overlap(asked, level.bits(leaf))
                        && isUnique(leaf.entry(), JoinTree.parts(outer.conditions()))) {
                    yield reduce(outer.left(), asked);
                }
                long all = asked | OuterJoinReduction.bits(level, outer.conditions());
                yield new JoinTree.Outer(
                        outer.kind(),
                        reduce(outer.left(), all | inside(outer.right())),
                        reduce(outer.right(), all | inside(outer.left())),
                        outer.conditions(),
                        outer.isNullable());
            }
        };
    }

    private long inside(JoinTree tree) {
        return OuterJoinReduction.inside(level, tree);
    }

    private boolean isUnique(int entry, List<Expr> conditions) {
        var source = level.member(entry).entry();
        var relation =
                source instanceof RangeEntry.Table stored ? level.planning.relation(stored) : null;
        var table = new BaseTable(level, entry, List.of(), List.of(), relation, null, List.of());
        var compared = new ArrayList<Expr>();
        for (var condition : conditions) {
            if (VolatilityCheck.isVolatile(condition)) {
                return false;
            }
            var clause = new Clause(level, condition, table.bit, 0, 0, null);
            if (clause.left == 0 && clause.right == 0) {
                continue;
            }
            boolean isEquality =
                    OperatorFamilies.equalityFamily(((Expr.OperatorCall) condition).operator())
                            != 0;
            if (isEquality
                    && clause.left == table.bit
                    && !TableSets.overlap(clause.right, table.bit)) {
                compared.add(clause.operand(0));
            } else if (isEquality
                    && clause.right == table.bit
                    && !TableSets.overlap(clause.left, table.bit)) {
                compared.add(clause.operand(1));
            }
        }
        return source instanceof RangeEntry.Subquery subquery
                ? !TableReferences.of(subquery.query(), level.member(entry).scope()).isVolatile()
                        && Uniqueness.isUnique(table, subquery.query(), compared)
                : Uniqueness.isUnique(table, compared);
    }
}
