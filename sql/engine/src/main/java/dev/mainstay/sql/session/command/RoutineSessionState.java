package dev.mainstay.sql.session.command;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.routine.RoutineExecutor.CallEnvironment;
import dev.mainstay.sql.routine.RoutineExecutor.Callee;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Switches the session's state for the duration of a function call: its settings, the current
/// user, and the snapshot that its statements see.
final class RoutineSessionState implements CallEnvironment {

    /// Deeper nesting would overflow the thread's stack.
    private static final int DEEPEST = 1_000;

    private final SessionContext context;
    private final FunctionTimes times;
    private int depth;

    RoutineSessionState(SessionContext context) {
        this.context = context;
        times = new FunctionTimes(context);
    }

    @Override
    public void readOnly(Runnable code) {
        runBuiltIn(true, code);
    }

    @Override
    public void writing(Runnable code) {
        long change = context.catalog.lastChange(context.transaction());
        runBuiltIn(false, code);
        context.env.followCall(change);
    }

    private void runBuiltIn(boolean isFixed, Runnable code) {
        context.addFunctions(1);
        try {
            context.runNested(isFixed, code);
        } finally {
            context.addFunctions(-1);
        }
    }

    @Override
    public Callee callee(int function) {
        var routine = context.view().routine(function);
        var query = context.env.query();
        return query == null
                ? new Callee(Objects.requireNonNull(routine), routine)
                : query.callee(function, routine);
    }

    @Override
    public <T extends @Nullable Object> T within(Callee callee, Inner<T> code) {
        var routine = callee.body();
        if (depth >= DEEPEST) {
            throw StatementErrors.tooDeep()
                    .withDetail("Functions may call each other " + DEEPEST + " deep.");
        }
        depth++;
        int functions = routine.kind() == RoutineKind.FUNCTION ? 1 : 0;
        context.addFunctions(functions);
        try {
            boolean isVolatile = routine.volatility() == Volatility.VOLATILE;
            long change = context.catalog.lastChange(context.transaction());
            Supplier<T> body = () -> run(callee.options(), code);
            var result =
                    context.callNested(
                            !isVolatile,
                            times.isTracked(routine) ? () -> times.measure(routine, body) : body);
            if (isVolatile) {
                context.env.followCall(change);
            }
            return result;
        } finally {
            depth--;
            context.addFunctions(-functions);
        }
    }

    private <T extends @Nullable Object> T run(Routine routine, Inner<T> code) {
        if (routine.isSecurityDefiner()) {
            // A cursor or set_config() lets the statement and the setting differ.
            if (context.asOf.isSet() || context.view().pastRevision() != 0) {
                AccessControl.checkExecuteInPast(
                        context.view(), context.identity.currentRole(), routine);
            }
            return asOwner(routine, code);
        }
        return settings(routine).isEmpty() ? code.run() : withSettings(routine, code);
    }

    @Override
    public void check(Routine routine, int role) {
        // PostgreSQL checks when the query starts, so another user may fetch its rows.
        var query = context.env.query();
        var planned = context.env.planCatalog().routine(routine.oid());
        var catalog = planned == null ? context.view() : context.env.planCatalog();
        if (catalog.grants(BuiltInObjects.CLASS_PROCEDURE, routine.oid(), 0) != null) {
            int user = role == 0 && query != null ? query.checkedRole() : role;
            AccessControl.checkExecute(
                    catalog,
                    user == 0 ? context.identity.currentRole() : user,
                    planned == null ? routine : planned);
        }
    }

    private <T extends @Nullable Object> T asOwner(Routine routine, Inner<T> code) {
        int before = context.identity.overrideRole(routine.owner());
        try {
            return withSettings(routine, code);
        } finally {
            context.identity.overrideRole(before);
        }
    }

    private <T extends @Nullable Object> T withSettings(Routine routine, Inner<T> code) {
        var before = new HashMap<String, @Nullable String>();
        var settings = settings(routine);
        settings.keySet().forEach(name -> before.put(name, context.settings.show(name)));
        settings.forEach((name, value) -> context.settings.set(name, value, true));
        var local = before.keySet().stream().filter(context.settings::isLocal).toList();
        context.env.renewSearchPath();
        try {
            var result = code.run();
            // As in PostgreSQL, a SET without LOCAL outlasts the function.
            local.stream().filter(name -> !context.settings.isLocal(name)).forEach(before::remove);
            return result;
        } finally {
            before.forEach(this::restore);
            context.env.forgetCatalog();
        }
    }

    /// Returns the settings under which a routine runs. A function that returns the rows of a
    /// system relation needs the shape in which it was declared.
    private Map<String, String> settings(Routine routine) {
        int type = routine.returnType();
        var known = Types.of(type);
        if (known == null
                || known.relation() == 0
                || !Shape18.isOfOtherShape(type, context.view())) {
            return routine.settings();
        }
        var all = new LinkedHashMap<>(routine.settings());
        all.putIfAbsent(ServerVersion.SETTING, Types.isOfVariant(type) ? "18" : "15");
        return all;
    }

    private void restore(String name, @Nullable String value) {
        if (name.equals("role")) {
            context.identity.restoreRole(value, true);
        } else {
            context.settings.set(name, value, true);
        }
    }
}
