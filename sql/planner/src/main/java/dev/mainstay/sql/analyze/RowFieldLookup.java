package dev.mainstay.sql.analyze;

import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the fields of a row-valued expression. For the type `record`, it traces the value back
/// through the query.
final class RowFieldLookup {

    /// A field; a dropped column has the empty name.
    record Field(String name, int type, int typmod) {}

    /// A query with its enclosing queries.
    private record Level(Query query, @Nullable Level parent) {}

    private RowFieldLookup() {}

    /// Returns the selection of the field with this name, or null.
    static @Nullable Expr field(QueryScope scope, Expr row, String name, int location) {
        if (row instanceof Expr.Var variable && variable.attribute() == 0) {
            var item = item(scope, variable);
            if (item != null) {
                // A field of a whole-row reference is a plain column.
                return ColumnLookup.columnOf(scope, item, variable.levelsUp(), name, location);
            }
        }
        var fields = of(scope, row);
        if (fields != null) {
            for (int i = 0; i < fields.size(); i++) {
                var field = fields.get(i);
                if (field.name().equals(name)) {
                    return new Expr.Field(row, i + 1, field.type(), field.typmod(), location);
                }
            }
        }
        return null;
    }

    private static @Nullable NamespaceItem item(QueryScope scope, Expr.Var variable) {
        QueryScope at = scope;
        for (int i = 0; i < variable.levelsUp(); i++) {
            if (at.parent == null) {
                return null;
            }
            at = at.parent;
        }
        return variable.entry() <= at.items.size() ? at.items.get(variable.entry() - 1) : null;
    }

    /// Returns the fields of a row, or null if they are unknown.
    static @Nullable List<Field> of(QueryScope scope, Expr row) {
        if (row.type() != Oids.UNKNOWN && scope.analysis.types.isComposite(row.type())) {
            return ofType(scope.analysis, row.type());
        }
        return row.type() == Oids.RECORD ? ofRecord(scope.analysis, level(scope), row) : null;
    }

    private static @Nullable Level level(@Nullable QueryScope scope) {
        return scope == null ? null : new Level(scope.query, level(scope.parent));
    }

    static @Nullable List<Field> ofType(AnalysisState analysis, int type) {
        var details = analysis.types.type(analysis.types.base(type));
        var relation = analysis.catalog.relation(details.relation());
        if (relation == null) {
            return null;
        }
        var fields = new ArrayList<Field>();
        for (var column : relation.columns()) {
            fields.add(
                    new Field(
                            column.isDropped() ? "" : column.name(),
                            column.isDropped() ? Oids.VOID : column.type(),
                            column.typmod()));
        }
        return fields;
    }

    private static @Nullable List<Field> ofRecord(
            AnalysisState analysis, @Nullable Level level, Expr row) {
        return switch (row) {
            case Expr.Row(_, var values, var names, _) -> {
                var fields = new ArrayList<Field>();
                for (int i = 0; i < values.size(); i++) {
                    var value = values.get(i);
                    fields.add(new Field(names.get(i), value.type(), value.typmod()));
                }
                yield fields;
            }
            case Expr.FunctionCall call -> {
                // A function's only OUT parameter is its result, and no field of it.
                var outputs = outputs(analysis, call);
                yield outputs != null
                                && outputs.size() == 1
                                && ProcedureCatalog.get(analysis.catalog, call.function()).kind()
                                        != RoutineKind.PROCEDURE
                        ? null
                        : outputs;
            }
            case Expr.Var variable -> ofVariable(analysis, level, variable);
            case Expr.Param parameter -> ofParameter(analysis, parameter);
            default -> null;
        };
    }

    /// Returns the current fields of a PL/pgSQL variable of type `record`, or null.
    private static @Nullable List<Field> ofParameter(AnalysisState analysis, Expr.Param parameter) {
        var variables = analysis.context.variables();
        var row = variables == null ? null : variables.fields(parameter.number());
        if (row == null) {
            return null;
        }
        var fields = new ArrayList<Field>();
        for (int i = 0; i < row.size(); i++) {
            fields.add(new Field(row.names().get(i), row.get(i).oid(), -1));
        }
        return fields;
    }

    /// Returns the columns of a function with OUT parameters, or null.
    static @Nullable List<Field> outputs(AnalysisState analysis, Expr.FunctionCall call) {
        var procedure = ProcedureCatalog.get(analysis.catalog, call.function());
        var fields = outputs(procedure);
        if (fields == null) {
            return null;
        }
        int count = Math.min(call.arguments().size(), procedure.argumentTypes().size());
        int[] actual = new int[count];
        for (int i = 0; i < count; i++) {
            actual[i] = call.arguments().get(i).type();
        }
        fields.replaceAll(field -> {
            int[] declared = new int[count];
            for (int i = 0; i < count; i++) {
                declared[i] = procedure.argumentTypes().get(i);
            }
            return new Field(
                    field.name(),
                    Polymorphism.resolve(analysis, actual, declared, count, field.type()),
                    -1);
        });
        return fields;
    }

    private static @Nullable List<Field> outputs(Procedure procedure) {
        var fields = new ArrayList<Field>();
        for (int i = 0; i < procedure.modes().size(); i++) {
            if (procedure.modes().get(i).isOutput()) {
                var name = i < procedure.names().size() ? procedure.names().get(i) : "";
                fields.add(
                        new Field(
                                name.isEmpty() ? "column" + (fields.size() + 1) : name,
                                procedure.allTypes().get(i),
                                -1));
            }
        }
        return fields.isEmpty() ? null : fields;
    }

    /// Traces a column of type `record` back to the expression that builds it.
    private static @Nullable List<Field> ofVariable(
            AnalysisState analysis, @Nullable Level from, Expr.Var variable) {
        var level = from;
        for (int i = 0; i < variable.levelsUp() && level != null; i++) {
            level = level.parent();
        }
        if (level == null) {
            return null;
        }
        var entry = level.query().range.get(variable.entry() - 1);
        if (variable.attribute() == 0) {
            var fields = new ArrayList<Field>();
            for (int i = 0; i < entry.columns().size(); i++) {
                fields.add(
                        new Field(
                                entry.columns().get(i),
                                entry.types().get(i),
                                entry.typmods().get(i)));
            }
            return fields;
        }
        int column = variable.attribute() - 1;
        return switch (entry) {
            case RangeEntry.Subquery subquery ->
                    ofTarget(analysis, level, subquery.query(), column);
            case RangeEntry.Join join -> of(analysis, level, join.expressions().get(column));
            case RangeEntry.Values values ->
                    of(analysis, level, values.rows().getFirst().get(column));
            case RangeEntry.CteReference reference -> {
                var at = level;
                for (int i = 0; i < reference.levelsUp() && at != null; i++) {
                    at = at.parent();
                }
                var cte = at == null ? null : cte(at.query(), reference.name());
                yield cte == null || reference.isSelf()
                        ? null
                        : ofTarget(analysis, at, cte.query(), column);
            }
            case RangeEntry.Table _, RangeEntry.Function _ -> null;
        };
    }

    private static Query.@Nullable Cte cte(Query query, String name) {
        for (var cte : query.ctes) {
            if (cte.name().equals(name)) {
                return cte;
            }
        }
        return null;
    }

    private static @Nullable List<Field> ofTarget(
            AnalysisState analysis, @Nullable Level level, Query query, int column) {
        return of(analysis, new Level(query, level), query.targets.get(column).expression());
    }

    private static @Nullable List<Field> of(AnalysisState analysis, Level level, Expr row) {
        return row.type() == Oids.RECORD
                ? ofRecord(analysis, level, row)
                : analysis.types.isComposite(row.type()) ? ofType(analysis, row.type()) : null;
    }
}
