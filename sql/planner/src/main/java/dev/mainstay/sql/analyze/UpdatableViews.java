package dev.mainstay.sql.analyze;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.LevelShift;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.InnerView;
import dev.mainstay.sql.query.Query.ViewCheck;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.VirtualColumns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Resolves an automatically updatable view to its base table, so that a write to the view becomes
/// a write to the table. PostgreSQL: `rewriteTargetView`.
final class UpdatableViews {

    /// A view resolved to its base table.
    ///
    /// @param columns the view's columns as expressions over range table entry `entry`
    /// @param conditions the conditions that the view's rows meet
    /// @param isBarrier whether the view or a view below it has `security_barrier`
    /// @param innerViews the views between the view and the table, outermost first
    /// @param checks the conditions of WITH CHECK OPTION, innermost first
    /// @param defaults those of the view and of the views below it, outermost first
    record ResolvedView(
            Relation base,
            boolean isOnly,
            List<Expr> columns,
            List<Expr> conditions,
            boolean isBarrier,
            List<InnerView> innerViews,
            List<ViewCheck> checks,
            List<ViewDefault> defaults) {

        /// Maps the table's column numbers to the view's.
        Map<Integer, Integer> shown() {
            var shown = new HashMap<Integer, Integer>();
            for (int i = 0; i < columns.size(); i++) {
                if (columns.get(i) instanceof Expr.Var column) {
                    shown.putIfAbsent(column.attribute(), i + 1);
                }
            }
            return shown;
        }
    }

    /// A view's column that has a default.
    ///
    /// @param source what the column shows, as an expression over the table
    record ViewDefault(Relation view, Column column, Expr source) {}

    private final AnalysisState analysis;
    private final Query.Command command;

    /// The command itself, or those of the WHEN clauses of MERGE that write.
    private final List<Query.Command> writes;

    private UpdatableViews(
            AnalysisState analysis, Query.Command command, List<Query.Command> writes) {
        this.writes = writes;
        this.analysis = analysis;
        this.command = command;
    }

    /// @param entry the index that the table has or will have in the range table
    static ResolvedView open(
            AnalysisState analysis, Relation view, Query.Command command, int entry) {
        return open(analysis, view, command, List.of(command), entry);
    }

    static ResolvedView open(
            AnalysisState analysis,
            Relation view,
            Query.Command command,
            List<Query.Command> writes,
            int entry) {
        return new UpdatableViews(analysis, command, writes).open(view, entry, false);
    }

    /// Returns the numbers of the view's columns that UPDATE can set, or null if the view is not
    /// updatable.
    static @Nullable Set<Integer> writableColumns(AnalysisState analysis, Relation view) {
        try {
            var opened = open(analysis, view, Query.Command.UPDATE, 1);
            var writable = new TreeSet<Integer>();
            for (int i = 0; i < opened.columns().size(); i++) {
                if (opened.columns().get(i) instanceof Expr.Var variable
                        && variable.attribute() > 0) {
                    writable.add(i + 1);
                }
            }
            return writable;
        } catch (SqlException _) {
            return null;
        }
    }

    /// @param isChecked whether an outer view has WITH CASCADED CHECK OPTION
    private ResolvedView open(Relation view, int entry, boolean isChecked) {
        var option = view.options().get("check_option");
        boolean isCascaded = isChecked || "cascaded".equalsIgnoreCase(option);
        var query = definition(view);
        checkUpdatable(view, query);
        int source = ((FromItem.Entry) query.from.getFirst()).entry();
        var below =
                switch (query.range.get(source - 1)) {
                    case RangeEntry.Table table -> base(table, entry);
                    case RangeEntry.Subquery inner
                            when inner.view() != 0
                                    && TargetTables.hasTriggers(relation(inner.view()), writes) ->
                            throw overTrigger(view);
                    case RangeEntry.Subquery inner when inner.view() != 0 ->
                            open(relation(inner.view()), entry, isCascaded);
                    default ->
                            throw notUpdatable(
                                    view, "Views that do not select from a single table or view");
                };
        var columns =
                query.targets.stream()
                        .filter(target -> !target.isJunk())
                        .map(target -> replace(target.expression(), source, 0, below.columns()))
                        .toList();
        var defaults = defaults(view, columns, below);
        var conditions =
                query.where == null
                        ? below.conditions()
                        : and(
                                below.conditions(),
                                below.isBarrier(),
                                replace(query.where, source, 0, below.columns()),
                                column -> VirtualColumns.isIn(below.base(), column),
                                analysis.catalog);
        boolean isBarrier = below.isBarrier() || view.isOn(SecurityBarriers.OPTION);
        var inner = new ArrayList<>(below.innerViews());
        if (query.range.get(source - 1) instanceof RangeEntry.Subquery nested) {
            inner.addFirst(new InnerView(nested.view(), below.shown()));
        }
        var checks = new ArrayList<>(below.checks());
        // Analyze a second copy, because planning changes subqueries in place.
        var again = isCascaded || option != null ? definition(view).where : null;
        if (again != null) {
            checks.add(
                    new ViewCheck(
                            Query.CheckKind.VIEW,
                            view.name(),
                            replace(again, source, 0, below.columns())));
        }
        return new ResolvedView(
                below.base(),
                below.isOnly(),
                columns,
                conditions,
                isBarrier,
                inner,
                checks,
                defaults);
    }

    private void checkUpdatable(Relation view, Query query) {
        var obstacle = whyNotUpdatable(query);
        if (obstacle != null) {
            throw notUpdatable(view, obstacle);
        }
        if (command == Query.Command.MERGE
                && writes.stream().anyMatch(write -> TargetTables.hasTrigger(view, write))) {
            throw partlyTriggered(view);
        }
    }

    private static SqlException partlyTriggered(Relation view) {
        return SqlErrors.notSupported("cannot merge into view \"" + view.name() + "\"")
                .withDetail(
                        "MERGE is not supported for views with INSTEAD OF triggers for some actions"
                                + " but not all.")
                .withHint(
                        "To enable merging into the view, either provide a full set of INSTEAD OF"
                                + " triggers or drop the existing INSTEAD OF triggers.");
    }

    private static SqlException overTrigger(Relation view) {
        return SqlException.unsupported(
                        "writing through a view to a view with an INSTEAD OF trigger")
                .withHint("Give view \"" + view.name() + "\" a trigger of its own.");
    }

    private static List<ViewDefault> defaults(
            Relation view, List<Expr> columns, ResolvedView below) {
        var defaults = new ArrayList<ViewDefault>();
        for (int i = 0; i < columns.size(); i++) {
            var column = view.columns().get(i);
            if (column.defaultText() != null) {
                defaults.add(new ViewDefault(view, column, columns.get(i)));
            }
        }
        defaults.addAll(below.defaults());
        return defaults;
    }

    /// Analyzes a view whose expressions move into the writing statement. Their subqueries keep the
    /// rights of the view's owner.
    private Query definition(Relation view) {
        var query = ViewExpander.open(analysis, view);
        Consumer<Expr.SubLink> mark = link -> link.query().definedBy = view.oid();
        QueryTree.each(query, root -> ExprTree.all(root, Expr.SubLink.class, mark));
        return query;
    }

    /// Adds a statement's condition to the conditions of the view that the statement writes.
    static List<Expr> and(
            QueryScope scope, TargetTables.WriteTarget target, List<Expr> ofView, Expr condition) {
        Predicate<Expr.Var> isComputed =
                column ->
                        column.entry() == target.entry()
                                ? VirtualColumns.isIn(target.relation(), column)
                                : column.levelsUp() == 0
                                        && scope.query.range.get(column.entry() - 1)
                                                instanceof RangeEntry.Join;
        boolean isBarrier = Objects.requireNonNull(target.view()).isBarrier();
        return and(ofView, isBarrier, condition, isComputed, scope.analysis.catalog);
    }

    /// Adds a condition to the conditions of a view, behind its security barrier if it has one.
    private static List<Expr> and(
            List<Expr> ofView,
            boolean isBarrier,
            Expr condition,
            Predicate<Expr.Var> isComputed,
            CatalogView catalog) {
        if (isBarrier) {
            return SecurityBarriers.addBehindBarrier(ofView, condition, isComputed, catalog);
        }
        var all = new ArrayList<>(ofView);
        all.add(condition);
        return all;
    }

    private Relation relation(int oid) {
        var relation = analysis.catalog.relation(oid);
        if (relation == null) {
            throw new AssertionError(oid);
        }
        return relation;
    }

    private ResolvedView base(RangeEntry.Table table, int entry) {
        var relation = relation(table.relation());
        TargetTables.check(relation);
        var columns = new ArrayList<Expr>();
        for (var column : relation.columns()) {
            columns.add(new Expr.Var(entry, column.number(), column.type(), column.typmod(), 0, 0));
        }
        return new ResolvedView(
                relation,
                table.isOnly(),
                columns,
                List.of(),
                false,
                List.of(),
                List.of(),
                List.of());
    }

    /// Replaces references to entry `source`, `depth` levels out, by the expressions in `columns`.
    private static Expr replace(Expr expression, int source, int depth, List<Expr> columns) {
        if (expression instanceof Expr.Var variable
                && variable.entry() == source
                && variable.levelsUp() == depth) {
            if (variable.attribute() == 0) {
                var fields =
                        columns.stream().map(column -> LevelShift.raise(column, depth)).toList();
                var names = Collections.nCopies(fields.size(), "");
                return new Expr.Row(variable.type(), fields, names, 0);
            }
            if (variable.attribute() < 0) {
                int entry = ((Expr.Var) columns.getFirst()).entry();
                return new Expr.Var(entry, variable.attribute(), variable.type(), -1, depth, 0);
            }
            return LevelShift.raise(columns.get(variable.attribute() - 1), depth);
        }
        if (expression instanceof Expr.SubLink link) {
            replace(link.query(), source, depth + 1, columns);
        }
        return ExprTree.map(expression, child -> replace(child, source, depth, columns));
    }

    private static void replace(Query query, int source, int depth, List<Expr> columns) {
        QueryTree.rewrite(query, expression -> replace(expression, source, depth, columns));
        QueryTree.eachSubquery(query, inner -> replace(inner, source, depth + 1, columns));
    }

    /// Returns why a view is not automatically updatable, in the wording of the error; or null.
    static @Nullable String whyNotUpdatable(Query query) {
        if (!query.distinct.isEmpty()) {
            return "Views containing DISTINCT";
        }
        if (!query.groupBy.isEmpty() || !query.groupingSets.isEmpty()) {
            return "Views containing GROUP BY";
        }
        if (query.having != null) {
            return "Views containing HAVING";
        }
        if (query.setOperation != null) {
            return "Views containing UNION, INTERSECT, or EXCEPT";
        }
        if (!query.ctes.isEmpty()) {
            return "Views containing WITH";
        }
        if (query.limit != null || query.offset != null) {
            return "Views containing LIMIT or OFFSET";
        }
        if (query.hasAggregates) {
            return "Views that return aggregate functions";
        }
        if (query.hasWindows) {
            return "Views that return window functions";
        }
        if (query.hasSetReturning) {
            return "Views that return set-returning functions";
        }
        return query.from.size() == 1 && query.from.getFirst() instanceof FromItem.Entry only
                ? (only.sample() == null ? null : "Views containing TABLESAMPLE")
                : "Views that do not select from a single table or view";
    }

    private SqlException notUpdatable(Relation view, String obstacle) {
        var write =
                writes.stream()
                        .filter(one -> !TargetTables.hasTrigger(view, one))
                        .findFirst()
                        .orElse(command);
        var name = write.name();
        var verb =
                switch (write) {
                    case INSERT -> "insert into";
                    case DELETE -> "delete from";
                    default -> "update";
                };
        var doing =
                switch (write) {
                    case INSERT -> "inserting into";
                    case DELETE -> "deleting from";
                    default -> "updating";
                };
        return SqlErrors.wrongState("cannot " + verb + " view \"" + view.name() + "\"")
                .withDetail(obstacle + " are not automatically updatable.")
                .withHint(
                        command == Query.Command.MERGE
                                ? "To enable %s the view using MERGE, provide an INSTEAD OF %s trigger."
                                        .formatted(doing, name)
                                : "To enable %s the view, provide an INSTEAD OF %s trigger or an unconditional ON %s DO INSTEAD rule."
                                        .formatted(doing, name, name));
    }

    /// Returns the error 0A000 for a write to a computed column of a view.
    static SqlException notWritable(Query.Command command, Relation view, String column) {
        return SqlErrors.notSupported(
                        "cannot %s column \"%s\" of view \"%s\""
                                .formatted(
                                        command.name().toLowerCase(Locale.ROOT)
                                                + (command == Query.Command.INSERT
                                                                || command == Query.Command.MERGE
                                                        ? " into"
                                                        : ""),
                                        column,
                                        view.name()))
                .withDetail(
                        "View columns that are not columns of their base relation are not"
                                + " updatable.");
    }
}
