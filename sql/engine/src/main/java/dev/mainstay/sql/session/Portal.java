package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.expression.CurrentTypes;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.txn.RowMoves;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A statement with its arguments, ready to run or partly read. Bind and DECLARE create portals.
public final class Portal {

    /// The options of DECLARE.
    ///
    /// @param isScroll null if neither SCROLL nor NO SCROLL was given
    public record Options(boolean isBinary, boolean isHold, @Nullable Boolean isScroll) {

        static final Options NONE = new Options(false, false, false);
    }

    public final String name;
    public final CompiledStatement compiled;
    public final @Nullable Object[] arguments;
    public final short[] formats;
    public final Options options;
    final long createdMicros = SessionClock.micros();

    /// The portal's sequence number within its session.
    final long number;

    /// The tables whose row keys follow the columns of a cursor's rows, and when the cursor was
    /// declared. WHERE CURRENT OF needs both.
    public List<Integer> keyedTables = List.of();

    public RowMoves.@Nullable Moment declared;

    private @Nullable RunningStatement running;
    private @Nullable PortalRows rows;

    /// The result columns with the types of a catalog that is newer than the plan, or null.
    private @Nullable List<ResultColumn> currentColumns;

    private boolean hasRun;
    private boolean isHeld;
    private boolean isFailed;

    /// Whether the portal is executing. If its statement ends the transaction, the portal is not
    /// closed.
    public boolean isBusy;

    /// Whether a FOR loop reads the portal; see `RoutineHost.pinCursor`.
    public boolean isPinned;

    /// The time and rows so far, and whether they were added to `pg_stat_statements`.
    long spentNanos;

    long sentRows;
    boolean isCounted;

    /// The plan that the portal has started, if the statistics want it.
    Engine.@Nullable ExecutedPlan executedPlan;

    /// For the log: the name of the bound statement, and the types of the arguments if a setting
    /// asks for their values.
    String statementName = "";

    List<PgType> argumentTypes = List.of();

    public Portal(
            String name,
            CompiledStatement compiled,
            @Nullable Object[] arguments,
            short[] formats,
            Options options,
            long number) {
        this.name = name;
        this.compiled = compiled;
        this.arguments = arguments;
        this.formats = formats;
        this.options = options;
        this.number = number;
    }

    /// Returns the running statement, or null before the first execution.
    public @Nullable RunningStatement running() {
        return running;
    }

    public void start(RunningStatement started) {
        running = started;
        rows = new PortalRows(started.rows(), keyedTables.size(), options.isScroll);
    }

    /// Returns the result columns, or null if the statement returns no rows.
    public @Nullable List<ResultColumn> columns() {
        if (currentColumns != null) {
            return currentColumns;
        }
        return running == null ? compiled.columns() : running.columns();
    }

    /// Makes a started query return its rows in the current definitions of their types.
    ///
    /// @param newer returns null if the catalog cannot have changed
    public void followTypes(Supplier<@Nullable CatalogView> newer) {
        var plan = compiled.prepared();
        var columns = columns();
        if (plan == null || columns == null || !ResultColumn.canChange(columns)) {
            return;
        }
        var catalog = newer.get();
        var types =
                catalog == null || catalog.epoch() == plan.catalogEpoch()
                        ? null
                        : new CurrentTypes(catalog);
        var planned = Objects.requireNonNull(Objects.requireNonNull(running).columns());
        currentColumns =
                types == null ? null : planned.stream().map(one -> one.with(types)).toList();
        rows().convertTo(types);
    }

    /// Returns the rows of a portal that has started.
    public PortalRows rows() {
        return Objects.requireNonNull(rows, "the portal has not started");
    }

    boolean isScrollable() {
        return rows != null && rows.isScrollable();
    }

    /// Runs work that reads the portal. Throws 55000 if the portal is executing already, has failed
    /// in earlier work, or has run a statement without rows.
    public <T extends @Nullable Object> T run(Supplier<T> work) {
        if (isBusy || isFailed || (running != null && running.columns() == null)) {
            throw cannotRun();
        }
        hasRun = true;
        isBusy = true;
        isFailed = true;
        try {
            var result = work.get();
            isFailed = false;
            return result;
        } finally {
            isBusy = false;
        }
    }

    boolean hasRun() {
        return hasRun;
    }

    public SqlException cannotRun() {
        return SqlErrors.wrongState("portal \"" + name + "\" cannot be run");
    }

    /// Gives up the portal's snapshot because it is too old. Stored rows stay readable.
    void expire() {
        if (rows != null) {
            rows.expire();
        }
    }

    /// Whether the portal still needs its snapshot.
    boolean isReading() {
        return rows != null && rows.isReading();
    }

    boolean canBeHeld() {
        return rows != null && !isHeld && !isFailed;
    }

    /// Reads and stores all remaining rows, so that the portal outlives its transaction.
    void hold() {
        isHeld =
                run(() -> {
                    rows().storeRest();
                    return true;
                });
    }

    public boolean isHeld() {
        return isHeld;
    }

    void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
