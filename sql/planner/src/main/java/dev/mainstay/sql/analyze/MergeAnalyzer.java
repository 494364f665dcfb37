package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.MergeAction;
import dev.mainstay.sql.ast.PreparableStmt.MergeStmt;
import dev.mainstay.sql.ast.PreparableStmt.MergeWhenClause;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.MergeMatch;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Command;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.JoinKind;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes MERGE into a join of the source with the target table, and a list of actions.
final class MergeAnalyzer {

    private MergeAnalyzer() {}

    static Query analyze(QueryScope scope, MergeStmt merge) {
        var query = scope.query;
        var with = merge.withClause();
        if (with != null && with.recursive()) {
            throw SqlErrors.syntax("WITH RECURSIVE is not supported for MERGE statement");
        }
        CteAnalyzer.analyze(scope, with);
        checkReachable(merge.mergeWhenClauses());
        query.command = Command.MERGE;
        var writes =
                merge.mergeWhenClauses().stream()
                        .map(when -> command(when.commandType()))
                        .filter(command -> command != Command.SELECT)
                        .toList();
        var table = TargetTables.open(scope, merge.relation(), writes);
        FromAnalyzer.analyze(scope, List.of(merge.sourceRelation()));
        var source = List.copyOf(scope.namespace);
        checkNames(source, table.item());
        scope.namespace.add(table.item());
        var condition =
                ExpressionAnalyzer.condition(
                        scope, merge.joinCondition(), ExpressionKind.JOIN_ON, "JOIN/ON");
        var clauses = merge.mergeWhenClauses();
        boolean keepsTargets = clauses.stream().anyMatch(when -> !when.match().hasSource());
        boolean keepsSources = clauses.stream().anyMatch(when -> !when.match().hasTarget());
        var kind =
                keepsTargets
                        ? (keepsSources ? JoinKind.FULL : JoinKind.RIGHT)
                        : (keepsSources ? JoinKind.LEFT : JoinKind.INNER);
        boolean isRun = !scope.analysis.keepsWrites();
        var sources = Side.of(scope, query.from.getFirst(), isRun && keepsTargets, "*SOURCE*");
        // The rows of a table have keys, which tell whether there is a target row.
        boolean hasNoKeys = table.relation().kind() == RelationKind.VIEW;
        var targets =
                Side.of(
                        scope,
                        new FromItem.Entry(table.entry()),
                        isRun && hasNoKeys && keepsSources,
                        "*TARGET*");
        query.from.set(
                0,
                new FromItem.Join(
                        kind, sources.item, targets.item, ifShown(scope, table, condition), 0));
        for (var when : clauses) {
            show(scope, source, table.item(), when.match());
            query.mergeActions.add(action(scope, table, when, sources, targets));
        }
        query.command = Command.MERGE;
        query.targets = new ArrayList<>();
        show(scope, source, table.item(), MergeMatch.MATCHED);
        query.returning = ReturningAnalyzer.analyze(scope, table, merge.returning());
        return query;
    }

    /// The source or the target in the join.
    ///
    /// @param witness a column that is null exactly where the side has no row; null if none is
    ///   needed
    private record Side(FromItem item, @Nullable Expr witness) {

        /// Gets the witness by a join with `(SELECT true)`.
        static Side of(QueryScope scope, FromItem item, boolean needsWitness, String alias) {
            if (!needsWitness) {
                return new Side(item, null);
            }
            var one = new Query();
            one.targets.add(
                    new Target(
                            new Expr.Const(Oids.BOOL, -1, true, 0), "*FOUND*", 0, false, 0, 0, 0));
            int entry = scope.add(one.asSubquery(alias), 0).entry();
            return new Side(
                    new FromItem.Join(JoinKind.INNER, item, new FromItem.Entry(entry), null, 0),
                    new Expr.Var(entry, 1, Oids.BOOL, -1, 0, 0));
        }

        /// Restricts a condition to the rows of the join in which this side has a row, or has none.
        @Nullable Expr restrict(@Nullable Expr condition, boolean hasRow) {
            if (witness == null) {
                return condition;
            }
            var test = new Expr.NullTest(witness, hasRow, false, 0);
            return condition == null
                    ? test
                    : new Expr.Bool(Expr.BoolKind.AND, List.of(test, condition), 0);
        }
    }

    /// Restricts a condition to the target rows that an updatable view shows. A hidden row then
    /// matches no source row, and no WHEN clause applies to it.
    private static @Nullable Expr ifShown(
            QueryScope scope, TargetTables.WriteTarget table, @Nullable Expr condition) {
        var view = table.view();
        if (view == null || view.conditions().isEmpty()) {
            return condition;
        }
        // Each use needs its own copy, because planning changes subqueries in place.
        var shown =
                UpdatableViews.open(scope.analysis, view.relation(), Command.MERGE, table.entry())
                        .conditions();
        var all = condition == null ? shown : UpdatableViews.and(scope, table, shown, condition);
        return all.size() == 1 ? all.getFirst() : new Expr.Bool(Expr.BoolKind.AND, all, 0);
    }

    /// Lets names refer only to the sides of the join that have a row.
    private static void show(
            QueryScope scope, List<NamespaceItem> source, NamespaceItem target, MergeMatch match) {
        scope.namespace = new ArrayList<>(match.hasSource() ? source : List.of());
        scope.namespace.add(match.hasTarget() ? target : target.visible(false, false));
    }

    private static void checkReachable(List<MergeWhenClause> clauses) {
        var ended = EnumSet.noneOf(MergeMatch.class);
        for (var clause : clauses) {
            if (ended.contains(clause.match())) {
                throw SqlErrors.syntax(
                        "unreachable WHEN clause specified after unconditional WHEN clause");
            }
            if (clause.condition() == null) {
                ended.add(clause.match());
            }
        }
    }

    private static void checkNames(List<NamespaceItem> source, NamespaceItem table) {
        for (var item : source) {
            if (item.isTableVisible() && item.alias().equals(table.alias())) {
                throw new SqlException(
                                SqlState.DUPLICATE_ALIAS,
                                "name \"" + table.alias() + "\" specified more than once")
                        .withDetail("The name is used both as MERGE target table and data source.");
            }
        }
    }

    private static Query.MergeAction action(
            QueryScope scope,
            TargetTables.WriteTarget table,
            MergeWhenClause when,
            Side sources,
            Side targets) {
        var condition =
                when.condition() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, when.condition(), ExpressionKind.MERGE_WHEN, "WHEN");
        var match = when.match();
        if (!match.hasSource()) {
            condition = ifShown(scope, table, condition);
        }
        if (match.hasTarget()) {
            condition = sources.restrict(condition, match.hasSource());
        }
        condition = targets.restrict(condition, match.hasTarget());
        return new Query.MergeAction(
                when.match(), command(when.commandType()), condition, targets(scope, table, when));
    }

    private static Command command(MergeAction action) {
        return switch (action) {
            case INSERT -> Command.INSERT;
            case UPDATE -> Command.UPDATE;
            case DELETE -> Command.DELETE;
            case NOTHING -> Command.SELECT;
        };
    }

    private static List<Target> targets(
            QueryScope scope, TargetTables.WriteTarget table, MergeWhenClause when) {
        scope.query.targets = new ArrayList<>();
        return switch (when.commandType()) {
            case INSERT -> {
                var written = scope.query.writtenColumns;
                var updated = List.copyOf(written);
                written.clear();
                var values =
                        InsertAnalyzer.ofMerge(
                                scope, table, when.targetList(), when.values(), when.override());
                scope.query.mergeInsertedColumns.addAll(written);
                written.clear();
                written.addAll(updated);
                yield values;
            }
            case UPDATE -> {
                scope.query.command = Command.UPDATE;
                scope.query.targets = UpdateAnalyzer.assignments(scope, table, when.targetList());
                ColumnDefaults.complete(scope, table, OverridingKind.NOT_SET);
                yield scope.query.targets;
            }
            case DELETE, NOTHING -> List.of();
        };
    }
}
