package dev.mainstay.sql.execute;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.WriteCounts;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The state that the steps and expressions of one run of a statement share; PostgreSQL's `EState`.
/// Its creator closes it after closing the rows.
public final class Execution implements AutoCloseable {

    /// Creates the executor node of a plan step.
    @FunctionalInterface
    public interface Opener {
        Rows open(Plan plan, Execution execution);
    }

    private static final int STEPS_BETWEEN_CHECKS = 256;

    private final Env env;
    private final @Nullable Transaction transaction;
    private final TableAccess tables;
    private final @Nullable Object[] arguments;
    private final StatementMemory memory;
    private final Map<Object, Object> shared = new HashMap<>();
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private @Nullable IdentityHashMap<Plan, StepStatistics> actuals;
    private @Nullable MeasuredTriggers measuredTriggers;

    private @Nullable Deque<Runnable> deferredActions;

    private List<Plan> subPlans = List.of();
    private @Nullable Opener opener;
    private @Nullable Object[] parameters = {};
    private long[] stamps = {};
    private final Map<Integer, Long> workTableStamps = new HashMap<>();
    private long clock;
    private int steps;

    private boolean areArgumentsVariable;
    private BooleanSupplier prefetchesLocks = () -> false;

    /// @param transaction null only if no table is read
    /// @param arguments the values of `$1`, `$2` and so on
    public Execution(
            Env env,
            @Nullable Transaction transaction,
            TableAccess tables,
            @Nullable Object[] arguments,
            StatementMemory memory) {
        this.env = env;
        this.transaction = transaction;
        this.tables = tables;
        this.arguments = arguments;
        this.memory = memory;
    }

    /// Called once by the executor, before any step is opened.
    public void begin(Plan.Statement statement, Opener opener) {
        subPlans = statement.subPlans();
        begin(statement.parameters(), opener);
    }

    /// Like [#begin(Plan.Statement, Opener)], for a part of a plan that has no subqueries.
    public void begin(int parameterCount, Opener opener) {
        this.opener = opener;
        parameters = new @Nullable Object[parameterCount];
        stamps = new long[parameterCount];
    }

    /// Returns an execution with the same arguments and no transaction, for one range of a parallel
    /// scan. It shares nothing that changes with this one, so another thread may take it over.
    public Execution fork(
            Env rangeEnv,
            TableAccess rangeTables,
            StatementMemory rangeMemory,
            Opener rangeOpener) {
        var fork = new Execution(rangeEnv, null, rangeTables, arguments.clone(), rangeMemory);
        fork.begin(parameters.length, rangeOpener);
        fork.actuals = actuals == null ? null : new IdentityHashMap<>();
        return fork;
    }

    /// Adds the measurements of a [#fork] that has ended.
    public void addStatistics(Execution fork) {
        if (fork.actuals != null) {
            fork.actuals.forEach(
                    (plan, actual) -> Objects.requireNonNull(statistics(plan)).add(actual));
        }
    }

    public int parameterCount() {
        return parameters.length;
    }

    /// Returns the counters of the transaction's writes.
    public WriteCounts written() {
        return transaction == null ? new WriteCounts() : transaction.written;
    }

    /// Creates the node of a step, without running it. The caller closes it.
    public Rows open(Plan plan) {
        if (opener == null) {
            throw new IllegalStateException("no statement has begun");
        }
        return opener.open(plan, this);
    }

    public List<Plan> subPlans() {
        return subPlans;
    }

    public Plan subPlan(int number) {
        return subPlans.get(number);
    }

    public Env env() {
        return env;
    }

    /// Returns the formats of the moment. They can change between two rows, as between two FETCHes.
    public Formats formats() {
        return env.formats();
    }

    public CatalogView catalog() {
        return env.planCatalog();
    }

    public Transaction transaction() {
        if (transaction == null) {
            throw new IllegalStateException("no transaction");
        }
        return transaction;
    }

    public TableAccess tables() {
        return tables;
    }

    public StatementMemory memory() {
        return memory;
    }

    /// Returns a type that an analyzed expression names. Throws 42704 if it does not exist.
    public PgType type(int oid) {
        var type = Types.ofAnyDatabase(oid);
        if (type == null) {
            type = catalog().type(oid);
        }
        if (type == null) {
            // DROP EXTENSION still reads the columns of its types.
            type = Types.of(oid);
        }
        if (type == null) {
            throw ObjectErrors.noTypeWithOid(oid);
        }
        return type;
    }

    /// Returns the value of `$number`, counted from 1.
    public @Nullable Object argument(int number) {
        if (number > arguments.length) {
            throw StatementErrors.noParameter(number);
        }
        return arguments[number - 1];
    }

    /// Declares that `$1`, `$2` and so on may change between evaluations, because they are a
    /// function's variables.
    public void varyArguments() {
        areArgumentsVariable = true;
    }

    public boolean areArgumentsVariable() {
        return areArgumentsVariable;
    }

    /// Lets the steps that lock rows read their input ahead, and ask for many locks at a time.
    ///
    /// @param isAllowed is asked only by such a step
    public void prefetchLocks(BooleanSupplier isAllowed) {
        prefetchesLocks = isAllowed;
    }

    public boolean prefetchesLocks() {
        return prefetchesLocks.getAsBoolean();
    }

    /// Returns an execution parameter: a value that a step passes to the steps below it.
    public @Nullable Object parameter(int number) {
        return parameters[number];
    }

    public void setParameter(int number, @Nullable Object value) {
        parameters[number] = value;
        stamps[number] = ++clock;
    }

    /// Returns a counter that grows with every [#setParameter], so that a step can tell whether its
    /// cached rows are stale.
    public long clock() {
        return clock;
    }

    /// Returns the [#clock] at which this parameter was last set.
    public long stamp(int number) {
        return stamps[number];
    }

    /// Notes that the work table of a recursive union has new rows.
    public void changeWorkTable(int union) {
        workTableStamps.put(union, ++clock);
    }

    public long workTableStamp(int union) {
        return workTableStamps.getOrDefault(union, 0L);
    }

    /// Returns an object that several steps share. The first caller creates it.
    public <T> T shared(Object key, Class<T> type, Supplier<T> factory) {
        var found = shared.get(key);
        if (found == null) {
            found = factory.get();
            shared.put(key, found);
        }
        return type.cast(found);
    }

    /// Throws 57014 once the statement is cancelled. It is cheap: call it for every row.
    public void checkCancelled() {
        Interrupts.check();
        if (++steps >= STEPS_BETWEEN_CHECKS) {
            steps = 0;
            env.checkCancelled();
            if (transaction != null) {
                // A statement on so many rows is not worth running twice.
                transaction.dryRun.beforeEffect();
            }
        }
    }

    /// Turns on measurements for EXPLAIN ANALYZE. Call it before opening any step.
    public MeasuredTriggers measure() {
        actuals = new IdentityHashMap<>();
        measuredTriggers = new MeasuredTriggers(env().triggers());
        return measuredTriggers;
    }

    /// Returns null if measuring is off.
    public @Nullable MeasuredTriggers measuredTriggers() {
        return measuredTriggers;
    }

    public TriggerCalls triggers() {
        return measuredTriggers == null ? env().triggers() : measuredTriggers;
    }

    /// Returns a step's measurements, or null if measuring is off.
    public @Nullable StepStatistics statistics(Plan plan) {
        return actuals == null ? null : actuals.computeIfAbsent(plan, _ -> new StepStatistics());
    }

    /// Makes [#whenWritten] queue its actions until [#runDeferredActions]. Needed when several
    /// steps write.
    public void deferActions() {
        deferredActions = new ArrayDeque<>();
    }

    /// Runs `action` once the statement has written all its rows. A step calls this after its own
    /// last row.
    public void whenWritten(Runnable action) {
        if (deferredActions == null) {
            action.run();
        } else {
            deferredActions.add(action);
        }
    }

    public void runDeferredActions() {
        while (deferredActions != null && !deferredActions.isEmpty()) {
            deferredActions.remove().run();
        }
    }

    /// Registers an action for [#close]. The actions run in reverse order.
    public void onClose(Runnable action) {
        closing.push(action);
    }

    @Override
    public void close() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
        shared.clear();
    }

    /// Returns the type of a sort key, under the key's collation.
    public PgType type(Expr.SortKey key) {
        return CollatedOperators.collator(key.operator()).applyTo(type(key.expression().type()));
    }
}
