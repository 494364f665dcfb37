package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes `column`, `table.column` and `schema.table.column`, and whole-row references.
/// PostgreSQL: `transformColumnRef`.
final class ColumnReferences {

    private static final int MAX_NAMES = 4;

    private ColumnReferences() {}

    static Expr analyze(QueryScope scope, ColumnRef reference) {
        if (isSystemUser(scope, reference)) {
            var name = List.of("pg_catalog", "system_user");
            return FunctionCallAnalyzer.analyze(
                    scope, new FuncCall(name, List.of(), reference.location()));
        }
        var variables = scope.analysis.context.variables();
        return variables == null
                ? column(scope, reference)
                : VariableReferences.analyze(scope, reference, variables);
    }

    /// Returns true for SYSTEM_USER, unless a column, table or variable has that name.
    private static boolean isSystemUser(QueryScope scope, ColumnRef reference) {
        var names = reference.fields();
        if (reference.star() || names.size() != 1 || !names.getFirst().equals("system_user")) {
            return false;
        }
        var variables = scope.analysis.context.variables();
        int location = reference.location() + 1;
        return (variables == null || variables.find(names) == null)
                && ColumnLookup.column(scope, "system_user", false, location) == null
                && ColumnLookup.table(scope, null, "system_user", location) == null;
    }

    static Expr column(QueryScope scope, ColumnRef reference) {
        int location = reference.location() + 1;
        if (scope.kind == ExpressionKind.DEFAULT) {
            throw SqlErrors.notSupported("cannot use column reference in DEFAULT expression")
                    .at(location);
        }
        var names = reference.fields();
        if (reference.star()) {
            return wholeRow(scope, names, location);
        }
        checkDatabase(scope, names, location);
        int last = names.size() - 1;
        var name = names.get(last);
        if (last == 0) {
            return unqualified(scope, name, location);
        }
        var schema = last > 1 ? names.get(last - 2) : null;
        var table = names.get(last - 1);
        var found = ColumnLookup.table(scope, schema, table, location);
        if (found == null) {
            throw UnknownNameErrors.table(scope, schema, table, location);
        }
        var item = found.item();
        var column = ColumnLookup.columnOf(scope, item, found.levelsUp(), name, location);
        if (column != null) {
            return column;
        }
        // `t.f` may be written for `f(t)`.
        var row = wholeRow(scope, item, found.levelsUp(), location);
        var call = FunctionCallAnalyzer.ofRow(scope, name, row, location);
        if (call != null) {
            return call;
        }
        throw UnknownNameErrors.column(scope, table, name, location);
    }

    /// Analyzes `table.*` as a single row value.
    private static Expr wholeRow(QueryScope scope, List<String> names, int location) {
        if (names.isEmpty()) {
            throw SqlErrors.syntax("syntax error at or near \"*\"").at(location);
        }
        var schema = names.size() > 1 ? names.get(names.size() - 2) : null;
        var found = ColumnLookup.table(scope, schema, names.getLast(), location);
        if (found == null) {
            throw UnknownNameErrors.table(scope, schema, names.getLast(), location);
        }
        return wholeRow(scope, found.item(), found.levelsUp(), location);
    }

    static void checkDatabase(QueryScope scope, List<String> names, int location) {
        if (names.size() > MAX_NAMES) {
            throw SqlErrors.syntax(
                            "improper qualified name (too many dotted names): "
                                    + String.join(".", names))
                    .at(location);
        }
        if (names.size() == MAX_NAMES
                && !names.getFirst().equals(scope.analysis.catalog.currentDatabase().name())) {
            throw SqlErrors.notSupported(
                            "cross-database references are not implemented: "
                                    + String.join(".", names))
                    .at(location);
        }
    }

    private static Expr unqualified(QueryScope scope, String name, int location) {
        var domainValue = scope.domainValue;
        if (domainValue != null && name.equals("value")) {
            return domainValue;
        }
        var column = ColumnLookup.column(scope, name, false, location);
        if (column != null) {
            return column;
        }
        var found = ColumnLookup.table(scope, null, name, location);
        if (found != null) {
            return wholeRow(scope, found.item(), found.levelsUp(), location);
        }
        throw UnknownNameErrors.column(scope, null, name, location);
    }

    /// Returns the whole-row reference to an item. For a scalar function in FROM, returns its
    /// value.
    static Expr wholeRow(QueryScope scope, NamespaceItem item, int levelsUp, int location) {
        var range = item.range();
        if (range instanceof RangeEntry.Subquery
                && scope.up(levelsUp).entry(item.entry()) instanceof RangeEntry.Table) {
            // The statement writes this view, so build the view's row from the table's columns.
            List<Expr> fields = new ArrayList<>();
            item.columns().forEach(c -> fields.add(ColumnLookup.variable(c, levelsUp, location)));
            var row = new Expr.Row(rowType(scope, range), fields, item.names(), location);
            return scope.up(levelsUp).query.isOldOrNew(item.entry())
                    ? ReturningAnalyzer.ifExists(row, item.entry(), levelsUp)
                    : row;
        }
        if (range instanceof RangeEntry.Join join
                && item.columns().size() < join.columns().size()) {
            // The alias of USING names the merged columns only.
            List<Expr> fields = new ArrayList<>();
            item.columns().forEach(c -> fields.add(ColumnLookup.variable(c, levelsUp, location)));
            return new Expr.Row(Oids.RECORD, fields, item.names(), location);
        }
        if (range instanceof RangeEntry.Function function
                && function.calls().size() == 1
                && !function.hasOrdinality()) {
            int type = function.calls().getFirst().type();
            if (type != Oids.RECORD && !scope.analysis.types.isComposite(type)) {
                return new Expr.Var(item.entry(), 1, type, -1, levelsUp, location);
            }
            return rowVariable(scope, item, type, levelsUp, location);
        }
        return rowVariable(scope, item, rowType(scope, range), levelsUp, location);
    }

    private static Expr rowVariable(
            QueryScope scope, NamespaceItem item, int type, int levelsUp, int location) {
        var row = new Expr.Var(item.entry(), 0, type, -1, levelsUp, location);
        if (type == Oids.RECORD) {
            scope.analysis.wholeRows.put(row, item);
        }
        return row;
    }

    private static int rowType(QueryScope scope, RangeEntry range) {
        var catalog = scope.analysis.catalog;
        var known =
                switch (range) {
                    case RangeEntry.Table table -> table.descriptor(catalog);
                    case RangeEntry.Subquery view when view.view() != 0 ->
                            catalog.relation(view.view());
                    default -> null;
                };
        return known == null || known.rowType() == 0 ? Oids.RECORD : known.rowType();
    }

    /// Returns the error for `(row).name` if the row has no such field.
    static SqlException missingField(
            QueryScope scope, Expr row, String name, @Nullable Integer at) {
        int location = at == null ? ExprLocations.of(row) : at;
        var types = scope.analysis.types;
        if (row instanceof Expr.Var variable && variable.attribute() == 0) {
            QueryScope owner = scope;
            for (int i = 0; i < variable.levelsUp() && owner.parent != null; i++) {
                owner = owner.parent;
            }
            return SqlErrors.undefinedColumn(
                            "column %s.%s does not exist"
                                    .formatted(owner.entry(variable.entry()).alias(), name))
                    .at(location);
        }
        if (row.type() == Oids.RECORD) {
            return SqlErrors.undefinedColumn(
                            "could not identify column \"" + name + "\" in record data type")
                    .at(location);
        }
        if (types.isComposite(row.type())) {
            return SqlErrors.undefinedColumn(
                            "column \"%s\" not found in data type %s"
                                    .formatted(name, types.name(row.type())))
                    .at(location);
        }
        return SqlErrors.wrongObjectType(
                        "column notation .%s applied to type %s, which is not a composite type"
                                .formatted(name, types.name(row.type())))
                .at(location);
    }
}
