package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.expression.ConstantFolding;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.plan.CatalogStatistics;
import dev.mainstay.sql.plan.PlanContext;
import dev.mainstay.sql.plan.SizedStatistics;
import dev.mainstay.sql.plan.Statistics;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.routine.SqlFunctionInliner;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Gives the planner a session's catalog, statistics and settings, and folds constants for it.
public final class SessionPlanContext implements PlanContext {

    private static final @Nullable Object[] NO_ARGUMENTS = {};
    private static final long MEMORY = 1 << 20;
    private static final double PAST_ROWS_MIN = 10_000;

    private final Env env;
    private final StoredTables tables;
    private @Nullable Execution execution;

    private final @Nullable SqlFunctionInliner inliner;
    private final @Nullable Object[] arguments;
    private boolean hasSkewedColumn;

    /// The partitions and inheritance children to lock. They need no privileges.
    final List<TableUse> children = new ArrayList<>(0);

    /// The lock modes of the partitions for [PartitionLocks].
    final Map<Integer, Integer> prunable = new HashMap<>(0);

    /// The statistics by table. Every estimate needs them, and asking the store for a table's size
    /// is slow.
    private final Map<Integer, Optional<Statistics.Table>> known = new HashMap<>();

    private final IdentityHashMap<Relation, Statistics.Table> ofPast = new IdentityHashMap<>();

    /// Creates a context that inlines no functions, for a plan whose privileges nobody checks
    /// later.
    public SessionPlanContext(Env env, StoredTables tables) {
        this(env, tables, null, NO_ARGUMENTS);
    }

    /// @param arguments the parameter values of a custom plan; none for a generic plan
    SessionPlanContext(
            Env env,
            StoredTables tables,
            @Nullable SqlFunctionInliner inliner,
            @Nullable Object[] arguments) {
        this.env = env;
        this.tables = tables;
        this.inliner = inliner;
        this.arguments = arguments;
    }

    @Override
    public Expr.@Nullable Const argument(Expr.Param parameter) {
        if (parameter.number() > arguments.length) {
            return null;
        }
        var value = arguments[parameter.number() - 1];
        // An array of rows may be a whole transition table, which the planner should not hash.
        return value instanceof PgArray array && array.elementType().kind() == TypeKind.COMPOSITE
                ? null
                : new Expr.Const(parameter.type(), parameter.typmod(), value, 0);
    }

    @Override
    public @Nullable Expr functionBody(Expr.FunctionCall call, boolean isCalled) {
        if (inliner == null) {
            return null;
        }
        return (isCalled ? inliner : new SqlFunctionInliner(catalog(), env.formats()))
                .expression(call);
    }

    @Override
    public void noteSkewedColumn() {
        hasSkewedColumn = true;
    }

    @Override
    public void noteChild(int relation, TableUse.Purpose purpose) {
        children.add(new TableUse(relation, 0, purpose, "", Set.of(), Set.of()));
    }

    @Override
    public void notePrunableChild(int relation, TableUse.Purpose purpose) {
        // A reader needs only its snapshot, and locks a partition when it opens the scan.
        if (purpose != TableUse.Purpose.READ) {
            prunable.merge(relation, StatementLocks.mode(purpose), Math::max);
        }
    }

    boolean hasSkewedColumn() {
        return hasSkewedColumn;
    }

    @Override
    public CatalogView catalog() {
        return env.catalog();
    }

    @Override
    public Statistics statistics() {
        return oid -> known.computeIfAbsent(oid, this::sized).orElse(null);
    }

    @Override
    public Statistics.@Nullable Table statistics(Relation table) {
        if (table.storage() == 0 || PastTable.revision(table, catalog()) == 0) {
            return statistics().table(table.oid());
        }
        return ofPast.computeIfAbsent(table, this::pastStatistics);
    }

    /// Statistics are stale after the mistake that a reader of the past wants to undo, and the size
    /// on disk lacks deleted rows. So a past table never counts as small, and is searched by its
    /// keys.
    private Statistics.Table pastStatistics(Relation table) {
        var analyzed = analyzed();
        var sized = new SizedStatistics(analyzed, catalog(), new Sizes()).sized(table, null);
        double rows = Math.max(PAST_ROWS_MIN, sized == null ? 0 : sized.rows());
        var stored = catalog().statistics(table.oid());
        var columns = PastTable.describes(table) ? null : analyzed.table(table.oid());
        rows = Math.max(rows, stored == null ? 0 : (double) stored.rows());
        return columns == null
                ? new Statistics.Table(rows, List.of())
                : new Statistics.Table(rows, columns.columns(), columns.expressions());
    }

    private Optional<Statistics.Table> sized(int oid) {
        var analyzed = analyzed();
        return Optional.ofNullable(
                new SizedStatistics(analyzed, catalog(), new Sizes()).table(oid));
    }

    private Statistics analyzed() {
        return new CatalogStatistics(
                catalog(),
                tables.statistics,
                summary ->
                        StoredStatistics.read(
                                summary, catalog(), env.session().current().transaction()));
    }

    private final class Sizes implements SizedStatistics.Sizes {

        @Override
        public long bytesOnDisk(Relation table) {
            return env.engine().sizes().roughBytes(table);
        }

        @Override
        public long ownRows(Relation table) {
            return env.session()
                    .current()
                    .transaction()
                    .tables()
                    .insertedRows(table.storage())
                    .get();
        }

        @Override
        public void assume(Relation table, double rows) {
            env.engine().activity().notePlanned(table.oid(), rows);
        }
    }

    @Override
    public Expr.@Nullable Const fold(Expr expression) {
        return ConstantFolding.fold(expression, execution());
    }

    @Override
    public Expr.@Nullable Const estimate(Expr expression) {
        var shared = execution();
        return CatalogReads.<Expr.@Nullable Const>estimate(
                () -> ConstantFolding.estimate(expression, shared));
    }

    private Execution execution() {
        var shared = execution;
        if (shared == null) {
            shared =
                    new Execution(
                            env,
                            null,
                            tables,
                            NO_ARGUMENTS,
                            new StatementMemory(MEMORY, StatementMemory.USUAL_CEILING));
            execution = shared;
        }
        return shared;
    }

    @Override
    public Expr read(Relation table, String sql, int type, int typmod) {
        return DescriptorAnalyzer.read(catalog(), table, sql, type, typmod);
    }

    @Override
    public boolean isEnabled(String setting) {
        return !"off".equals(env.setting(setting));
    }
}
