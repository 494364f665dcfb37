package dev.mainstay.sql.engine.explain;

import dev.mainstay.sql.ast.SessionStmt.ExplainStmt;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.MeasuredTriggers;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.node.Executor;
import dev.mainstay.sql.execute.parallel.ParallelPlanner;
import dev.mainstay.sql.plan.explain.Explain;
import dev.mainstay.sql.plan.explain.ExplainOptions;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.setting.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// One EXPLAIN: gets the plan, runs it if ANALYZE asks for that, and collects the figures.
public final class ExplainRun {

    /// The parameters that PostgreSQL lists under SETTINGS.
    private static final Pattern OF_PLANNER =
            Pattern.compile(
                    "enable_.*|geqo.*|jit_.*_cost|cpu_.*|.*_page_cost|.*_collapse_limit|.*parallel_(?!maintenance).*|.*_io_concurrency"
                        + "|constraint_exclusion|cursor_tuple_fraction|effective_cache_size|hash_mem_multiplier|jit|plan_cache_mode|recursive_worktable_factor|search_path|temp_buffers|work_mem");

    private final StatementContext work;
    private final long queryId;
    private ExplainOptions options = ExplainOptions.DEFAULT;

    /// @param queryId 0 if none is shown
    public ExplainRun(ExplainStmt statement, long queryId, StatementContext work) {
        this.queryId = queryId;
        this.work = work;
        for (var option : statement.options()) {
            try {
                options = options.with(option.defname(), option.text());
            } catch (SqlException e) {
                throw e.at(option.location() + 1);
            }
        }
        options.check();
    }

    /// @param planner returns the plan for this run, which may be a custom plan
    public List<String> lines(
            PlannedStatement prepared,
            Function<PlannedStatement, Plan.Statement> planner,
            Supplier<Execution> executions) {
        long start = System.nanoTime();
        var plan = planner.apply(prepared);
        double planning = millisSince(start - prepared.planningNanos());
        if (!options.isAnalyze()) {
            try (var execution = executions.get()) {
                return Explain.lines(
                        plan,
                        work.env().catalog(),
                        options,
                        null,
                        // Whether a step runs in parallel may depend on the parameters.
                        step -> options.isGeneric() ? null : ParallelPlanner.plan(step, execution),
                        new Explain.Summary(
                                settings(options, work), queryId, planning, List.of(), null, 0));
            }
        }
        start = System.nanoTime();
        try (var execution = executions.get()) {
            var triggers = execution.measure();
            Explain.Serialization sent = null;
            try (var rows = Executor.open(plan, execution)) {
                if (options.isSerialized()) {
                    sent = serialize(rows, prepared.columns());
                } else {
                    while (rows.next() != null) {}
                }
            }
            double running = millisSince(start);
            var times = times(triggers);
            return Explain.lines(
                    plan,
                    work.env().catalog(),
                    options,
                    step -> StepMeasurements.of(execution.statistics(step)),
                    step -> Objects.requireNonNull(execution.statistics(step)).gather,
                    new Explain.Summary(
                            settings(options, work), queryId, planning, times, sent, running));
        }
    }

    /// Converts all rows as for DataRow messages, and counts their bytes.
    private Explain.Serialization serialize(Rows rows, List<ResultColumn> columns) {
        var formats = work.env().formats();
        long bytes = 0;
        double millis = 0;
        for (var row = rows.next(); row != null; row = rows.next()) {
            long start = System.nanoTime();
            bytes += Short.BYTES + (long) Integer.BYTES * columns.size();
            for (int i = 0; i < columns.size(); i++) {
                var codec = columns.get(i).type().codec();
                var value = row[i] instanceof LargeValue large ? large.value() : row[i];
                if (value != null) {
                    bytes +=
                            options.isBinary()
                                    ? codec.encode(value, formats).length
                                    : formats.encoding()
                                            .encode(codec.format(value, formats))
                                            .length;
                }
            }
            millis += millisSince(start);
        }
        return new Explain.Serialization(
                millis, Math.ceilDiv(bytes, 1024), options.isBinary() ? "binary" : "text");
    }

    public boolean isGeneric() {
        return options.isGeneric();
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / StepMeasurements.MILLI;
    }

    static List<Explain.TriggerTime> times(MeasuredTriggers triggers) {
        var times = new ArrayList<Explain.TriggerTime>();
        triggers.measured()
                .forEach((name, actual) ->
                        times.add(
                                new Explain.TriggerTime(
                                        name.trigger(),
                                        name.table(),
                                        name.isConstraint(),
                                        actual.totalNanos / StepMeasurements.MILLI,
                                        actual.loops)));
        return times;
    }

    static Map<String, String> settings(ExplainOptions options, StatementContext work) {
        var changed = new TreeMap<String, String>();
        var backend = work.env().session().backend();
        for (var setting : options.hasSettings() ? backend.settings() : List.<Setting>of()) {
            var value = backend.rawSetting(setting.name());
            if (value != null
                    && !value.equals(setting.initial())
                    && OF_PLANNER.matcher(setting.name()).matches()) {
                changed.put(setting.name(), String.valueOf(work.env().setting(setting.name())));
            }
        }
        return changed;
    }
}
