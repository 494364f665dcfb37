package dev.mainstay.sql.execute;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of one statement: what its steps and expressions share. Closed by whoever made it, after
/// the rows.
public final class Execution implements AutoCloseable {

    /// Makes the rows of a plan's step.
    @FunctionalInterface
    public interface Opener {
        Rows open(Plan plan, Execution execution);
    }

    private static final int STEPS_BETWEEN_CHECKS = 256;

    private final Env env;
    private final Formats formats;
    private final @Nullable Transaction transaction;
    private final TableAccess tables;
    private final @Nullable Object[] arguments;
    private final StatementMemory memory;
    private final Map<Object, Object> shared = new HashMap<>();
    private final Deque<Runnable> closing = new ArrayDeque<>();
    private @Nullable IdentityHashMap<Plan, StepStatistics> actuals;

    private @Nullable Deque<Runnable> due;

    private List<Plan> subPlans = List.of();
    private @Nullable Opener opener;
    private @Nullable Object[] parameters = {};
    private long[] stamps = {};
    private final Map<Integer, Long> workTableStamps = new HashMap<>();
    private long clock;
    private int steps;

    private boolean areArgumentsVariable;

    /// @param transaction null only where no table is read
    /// @param arguments the values of `$1` and on
    public Execution(
            Env env,
            @Nullable Transaction transaction,
            TableAccess tables,
            @Nullable Object[] arguments,
            StatementMemory memory) {
        this.env = env;
        this.formats = env.formats();
        this.transaction = transaction;
        this.tables = tables;
        this.arguments = arguments;
        this.memory = memory;
    }

    /// Called once, by the executor, before anything is opened.
    public void begin(Plan.Statement statement, Opener opener) {
        this.opener = opener;
        subPlans = statement.subPlans();
        parameters = new @Nullable Object[statement.parameters()];
        stamps = new long[statement.parameters()];
    }

    /// The rows of a step, not yet begun. The caller closes them.
    public Rows open(Plan plan) {
        if (opener == null) {
            throw new IllegalStateException("no statement has begun");
        }
        return opener.open(plan, this);
    }

    public Plan subPlan(int number) {
        return subPlans.get(number);
    }

    public Env env() {
        return env;
    }

    public Formats formats() {
        return formats;
    }

    public CatalogView catalog() {
        return env.catalog();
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

    /// The type that must exist, because an analyzed expression names it.
    public PgType type(int oid) {
        var type = Types.of(oid);
        if (type == null) {
            type = env.catalog().type(oid);
        }
        if (type == null) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
        }
        return type;
    }

    /// The value of `$number`, from 1.
    public @Nullable Object argument(int number) {
        if (number > arguments.length) {
            throw new SqlException(
                    SqlState.UNDEFINED_PARAMETER, "there is no parameter $" + number);
        }
        return arguments[number - 1];
    }

    /// From now on the values of `$1` and on may change: they are variables of a function, whose
    /// expressions are computed often.
    public void varyArguments() {
        areArgumentsVariable = true;
    }

    public boolean areArgumentsVariable() {
        return areArgumentsVariable;
    }

    /// An execution parameter: a value that one step hands to those below it.
    public @Nullable Object parameter(int number) {
        return parameters[number];
    }

    public void setParameter(int number, @Nullable Object value) {
        parameters[number] = value;
        stamps[number] = ++clock;
    }

    /// Goes up with every [#setParameter], so that a step can tell whether what it kept is stale.
    public long clock() {
        return clock;
    }

    /// What [#clock] was when this parameter was set last.
    public long stamp(int number) {
        return stamps[number];
    }

    /// Says that the table of a recursion holds other rows now.
    public void changeWorkTable(int union) {
        workTableStamps.put(union, ++clock);
    }

    public long workTableStamp(int union) {
        return workTableStamps.getOrDefault(union, 0L);
    }

    /// Something that several steps use, made by the first that asks.
    public <T> T shared(Object key, Class<T> type, Supplier<T> maker) {
        var found = shared.get(key);
        if (found == null) {
            found = maker.get();
            shared.put(key, found);
        }
        return type.cast(found);
    }

    /// Throws 57014 once the statement is cancelled. Cheap: call it for every row that is looked
    /// at.
    public void checkCancelled() {
        Interrupts.check();
        if (++steps >= STEPS_BETWEEN_CHECKS) {
            steps = 0;
            env.checkCancelled();
        }
    }

    /// From now on steps are measured; call it before opening any.
    public void measure() {
        actuals = new IdentityHashMap<>();
    }

    public boolean isMeasured() {
        return actuals != null;
    }

    /// What was measured of a step, or null if nobody measures.
    public @Nullable StepStatistics actual(Plan plan) {
        return actuals == null ? null : actuals.computeIfAbsent(plan, _ -> new StepStatistics());
    }

    /// From now on what is due [#whenWritten] waits for [#settle]: several steps write.
    public void holdBack() {
        due = new ArrayDeque<>();
    }

    /// Runs `action` when all rows of the statement have been written, called by a step that has
    /// written its own.
    public void whenWritten(Runnable action) {
        if (due == null) {
            action.run();
        } else {
            due.add(action);
        }
    }

    public void settle() {
        while (due != null && !due.isEmpty()) {
            due.remove().run();
        }
    }

    /// Runs `action` when the statement is over, the last one first.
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
}
