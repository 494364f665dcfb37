package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.RangeEntry;

/// Finds the names of the fields of row values.
final class FieldNames {

    private FieldNames() {}

    /// Returns the name of field `number`, counted from 1.
    static String name(SqlWriter out, Expr row, int number) {
        var type = out.names.typeOf(row.type());
        if (type != null && type.relation() != 0) {
            return out.names.relation(type.relation()).column(number).name();
        }
        return switch (row) {
            case Expr.Row e when number <= e.names().size() -> e.names().get(number - 1);
            case Expr.FunctionCall e -> ofFunction(out, e, number);
            case Expr.Var e when e.attribute() == 0 ->
                    out.up(e.levelsUp()).entry(e.entry()).columns().get(number - 1);
            case Expr.Var e when e.attribute() > 0 -> ofColumn(out, e, number);
            default -> "f" + number;
        };
    }

    private static String ofFunction(SqlWriter out, Expr.FunctionCall call, int number) {
        var procedure = ProcedureCatalog.get(out.catalog(), call.function());
        int field = 0;
        for (int i = 0; i < procedure.modes().size(); i++) {
            boolean isField = procedure.modes().get(i).isOutput();
            if (isField && ++field == number && i < procedure.names().size()) {
                return procedure.names().get(i);
            }
        }
        return "f" + number;
    }

    /// Returns the field name of a row that a subquery builds.
    private static String ofColumn(SqlWriter out, Expr.Var column, int number) {
        if (out.up(column.levelsUp()).entry(column.entry()) instanceof RangeEntry.Subquery entry) {
            var targets =
                    entry.query().targets.stream().filter(target -> !target.isJunk()).toList();
            var source = targets.get(column.attribute() - 1).expression();
            if (source instanceof Expr.Row || source instanceof Expr.FunctionCall) {
                return name(out, source, number);
            }
        }
        return "f" + number;
    }
}
