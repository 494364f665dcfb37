package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.ExpressionLocations;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.PreparableStmt.WithClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Query;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes WITH, and references to its items. PostgreSQL: `parse_cte.c`.
final class CteAnalyzer {

    private CteAnalyzer() {}

    static void analyze(QueryScope scope, @Nullable WithClause with) {
        if (with == null) {
            return;
        }
        var ctes = with.ctes();
        var names = new HashSet<String>();
        for (int i = 0; i < ctes.size(); i++) {
            var name = ctes.get(i).ctename();
            if (!names.add(name)) {
                throw new SqlException(
                                SqlState.DUPLICATE_ALIAS,
                                "WITH query name \"" + name + "\" specified more than once")
                        .at(ctes.get(i).location() + 1);
            }
        }
        scope.query.isRecursive = with.recursive();
        if (with.recursive()) {
            // All items see each other. A forward reference analyzes its item on demand.
            ctes.forEach(cte -> scope.ctes.put(cte.ctename(), new CteItem(cte)));
            for (var item : scope.ctes.values()) {
                if (!item.isStarted) {
                    analyze(scope, item);
                }
            }
            return;
        }
        for (int i = 0; i < ctes.size(); i++) {
            scope.laterCtes = ctes.subList(i, ctes.size());
            var item = new CteItem(ctes.get(i));
            analyze(scope, item);
            scope.ctes.put(item.name(), item);
        }
        scope.laterCtes = List.of();
    }

    private static void analyze(QueryScope scope, CteItem item) {
        item.isStarted = true;
        var written = item.written;
        int location = written.location() + 1;
        item.traversal = SearchCycleClauses.of(scope, written);
        var inner = scope.child();
        inner.recursion = scope.query.isRecursive ? item : null;
        // The WITH of a recursive query is computed once, so it must not hold the recursive
        // reference.
        inner.recursionBarrier = scope.recursion == null ? null : "a subquery";
        var query = StatementAnalyzer.analyze(inner, written.ctequery());
        if (query.command != Query.Command.SELECT && scope.parent != null) {
            throw SqlErrors.notSupported(
                            "WITH clause containing a data-modifying statement must be at the top"
                                    + " level")
                    .at(location);
        }
        var targets = query.command == Query.Command.SELECT ? query.targets : query.returning;
        if (item.isRecursive) {
            checkDecoration(written.ctequery());
            checkTypes(scope, item, query);
        } else {
            item.define(targets);
        }
        item.query = query;
        var columns = item.columns;
        if (columns == null) {
            throw new AssertionError(item.name());
        }
        var traversal = item.traversal;
        if (traversal != null) {
            traversal.check(columns.subList(0, item.width()), item.isRecursive);
            SearchCycleRewrite.apply(scope, traversal, item, query);
        }
        scope.query.ctes.add(
                new Query.Cte(
                        item.name(),
                        query,
                        columns,
                        item.types,
                        item.typmods,
                        item.isRecursive,
                        written.ctematerialized()));
    }

    private static void checkDecoration(PreparableStmt statement) {
        if (!(statement instanceof SelectStmt select)) {
            return;
        }
        if (!select.sortClause().isEmpty()) {
            throw inRecursion(
                    "ORDER BY",
                    ExpressionLocations.start(select.sortClause().getFirst().node()) + 1);
        }
        if (select.limitOffset() != null) {
            throw inRecursion("OFFSET", ExpressionLocations.start(select.limitOffset()) + 1);
        }
        if (select.limitCount() != null) {
            throw inRecursion("LIMIT", ExpressionLocations.start(select.limitCount()) + 1);
        }
    }

    private static SqlException inRecursion(String clause, int location) {
        return SqlErrors.notSupported(clause + " in a recursive query is not implemented")
                .at(location);
    }

    /// Checks that the recursive term has kept the column types of the non-recursive term.
    private static void checkTypes(QueryScope scope, CteItem item, Query query) {
        var types = scope.analysis.types;
        for (int i = 0; i < item.width(); i++) {
            var expression = query.targets.get(i).expression();
            if (expression.type() != item.types.get(i)
                    || expression.typmod() != item.typmods.get(i)) {
                throw SqlErrors.typeMismatch(
                                "recursive query \"%s\" column %d has type %s in non-recursive term but type %s overall"
                                        .formatted(
                                                item.name(),
                                                i + 1,
                                                types.name(item.types.get(i), item.typmods.get(i)),
                                                types.name(expression.type(), expression.typmod())))
                        .withHint("Cast the output of the non-recursive term to the correct type.")
                        .at(ExprLocations.of(expression));
            }
        }
    }

    /// Adds a range table entry for the WITH item of this name. Returns null if there is no such
    /// item.
    static @Nullable NamespaceItem reference(QueryScope scope, RangeVar name) {
        int levelsUp = 0;
        for (QueryScope at = scope; at != null; at = at.parent) {
            var item = at.ctes.get(name.relname());
            if (item != null) {
                return reference(scope, at, item, levelsUp, name);
            }
            levelsUp++;
        }
        return null;
    }

    private static NamespaceItem reference(
            QueryScope scope, QueryScope owner, CteItem item, int levelsUp, RangeVar name) {
        if (!item.isStarted) {
            analyze(owner, item);
        }
        int location = name.location() + 1;
        boolean isSelf = item.query == null;
        if (isSelf) {
            checkRecursion(scope, owner, item, location);
            item.isRecursive = true;
        } else if (item.query != null
                && item.query.command != Query.Command.SELECT
                && item.query.returning.isEmpty()) {
            throw SqlErrors.notSupported(
                            "WITH query \"" + item.name() + "\" does not have a RETURNING clause")
                    .at(location);
        }
        return RangeTable.cte(scope, item, levelsUp, isSelf, name.alias());
    }

    /// Checks a recursive reference. It may appear once, in the second operand of the item's UNION,
    /// and only where each new row follows from one row of the previous iteration.
    private static void checkRecursion(
            QueryScope scope, QueryScope owner, CteItem item, int location) {
        QueryScope top = scope;
        while (top.recursion != item && top.parent != null) {
            if (top.recursion != null && owner.ctes.containsValue(top.recursion)) {
                throw SqlErrors.notSupported(
                                "mutual recursion between WITH items is not implemented")
                        .at(item.written.location() + 1);
            }
            top = top.parent;
        }
        var query = "query \"" + item.name() + "\"";
        if (!(item.written.ctequery() instanceof SelectStmt)) {
            throw recursion(
                    "recursive " + query + " must not contain data-modifying statements",
                    item.written.location() + 1);
        }
        if (!isUnion(item.written.ctequery())) {
            throw recursion(
                    "recursive "
                            + query
                            + " does not have the form non-recursive-term UNION [ALL]"
                            + " recursive-term",
                    item.written.location() + 1);
        }
        String bar = null;
        for (QueryScope at = scope; at != null && bar == null && at != top; at = at.parent) {
            bar = at.recursionBarrier;
        }
        if (bar == null && item.columns == null) {
            bar = "its non-recursive term";
        }
        if (bar != null) {
            throw recursion(
                    "recursive reference to " + query + " must not appear within " + bar, location);
        }
        if (item.isRecursive) {
            throw recursion(
                    "recursive reference to " + query + " must not appear more than once",
                    location);
        }
    }

    private static boolean isUnion(PreparableStmt statement) {
        return statement instanceof SelectStmt select
                && select.op() == PreparableStmt.SetOperation.UNION;
    }

    private static SqlException recursion(String message, int location) {
        return new SqlException(SqlState.INVALID_RECURSION, message).at(location);
    }
}
