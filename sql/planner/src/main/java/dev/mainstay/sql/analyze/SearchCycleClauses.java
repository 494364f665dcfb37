package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.RowFieldLookup.Field;
import dev.mainstay.sql.ast.PreparableStmt.CommonTableExpr;
import dev.mainstay.sql.ast.PreparableStmt.CteCycleClause;
import dev.mainstay.sql.ast.PreparableStmt.CteSearchClause;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The analyzed SEARCH and CYCLE clauses of a recursive WITH item: checks them, and lists the
/// columns that they add.
///
/// @param mark,noMark the values of the cycle mark column, coerced to one type; NULL without CYCLE
record SearchCycleClauses(
        CommonTableExpr written,
        @Nullable CteSearchClause search,
        @Nullable CteCycleClause cycle,
        Expr mark,
        Expr noMark) {

    private static final Expr NONE = new Expr.Const(Oids.UNKNOWN, -1, null, 0);

    /// Analyzes the item's clauses. Returns null if it has neither.
    static @Nullable SearchCycleClauses of(QueryScope scope, CommonTableExpr written) {
        var search = written.searchClause();
        var cycle = written.cycleClause();
        if (cycle == null) {
            return search == null
                    ? null
                    : new SearchCycleClauses(written, search, null, NONE, NONE);
        }
        var common = scope.analysis.commonType;
        var values =
                ExpressionAnalyzer.analyze(
                        scope, List.of(cycle.cycleMarkValue(), cycle.cycleMarkDefault()));
        int type = common.of(values, "CYCLE");
        var coerced = common.coerce(values, type, "CYCLE");
        SortOperators.comparable(scope.analysis, type, cycle.location() + 1);
        return new SearchCycleClauses(written, search, cycle, coerced.getFirst(), coerced.get(1));
    }

    /// Returns the columns that the clauses append to the item.
    List<Field> added() {
        var added = new ArrayList<Field>();
        if (search != null) {
            int type = search.searchBreadthFirst() ? Oids.RECORD : Oids._RECORD;
            added.add(new Field(search.searchSeqColumn(), type, -1));
        }
        if (cycle != null) {
            added.add(new Field(cycle.cycleMarkColumn(), mark.type(), -1));
            added.add(new Field(cycle.cyclePathColumn(), Oids._RECORD, -1));
        }
        return added;
    }

    /// @param columns the item's own columns, without the added ones
    void check(List<String> columns, boolean isRecursive) {
        if (!isRecursive) {
            throw syntaxError("WITH query is not recursive", written.location());
        }
        if (search != null) {
            checkColumns("search", search.searchColList(), columns, search.location());
            checkNew("search sequence", search.searchSeqColumn(), columns, search.location());
        }
        if (cycle != null) {
            int location = cycle.location();
            checkColumns("cycle", cycle.cycleColList(), columns, location);
            checkNew("cycle mark", cycle.cycleMarkColumn(), columns, location);
            checkNew("cycle path", cycle.cyclePathColumn(), columns, location);
            checkDifferent(
                    "cycle mark",
                    cycle.cycleMarkColumn(),
                    "cycle path",
                    cycle.cyclePathColumn(),
                    location);
        }
        if (search != null && cycle != null) {
            var sequence = search.searchSeqColumn();
            int location = search.location();
            checkDifferent(
                    "search sequence", sequence, "cycle mark", cycle.cycleMarkColumn(), location);
            checkDifferent(
                    "search sequence", sequence, "cycle path", cycle.cyclePathColumn(), location);
        }
    }

    private static SqlException syntaxError(String message, int location) {
        return SqlErrors.syntax(message).at(location + 1);
    }

    private static void checkColumns(
            String clause, List<String> wanted, List<String> columns, int location) {
        for (int i = 0; i < wanted.size(); i++) {
            var name = wanted.get(i);
            if (!columns.contains(name)) {
                throw syntaxError(
                        "%s column \"%s\" not in WITH query column list".formatted(clause, name),
                        location);
            }
            if (wanted.subList(0, i).contains(name)) {
                throw new SqlException(
                                SqlState.DUPLICATE_COLUMN,
                                "%s column \"%s\" specified more than once".formatted(clause, name))
                        .at(location + 1);
            }
        }
    }

    private static void checkNew(String what, String name, List<String> columns, int location) {
        if (columns.contains(name)) {
            throw syntaxError(
                    "%s column name \"%s\" already used in WITH query column list"
                            .formatted(what, name),
                    location);
        }
    }

    private static void checkDifferent(
            String what, String name, String otherWhat, String other, int location) {
        if (name.equals(other)) {
            throw syntaxError(
                    what + " column name and " + otherWhat + " column name are the same", location);
        }
    }
}
