package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.function.Env;
import java.util.HashMap;
import java.util.Map;

/// The value of `plpgsql.variable_conflict` at each routine's first call in a session. As in
/// PostgreSQL, a routine keeps that value until it is changed, however often its body is compiled.
/// Belongs to one session.
final class ConflictDefaults {
    private final Map<Integer, FirstCall> firstCalls = new HashMap<>();

    private record FirstCall(Routine routine, VariableConflict conflict) {}

    VariableConflict of(Routine routine, Env env) {
        var first = firstCalls.get(routine.oid());
        if (first == null || !first.routine.equals(routine)) {
            first = new FirstCall(routine, current(env));
            firstCalls.put(routine.oid(), first);
        }
        return first.conflict;
    }

    static VariableConflict current(Env env) {
        return switch (String.valueOf(env.setting("plpgsql.variable_conflict"))) {
            case "use_variable" -> VariableConflict.VARIABLE;
            case "use_column" -> VariableConflict.COLUMN;
            default -> VariableConflict.ERROR;
        };
    }
}
