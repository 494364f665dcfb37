package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.ColumnRef;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.ast.TableRef.Alias;
import dev.mainstay.sql.ast.TableRef.JoinExpr;
import dev.mainstay.sql.ast.TableRef.RangeFunction;
import dev.mainstay.sql.ast.TableRef.RangeSubselect;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableRef.RowsFromItem;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes FROM: adds its items to the range table, and their names to the namespace.
final class FromAnalyzer {

    /// One analyzed item of FROM.
    ///
    /// @param top the item itself, whose columns an enclosing join takes over
    /// @param namespace all names that the item makes visible
    record Item(FromItem from, NamespaceItem top, List<NamespaceItem> namespace) {

        static Item of(NamespaceItem item) {
            return new Item(new FromItem.Entry(item.entry()), item, List.of(item));
        }
    }

    private FromAnalyzer() {}

    static void analyze(QueryScope scope, List<TableRef> items) {
        for (var written : items) {
            var item = item(scope, written);
            ColumnLookup.checkNew(scope.namespace, item.namespace());
            // Until FROM ends, only LATERAL items may refer to earlier items.
            for (var added : item.namespace()) {
                scope.namespace.add(added.lateral(true, true));
            }
            scope.query.from.add(item.from());
        }
        scope.namespace.replaceAll(item -> item.lateral(false, true));
    }

    static Item item(QueryScope scope, TableRef written) {
        var item = entry(scope, written);
        var alias = written.alias();
        if (alias == null || alias.fieldNames().isEmpty()) {
            return item;
        }
        if (!scope.analysis.isStoredText()) {
            throw SqlErrors.syntax("syntax error at or near \"AS\"");
        }
        // The entry has the field names, and the query refers to its columns by the aliases.
        var names = new ArrayList<>(item.top().names());
        RangeTable.rename("table", alias.aliasname(), names, alias.colnames());
        var named = item.top().named(names);
        return new Item(item.from(), named, List.of(named));
    }

    private static Item entry(QueryScope scope, TableRef written) {
        return switch (written) {
            case RangeVar table -> table(scope, table);
            case TableRef.RangeTableAsOf past -> pastTable(scope, past);
            case RangeSubselect subselect -> subselect(scope, subselect);
            case RangeFunction function -> Item.of(FromFunctionAnalyzer.analyze(scope, function));
            case JoinExpr join -> JoinAnalyzer.analyze(scope, join);
            case TableRef.RangeTableFunc _ -> throw SqlException.unsupported("XMLTABLE");
            case TableRef.RangeTableSample sample -> TableSampleAnalyzer.analyze(scope, sample);
        };
    }

    private static Item table(QueryScope scope, RangeVar name) {
        if (name.schemaname() == null) {
            var reference = CteAnalyzer.reference(scope, name);
            if (reference != null) {
                return Item.of(reference);
            }
            var variables = scope.analysis.context.variables();
            var rows = List.of(VariableResolver.TABLE + name.relname());
            if (variables != null && variables.find(rows) != null) {
                return Item.of(FromFunctionAnalyzer.analyze(scope, variable(name, rows)));
            }
        }
        return Item.of(RangeTable.table(scope, name));
    }

    private static Item pastTable(QueryScope scope, TableRef.RangeTableAsOf written) {
        var name = written.relation();
        try {
            if (name.schemaname() == null && CteAnalyzer.reference(scope, name) != null) {
                throw SqlException.unsupported("FOR SYSTEM_TIME on a WITH query");
            }
            var past = scope.analysis.context.past().find(name, point(scope, written.point()));
            return Item.of(
                    past == null
                            ? RangeTable.table(scope, name)
                            : RangeTable.past(scope, past, name));
        } catch (SqlException e) {
            throw e.at(name.location() + 1);
        }
    }

    /// Analyzes the point of AS OF in a scope of its own, since it is evaluated before the
    /// statement runs.
    private static Expr point(QueryScope scope, Expression written) {
        var point =
                ExpressionAnalyzer.analyze(
                        new QueryScope(scope.analysis, null), written, ExpressionKind.AS_OF);
        int type =
                switch (point.type()) {
                    case Oids.PG_LSN -> Oids.PG_LSN;
                    case Oids.TEXT, Oids.VARCHAR -> Oids.TEXT;
                    case Oids.UNKNOWN -> point instanceof Expr.Const ? Oids.TEXT : Oids.TIMESTAMPTZ;
                    default -> Oids.TIMESTAMPTZ;
                };
        return scope.analysis.coercions.toSpecific(point, type, ExpressionKind.AS_OF.title);
    }

    private static RangeFunction variable(RangeVar name, List<String> rows) {
        var alias = name.alias();
        var call =
                new FuncCall(
                        List.of("pg_catalog", "unnest"),
                        List.of(new ColumnRef(rows, false, name.location())),
                        name.location());
        return new RangeFunction(
                false,
                false,
                false,
                List.of(new RowsFromItem(call, List.of())),
                alias == null ? new Alias(name.relname(), List.of()) : alias,
                List.of());
    }

    private static Item subselect(QueryScope scope, RangeSubselect subselect) {
        var outerKind = scope.kind;
        boolean wasLateral = scope.isLateral;
        scope.kind = ExpressionKind.FROM_SUBSELECT;
        scope.isLateral = subselect.lateral();
        var query = SelectAnalyzer.analyze(scope.child(), subselect.subquery());
        scope.isLateral = wasLateral;
        scope.kind = outerKind;
        var item = RangeTable.subquery(scope, query, subselect.lateral(), subselect.alias());
        return Item.of(item.visible(subselect.alias() != null, true));
    }

    /// Returns the items with their unqualified columns hidden, because a join now provides the
    /// columns.
    static List<NamespaceItem> withoutColumns(List<NamespaceItem> namespace) {
        var hidden = new ArrayList<NamespaceItem>(namespace.size() + 1);
        for (var item : namespace) {
            hidden.add(item.visible(item.isTableVisible(), false));
        }
        return hidden;
    }
}
