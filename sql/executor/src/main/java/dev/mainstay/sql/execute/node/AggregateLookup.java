package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds the implementation of an aggregate, and its properties in `pg_aggregate`.
final class AggregateLookup {

    /// The aggregates with a strict transition function, which never receives a NULL.
    private static final Set<Integer> STRICT = strict();

    private AggregateLookup() {}

    static boolean isStrict(int function) {
        return STRICT.contains(function);
    }

    static Aggregate get(int function, List<Expr> arguments, Execution execution) {
        BuiltInFunctionGrants.check(function, execution.env());
        var found = Builtins.aggregate(function);
        if (found != null || HypotheticalState.isFor(function)) {
            return found == null ? HypotheticalState.NONE : found;
        }
        var types = new ArrayList<String>();
        for (var argument : arguments) {
            types.add(execution.type(argument.type()).name());
        }
        throw SqlException.unsupported(
                "aggregate "
                        + BuiltInProcedures.get(function).name()
                        + "("
                        + String.join(", ", types)
                        + ")");
    }

    static CallSite call(List<Expr> arguments, int type, Execution execution) {
        var types = new ArrayList<PgType>(arguments.size());
        for (var argument : arguments) {
            types.add(execution.type(argument.type()));
        }
        return Evaluators.withCollation(
                new CallSite(execution.env(), types, execution.type(type)), arguments);
    }

    private static Set<Integer> strict() {
        var found = new HashSet<Integer>();
        for (var row : Seed.of("pg_aggregate").rows()) {
            if (BuiltInProcedures.get(row.oid("aggtransfn")).isStrict()) {
                found.add(row.oid("aggfnoid"));
            }
        }
        return found;
    }
}
