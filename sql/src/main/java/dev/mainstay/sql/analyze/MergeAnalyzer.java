package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.MergeAction;
import dev.mainstay.sql.ast.PreparableStmt.MergeStmt;
import dev.mainstay.sql.ast.PreparableStmt.MergeWhenClause;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.MergeMatch;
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
        var table = TargetTables.open(scope, merge.relation());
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
        var witness = keepsTargets && !scope.analysis.keepsWrites() ? addWitness(scope) : null;
        var target = new FromItem.Entry(table.entry());
        query.from.set(0, new FromItem.Join(kind, query.from.getFirst(), target, condition, 0));
        for (var when : clauses) {
            show(scope, source, table.item(), when.match());
            query.mergeActions.add(action(scope, table, when, witness));
        }
        query.command = Command.MERGE;
        query.targets = new ArrayList<>();
        show(scope, source, table.item(), MergeMatch.MATCHED);
        query.returning = ReturningAnalyzer.analyze(scope, table, merge.returning());
        return query;
    }

    /// Joins the source with `(SELECT true)`, and returns that column. It is null exactly in the
    /// rows that have no source row.
    private static Expr addWitness(QueryScope scope) {
        var one = new Query();
        one.targets.add(
                new Target(new Expr.Const(Oids.BOOL, -1, true, 0), "*FOUND*", 0, false, 0, 0, 0));
        int entry = scope.add(one.asSubquery("*SOURCE*"), 0).entry();
        var from = scope.query.from;
        from.set(
                0,
                new FromItem.Join(
                        JoinKind.INNER, from.getFirst(), new FromItem.Entry(entry), null, 0));
        return new Expr.Var(entry, 1, Oids.BOOL, -1, 0, 0);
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

    /// @param witness the column that tells whether there is a source row; null if there always is
    private static Query.MergeAction action(
            QueryScope scope,
            TargetTables.WriteTarget table,
            MergeWhenClause when,
            @Nullable Expr witness) {
        var condition =
                when.condition() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, when.condition(), ExpressionKind.MERGE_WHEN, "WHEN");
        if (witness != null) {
            var side = new Expr.NullTest(witness, when.match().hasSource(), false, 0);
            condition =
                    condition == null
                            ? side
                            : new Expr.Bool(Expr.BoolKind.AND, List.of(side, condition), 0);
        }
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
