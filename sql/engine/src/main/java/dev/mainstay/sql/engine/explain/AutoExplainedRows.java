package dev.mainstay.sql.engine.explain;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.MeasuredTriggers;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.node.Executor;
import dev.mainstay.sql.execute.parallel.ParallelPlanner;
import dev.mainstay.sql.plan.explain.Explain;
import dev.mainstay.sql.plan.explain.ExplainOptions;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.session.Engine;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rows of a statement whose plan `auto_explain` may log. They time the statement, and tell the
/// listener when it has ended: at its last row, or when its reader stops early.
public final class AutoExplainedRows implements Rows {

    private final Plan.Statement plan;
    private final Execution execution;
    private final Engine.PlanListener listener;
    private final ExplainOptions options;
    private final boolean showsTriggers;

    /// Taken at the start, because a cursor may be closed in a transaction that has failed.
    private final CatalogView catalog;

    private final Map<String, String> settings;

    /// Null unless the steps are measured.
    private final @Nullable MeasuredTriggers triggers;

    private final Rows rows;
    private long nanos;

    /// Whether the statement has returned a row, has not failed, and is not reported yet.
    private boolean isPartlyRead;

    private boolean isReported;

    public AutoExplainedRows(
            Plan.Statement plan,
            Execution execution,
            Engine.StatementContext work,
            Engine.PlanListener listener) {
        this.plan = plan;
        this.execution = execution;
        this.listener = listener;
        options = options(work);
        showsTriggers = work.settings().isOn("auto_explain.log_triggers");
        catalog = work.env().catalog();
        settings = ExplainRun.settings(options, work);
        triggers = options.isAnalyze() ? execution.measure() : null;
        rows = Executor.open(plan, execution);
    }

    private static ExplainOptions options(Engine.StatementContext work) {
        var settings = work.settings();
        var options =
                ExplainOptions.DEFAULT
                        .with("summary", "off")
                        .with("format", settings.get("auto_explain.log_format"))
                        .with("verbose", settings.get("auto_explain.log_verbose"))
                        .with("settings", settings.get("auto_explain.log_settings"));
        if (!settings.isOn("auto_explain.log_analyze")) {
            return options;
        }
        return options.with("analyze", "on")
                .with("buffers", settings.get("auto_explain.log_buffers"))
                .with("wal", settings.get("auto_explain.log_wal"))
                .with("timing", settings.get("auto_explain.log_timing"));
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        isPartlyRead = false;
        long start = System.nanoTime();
        var row = rows.next();
        nanos += System.nanoTime() - start;
        if (row != null) {
            isPartlyRead = true;
        } else if (!isReported) {
            isReported = true;
            listener.ended(nanos, heading -> explain(heading, true));
        }
        return row;
    }

    /// @param isRunning whether the statement still has its transaction
    private String explain(Map<String, String> heading, boolean isRunning) {
        return Explain.logged(
                heading,
                plan,
                catalog,
                options,
                triggers == null ? null : step -> StepMeasurements.of(execution.statistics(step)),
                step ->
                        triggers != null
                                ? Objects.requireNonNull(execution.statistics(step)).gather
                                : isRunning ? ParallelPlanner.plan(step, execution) : null,
                new Explain.Summary(
                        settings,
                        0,
                        0,
                        triggers != null && showsTriggers ? ExplainRun.times(triggers) : List.of(),
                        null,
                        0));
    }

    @Override
    public void expect(long count) {
        rows.expect(count);
    }

    @Override
    public void rewind() {
        rows.rewind();
    }

    @Override
    public void close() {
        rows.close();
        if (isPartlyRead) {
            isPartlyRead = false;
            try {
                listener.ended(nanos, heading -> explain(heading, false));
            } catch (SqlException | UncheckedIOException _) {
                // Closing must not fail: the session is being cancelled, or its client is gone.
            }
        }
    }
}
