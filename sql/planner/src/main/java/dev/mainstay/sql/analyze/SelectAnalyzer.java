package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.LimitOption;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes SELECT and VALUES. PostgreSQL: `transformSelectStmt`.
final class SelectAnalyzer {

    private SelectAnalyzer() {}

    static Query analyze(QueryScope scope, SelectStmt select) {
        if (select.op() != PreparableStmt.SetOperation.NONE) {
            return SetOperationAnalyzer.analyze(scope, select);
        }
        return select.valuesLists().isEmpty() ? select(scope, select) : values(scope, select);
    }

    private static Query select(QueryScope scope, SelectStmt select) {
        var query = scope.query;
        CteAnalyzer.analyze(scope, select.withClause());
        checkInto(select);
        scope.windows.addAll(select.windowClause());
        FromAnalyzer.analyze(scope, select.fromClause());
        query.targets =
                TargetListAnalyzer.analyze(
                        scope, select.targetList(), ExpressionKind.SELECT_TARGET);
        if (select.whereClause() != null) {
            query.where =
                    ExpressionAnalyzer.condition(
                            scope, select.whereClause(), ExpressionKind.WHERE, "WHERE");
        }
        if (select.havingClause() != null) {
            query.having =
                    ExpressionAnalyzer.condition(
                            scope, select.havingClause(), ExpressionKind.HAVING, "HAVING");
        }
        query.orderBy =
                SortClauseAnalyzer.orderBy(
                        scope, select.sortClause(), ExpressionKind.ORDER_BY, false);
        GroupByAnalyzer.analyze(scope, select.groupClause(), select.groupDistinct());
        distinct(scope, select.distinctClause());
        limit(scope, select);
        if (!scope.windows.isEmpty()) {
            WindowAnalyzer.analyze(scope);
        }
        if (scope.resolvesUnknowns) {
            TargetListAnalyzer.resolveUnknowns(scope, query.targets);
        }
        for (var locking : select.lockingClause()) {
            LockingClauseAnalyzer.analyze(scope, locking);
        }
        if (query.hasAggregates
                || !query.groupBy.isEmpty()
                || !query.groupingSets.isEmpty()
                || query.having != null) {
            GroupingCheck.check(scope);
        }
        return query;
    }

    private static void checkInto(SelectStmt select) {
        var into = select.intoClause();
        if (into != null) {
            throw SqlErrors.syntax("SELECT ... INTO is not allowed here")
                    .at(into.rel().location() + 1);
        }
    }

    private static void distinct(QueryScope scope, @Nullable List<Expression> clause) {
        var query = scope.query;
        if (clause == null) {
            return;
        }
        if (clause.isEmpty()) {
            query.distinct = SortClauseAnalyzer.distinct(scope);
        } else {
            query.distinct = SortClauseAnalyzer.distinctOn(scope, clause);
            query.isDistinctOn = true;
        }
    }

    static void limit(QueryScope scope, SelectStmt select) {
        var query = scope.query;
        query.isWithTies = select.limitOption() == LimitOption.WITH_TIES;
        query.offset =
                LimitAnalyzer.analyze(scope, select.limitOffset(), ExpressionKind.OFFSET, false);
        query.limit =
                LimitAnalyzer.analyze(
                        scope, select.limitCount(), ExpressionKind.LIMIT, query.isWithTies);
    }

    private static Query values(QueryScope scope, SelectStmt select) {
        var query = scope.query;
        CteAnalyzer.analyze(scope, select.withClause());
        var rows = new ArrayList<List<Expr>>();
        var outer = scope.kind;
        scope.kind = ExpressionKind.VALUES;
        for (var written : select.valuesLists()) {
            rows.add(TargetListAnalyzer.expand(scope, written));
        }
        scope.kind = outer;
        checkLengths(rows);
        var entry = commonColumns(scope, rows);
        var item = scope.add(entry, 0);
        scope.namespace.add(item);
        query.from.add(new FromItem.Entry(item.entry()));
        for (int i = 0; i < item.names().size(); i++) {
            query.targets.add(
                    TargetListAnalyzer.target(
                            scope,
                            ColumnLookup.variable(item.columns().get(i), 0, 0),
                            item.names().get(i)));
        }
        query.orderBy =
                SortClauseAnalyzer.orderBy(
                        scope, select.sortClause(), ExpressionKind.ORDER_BY, false);
        limit(scope, select);
        if (!select.lockingClause().isEmpty()) {
            throw SqlErrors.notSupported(
                    LockingClauseAnalyzer.name(select.lockingClause().getFirst())
                            + " cannot be applied to VALUES");
        }
        return query;
    }

    static void checkLengths(List<List<Expr>> rows) {
        int width = rows.getFirst().size();
        for (var row : rows) {
            if (row.size() != width) {
                throw SqlErrors.syntax("VALUES lists must all be the same length")
                        .at(ExprLocations.of(row));
            }
        }
    }

    private static RangeEntry commonColumns(QueryScope scope, List<List<Expr>> rows) {
        int width = rows.getFirst().size();
        var common = scope.analysis.commonType;
        var names = new ArrayList<String>(width);
        var types = new ArrayList<Integer>(width);
        var typmods = new ArrayList<Integer>(width);
        var columns = new ArrayList<List<Expr>>(width);
        for (int i = 0; i < width; i++) {
            var column = new ArrayList<Expr>(rows.size());
            for (var row : rows) {
                column.add(row.get(i));
            }
            int type = common.of(column, "VALUES");
            var coerced = common.coerce(column, type, "VALUES");
            columns.add(coerced);
            names.add("column" + (i + 1));
            types.add(type);
            typmods.add(Expr.sharedTypmod(coerced, type));
        }
        var converted = new ArrayList<List<Expr>>(rows.size());
        for (int r = 0; r < rows.size(); r++) {
            var row = new ArrayList<Expr>(width);
            for (var column : columns) {
                row.add(column.get(r));
            }
            converted.add(row);
        }
        return new RangeEntry.Values(converted, false, "*VALUES*", names, types, typmods);
    }
}
