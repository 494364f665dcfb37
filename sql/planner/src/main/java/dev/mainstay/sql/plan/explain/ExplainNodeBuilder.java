package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.plan.IndexRecheck;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.SetOperator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the [ExplainNode]s of a statement.
final class ExplainNodeBuilder {

    private static final String FILTER = "Filter";

    private final Plan.Statement statement;
    private final CatalogView catalog;
    private final boolean isVerbose;
    private final ExplainColumns names;
    private final Set<Integer> shown = new HashSet<>();

    /// @param outline null to show the constants
    ExplainNodeBuilder(
            Plan.Statement statement,
            CatalogView catalog,
            boolean isVerbose,
            @Nullable PlanOutline outline) {
        this.statement = statement;
        this.catalog = catalog;
        this.isVerbose = isVerbose;
        int scans = StepContents.tables(statement.root());
        for (var plan : statement.subPlans()) {
            scans += StepContents.tables(plan);
        }
        this.names =
                new ExplainColumns(catalog, statement.subPlans(), isVerbose || scans > 1, outline);
    }

    ExplainNode build() {
        return top(statement.root());
    }

    /// Builds the tree of a query or subquery, with the CTEs that it is the first to read.
    private ExplainNode top(Plan plan) {
        var tables = new ArrayList<Plan.CteScan>();
        collect(plan, tables, new HashSet<>());
        var before = new ArrayList<ExplainNode>();
        for (var table : tables) {
            if (shown.add(table.plan())) {
                var node = top(statement.subPlans().get(table.plan()));
                node.label = "CTE " + table.name();
                node.relationship = "InitPlan";
                before.add(node);
            }
        }
        var node = build(plan);
        node.children.addAll(0, before);
        return node;
    }

    private void collect(Plan plan, List<Plan.CteScan> tables, Set<Integer> seen) {
        if (plan instanceof Plan.CteScan scan) {
            tables.add(scan);
        }
        for (var inner : StepContents.subPlans(plan)) {
            if (seen.add(inner.plan())) {
                collect(statement.subPlans().get(inner.plan()), tables, seen);
            }
        }
        PlanTree.inputs(plan).forEach(input -> collect(input, tables, seen));
    }

    private ExplainNode build(Plan plan) {
        var node = step(plan);
        if (isVerbose && plan.width() > 0 && !(plan instanceof Plan.Filter)) {
            node.details.putFirst("Output", names.all(plan));
        }
        subPlans(plan, node);
        return node;
    }

    private ExplainNode projected(Plan.Project plan) {
        var node = build(plan.input());
        node.cover(plan);
        return node;
    }

    private ExplainNode filtered(Plan.Filter plan) {
        var condition = names.inside(plan.input()).of(plan.condition());
        boolean canHold =
                switch (plan.input()) {
                    case Plan.Sort _,
                            Plan.Limit _,
                            Plan.Unique _,
                            Plan.Append _,
                            Plan.Children _,
                            Plan.MergeAppend _ ->
                            false;
                    case Plan.SetOp _, Plan.WindowAgg _, Plan.ProjectSet _, Plan.Project _ -> false;
                    default -> true;
                };
        var inner = build(plan.input());
        if (canHold && !inner.details.containsKey(FILTER)) {
            inner.cover(plan);
            return inner.detail(FILTER, condition);
        }
        var node = new ExplainNode("Subquery Scan", plan).kind("Node Type", "Subquery Scan");
        node.children.add(inner);
        return node.detail(FILTER, condition);
    }

    private ExplainNode node(String title, Plan plan, Plan... inputs) {
        var node = new ExplainNode(title, plan).kind("Node Type", title);
        for (var input : inputs) {
            node.children.add(build(input));
        }
        return node;
    }

    private void subPlans(Plan plan, ExplainNode node) {
        for (var inner : StepContents.subPlans(plan)) {
            if (!shown.add(inner.plan())) {
                continue;
            }
            var outside = names.over(PlanTree.inputs(plan).toArray(Plan[]::new));
            for (int i = 0; i < inner.parameters().size(); i++) {
                names.setParameter(inner.parameters().get(i), outside.of(inner.arguments().get(i)));
            }
            var child = top(statement.subPlans().get(inner.plan()));
            boolean isOnce = inner.parameters().isEmpty() && inner.test() == null;
            int number = inner.plan() + 1;
            child.label =
                    isOnce
                            ? "InitPlan %d (returns $%d)".formatted(number, inner.plan())
                            : "SubPlan " + number;
            child.relationship = isOnce ? "InitPlan" : "SubPlan";
            node.children.add(isOnce ? 0 : node.children.size(), child);
        }
    }

    private static ExplainNode named(String title, Plan plan, String name) {
        var node = new ExplainNode(title, plan).kind("Node Type", title).kind("Alias", name);
        node.scanned = " on " + ExplainColumns.quoted(name);
        return node;
    }

    private ExplainNode on(
            ExplainNode node, Relation table, String alias, Plan plan, @Nullable Expr filter) {
        var schema = catalog.namespace(table.namespace());
        node.kind("Relation Name", table.name());
        var name = ExplainColumns.quoted(table.name());
        if (isVerbose && schema != null) {
            node.kind("Schema", schema.name());
            name = ExplainColumns.quoted(schema.name()) + "." + name;
        }
        node.kind("Alias", alias);
        node.scanned =
                " on "
                        + name
                        + (alias.equals(table.name()) ? "" : " " + ExplainColumns.quoted(alias));
        if (PastTable.describes(table)) {
            node.detail("As Of", "revision " + PastTable.revision(table, catalog));
        }
        if (filter != null) {
            node.detail(FILTER, names.over(plan).of(filter));
        }
        return node;
    }

    private ExplainNode tid(Plan.IndexScan plan) {
        var node = new ExplainNode("Tid Scan", plan).kind("Node Type", "Tid Scan");
        node.detail("TID Cond", String.valueOf(new IndexConditions(plan, names).text()));
        return on(node, plan.table(), plan.alias(), plan, plan.filter());
    }

    private ExplainNode index(Plan.IndexScan plan) {
        var direction = plan.isBackward() ? "Backward" : "Forward";
        var type = plan.entries().isIndexOnly() ? "Index Only Scan" : "Index Scan";
        var title = type + (plan.isBackward() ? " Backward" : "");
        var node =
                new ExplainNode(
                                title + " using " + ExplainColumns.quoted(plan.index().name()),
                                plan)
                        .kind("Node Type", type)
                        .kind("Scan Direction", direction)
                        .kind("Index Name", plan.index().name());
        var condition = new IndexConditions(plan, names).text();
        if (condition != null) {
            node.detail(plan.isNearestSearch() ? "Order By" : "Index Cond", condition);
        }
        var early = plan.entries().filter();
        if (early != null) {
            node.detail("Index Filter", names.over(plan).of(early));
        }
        var bitmap = plan.entries().bitmap();
        if (bitmap != null) {
            node.detail("Bitmap Index", ExplainColumns.quoted(bitmap.index().name()));
            var bounds = new IndexConditions(bitmap, names).text();
            if (bounds != null) {
                node.detail("Bitmap Cond", bounds);
            }
        }
        return on(node, plan.table(), plan.alias(), plan, IndexRecheck.of(plan).filter());
    }

    private ExplainNode join(Plan plan) {
        return switch (plan) {
            case Plan.NestedLoop p -> {
                var left = build(p.left());
                for (var assign : p.parameters()) {
                    names.setParameter(assign.number(), names.over(p.left()).of(assign.value()));
                }
                var node = new ExplainNode(joined("Nested Loop", p.kind()), p);
                node.kind("Node Type", "Nested Loop")
                        .kind("Join Type", ExplainColumns.join(p.kind()));
                node.children.add(left);
                node.children.add(inner(build(p.right())));
                if (p.condition() != null) {
                    node.detail("Join Filter", names.over(p.left(), p.right()).of(p.condition()));
                }
                yield node;
            }
            case Plan.HashJoin p -> {
                var node = new ExplainNode(joined("Hash", p.kind()), p);
                node.kind("Node Type", "Hash Join")
                        .kind("Join Type", ExplainColumns.join(p.kind()));
                node.detail("Hash Cond", keys(p));
                if (p.condition() != null) {
                    node.detail("Join Filter", names.over(p.left(), p.right()).of(p.condition()));
                }
                var hash = new ExplainNode("Hash", p.right()).kind("Node Type", "Hash");
                hash.children.add(build(p.right()));
                node.children.add(build(p.left()));
                node.children.add(inner(hash));
                yield node;
            }
            default -> throw new IllegalStateException("no join");
        };
    }

    private ExplainNode mergeJoin(Plan.MergeJoin plan) {
        var node = new ExplainNode(joined("Merge", plan.kind()), plan);
        node.kind("Node Type", "Merge Join").kind("Join Type", ExplainColumns.join(plan.kind()));
        var parts = new ArrayList<String>();
        for (int i = 0; i < plan.leftKeys().size(); i++) {
            var left = names.over(plan.left()).of(plan.leftKeys().get(i).expression());
            var right = names.over(plan.right()).of(plan.rightKeys().get(i));
            parts.add("(%s = %s)".formatted(left, right));
        }
        node.detail("Merge Cond", IndexConditions.all(parts));
        if (plan.condition() != null) {
            node.detail("Join Filter", names.over(plan.left(), plan.right()).of(plan.condition()));
        }
        node.children.add(build(plan.left()));
        node.children.add(inner(build(plan.right())));
        return node;
    }

    private ExplainNode sort(Plan.Sort plan) {
        var keys = sortKeys(plan.input(), plan.keys());
        if (plan.presorted() == 0) {
            return node("Sort", plan, plan.input()).detail("Sort Key", keys);
        }
        var presorted =
                plan.keys().stream()
                        .limit(plan.presorted())
                        .map(key -> names.over(plan.input()).of(key.expression()))
                        .toList();
        return node("Incremental Sort", plan, plan.input())
                .detail("Sort Key", keys)
                .detail("Presorted Key", presorted);
    }

    private List<String> sortKeys(Plan input, List<Expr.SortKey> keys) {
        return keys.stream().map(names.over(input)::key).toList();
    }

    private static ExplainNode inner(ExplainNode node) {
        node.relationship = "Inner";
        return node;
    }

    private static String joined(String how, Query.JoinKind kind) {
        if (kind == Query.JoinKind.INNER) {
            return how.equals("Nested Loop") ? how : how + " Join";
        }
        return how + " " + ExplainColumns.join(kind) + " Join";
    }

    private String keys(Plan.HashJoin plan) {
        var parts = new ArrayList<String>();
        for (int i = 0; i < plan.leftKeys().size(); i++) {
            var operator = BuiltInOperators.get(plan.equalities().get(i));
            parts.add(
                    "(%s %s %s)"
                            .formatted(
                                    names.over(plan.left()).of(plan.leftKeys().get(i)),
                                    operator.name(),
                                    names.over(plan.right()).of(plan.rightKeys().get(i))));
        }
        return IndexConditions.all(parts);
    }

    private ExplainNode aggregate(Plan.Aggregate plan) {
        boolean isPlain = plan.keys().isEmpty();
        boolean hasSets = plan.sets().size() > 1;
        var title =
                isPlain && !hasSets
                        ? "Aggregate"
                        : plan.isSorted() ? "GroupAggregate" : "HashAggregate";
        var node = new ExplainNode(title, plan).kind("Node Type", "Aggregate");
        node.kind("Strategy", isPlain ? "Plain" : plan.isSorted() ? "Sorted" : "Hashed");
        node.children.add(build(plan.input()));
        for (var set : plan.sets()) {
            var keys = new ArrayList<String>();
            for (int key : set) {
                if (plan.equalities().get(key) != 0) {
                    keys.add(names.over(plan.input()).of(plan.keys().get(key)));
                }
            }
            if (!keys.isEmpty() || hasSets) {
                var label =
                        hasSets && !plan.isSorted() && !keys.isEmpty() ? "Hash Key" : "Group Key";
                node.detail(unique(node, label), keys.isEmpty() ? List.of("()") : keys);
            }
        }
        return node;
    }

    /// Makes a label unique by invisible padding, since grouping sets need several lines with the
    /// same label.
    private static String unique(ExplainNode node, String label) {
        var free = label;
        while (node.details.containsKey(free)) {
            free += "\0";
        }
        return free;
    }

    private ExplainNode modify(Plan.Modify plan) {
        var operation =
                switch (plan.command()) {
                    case INSERT -> "Insert";
                    case UPDATE -> "Update";
                    case MERGE -> "Merge";
                    default -> "Delete";
                };
        var node = new ExplainNode(operation, plan);
        node.kind("Node Type", "ModifyTable").kind("Operation", operation);
        on(node, plan.table(), plan.alias(), plan, null);
        var conflict = plan.conflict();
        if (conflict != null) {
            node.detail("Conflict Resolution", conflict.isUpdate() ? "UPDATE" : "NOTHING");
            var indexes = new ArrayList<String>();
            for (var index : plan.table().indexes()) {
                if (conflict.indexes().contains(index.oid())) {
                    indexes.add(index.name());
                }
            }
            if (!indexes.isEmpty()) {
                node.detail("Conflict Arbiter Indexes", indexes);
            }
            if (conflict.condition() != null) {
                node.detail("Conflict Filter", names.conflicting(plan).of(conflict.condition()));
            }
        }
        node.children.add(build(plan.input()));
        return node;
    }

    private ExplainNode step(Plan plan) {
        return switch (plan) {
            case Plan.Project p -> projected(p);
            case Plan.Filter p -> filtered(p);
            case Plan.SeqScan p ->
                    on(new ExplainNode("Seq Scan", p), p.table(), p.alias(), p, p.filter())
                            .kind("Node Type", "Seq Scan");
            case Plan.IndexScan p -> TidLookup.is(p) ? tid(p) : index(p);
            case Plan.SystemScan p -> {
                var relation = catalog.relation(p.relation());
                var node = new ExplainNode("Seq Scan", p).kind("Node Type", "Seq Scan");
                yield relation == null ? node : on(node, relation, p.alias(), p, p.filter());
            }
            case Plan.FunctionScan p -> {
                var call = p.calls().getFirst();
                var name =
                        call instanceof Expr.FunctionCall f
                                ? ProcedureCatalog.get(catalog, f.function()).name()
                                : p.alias();
                var node = new ExplainNode("Function Scan", p).kind("Node Type", "Function Scan");
                node.kind("Function Name", name).kind("Alias", p.alias());
                node.scanned = " on " + name + (name.equals(p.alias()) ? "" : " " + p.alias());
                if (isVerbose) {
                    node.detail("Function Call", names.over().of(call));
                }
                yield node;
            }
            case Plan.ValuesScan p -> named("Values Scan", p, p.alias());
            case Plan.CteScan p -> named("CTE Scan", p, p.name()).kind("CTE Name", p.name());
            case Plan.WorkTableScan p -> named("WorkTable Scan", p, p.name());
            case Plan.NestedLoop _, Plan.HashJoin _ -> join(plan);
            case Plan.MergeJoin p -> mergeJoin(p);
            case Plan.Aggregate p -> aggregate(p);
            case Plan.Modify p -> modify(p);
            case Plan.Result p -> {
                var node = node("Result", p);
                if (p.condition() != null) {
                    node.detail("One-Time Filter", names.over().of(p.condition()));
                }
                yield node;
            }
            case Plan.OneTimeFilter p ->
                    node("Result", p, p.input())
                            .detail("One-Time Filter", names.over().of(p.condition()));
            case Plan.Sort p -> sort(p);
            case Plan.MergeAppend p ->
                    node("Merge Append", p, p.inputs().toArray(Plan[]::new))
                            .detail("Sort Key", sortKeys(p, p.keys()));
            case Plan.ProjectSet p -> node("ProjectSet", p, p.input());
            case Plan.Limit p -> node("Limit", p, p.input());
            case Plan.Unique p -> node("Unique", p, p.input());
            case Plan.Memoize p -> node("Memoize", p, p.input());
            case Plan.Materialize p -> node("Materialize", p, p.input());
            case Plan.LockRows p -> node("LockRows", p, p.input());
            case Plan.WindowAgg p -> {
                var node = node("WindowAgg", p, p.input());
                yield p.runCondition() == null
                        ? node
                        : node.detail("Run Condition", names.inside(p).of(p.runCondition()));
            }
            case Plan.Append p -> node("Append", p, p.inputs().toArray(Plan[]::new));
            case Plan.Children p ->
                    p.keys().isEmpty()
                            ? node("Append", p, p.inputs().toArray(Plan[]::new))
                            : node("Merge Append", p, p.inputs().toArray(Plan[]::new))
                                    .detail("Sort Key", sortKeys(p, p.keys()));
            case Plan.SetOp p -> {
                var command =
                        (p.kind() == SetOperator.INTERSECT ? "Intersect" : "Except")
                                + (p.isAll() ? " All" : "");
                var node = node("HashSetOp " + command, p, p.left(), p.right());
                yield node.kind("Node Type", "SetOp").kind("Command", command);
            }
            case Plan.RecursiveUnion p -> node("Recursive Union", p, p.first(), p.next());
        };
    }
}
