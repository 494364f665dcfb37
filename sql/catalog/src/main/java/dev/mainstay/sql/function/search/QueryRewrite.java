package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TsQuery;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ts_rewrite`: replaces parts of a query.
///
/// `&` and `|` are commutative and associative. So the trees are first flattened and sorted, and a
/// target also matches some of an operator's operands. The result keeps that order, as in
/// PostgreSQL.
final class QueryRewrite {

    /// A node with any number of operands, the rightmost first. The operands inside `node` have no
    /// meaning.
    private record Tree(TsQuery.Node node, List<Tree> children) {

        /// Returns the number of the operator, or 0 for an operand.
        int code() {
            return switch (node) {
                case TsQuery.Operand _ -> 0;
                case TsQuery.Not _ -> TsQuery.Not.CODE;
                case TsQuery.Binary binary -> binary.operator().code();
            };
        }

        boolean isCommutative() {
            return node instanceof TsQuery.Binary binary
                    && binary.operator() != TsQuery.Operator.PHRASE;
        }
    }

    private @Nullable Tree tree;

    private QueryRewrite(@Nullable Object query) {
        tree = tree(query);
    }

    static TsQuery apply(
            @Nullable Object query, @Nullable Object target, @Nullable Object substitute) {
        if (QueryFunctions.query(target).root() == null) {
            return QueryFunctions.query(query);
        }
        var rewrite = new QueryRewrite(query);
        rewrite.normalize();
        rewrite.replace(tree(target), tree(substitute));
        return rewrite.result();
    }

    /// Applies the targets and substitutes that an SQL query returns, one after another.
    static TsQuery applyAll(Env env, @Nullable Object query, String sql) {
        var rewrite = new QueryRewrite(query);
        if (rewrite.tree != null) {
            rewrite.normalize();
            env.routines()
                    .query(
                            sql,
                            List.of(Oids.TSQUERY, Oids.TSQUERY),
                            "ts_rewrite query must return two tsquery columns",
                            row -> {
                                if (row[0] != null && row[1] != null) {
                                    rewrite.replace(tree(row[0]), tree(row[1]));
                                    rewrite.normalize();
                                }
                            });
        }
        return rewrite.result();
    }

    private void normalize() {
        tree = tree == null ? null : normalized(tree);
    }

    private void replace(@Nullable Tree target, @Nullable Tree substitute) {
        if (tree != null && target != null) {
            tree = replace(tree, normalized(target), substitute);
        }
    }

    private TsQuery result() {
        return tree == null ? TsQuery.EMPTY : new TsQuery(toNode(tree));
    }

    private static @Nullable Tree tree(@Nullable Object query) {
        var trees = new CheckedList<Tree>();
        for (var node : QueryFunctions.query(query).nodes().reversed()) {
            trees.add(
                    new Tree(
                            node,
                            switch (node) {
                                case TsQuery.Operand _ -> List.of();
                                case TsQuery.Not _ -> List.of(trees.removeLast());
                                case TsQuery.Binary _ ->
                                        List.of(trees.removeLast(), trees.removeLast());
                            }));
        }
        return trees.isEmpty() ? null : trees.getFirst();
    }

    private static Tree normalized(Tree tree) {
        var children = new CheckedList<Tree>();
        var pending = new CheckedList<>(tree.children.reversed());
        while (!pending.isEmpty()) {
            var child = pending.removeLast();
            if (tree.isCommutative() && child.code() == tree.code()) {
                pending.addAll(child.children.reversed());
            } else {
                children.add(normalized(child));
            }
        }
        return withSortedChildren(tree, children);
    }

    private static Tree sorted(Tree tree) {
        return withSortedChildren(tree, tree.children.stream().map(QueryRewrite::sorted).toList());
    }

    private static Tree withSortedChildren(Tree tree, List<Tree> children) {
        return new Tree(
                tree.node,
                tree.isCommutative()
                        ? children.stream().sorted(QueryRewrite::compare).toList()
                        : children);
    }

    private static int compare(Tree a, Tree b) {
        Interrupts.check();
        if (a.node instanceof TsQuery.Operand first && b.node instanceof TsQuery.Operand second) {
            int order = Integer.compare(second.checksum(), first.checksum());
            return order == 0 ? first.utf8().compareTo(second.utf8()) : order;
        }
        int order =
                a.code() == b.code() ? b.children.size() - a.children.size() : b.code() - a.code();
        for (int i = 0; order == 0 && i < a.children.size(); i++) {
            order = compare(a.children.get(i), b.children.get(i));
        }
        return order == 0
                        && a.node instanceof TsQuery.Binary first
                        && b.node instanceof TsQuery.Binary second
                ? second.distance() - first.distance()
                : order;
    }

    /// Returns the tree after all replacements, or null if nothing is left. A substitute is not
    /// searched again.
    @SuppressWarnings("ReferenceEquality")
    private static @Nullable Tree replace(Tree tree, Tree target, @Nullable Tree substitute) {
        if (compare(tree, target) == 0) {
            return substitute;
        }
        var children = new CheckedList<>(tree.children);
        Tree inserted = null;
        if (tree.code() == target.code() && tree.children.size() > target.children.size()) {
            var others = without(tree.children, target.children);
            if (others != null) {
                children = others;
                if (substitute != null) {
                    inserted = sorted(substitute);
                    children.add(inserted);
                }
                children.sort(QueryRewrite::compare);
            }
        }
        var kept = new CheckedList<Tree>();
        for (var child : children) {
            var replaced = child == inserted ? child : replace(child, target, substitute);
            if (replaced != null) {
                kept.add(replaced);
            }
        }
        if (tree.code() != 0 && kept.isEmpty()) {
            return null;
        }
        return kept.size() == 1 && tree.node instanceof TsQuery.Binary
                ? kept.getFirst()
                : new Tree(tree.node, kept);
    }

    /// Removes one sorted list from another. Returns null unless all of its trees were found.
    private static @Nullable CheckedList<Tree> without(List<Tree> trees, List<Tree> removed) {
        var others = new CheckedList<Tree>();
        int found = 0;
        for (var tree : trees) {
            if (found < removed.size() && compare(tree, removed.get(found)) == 0) {
                found++;
            } else {
                others.add(tree);
            }
        }
        return found == removed.size() ? others : null;
    }

    /// Joins the first two operands, and then the others from the last one backwards.
    private static TsQuery.Node toNode(Tree tree) {
        Interrupts.check();
        if (!(tree.node instanceof TsQuery.Binary(var operator, int distance, _, _))) {
            return tree.children.isEmpty()
                    ? tree.node
                    : new TsQuery.Not(toNode(tree.children.getFirst()));
        }
        var node =
                new TsQuery.Binary(
                        operator,
                        distance,
                        toNode(tree.children.get(1)),
                        toNode(tree.children.getFirst()));
        for (var child : tree.children.subList(2, tree.children.size()).reversed()) {
            node = new TsQuery.Binary(operator, distance, toNode(child), node);
        }
        return node;
    }
}
