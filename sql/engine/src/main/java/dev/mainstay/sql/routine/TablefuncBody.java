package dev.mainstay.sql.routine;

import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.number.RandomFunctions;
import org.jspecify.annotations.Nullable;

/// The body of a function in the language C. Only the symbols of the library `tablefunc` exist.
/// Users name them too, to give `crosstab` a result type of their own.
record TablefuncBody(String symbol) implements RoutineExecutor.Body {

    @Override
    public void run(
            RoutineHost host,
            RoutineCallSite site,
            RoutineResults results,
            @Nullable Object[] arguments) {
        for (var argument : arguments) {
            // A user's declaration may lack STRICT.
            if (argument == null) {
                return;
            }
        }
        if (symbol.equals("normal_rand")) {
            drawNormal(host.env(), results, arguments);
            return;
        }
        var call = new TablefuncCall(host, results);
        switch (symbol) {
            case "crosstab" -> new Crosstab(call).byPosition(text(arguments[0]));
            case "crosstab_hash" ->
                    new Crosstab(call).byCategory(text(arguments[0]), text(arguments[1]));
            default -> connectBy(call, arguments, symbol.endsWith("_serial"));
        }
    }

    private static void drawNormal(Env env, RoutineResults results, @Nullable Object[] arguments) {
        if (int4(arguments[0]) < 0) {
            throw SqlErrors.invalidParameter("number of rows cannot be negative");
        }
        for (int i = 0; i < int4(arguments[0]); i++) {
            Interrupts.check();
            results.add(float8(arguments[1]) + float8(arguments[2]) * RandomFunctions.normal(env));
        }
    }

    private static void connectBy(
            TablefuncCall call, @Nullable Object[] arguments, boolean isOrdered) {
        int root = isOrdered ? 4 : 3;
        var order = isOrdered ? text(arguments[3]) : null;
        var delimiter = arguments.length > root + 2 ? text(arguments[root + 2]) : null;
        new ConnectBy(
                        call,
                        text(arguments[0]),
                        text(arguments[1]),
                        text(arguments[2]),
                        order,
                        delimiter)
                .run(text(arguments[root]), int4(arguments[root + 1]));
    }
}
