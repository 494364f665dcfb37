package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.LevelShift;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.Query.GroupClause;
import dev.mainstay.sql.query.Query.SetOperation;
import dev.mainstay.sql.query.Query.Target;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Rewrites SEARCH and CYCLE, like PostgreSQL's `rewriteSearchCycle.c`. Each operand of the
/// recursive UNION is wrapped in a query that computes the added columns: initial values for the
/// non-recursive term, and values derived from the previous row for the recursive term.
final class SearchCycleRewrite {

    private static final int ARRAY_CAT = 383;
    private static final int INT8_INC = 1219;
    private static final int RECORD_EQUAL = 2988;
    private static final int RECORD_EQUAL_FUNCTION = 2981;

    private final QueryScope scope;
    private final SearchCycleClauses traversal;
    private final CteItem item;

    /// The number of the item's own columns.
    private final int width;

    private SearchCycleRewrite(QueryScope scope, SearchCycleClauses traversal, CteItem item) {
        this.scope = scope;
        this.traversal = traversal;
        this.item = item;
        this.width = item.types.size() - traversal.added().size();
    }

    static void apply(QueryScope scope, SearchCycleClauses traversal, CteItem item, Query union) {
        new SearchCycleRewrite(scope, traversal, item).apply(union);
    }

    private void apply(Query union) {
        if (!(union.setOperation instanceof SetOperation.Node node)) {
            throw new AssertionError(item.name());
        }
        if (!(node.left() instanceof SetOperation.Leaf(int left))) {
            throw SqlErrors.notSupported(
                    "with a SEARCH or CYCLE clause, the left side of the UNION must be a SELECT");
        }
        if (!(node.right() instanceof SetOperation.Leaf(int right))) {
            throw SqlErrors.syntax(
                    "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT");
        }
        union.range.set(left - 1, first((RangeEntry.Subquery) union.range.get(left - 1)));
        union.range.set(right - 1, next((RangeEntry.Subquery) union.range.get(right - 1)));
        var types = new ArrayList<>(node.types());
        var typmods = new ArrayList<>(node.typmods());
        var groups = new ArrayList<>(node.groups());
        for (var column : traversal.added()) {
            types.add(column.type());
            typmods.add(-1);
            if (!node.isAll()) {
                groups.add(group(column.type()));
            }
            var variable = new Expr.Var(left, types.size(), column.type(), -1, 0, 0);
            union.targets.add(new Target(variable, column.name(), 0, false, 0, 0, 0));
        }
        union.setOperation = node.with().types(types).typmods(typmods).groups(groups).build();
    }

    private GroupClause group(int type) {
        return SortClauseAnalyzer.clause(scope.analysis, new Expr.Const(type, -1, null, 0), 0, 0);
    }

    private RangeEntry first(RangeEntry.Subquery start) {
        var added = new ArrayList<Expr>();
        var search = traversal.search();
        if (search != null) {
            added.add(
                    search.searchBreadthFirst()
                            ? row(search.searchColList(), new Expr.Const(Oids.INT8, -1, 0L, 0))
                            : path(search.searchColList()));
        }
        var cycle = traversal.cycle();
        if (cycle != null) {
            added.add(traversal.noMark());
            added.add(path(cycle.cycleColList()));
        }
        return around(start, start.query(), added, "*TLOCRN*");
    }

    private RangeEntry next(RangeEntry.Subquery step) {
        var query = step.query();
        int self = selfReference(query);
        int column = width;
        var added = new ArrayList<Expr>();
        for (var field : traversal.added()) {
            // The recursive term also outputs the added columns of the previous row.
            column++;
            var before = new Expr.Var(self, column, field.type(), -1, 0, 0);
            query.targets.add(column - 1, new Target(before, field.name(), 0, false, 0, 0, 0));
        }
        column = width;
        var search = traversal.search();
        if (search != null) {
            column++;
            added.add(
                    search.searchBreadthFirst()
                            ? row(search.searchColList(), deeper(column))
                            : longer(column, search.searchColList()));
        }
        var cycle = traversal.cycle();
        if (cycle == null) {
            return around(step, query, added, "*TROCRN*");
        }
        var path = new Expr.Var(1, column + 2, Oids._RECORD, -1, 0, 0);
        var isKnown =
                new Expr.ScalarArrayCall(
                        RECORD_EQUAL,
                        RECORD_EQUAL_FUNCTION,
                        false,
                        row(cycle.cycleColList(), null),
                        path,
                        0);
        added.add(
                new Expr.Case(
                        null,
                        List.of(new Expr.When(isKnown, traversal.mark())),
                        traversal.noMark(),
                        traversal.mark().type(),
                        0));
        added.add(longer(column + 2, cycle.cycleColList()));
        var entry = around(step, query, added, "*TROCRN*");
        var mark = new Expr.Var(1, column + 1, traversal.mark().type(), -1, 0, 0);
        entry.query().where =
                scope.analysis.operators.call(List.of("<>"), mark, traversal.mark(), 0);
        return entry;
    }

    private int selfReference(Query query) {
        for (int i = 1; i <= query.range.size(); i++) {
            if (query.range.get(i - 1) instanceof RangeEntry.CteReference reference
                    && reference.isSelf()
                    && reference.name().equals(item.name())) {
                return i;
            }
        }
        throw SqlErrors.notSupported(
                ("with a SEARCH or CYCLE clause, the recursive reference to WITH query \"%s\" must"
                                + " be at the top level of its right-hand SELECT")
                        .formatted(item.name()));
    }

    /// Builds `SELECT own columns, added FROM (query)`.
    private RangeEntry.Subquery around(
            RangeEntry.Subquery entry, Query query, List<Expr> added, String alias) {
        LevelShift.raise(query, 1);
        var outer = new Query();
        var inner = query.asSubquery(alias);
        outer.range.add(inner);
        outer.wrappedColumns = width;

        outer.from.add(new FromItem.Entry(1));
        for (int i = 0; i < width; i++) {
            outer.targets.add(
                    new Target(
                            new Expr.Var(
                                    1, i + 1, entry.types().get(i), entry.typmods().get(i), 0, 0),
                            entry.columns().get(i),
                            0,
                            false,
                            0,
                            0,
                            0));
        }
        var names = traversal.added();
        for (int i = 0; i < added.size(); i++) {
            outer.targets.add(new Target(added.get(i), names.get(i).name(), 0, false, 0, 0, 0));
        }
        return outer.asSubquery(entry.alias());
    }

    /// Builds a row of the named columns, preceded by `first` unless that is null.
    private Expr row(List<String> columns, @org.jspecify.annotations.Nullable Expr first) {
        var fields = new ArrayList<Expr>();
        var names = new ArrayList<String>();
        if (first != null) {
            fields.add(first);
            names.add("*DEPTH*");
        }
        var own = item.columns == null ? List.<String>of() : item.columns;
        for (var name : columns) {
            int place = own.indexOf(name);
            fields.add(
                    new Expr.Var(
                            1, place + 1, item.types.get(place), item.typmods.get(place), 0, 0));
            names.add(name);
        }
        return new Expr.Row(Oids.RECORD, fields, names, 0);
    }

    private Expr path(List<String> columns) {
        return new Expr.ArrayOf(Oids._RECORD, Oids.RECORD, false, List.of(row(columns, null)), 0);
    }

    private static Expr call(int function, int type, List<Expr> arguments) {
        return new Expr.FunctionCall(function, type, -1, Expr.Form.CALL, arguments, 0);
    }

    /// Appends the current row to the previous row's path.
    private Expr longer(int column, List<String> columns) {
        var before = new Expr.Var(1, column, Oids._RECORD, -1, 0, 0);
        return call(ARRAY_CAT, Oids._RECORD, List.of(before, path(columns)));
    }

    private static Expr deeper(int column) {
        var before = new Expr.Var(1, column, Oids.RECORD, -1, 0, 0);
        return call(INT8_INC, Oids.INT8, List.of(new Expr.Field(before, 1, Oids.INT8, -1, 0)));
    }
}
