package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.log.LogEntry;
import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.LogSettings;
import dev.mainstay.sql.setting.LogSettings.Statements;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Logs statements and their durations, by the rules of PostgreSQL's `check_log_statement` and
/// `check_log_duration`. Unless a setting asks for a line, no method allocates or reads the clock.
/// Used by the session's thread.
final class StatementLog {

    private static final String FUNCTION_CALL = "fastpath function call";

    private final SessionContext context;
    private final SessionLog log;

    /// Whether `log_transaction_sample_rate` has chosen the latest transaction.
    private boolean isTransactionSampled;

    /// Whether `log_statement` has logged the text of the current message.
    private boolean isTextLogged;

    /// How the log names the function of the current FunctionCall; null if no setting asks for it.
    private @Nullable String calledFunction;

    StatementLog(SessionContext context, SessionLog log) {
        this.context = context;
        this.log = log;
    }

    static boolean isSampled(double rate) {
        return rate >= 1 || (rate > 0 && ThreadLocalRandom.current().nextDouble() < rate);
    }

    void beginTransaction() {
        isTransactionSampled = isSampled(log.settings().transactionSampleRate);
    }

    void beginMessage() {
        isTextLogged = false;
        log.source = null;
    }

    /// Logs a simple Query before it runs.
    void query(String text, List<StatementSource> sources) {
        var wanted = log.settings().statements;
        if (wanted != Statements.NONE
                && sources.stream().anyMatch(one -> isWanted(one.statement(), wanted))) {
            logText("statement: " + log.shown(text), prepared(sources));
        }
    }

    /// Logs an Execute before it runs.
    void execute(Portal portal, String step) {
        var settings = log.settings();
        log.source = portal.compiled.source();
        if (settings.statements != Statements.NONE
                && isWanted(portal.compiled.source().statement(), settings.statements)) {
            logText(
                    step + " " + name(portal) + ": " + log.shown(portal.compiled.source().text()),
                    parameters(portal, settings));
        }
    }

    /// Logs a FunctionCall before it runs.
    void functionCall(String name, int oid) {
        var settings = log.settings();
        calledFunction =
                settings.watchesStatements
                        ? "\"%s\" (OID %s)".formatted(name, Integer.toUnsignedString(oid))
                        : null;
        if (settings.statements == Statements.ALL) {
            logText(FUNCTION_CALL + ": " + calledFunction, null);
        }
    }

    void finishFunctionCall(long beganMicros) {
        finish(FUNCTION_CALL, null, null, calledFunction, beganMicros);
    }

    void replicationCommand(String text) {
        if (log.settings().logsReplicationCommands) {
            logText("received replication command: " + Secrets.shownValue(text), null);
        }
    }

    private void logText(String message, @Nullable String detail) {
        isTextLogged = true;
        log.report(LogRecord.Kind.REQUESTED, LogEntry.of(message, detail, null));
    }

    /// Keeps the types of a new portal's arguments, if their values may be logged later.
    void bound(Portal portal) {
        var settings = log.settings();
        if (portal.arguments.length > 0
                && (settings.watchesStatements || settings.parameterLengthOnError != 0)) {
            portal.argumentTypes = ParameterTexts.types(context, portal.compiled.parameterTypes());
        }
    }

    /// Returns a portal's error with the context of `log_parameter_max_length_on_error`.
    SqlException withParameters(SqlException error, Portal portal) {
        var values = texts(portal, log.settings().parameterLengthOnError);
        if (values == null) {
            return error;
        }
        var where = error.fields().where();
        return error.withWhere(
                (where == null ? "" : where + "\n")
                        + (portal.name.isEmpty()
                                ? "unnamed portal"
                                : "portal \"" + portal.name + "\"")
                        + " with parameters: "
                        + values);
    }

    /// Logs the duration of a message that has succeeded, if a setting asks for it.
    ///
    /// @param step `statement`, `parse`, `bind`, `execute`, or `commit` for a Sync
    /// @param name the name of a parsed statement, else null
    void finish(String step, @Nullable String name, @Nullable Portal portal, long beganMicros) {
        finish(step, name, portal, context.queryText, beganMicros);
    }

    private void finish(
            String step,
            @Nullable String name,
            @Nullable Portal portal,
            @Nullable String text,
            long beganMicros) {
        log.lockWaits.finish();
        var settings = log.settings();
        if (!settings.watchesStatements || text == null) {
            return;
        }
        long micros = Math.max(0, SessionClock.micros() - beganMicros);
        boolean isChosen =
                isTransactionSampled
                        || exceeds(micros, settings.minDuration)
                        || (exceeds(micros, settings.minDurationSample)
                                && isSampled(settings.statementSampleRate));
        boolean isCommit = step.equals("commit");
        if (isChosen && (isCommit || !isTextLogged)) {
            var named = portal != null ? " " + name(portal) : name == null ? "" : " " + shown(name);
            var source = step.equals("statement") ? log.source : null;
            var detail =
                    portal != null
                            ? parameters(portal, settings)
                            : source == null ? null : prepared(List.of(source));
            log.report(
                    LogRecord.Kind.DURATION,
                    LogEntry.of(
                            duration(micros) + "  " + step + named + ": " + log.shown(text),
                            detail,
                            null));
        } else if (isChosen || (settings.logsDurations && !isCommit)) {
            log.report(LogRecord.Kind.DURATION, LogEntry.of(duration(micros)));
        }
    }

    static String duration(long micros) {
        return String.format(Locale.ROOT, "duration: %.3f ms", micros / 1e3);
    }

    private static boolean exceeds(long micros, long limitMillis) {
        return limitMillis >= 0 && micros >= limitMillis * 1_000;
    }

    private static String name(Portal portal) {
        return shown(portal.statementName) + (portal.name.isEmpty() ? "" : "/" + portal.name);
    }

    private static String shown(String name) {
        return name.isEmpty() ? "<unnamed>" : name;
    }

    private @Nullable String parameters(Portal portal, LogSettings settings) {
        var values =
                Secrets.isSensitive(portal.compiled.source().text())
                        ? null
                        : texts(portal, settings.parameterLength);
        return values == null ? null : "parameters: " + values;
    }

    private @Nullable String texts(Portal portal, long bytesMax) {
        return ParameterTexts.of(context, portal.argumentTypes, portal.arguments, bytesMax);
    }

    /// Returns the detail that shows what an EXECUTE runs, or null for other statements.
    private @Nullable String prepared(List<StatementSource> sources) {
        for (var source : sources) {
            if (source.statement() instanceof SessionStmt.ExecuteStmt execute) {
                var target = context.statements.source(execute.name());
                return target == null ? null : "prepare: " + Secrets.shown(target.text());
            }
        }
        return null;
    }

    private boolean isWanted(Statement statement, Statements wanted) {
        return kind(statement, true).compareTo(wanted) <= 0;
    }

    /// Returns the least `log_statement` that logs a statement, as `GetCommandLogLevel` does.
    ///
    /// @param followsExecute false within a prepared statement, which may name itself
    private Statements kind(Statement statement, boolean followsExecute) {
        return switch (statement) {
            case PreparableStmt.SelectStmt select ->
                    select.into() == null ? Statements.ALL : Statements.DDL;
            case PreparableStmt.CallStmt _, ObjectStmt.DoStmt _ -> Statements.ALL;
            case PreparableStmt _, TableStmt.TruncateStmt _ -> Statements.MOD;
            case SessionStmt.CopyStmt copy -> copy.isFrom() ? Statements.MOD : Statements.ALL;
            case SessionStmt.PrepareStmt prepare -> kind(prepare.query(), false);
            case SessionStmt.ExecuteStmt execute when followsExecute -> {
                var target = context.statements.source(execute.name());
                yield target == null ? Statements.ALL : kind(target.statement(), false);
            }
            case SessionStmt.ExplainStmt explain when StatementCompiler.isRun(explain) ->
                    kind(explain.query(), followsExecute);
            case SessionStmt.AlterSystemStmt _, SessionStmt.ClusterStmt _ -> Statements.DDL;
            case SessionStmt _ -> Statements.ALL;
            default -> Statements.DDL;
        };
    }
}
