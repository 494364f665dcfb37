package dev.mainstay.sql.function.catalog;

import static dev.mainstay.sql.function.catalog.Results.oid;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Call;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.Routines;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.Identifiers;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// How functions are declared.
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

    private static String type(Call call, int oid) {
        return call.env().formats().names().name(Oids.REGTYPE, Integer.toUnsignedLong(oid));
    }

    private static List<Integer> types(Procedure procedure) {
        return procedure.allTypes().isEmpty() ? procedure.argumentTypes() : procedure.allTypes();
    }

    private static char mode(Procedure procedure, int parameter) {
        if (!procedure.modes().isEmpty()) {
            return procedure.modes().charAt(parameter);
        }
        boolean isLast = parameter == procedure.argumentTypes().size() - 1;
        return isLast && procedure.variadic() != 0 ? 'v' : 'i';
    }

    private static @Nullable Object arguments(Call call, @Nullable Object id, boolean isWhole) {
        var procedure = Routines.of(call.env().catalog(), oid(id));
        if (procedure == null) {
            return null;
        }
        var list = new CheckedList<String>();
        for (int i = 0; i < types(procedure).size(); i++) {
            if (mode(procedure, i) != 't') {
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

    /// How many arguments an ordered-set aggregate takes before WITHIN GROUP; -1 for all others.
    private static int directArguments(Procedure procedure) {
        if (procedure.kind() == 'a') {
            for (var row : Seed.of("pg_aggregate").rows()) {
                if (row.oid("aggfnoid") == procedure.oid() && row.letter("aggkind") != 'n') {
                    return row.oid("aggnumdirectargs");
                }
            }
        }
        return -1;
    }

    private static String parameter(Call call, Procedure procedure, int index) {
        var mode =
                switch (mode(procedure, index)) {
                    case 'o' -> "OUT ";
                    case 'b' -> "INOUT ";
                    case 'v' -> "VARIADIC ";
                    default -> procedure.kind() == 'p' ? "IN " : "";
                };
        var name = index < procedure.names().size() ? procedure.names().get(index) : "";
        return mode
                + (name.isEmpty() ? "" : Identifiers.quote(name) + " ")
                + type(call, types(procedure).get(index));
    }

    private static boolean isInput(Procedure procedure, int index) {
        return "ibv".indexOf(mode(procedure, index)) >= 0;
    }

    /// @param index among all parameters, OUT ones included
    private static @Nullable String defaultOf(Call call, Procedure procedure, int index) {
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
                        .service(StoredTexts.class)
                        .expression(procedure.defaults().get(at), null, false);
    }

    private static @Nullable Object result(Call call, @Nullable Object id) {
        var procedure = Routines.of(call.env().catalog(), oid(id));
        if (procedure == null || procedure.kind() == 'p') {
            return null;
        }
        if (procedure.modes().indexOf('t') < 0) {
            return (procedure.returnsSet() ? "SETOF " : "") + type(call, procedure.returnType());
        }
        var columns = new StringJoiner(", ", "TABLE(", ")");
        for (int i = 0; i < procedure.modes().length(); i++) {
            if (procedure.modes().charAt(i) == 't') {
                columns.add(
                        Identifiers.quote(procedure.names().get(i))
                                + " "
                                + type(call, procedure.allTypes().get(i)));
            }
        }
        return columns.toString();
    }

    private static @Nullable Object definition(Call call, @Nullable Object id) {
        var catalog = call.env().catalog();
        var procedure = Routines.of(catalog, oid(id));
        if (procedure == null) {
            return null;
        }
        if (procedure.kind() == 'a') {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE,
                    "\"" + procedure.name() + "\" is an aggregate function");
        }
        var routine = catalog.routine(procedure.oid());
        return new RoutineDefinition(
                        catalog,
                        routine == null ? BuiltInRoutines.of(procedure, catalog) : routine,
                        call.env().service(StoredTexts.class))
                .statement(
                        String.valueOf(arguments(call, id, true)),
                        String.valueOf(result(call, id)));
    }

    private static @Nullable Object body(Call call, @Nullable Object id) {
        var routine = call.env().catalog().routine(oid(id));
        return routine == null || !routine.isStandard()
                ? null
                : call.env().service(StoredTexts.class).body(routine);
    }

    private static @Nullable Object argumentDefault(
            Call call, @Nullable Object id, @Nullable Object number) {
        var procedure = Routines.of(call.env().catalog(), oid(id));
        return procedure != null && number instanceof Integer place
                ? defaultOf(call, procedure, place - 1)
                : null;
    }
}
