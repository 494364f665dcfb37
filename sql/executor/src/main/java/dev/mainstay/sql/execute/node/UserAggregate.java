package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.catalog.AggregateDefinition.Implementation;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.CollatedFunctions;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.PolymorphicTypes;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs one call of a user-defined aggregate through its transition and final functions.
/// PostgreSQL: `advance_transition_function` and `finalize_aggregate`.
final class UserAggregate implements Aggregate {

    private static final int STATE_OVERHEAD = 48;

    private final Implementation implementation;
    private final boolean isMoving;
    private final Support transition;
    private final @Nullable Support inverse;
    private final @Nullable Support finalFunction;
    private final @Nullable Object initial;

    /// The built-in aggregate with the same functions, if the state has the type `internal`.
    private final @Nullable Aggregate builtIn;

    /// One of the aggregate's functions, with the types that it is called with.
    private record Support(Procedure procedure, CallSite site) {
        @Nullable Object call(@Nullable Object[] arguments) {
            Interrupts.check();
            return switch (CollatedFunctions.implementation(procedure, site.collator())) {
                case Fn.One f -> f.call(site, arguments[0]);
                case Fn.Two f -> f.call(site, arguments[0], arguments[1]);
                case Fn.Many f -> f.call(site, arguments);
                case null, default ->
                        throw SqlException.unsupported("function " + procedure.name());
            };
        }
    }

    /// @param mayMove whether rows will leave the state
    UserAggregate(Routine routine, CallSite site, boolean mayMove) {
        // The caller needs EXECUTE on the aggregate, and its owner on the support functions.
        var call = site.withCheckedRole(routine.owner());
        var env = call.env();
        env.routines().checkExecute(routine);
        var definition = Objects.requireNonNull(routine.aggregate());
        var moving = definition.moving();
        isMoving =
                mayMove
                        && moving != null
                        && moving.finalModify() == 'r'
                        && moving.stateType() != Oids.INTERNAL;
        implementation = isMoving ? Objects.requireNonNull(moving) : definition.plain();
        int oid =
                PolymorphicTypes.resolve(
                        implementation.stateType(),
                        routine.inputTypes(),
                        call.argumentTypes(),
                        env.catalog());
        var state = Objects.requireNonNull(env.catalog().type(oid));
        var all = new ArrayList<>(call.argumentTypes());
        all.addFirst(state);
        transition =
                Objects.requireNonNull(
                        support(implementation.transition(), new CallSite(env, all, state), call));
        inverse = support(implementation.inverse(), new CallSite(env, all, state), call);
        finalFunction =
                support(
                        implementation.finalFunction(),
                        new CallSite(
                                env,
                                implementation.isFinalExtra() ? all : List.of(state),
                                call.resultType()),
                        call);
        var text = implementation.initial();
        initial = text == null ? null : state.codec().parse(text, -1, env.formats());
        builtIn =
                oid == Oids.INTERNAL
                        ? Builtins.aggregateOf(
                                implementation.transition(), implementation.finalFunction())
                        : null;
    }

    private static @Nullable Support support(int function, CallSite plain, CallSite call) {
        if (function == 0) {
            return null;
        }
        var catalog = plain.env().catalog();
        BuiltInFunctionGrants.check(function, catalog, call.checkedRole());
        var procedure = ProcedureCatalog.get(catalog, function);
        var collator =
                CollatedFunctions.usesCtype(procedure)
                        ? CollationCatalog.of(catalog).ctype(call.collation())
                        : call.collator();
        return new Support(
                procedure,
                plain.withCollation(call.collation(), collator)
                        .withCheckedRole(call.checkedRole()));
    }

    /// Refuses a window over an aggregate that declares that its final function changes the state.
    static void checkWindow(int function, CatalogView catalog) {
        var routine = catalog.routine(function);
        var definition = routine == null ? null : routine.aggregate();
        if (definition != null
                && definition.plain().finalModify() != 'r'
                && (definition.moving() == null || definition.moving().finalModify() != 'r')) {
            throw SqlErrors.notSupported(
                    "aggregate function "
                            + Objects.requireNonNull(routine).name()
                            + " does not support use as a window function");
        }
    }

    /// Returns whether rows with a null argument are skipped.
    boolean isStrict() {
        return transition.procedure.isStrict();
    }

    @Override
    public Aggregate.State begin(CallSite call) {
        return builtIn == null ? new Value() : builtIn.begin(call);
    }

    private final class Value implements Aggregate.State {
        private @Nullable Object value = initial;
        private long rows;

        @Override
        public void add(@Nullable Object[] arguments) {
            if (value != null || !isStrict()) {
                value = transition.call(withValue(arguments));
                if (value == null && isMoving) {
                    throw SqlErrors.nullNotAllowed(
                            "moving-aggregate transition function must not return null");
                }
            } else if (rows == 0) {
                value = arguments[0];
            }
            rows++;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            if (inverse == null) {
                return false;
            }
            value = --rows == 0 ? initial : inverse.call(withValue(arguments));
            return rows == 0 || value != null;
        }

        private @Nullable Object[] withValue(@Nullable Object[] arguments) {
            @Nullable Object[] all = new @Nullable Object[transition.site.argumentTypes().size()];
            all[0] = value;
            System.arraycopy(arguments, 0, all, 1, all.length - 1);
            return all;
        }

        @Override
        public @Nullable Object result() {
            if (finalFunction == null || (value == null && finalFunction.procedure.isStrict())) {
                return value;
            }
            @Nullable Object[] all =
                    new @Nullable Object[finalFunction.site.argumentTypes().size()];
            all[0] = value;
            return finalFunction.call(all);
        }

        @Override
        public long bytes() {
            return STATE_OVERHEAD + ValueSize.of(value);
        }
    }
}
