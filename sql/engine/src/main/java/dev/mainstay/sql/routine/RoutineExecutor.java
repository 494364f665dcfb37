package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.ast.BlockStep.VariableConflict;
import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.RoutineCalls;
import dev.mainstay.sql.function.Statements;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.function.search.VectorUpdateTrigger;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.parse.TriggerFields;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs user-defined functions, procedures, trigger functions and DO blocks, and caches their
/// compiled bodies. It belongs to one session.
public final class RoutineExecutor implements RoutineCalls, TriggerCalls {

    private static final int KEPT = Thresholds.of(500, 2);
    private static final int SITES_KEPT = Thresholds.of(100, 2);

    /// The memory budget for routines that return no set, and so reserve nothing.
    private static final StatementMemory UNUSED = new StatementMemory(0, Long.MAX_VALUE);

    private final RoutineHost host;
    private final CallEnvironment environment;

    /// The bodies compiled at catalog epoch `epoch`.
    private final Map<BodyKey, Body> bodies = new HashMap<>();

    /// @param formats the settings under which a body in SQL has read its literals
    private record BodyKey(Signature signature, boolean hasShape18, Formats formats) {}

    private long epoch;

    private int depth;
    private final ConflictDefaults conflicts = new ConflictDefaults();

    /// The cached sites, by the calling [CallSite] or [Trigger].
    private final IdentityHashMap<Object, RoutineCallSite> sites = new IdentityHashMap<>();

    /// The session's part in a call: the privilege check, and the state that lasts for the call.
    public interface CallEnvironment {

        /// Throws unless a role may execute the routine.
        ///
        /// @param role 0 for the current user, or the user who has opened the running query
        void check(Routine routine, int role);

        /// Returns what a call of a function runs.
        Callee callee(int function);

        /// Runs a routine's body with the routine's settings, and with the read view that it needs.
        <T extends @Nullable Object> T within(Callee callee, Inner<T> code);

        /// Runs the SQL of a built-in function as that of a stable function.
        void readOnly(Runnable code);

        /// Runs the SQL of a built-in procedure as that of a volatile function.
        void writing(Runnable code);

        @FunctionalInterface
        interface Inner<T extends @Nullable Object> {
            T run();
        }
    }

    /// The definitions that a call uses. They differ only after DDL under an open query.
    ///
    /// @param options the definition whose SECURITY DEFINER and SET apply
    public record Callee(Routine body, Routine options) {}

    /// A compiled routine body.
    sealed interface Body permits TablefuncBody, PlpgsqlBody, SqlBody {

        void run(
                RoutineHost host,
                RoutineCallSite site,
                RoutineResults results,
                @Nullable Object[] arguments);
    }

    public RoutineExecutor(RoutineHost host, CallEnvironment environment) {
        this.host = host;
        this.environment = environment;
    }

    private CatalogView catalog() {
        return host.env().catalog();
    }

    @Override
    public @Nullable Object value(Procedure routine, CallSite call, @Nullable Object[] arguments) {
        return run(routine, call, arguments).value();
    }

    @Override
    public Iterator<@Nullable Object> rows(
            Procedure routine, CallSite call, @Nullable Object[] arguments) {
        return run(routine, call, arguments).values().iterator();
    }

    @Override
    public void query(
            String sql, List<Integer> types, String mismatch, Consumer<@Nullable Object[]> sink) {
        environment.readOnly(() -> FunctionQuery.run(host, sql, types, mismatch, sink));
    }

    @Override
    public void runProcedure(Consumer<Statements> body) {
        environment.writing(() -> {
            host.refreshSnapshot();
            body.accept(new BuiltInStatements(host));
        });
    }

    @Override
    public @Nullable PgRecord call(
            Relation table,
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now,
            @Nullable TransitionTables changes,
            @Nullable List<Integer> assigned) {
        if (trigger.updatesVector()) {
            return VectorUpdateTrigger.call(
                    host.env(),
                    table,
                    trigger,
                    now,
                    column -> assigned == null || assigned.contains(column));
        }
        if (trigger.isBuiltIn()) {
            return suppressRedundantUpdate(trigger, event, before, now);
        }
        var site = site(trigger);
        if (site == null) {
            var routine = Objects.requireNonNull(catalog().routine(trigger.function()));
            site =
                    open(
                            trigger,
                            Signature.ofTrigger(routine, table, trigger),
                            new Callee(routine, routine));
        }
        var arguments =
                TriggerVariables.values(catalog(), table, trigger, event, before, now, changes);
        depth++;
        try {
            return (PgRecord) run(site, arguments).value();
        } finally {
            depth--;
        }
    }

    @Override
    public @Nullable Set<String> fieldsRead(Trigger trigger) {
        var routine = catalog().routine(trigger.function());
        return routine != null && routine.language().equals("plpgsql")
                ? TriggerFields.of(routine.source())
                : null;
    }

    /// Implements `suppress_redundant_updates_trigger`: returns null for an update that changes
    /// nothing.
    private @Nullable PgRecord suppressRedundantUpdate(
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now) {
        String wrong = null;
        if (event != TriggerEvent.UPDATE) {
            wrong = "on update";
        } else if (!trigger.isBefore()) {
            wrong = "before update";
        } else if (!trigger.isForEachRow()) {
            wrong = "for each row";
        }
        if (wrong != null) {
            throw new SqlException(
                    SqlState.E_R_I_E_TRIGGER_PROTOCOL_VIOLATED,
                    "suppress_redundant_updates_trigger: must be called " + wrong);
        }
        return before != null && now != null && isSame(before, now) ? null : now;
    }

    /// Compares the text output too, because equal values such as 2.0 and 2.00 may look different.
    private boolean isSame(PgRecord before, PgRecord now) {
        if (!before.equals(now)) {
            return false;
        }
        var formats = host.env().formats();
        for (int i = 0; i < now.fields().length; i++) {
            var codec = now.types().get(i).codec();
            var old = before.fields()[i];
            var fresh = now.fields()[i];
            if (old != null
                    && fresh != null
                    && !codec.format(old, formats).equals(codec.format(fresh, formats))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void checkExecute(Routine routine) {
        environment.check(routine, 0);
    }

    @Override
    public int depth() {
        return depth;
    }

    private RoutineResults run(Procedure procedure, CallSite call, @Nullable Object[] arguments) {
        // Even an IMMUTABLE function may read the session's state, and each role needs EXECUTE.
        CatalogReads.noteUnrepeatable();
        var site = site(call);
        if (site == null) {
            var callee = environment.callee(procedure.oid());
            var routine = callee.body();
            if (routine.returnType() == Oids.TRIGGER) {
                throw CompileErrors.locate(
                        SqlErrors.notSupported("trigger functions can only be called as triggers"),
                        "",
                        routine.name(),
                        0);
            }
            environment.check(routine, call.checkedRole());
            site = open(call, Signature.of(routine, call), callee);
        }
        return run(site, arguments);
    }

    /// Returns the cached site of a caller, or null if there is none for the current catalog.
    private @Nullable RoutineCallSite site(Object caller) {
        var known = sites.get(caller);
        return known == null || known.epoch != catalog().epoch() ? null : known;
    }

    private RoutineCallSite open(Object caller, Signature signature, Callee callee) {
        if (sites.size() > SITES_KEPT) {
            sites.values().forEach(RoutineCallSite::close);
            sites.clear();
        }
        var site =
                new RoutineCallSite(
                        signature,
                        callee,
                        signature.results(catalog(), UNUSED),
                        hasOwnSettings(callee) ? null : body(signature),
                        catalog().epoch());
        sites.put(caller, site);
        return site;
    }

    private boolean hasOwnSettings(Callee callee) {
        return !callee.options().settings().isEmpty()
                || Shape18.isOfOtherShape(callee.body().returnType(), catalog());
    }

    private RoutineResults run(RoutineCallSite site, @Nullable Object[] arguments) {
        var routine = site.signature.routine();

        return environment.within(
                site.callee,
                () -> {
                    var memory = routine.returnsSet() ? memory() : UNUSED;
                    var results = site.shape.fresh(memory);
                    try {
                        if (site.body == null) {
                            site.body = body(site.signature);
                        }
                        site.body.run(host, site, results, arguments);
                    } catch (StackOverflowError e) {
                        throw StatementErrors.tooDeep()
                                .withHint("Is there a recursion without an end?");
                    }
                    return results;
                });
    }

    private StatementMemory memory() {
        return StatementMemory.of(String.valueOf(host.env().setting("work_mem")));
    }

    private Body body(Signature signature) {
        if (epoch != catalog().epoch() || bodies.size() > KEPT) {
            bodies.clear();
            epoch = catalog().epoch();
        }
        // As in PostgreSQL, a SQL function reads its literals anew for each calling statement, and
        // PL/pgSQL once in a session.
        var formats =
                signature.routine().language().equals("sql")
                        ? host.env().formats().withNowMicros(0).withNames(ObjectNames.NONE)
                        : Formats.DEFAULT;
        var key = new BodyKey(signature, catalog().hasShape18(), formats);
        var known = bodies.get(key);
        if (known == null || (known instanceof SqlBody sql && !sql.isReusable())) {
            known = translate(signature, catalog());
            bodies.put(key, known);
        }
        return known;
    }

    private Body translate(Signature signature, CatalogView catalog) {
        if (signature.routine().isInC()) {
            return new TablefuncBody(signature.routine().source());
        }
        if (signature.columns() != null && signature.routine().language().equals("sql")) {
            // Only the call says which columns a function of type record must return.
            new SqlBodyCheck(signature, catalog, host.env().formats()).run();
        }
        return signature.routine().language().equals("sql")
                ? SqlBody.of(signature, catalog)
                : compilePlpgsql(
                        signature, catalog, () -> conflicts.of(signature.routine(), host.env()));
    }

    /// Returns the parameters of a SQL function, for analyzing its body.
    public static VariableResolver parameters(Routine routine, CatalogView catalog) {
        var names = SqlBody.names(routine, routine.inputTypes(), new VariableAllocator(catalog));
        return new RecordShapes(names, new @Nullable Object[routine.inputTypes().size()], true);
    }

    /// Validates the body of a new routine, and throws its first error.
    ///
    /// @param catalog the catalog under the search path of the routine's SET clause
    public static void check(Routine routine, CatalogView catalog, Formats formats) {
        var types = routine.parameters().stream().map(Routine.Parameter::type).toList();
        var signature = new Signature(routine, types, routine.returnType(), null, List.of());
        if (routine.language().equals("sql")) {
            try {
                new SqlBodyCheck(signature, catalog, formats).run();
            } catch (SqlException e) {
                int position = e.fields().position();
                throw position > 0 ? e.placedAt(position, routine.source()) : e;
            }
        } else {
            compilePlpgsql(signature, catalog, () -> VariableConflict.ERROR);
        }
    }

    private static PlpgsqlBody compilePlpgsql(
            Signature signature, CatalogView catalog, Supplier<VariableConflict> defaultConflict) {
        var routine = signature.routine();
        var allocator = new VariableAllocator(catalog);
        var names = new VariableScope(null, routine.name());
        names.collations().setInput(signature.collation());
        var parameters = new ArrayList<VariableSlot>();
        var inputs = new ArrayList<VariableSlot>();
        for (int i = 0; i < routine.parameters().size(); i++) {
            var slot = allocator.slot(names, "$" + (i + 1), signature.types().get(i));
            var name = routine.parameters().get(i).name();
            if (!name.isEmpty()) {
                slot = new VariableSlot(slot.number(), name, slot.type());
                names.add(name, slot);
            }
            parameters.add(slot);
        }
        if (signature.result() == Oids.TRIGGER) {
            inputs.addAll(TriggerVariables.add(allocator, names, signature));
        }
        if (Oids.isPolymorphic(routine.returnType()) && signature.outputs().isEmpty()) {
            // A function with a polymorphic result has a variable of the actual result type.
            var _ = allocator.slot(names, "$0", signature.result());
        }
        var outputs = signature.outputs().stream().map(parameters::get).toList();
        for (int i = 0; i < parameters.size(); i++) {
            if (routine.parameters().get(i).isInput()) {
                inputs.add(parameters.get(i));
            }
        }
        var shape = signature.results(catalog, new StatementMemory(0, 0));
        var code =
                code(
                        routine.source(),
                        routine.name(),
                        signature.name(catalog),
                        names,
                        allocator,
                        new RoutineHeader(
                                routine.oid(),
                                signature.types().subList(0, routine.parameters().size()),
                                outputs,
                                shape));
        return new PlpgsqlBody(code, names, defaultConflict, inputs);
    }

    /// The oid, parameters and result type of the routine being compiled. A DO block has oid 0.
    private record RoutineHeader(
            int oid, List<Integer> types, List<VariableSlot> outputs, RoutineResults shape) {}

    /// Parses and compiles PL/pgSQL.
    ///
    /// @param title the routine's name with its parameter types, for errors
    private static CompiledRoutine code(
            String source,
            String name,
            String title,
            VariableScope names,
            VariableAllocator allocator,
            RoutineHeader outside) {
        var found = allocator.slot(names, "found", Oids.BOOL);
        var translator =
                new PlpgsqlTranslator(allocator, found, outside.shape, !outside.outputs.isEmpty());
        RoutineStep body;
        try {
            var block = Parser.parseBlock(source);
            names.setConflict(block.conflict());
            body = translator.step(block, names);
        } catch (SqlException e) {
            throw CompileErrors.locate(e, source, name, translator.failed());
        }
        return new CompiledRoutine(
                outside.oid,
                title,
                body,
                found,
                outside.types,
                outside.outputs,
                allocator.slots(),
                allocator.expressions());
    }

    /// Runs a DO block.
    public void run(String text) {
        var results = new RoutineResults(false, Types.get(Oids.VOID), null, false, memory());
        var names = new VariableScope(null, null);
        var code =
                code(
                        text,
                        "inline_code_block",
                        "inline_code_block",
                        names,
                        new VariableAllocator(catalog()),
                        new RoutineHeader(0, List.of(), List.of(), results));
        try (var frame = new Frame(host, code, results)) {
            new PlpgsqlBody(code, names, () -> ConflictDefaults.current(host.env()), List.of())
                    .run(frame, new @Nullable Object[0]);
        }
    }
}
