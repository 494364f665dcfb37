package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.log.LogEntry;
import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.session.statement.Prepared;
import dev.mainstay.sql.setting.LogSettings;
import dev.mainstay.sql.type.PgType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Logs the plans of slow statements, as PostgreSQL's module `auto_explain` does. Used by the
/// session's thread.
public final class PlanLog {

    private final SessionContext context;
    private final SessionLog log;

    /// Whether `auto_explain.sample_rate` has chosen the client's latest planned statement. The
    /// statements of its functions follow that choice.
    private boolean isSampled;

    /// The message for which the sample was drawn.
    private long sampledAtMicros;

    PlanLog(SessionContext context, SessionLog log) {
        this.context = context;
        this.log = log;
    }

    /// Returns the listener for a statement that starts, or null if its plan is not wanted.
    public Engine.@Nullable PlanListener listener(
            String text, Prepared prepared, @Nullable Object[] values) {
        var settings = log.settings();
        if (settings.explainMinDuration < 0
                || !log.isLogged()
                || context.transaction().dryRun.isRunning()) {
            return null;
        }
        if (!context.isInside() || sampledAtMicros != context.env.statementMicros()) {
            sampledAtMicros = context.env.statementMicros();
            isSampled = StatementLog.isSampled(settings.explainSampleRate);
        }
        if (!isSampled
                || (context.isInside()
                        && !context.settings.isOn("auto_explain.log_nested_statements"))) {
            return null;
        }
        // The arguments of a function's statement are its variables, which are not logged.
        List<PgType> types =
                context.isInside() || values.length != prepared.parameterTypes().size()
                        ? List.of()
                        : ParameterTexts.types(context, prepared.parameterTypes());
        return (nanos, plan) -> {
            if (nanos >= settings.explainMinDuration * 1_000_000) {
                write(settings, text, types, values, nanos, plan);
            }
        };
    }

    private void write(
            LogSettings settings,
            String text,
            List<PgType> types,
            @Nullable Object[] values,
            long nanos,
            Function<Map<String, String>, String> plan) {
        var outer = context.queryText;
        boolean isSensitive =
                Secrets.isSensitive(text) || (outer != null && Secrets.isSensitive(outer));
        var heading = new LinkedHashMap<String, String>();
        heading.put("Query Text", Secrets.shown(text));
        long bytesMax = context.settings.number("auto_explain.log_parameter_max_length");
        var parameters = isSensitive ? null : ParameterTexts.of(context, types, values, bytesMax);
        if (parameters != null) {
            heading.put("Query Parameters", parameters);
        }
        var written = plan.apply(heading);
        var lines =
                (isSensitive ? Secrets.withoutStrings(written) : written)
                        .lines()
                        .map(line -> isSensitive ? line : Secrets.shownValue(line))
                        .toList();
        var message = StatementLog.duration(nanos / 1_000) + "  plan:";
        var body = new SqlException(SqlState.SUCCESSFUL_COMPLETION, message);
        log.report(LogRecord.Kind.DURATION, new LogEntry(settings.explainLevel, body, null, lines));
    }
}
