package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import java.util.Arrays;
import java.util.List;

/// A plan without the values of its run, as the statistics of statements keep it.
public final class PlanOutline {

    private static final int CHARACTERS_MAX = 32_000;

    /// A column is written as the expression that computes it, so a text can grow exponentially
    /// with the depth of its plan.
    private static final int EXPRESSIONS_MAX = 5_000;

    private int expressionsLeft = EXPRESSIONS_MAX;

    private PlanOutline() {}

    /// Returns EXPLAIN's text with `?` in place of each constant.
    public static String text(Plan.Statement plan, CatalogView catalog) {
        var root = new ExplainNodeBuilder(plan, catalog, false, new PlanOutline()).build();
        var lines = new TextLayout(ExplainOptions.DEFAULT, null).write(root, Explain.Summary.NONE);
        var text = String.join("\n", lines);
        return text.length() <= CHARACTERS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(CHARACTERS_MAX, -1)) + " ...";
    }

    /// Counts an expression, and returns whether it may still be written.
    boolean takeExpression() {
        return expressionsLeft-- > 0;
    }

    /// Returns a hash of a plan's steps, tables and indexes, which is the same on every node.
    /// Estimates and expressions do not count, and all partitions of a table count as one table.
    public static long shape(Plan.Statement plan) {
        return mix(shape(plan.root()), shapes(plan.subPlans()));
    }

    private static long shape(Plan plan) {
        long own =
                switch (plan) {
                    case Plan.SeqScan scan -> table(scan.table());
                    case Plan.IndexScan scan -> index(scan);
                    case Plan.Modify modify -> table(modify.table());
                    case Plan.Aggregate groups -> groups.isSorted() ? 1 : 0;
                    case Plan.Sort sort -> sort.presorted();
                    default -> 0;
                };
        long inputs =
                plan instanceof Plan.Children children
                        ? partitions(children.inputs())
                        : shapes(PlanTree.inputs(plan));
        return mix(mix(plan.getClass().getSimpleName().hashCode(), own), inputs);
    }

    private static long shapes(List<Plan> plans) {
        long hash = 0;
        for (int i = 0; i < plans.size(); i++) {
            hash = mix(hash, shape(plans.get(i)));
        }
        return hash;
    }

    /// Pruning leaves other partitions in each run, so only the ways to read them count, and the
    /// order of magnitude of their number.
    private static long partitions(List<Plan> inputs) {
        var shapes = new long[inputs.size()];
        Arrays.setAll(shapes, i -> shape(inputs.get(i)));
        Arrays.sort(shapes);
        long hash = (long) Math.log10(Math.max(1, shapes.length));
        for (int i = 0; i < shapes.length; i++) {
            if (i == 0 || shapes[i] != shapes[i - 1]) {
                hash = mix(hash, shapes[i]);
            }
        }
        return hash;
    }

    /// A table counts by its name, because each session has its own temporary tables.
    private static long table(Relation table) {
        return table.inheritance().isPartition() ? 0 : table.name().hashCode();
    }

    private static long index(Plan.IndexScan scan) {
        long hash = 0;
        if (scan.table().inheritance().isPartition()) {
            for (var part : scan.index().parts()) {
                hash = mix(hash, part.column() + 1);
            }
        } else {
            hash = scan.index().name().hashCode();
        }
        var bitmap = scan.entries().bitmap();
        hash = mix(hash, bitmap == null ? 0 : index(bitmap));
        hash = mix(hash, 2 * scan.keys().size() + (scan.range().isEmpty() ? 0 : 1));
        return mix(hash, (scan.isBackward() ? 2 : 0) + (scan.entries().isIndexOnly() ? 1 : 0));
    }

    private static long mix(long hash, long value) {
        return (Long.rotateLeft(hash, 23) + value + 1) * 0x9E3779B97F4A7C15L;
    }
}
