package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.RangeFunction;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes functions in FROM, and determines their result columns.
final class FromFunctionAnalyzer {

    private final QueryScope scope;
    private final @Nullable Alias alias;
    private final int count;

    private final List<Expr> calls = new ArrayList<>();
    private final List<Integer> widths = new ArrayList<>();
    private final List<Integer> collations = new ArrayList<>();
    private final List<String> names = new ArrayList<>();
    private final List<Integer> types = new ArrayList<>();
    private final List<Integer> typmods = new ArrayList<>();

    private FromFunctionAnalyzer(QueryScope scope, @Nullable Alias alias, int count) {
        this.scope = scope;
        this.alias = alias;
        this.count = count;
    }

    /// A function call as written, with its column definition list.
    private record Item(Expression call, List<ColumnDef> columns) {}

    static NamespaceItem analyze(QueryScope scope, RangeFunction function) {
        var items = items(function);
        checkColumnList(function, items.size());
        var table = new FromFunctionAnalyzer(scope, function.alias(), items.size());
        boolean wasLateral = scope.isLateral;
        scope.isLateral = true;
        for (var item : items) {
            if (!function.coldeflist().isEmpty() && !item.columns().isEmpty()) {
                throw SqlErrors.syntax(
                                "multiple column definition lists are not allowed for the same"
                                        + " function")
                        .at(function.coldeflist().getFirst().location() + 1);
            }
            var columns = function.coldeflist().isEmpty() ? item.columns() : function.coldeflist();
            table.add(item.call(), columns);
        }
        scope.isLateral = wasLateral;
        return table.entry(function, ResultColumnNames.of(items.getFirst().call(), null));
    }

    /// Returns the calls. `unnest(a, b)` is expanded to `ROWS FROM (unnest(a), unnest(b))`.
    private static List<Item> items(RangeFunction function) {
        var items = new ArrayList<Item>();
        for (var item : function.functions()) {
            if (item.function() instanceof FuncCall call
                    && call.funcname().equals(List.of("unnest"))
                    && call.args().size() > 1
                    && item.coldeflist().isEmpty()
                    && call.aggOrder().isEmpty()
                    && call.over() == null
                    && !call.funcVariadic()) {
                for (var array : call.args()) {
                    items.add(
                            new Item(
                                    new FuncCall(
                                            List.of("pg_catalog", "unnest"),
                                            List.of(array),
                                            call.location()),
                                    List.of()));
                }
            } else {
                items.add(new Item(item.function(), item.coldeflist()));
            }
        }
        return items;
    }

    private static void checkColumnList(RangeFunction function, int count) {
        if (function.coldeflist().isEmpty()) {
            return;
        }
        int location = function.coldeflist().getFirst().location() + 1;
        if (count != 1) {
            throw (function.isRowsfrom()
                            ? SqlErrors.syntax(
                                            "ROWS FROM() with multiple functions cannot have a"
                                                    + " column definition list")
                                    .withHint(
                                            "Put a separate column definition list for each"
                                                    + " function inside ROWS FROM().")
                            : SqlErrors.syntax(
                                            "UNNEST() with multiple arguments cannot have a column"
                                                    + " definition list")
                                    .withHint(
                                            "Use separate UNNEST() calls inside ROWS FROM(), and"
                                                    + " attach a column definition list to each"
                                                    + " one."))
                    .at(location);
        }
        if (function.ordinality()) {
            throw SqlErrors.syntax("WITH ORDINALITY cannot be used with a column definition list")
                    .withHint("Put the column definition list inside ROWS FROM().")
                    .at(location);
        }
    }

    private void add(Expression written, List<ColumnDef> columns) {
        int before = names.size();
        var call =
                written instanceof Expression.SqlJson table && table.form() == SqlJsonForm.TABLE
                        ? JsonTableAnalyzer.analyze(scope, table, this::add)
                        : ExpressionAnalyzer.analyze(scope, written, ExpressionKind.FROM_FUNCTION);
        ExprTree.each(
                call,
                argument -> {
                    int location = SetReturningCalls.firstLocation(argument);
                    if (location >= 0) {
                        throw SqlErrors.notSupported(
                                        "set-returning functions must appear at top level of FROM")
                                .at(location);
                    }
                });
        if (call.type() == Oids.UNKNOWN) {
            call = TargetListAnalyzer.asText(scope, call);
        }
        calls.add(call);
        if (SqlJsonCalls.form(call) != SqlJsonForm.TABLE) {
            addColumns(call, written, columns);
        }
        widths.add(names.size() - before);
    }

    private void addColumns(Expr call, Expression written, List<ColumnDef> columns) {
        var fields =
                call.type() == Oids.RECORD || scope.analysis.types.isComposite(call.type())
                        ? RowFieldLookup.of(scope, call)
                        : null;
        if (!columns.isEmpty()) {
            checkMayHaveColumns(call, fields);
            columns.forEach(this::add);
        } else if (fields != null) {
            for (var field : fields) {
                add(field.name(), field.type(), field.typmod());
            }
        } else if (call.type() == Oids.RECORD) {
            throw SqlErrors.syntax(
                            "a column definition list is required for functions returning"
                                    + " \"record\"")
                    .at(ExprLocations.of(call));
        } else {
            checkType(call, written);
            add(scalarName(written, call), call.type(), call.typmod());
        }
    }

    private void checkType(Expr call, Expression written) {
        var type = scope.analysis.types.type(call.type());
        if (type.kind() == TypeKind.PSEUDO
                && type.oid() != Oids.VOID
                && type.oid() != Oids.CSTRING) {
            throw SqlErrors.typeMismatch(
                            "function \"%s\" in FROM has unsupported return type %s"
                                    .formatted(
                                            ResultColumnNames.of(written, call),
                                            scope.analysis.types.name(type.oid())))
                    .at(ExprLocations.of(call));
        }
    }

    private void checkMayHaveColumns(Expr call, @Nullable List<RowFieldLookup.Field> fields) {
        if (call.type() == Oids.RECORD && fields == null) {
            return;
        }
        var message =
                call.type() == Oids.RECORD
                        ? "a column definition list is redundant for a function with OUT parameters"
                        : fields != null
                                ? "a column definition list is redundant for a function returning a"
                                        + " named composite type"
                                : "a column definition list is only allowed for functions returning"
                                        + " \"record\"";
        throw SqlErrors.syntax(message).at(ExprLocations.of(call));
    }

    private void add(ColumnDef column) {
        var written = column.typeName();
        if (written == null) {
            throw new AssertionError(column);
        }
        if (written.setof()) {
            throw SqlErrors.invalidTable(
                            "column \"%s\" cannot be declared SETOF".formatted(column.colname()))
                    .at(column.location() + 1);
        }
        var type = TypeResolver.resolve(written, scope.analysis.catalog, scope.analysis.searchPath);
        add(column.colname(), type.type(), type.typmod());
        var collate = column.collClause();
        if (collate != null) {
            collations.set(
                    collations.size() - 1, Collations.find(scope.analysis, collate, type.type()));
        }
    }

    private void add(String name, int type, int typmod) {
        names.add(name);
        types.add(type);
        typmods.add(typmod);
        collations.add(0);
    }

    private String scalarName(Expression written, Expr call) {
        if (call instanceof Expr.FunctionCall function) {
            var outputs = RowFieldLookup.outputs(scope.analysis, function);
            if (outputs != null
                    && outputs.size() == 1
                    && !outputs.getFirst().name().equals("column1")) {
                return outputs.getFirst().name();
            }
        }
        return count == 1 && alias != null
                ? alias.aliasname()
                : ResultColumnNames.of(written, call);
    }

    private NamespaceItem entry(RangeFunction function, String name) {
        if (function.ordinality()) {
            add("ordinality", Oids.INT8, -1);
        }
        var shown = alias == null ? name : alias.aliasname();
        var ownNames = List.copyOf(names);
        RangeTable.rename("table", shown, names, alias);
        boolean isLateral =
                function.lateral()
                        || calls.stream()
                                .anyMatch(call ->
                                        ExprTree.contains(
                                                call,
                                                e -> e instanceof Expr.Var v && v.levelsUp() == 0));
        return scope.add(
                new RangeEntry.Function(
                        calls,
                        widths,
                        ownNames,
                        function.ordinality(),
                        isLateral,
                        shown,
                        names,
                        types,
                        typmods,
                        collations),
                0);
    }
}
