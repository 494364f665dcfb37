package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.MergeAction;
import dev.mainstay.sql.ast.PreparableStmt.MergeStmt;
import dev.mainstay.sql.ast.PreparableStmt.MergeWhenClause;
import dev.mainstay.sql.ast.PreparableStmt.OverridingKind;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Command;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.JoinKind;
import dev.mainstay.sql.query.Query.Target;
import java.util.ArrayList;
import java.util.List;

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
        boolean isInner = merge.mergeWhenClauses().stream().allMatch(MergeWhenClause::matched);
        query.from.set(
                0,
                new FromItem.Join(
                        isInner ? JoinKind.INNER : JoinKind.LEFT,
                        query.from.getFirst(),
                        new FromItem.Entry(table.entry()),
                        condition,
                        0));
        for (var when : merge.mergeWhenClauses()) {
            scope.namespace = new ArrayList<>(source);
            // WHEN NOT MATCHED has no target row to refer to.
            scope.namespace.add(when.matched() ? table.item() : table.item().visible(false, false));
            query.mergeActions.add(action(scope, table, when));
        }
        query.command = Command.MERGE;
        query.targets = new ArrayList<>();
        return query;
    }

    private static void checkReachable(List<MergeWhenClause> clauses) {
        boolean[] isOver = new boolean[2];
        for (var clause : clauses) {
            int kind = clause.matched() ? 1 : 0;
            if (isOver[kind]) {
                throw SqlErrors.syntax(
                        "unreachable WHEN clause specified after unconditional WHEN clause");
            }
            isOver[kind] = clause.condition() == null;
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
            QueryScope scope, TargetTables.WriteTarget table, MergeWhenClause when) {
        var condition =
                when.condition() == null
                        ? null
                        : ExpressionAnalyzer.condition(
                                scope, when.condition(), ExpressionKind.MERGE_WHEN, "WHEN");
        return new Query.MergeAction(
                when.matched(),
                command(when.commandType()),
                condition,
                targets(scope, table, when));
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
