package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;

/// Finds the names of the fields of row values.
final class FieldNames {

    private FieldNames() {}

    /// Returns the name of field `number`, counted from 1.
    static String name(SqlWriter out, Expr row, int number) {
        var levels = new ArrayList<Query>();
        for (var level = row instanceof Expr.Var ? out.up(0) : null;
                level != null;
                level = level.parent) {
            levels.add(level.query);
        }
        return name(out, new Source(row, levels), number);
    }

    /// An expression, with its query and the enclosing queries, innermost first.
    private record Source(Expr value, List<Query> levels) {}

    private static String name(SqlWriter out, Source row, int number) {
        var type = out.names.typeOf(row.value.type());
        if (type != null && type.relation() != 0) {
            return out.names.relation(type.relation()).column(number).name();
        }
        var origin = origin(row);
        return switch (origin.value) {
            case Expr.Row e when number <= e.names().size() -> e.names().get(number - 1);
            case Expr.FunctionCall e -> ofFunction(out, e, number);
            case Expr.Var e when e.attribute() == 0 ->
                    origin.levels
                            .get(e.levelsUp())
                            .range
                            .get(e.entry() - 1)
                            .columns()
                            .get(number - 1);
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

    /// Follows a column through subqueries, CTEs and joins to the expression that builds its value.
    private static Source origin(Source source) {
        if (!(source.value instanceof Expr.Var column) || column.attribute() <= 0) {
            return source;
        }
        var levels = outer(source.levels, column.levelsUp());
        int place = column.attribute() - 1;
        var inner =
                switch (levels.getFirst().range.get(column.entry() - 1)) {
                    case RangeEntry.Subquery entry -> target(entry.query(), place, levels);
                    case RangeEntry.Join entry ->
                            new Source(entry.expressions().get(place), levels);
                    case RangeEntry.Values entry ->
                            new Source(entry.rows().getFirst().get(place), levels);
                    case RangeEntry.CteReference entry when !entry.isSelf() -> {
                        var owners = outer(levels, entry.levelsUp());
                        yield owners.getFirst().ctes.stream()
                                .filter(cte -> cte.name().equals(entry.name()))
                                .map(cte -> target(cte.query(), place, owners))
                                .findFirst()
                                .orElse(null);
                    }
                    default -> null;
                };
        return inner == null ? source : origin(inner);
    }

    private static List<Query> outer(List<Query> levels, int up) {
        return levels.subList(up, levels.size());
    }

    private static Source target(Query query, int place, List<Query> outer) {
        var levels = new ArrayList<>(outer);
        levels.addFirst(query);
        var targets = query.returning.isEmpty() ? query.targets : query.returning;
        return new Source(targets.get(place).expression(), levels);
    }
}
