package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.PreparableStmt.LockingClause;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.RowMark;
import dev.mainstay.sql.query.RangeEntry;

/// Analyzes locking clauses such as FOR UPDATE into the query's row marks.
final class LockingClauseAnalyzer {

    private LockingClauseAnalyzer() {}

    static String name(LockingClause clause) {
        return switch (clause.strength()) {
            case KEY_SHARE -> "FOR KEY SHARE";
            case SHARE -> "FOR SHARE";
            case NO_KEY_UPDATE -> "FOR NO KEY UPDATE";
            case UPDATE -> "FOR UPDATE";
        };
    }

    static void analyze(QueryScope scope, LockingClause clause) {
        check(scope.query, clause);
        if (clause.lockedRels().isEmpty()) {
            all(scope.query, clause, false);
            return;
        }
        for (var name : clause.lockedRels()) {
            named(scope, clause, name);
        }
    }

    private static void check(Query query, LockingClause clause) {
        String with =
                query.setOperation != null
                        ? "UNION/INTERSECT/EXCEPT"
                        : !query.distinct.isEmpty()
                                ? "DISTINCT clause"
                                : !query.groupBy.isEmpty() || !query.groupingSets.isEmpty()
                                        ? "GROUP BY clause"
                                        : query.having != null
                                                ? "HAVING clause"
                                                : query.hasAggregates
                                                        ? "aggregate functions"
                                                        : query.hasWindows
                                                                ? "window functions"
                                                                : null;
        if (with == null && query.hasSetReturning) {
            with = "set-returning functions in the target list";
        }
        if (with != null) {
            throw SqlErrors.notSupported(name(clause) + " is not allowed with " + with);
        }
    }

    private static void all(Query query, LockingClause clause, boolean isPushedDown) {
        for (int i = 1; i <= query.range.size(); i++) {
            switch (query.range.get(i - 1)) {
                case RangeEntry.Table table when table.isInFrom() ->
                        mark(query, clause, i, isPushedDown);
                case RangeEntry.Subquery subquery -> {
                    mark(query, clause, i, isPushedDown);
                    check(subquery.query(), clause);
                    all(subquery.query(), clause, true);
                }
                default -> {}
            }
        }
    }

    private static void named(QueryScope scope, LockingClause clause, RangeVar name) {
        var query = scope.query;
        int location = name.location() + 1;
        if (name.schemaname() != null) {
            throw SqlErrors.syntax(name(clause) + " must specify unqualified relation names")
                    .at(location);
        }
        for (int i = 1; i <= query.range.size(); i++) {
            var entry = query.range.get(i - 1);
            if (!isNamed(scope, entry, i, name.relname())) {
                continue;
            }
            var what =
                    switch (entry) {
                        case RangeEntry.Table _, RangeEntry.Subquery _ -> null;
                        case RangeEntry.Join _ -> "a join";
                        case RangeEntry.Function _ -> "a function";
                        case RangeEntry.Values _ -> "VALUES";
                        case RangeEntry.CteReference _ -> "a WITH query";
                    };
            if (what != null) {
                throw SqlErrors.notSupported(name(clause) + " cannot be applied to " + what)
                        .at(location);
            }
            mark(query, clause, i, false);
            if (entry instanceof RangeEntry.Subquery subquery) {
                check(subquery.query(), clause);
                all(subquery.query(), clause, true);
            }
            return;
        }
        throw SqlErrors.undefinedTable(
                        "relation \"%s\" in %s clause not found in FROM clause"
                                .formatted(name.relname(), name(clause)))
                .at(location);
    }

    /// Returns true if the entry has this name. A join has a name only through AS or USING … AS.
    private static boolean isNamed(QueryScope scope, RangeEntry entry, int place, String name) {
        if (entry instanceof RangeEntry.Join) {
            for (var item : scope.namespace) {
                if (item.entry() == place && item.isTableVisible() && item.alias().equals(name)) {
                    return true;
                }
            }
            return false;
        }
        return entry.isInFrom() && entry.alias().equals(name);
    }

    /// Adds a row mark. Of several clauses for one table, the strongest lock and the least patient
    /// wait policy win.
    private static void mark(Query query, LockingClause clause, int entry, boolean isPushedDown) {
        if (query.range.get(entry - 1) instanceof RangeEntry.Table table && table.past() != null) {
            throw SqlErrors.notSupported(
                    name(clause) + " cannot be applied to a table with FOR SYSTEM_TIME");
        }
        var strength = clause.strength();
        var waiting = clause.waitPolicy();
        for (int i = 0; i < query.rowMarks.size(); i++) {
            var mark = query.rowMarks.get(i);
            if (mark.entry() == entry) {
                boolean isStronger = strength.compareTo(mark.strength()) > 0;
                boolean isShorter = waiting.compareTo(mark.waiting()) > 0;
                query.rowMarks.set(
                        i,
                        new RowMark(
                                entry,
                                isStronger ? strength : mark.strength(),
                                isShorter ? waiting : mark.waiting(),
                                mark.isPushedDown() && isPushedDown));
                return;
            }
        }
        query.rowMarks.add(new RowMark(entry, strength, waiting, isPushedDown));
    }
}
