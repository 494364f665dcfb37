package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// `pg_get_function_arguments` and the other functions that show a routine's declaration.
final class ProcedureFunctions {

    private ProcedureFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_get_function_arguments", (call, id) -> arguments(call, id, true))
                .one("pg_get_function_identity_arguments", (call, id) -> arguments(call, id, false))
                .one("pg_get_function_result", ProcedureFunctions::result)
                .one("pg_get_functiondef", ProcedureFunctions::definition)
                .one("pg_get_function_sqlbody", ProcedureFunctions::body)
                .two("pg_get_function_arg_default", ProcedureFunctions::argumentDefault);
    }

    /// Returns the function that `pg_proc` lists under an oid, or null.
    private static @Nullable Procedure listed(CallSite call, @Nullable Object id) {
        return BuiltInProcedures.isNameless(oid(id))
                ? null
                : ProcedureCatalog.of(call.env().catalog(), oid(id));
    }

    private static String type(CallSite call, int oid) {
        return call.env().formats().names().name(Oids.REGTYPE, Integer.toUnsignedLong(oid));
    }

    private static List<Integer> types(Procedure procedure) {
        return procedure.allTypes().isEmpty() ? procedure.argumentTypes() : procedure.allTypes();
    }

    private static ParameterMode mode(Procedure procedure, int parameter) {
        if (!procedure.modes().isEmpty()) {
            return procedure.modes().get(parameter);
        }
        boolean isLast = parameter == procedure.argumentTypes().size() - 1;
        return isLast && procedure.variadic() != 0 ? ParameterMode.VARIADIC : ParameterMode.IN;
    }

    private static @Nullable Object arguments(CallSite call, @Nullable Object id, boolean isWhole) {
        var procedure = listed(call, id);
        if (procedure == null) {
            return null;
        }
        var list = new CheckedList<String>();
        for (int i = 0; i < types(procedure).size(); i++) {
            if (mode(procedure, i) != ParameterMode.TABLE) {
                var value = isWhole ? defaultOf(call, procedure, i) : null;
                list.add(
                        parameter(call, procedure, i) + (value == null ? "" : " DEFAULT " + value));
            }
        }
        int direct = directArguments(procedure);
        if (direct < 0) {
            return String.join(", ", list);
        }
        // A hypothetical-set aggregate has one VARIADIC parameter for both sides.
        var sorted = list.subList(Math.min(direct, list.size() - 1), list.size());
        return (String.join(", ", list.subList(0, direct))
                        + " ORDER BY "
                        + String.join(", ", sorted))
                .strip();
    }

    /// Returns how many arguments an ordered-set aggregate takes before WITHIN GROUP; -1 for all
    /// others.
    private static int directArguments(Procedure procedure) {
        if (procedure.kind() == RoutineKind.AGGREGATE) {
            for (var row : Seed.of("pg_aggregate").rows()) {
                if (row.oid("aggfnoid") == procedure.oid() && row.letter("aggkind") != 'n') {
                    return row.oid("aggnumdirectargs");
                }
            }
        }
        return -1;
    }

    private static String parameter(CallSite call, Procedure procedure, int index) {
        var mode =
                switch (mode(procedure, index)) {
                    case OUT -> "OUT ";
                    case INOUT -> "INOUT ";
                    case VARIADIC -> "VARIADIC ";
                    case IN, TABLE -> procedure.kind() == RoutineKind.PROCEDURE ? "IN " : "";
                };
        var name = index < procedure.names().size() ? procedure.names().get(index) : "";
        return mode
                + (name.isEmpty() ? "" : call.env().catalog().quote(name) + " ")
                + type(call, types(procedure).get(index));
    }

    private static boolean isInput(Procedure procedure, int index) {
        return mode(procedure, index).isInput();
    }

    /// @param index the position among all parameters, OUT ones included
    private static @Nullable String defaultOf(CallSite call, Procedure procedure, int index) {
        if (index < 0 || index >= types(procedure).size() || !isInput(procedure, index)) {
            return null;
        }
        int at = procedure.defaults().size();
        for (int i = index; i < types(procedure).size(); i++) {
            at -= isInput(procedure, i) ? 1 : 0;
        }
        return at < 0
                ? null
                : call.env()
                        .engine()
                        .storedSql()
                        .expression(procedure.defaults().get(at), null, false);
    }

    private static @Nullable Object result(CallSite call, @Nullable Object id) {
        var procedure = listed(call, id);
        if (procedure == null || procedure.kind() == RoutineKind.PROCEDURE) {
            return null;
        }
        if (!procedure.modes().contains(ParameterMode.TABLE)) {
            return (procedure.returnsSet() ? "SETOF " : "") + type(call, procedure.returnType());
        }
        var columns = new StringJoiner(", ", "TABLE(", ")");
        for (int i = 0; i < procedure.modes().size(); i++) {
            if (procedure.modes().get(i) == ParameterMode.TABLE) {
                columns.add(
                        call.env().catalog().quote(procedure.names().get(i))
                                + " "
                                + type(call, procedure.allTypes().get(i)));
            }
        }
        return columns.toString();
    }

    private static @Nullable Object definition(CallSite call, @Nullable Object id) {
        var catalog = call.env().catalog();
        var procedure = listed(call, id);
        if (procedure == null) {
            return null;
        }
        if (procedure.kind() == RoutineKind.AGGREGATE) {
            throw SqlErrors.wrongObjectType(
                    "\"" + procedure.name() + "\" is an aggregate function");
        }
        var routine = catalog.routine(procedure.oid());
        return new RoutineDefinition(
                        catalog,
                        routine == null ? BuiltInRoutines.of(procedure, catalog) : routine,
                        call.env().engine().storedSql())
                .statement(
                        String.valueOf(arguments(call, id, true)),
                        String.valueOf(result(call, id)));
    }

    private static @Nullable Object body(CallSite call, @Nullable Object id) {
        var routine = call.env().catalog().routine(oid(id));
        return routine == null || !routine.isStandard()
                ? null
                : call.env().engine().storedSql().body(routine);
    }

    private static @Nullable Object argumentDefault(
            CallSite call, @Nullable Object id, @Nullable Object number) {
        var procedure = listed(call, id);
        return procedure != null && number instanceof Integer place
                ? defaultOf(call, procedure, place - 1)
                : null;
    }
}
