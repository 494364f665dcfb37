package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.load.StatementProfile;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.session.statistics.StatementTimes;
import org.jspecify.annotations.Nullable;

/// Gives a session's statements their query ids, as `compute_query_id` asks, and adds them to
/// `pg_stat_statements`. An id depends only on the statement's text, so it is the same on every
/// node.
public final class StatementTracking {

    private static final String SETTING = "compute_query_id";

    private final SessionContext context;

    /// The current or last statement; null if it has no id. Volatile: the session's thread writes
    /// it, for `pg_stat_activity` and [#sample].
    private volatile Engine.@Nullable Fingerprint current;

    /// The role that has begun `current`, and whether the settings let it be counted. Both change
    /// only while `current` is null.
    private int role;

    private boolean isSampled;

    /// The plan that the client's statement has started, until its portal takes it.
    private Engine.@Nullable ExecutedPlan started;

    /// Whether the current statement has been recorded, and whether it is being retried after that.
    private boolean isRecorded;

    private boolean isRepeated;

    StatementTracking(SessionContext context) {
        this.context = context;
    }

    long queryId() {
        var statement = current;
        return statement == null ? 0 : statement.id();
    }

    private boolean computesIds() {
        return switch (context.settings.getCached(SETTING)) {
            case "on" -> true;
            case "off" -> false;
            default -> context.node.catalog().tracksStatements();
        };
    }

    /// Notes that a text has arrived, which is not parsed yet.
    void clear() {
        if (current != null) {
            current = null;
        }
    }

    /// Notes the statement that the client runs now. An EXECUTE counts as the statement that was
    /// prepared.
    void begin(StatementSource source) {
        isRecorded = false;
        isRepeated = false;
        started = null;
        clear();
        if (!computesIds()) {
            return;
        }
        var prepared = preparedBy(source);
        var fingerprint = context.engine().fingerprint(prepared == null ? source : prepared);
        if (prepared != null) {
            fingerprint = new Engine.Fingerprint(fingerprint.innerId(), 0, fingerprint.text());
        } else if (source.statement() instanceof ObjectStmt.DoStmt
                && !Secrets.isSensitive(source.statementText())) {
            // The body is a string constant, and all that tells two blocks apart.
            var text = source.statementText();
            fingerprint = new Engine.Fingerprint(fingerprint.id() ^ text.hashCode(), 0, text);
        }
        role = context.identity.currentRole();
        isSampled = isTracked(source.statement());
        current = fingerprint;
    }

    private @Nullable StatementSource preparedBy(StatementSource source) {
        var named =
                source.statement() instanceof SessionStmt.ExecuteStmt execute
                        ? context.statements.find(execute.name())
                        : null;
        return named == null || named.compiled.isEmpty() ? null : named.compiled.source();
    }

    /// Notes that the statement runs again after a serialization failure. It is still one call.
    void retry() {
        isRepeated = isRecorded;
    }

    private boolean isCounted() {
        return context.node.tracksStatements() && context.client.isCounted();
    }

    /// Notes that a plan has started. The plans of functions and triggers do not count.
    public void notePlan(Engine.PlannedRows rows) {
        if (current != null && !context.isInside() && isCounted()) {
            started = rows.executedPlan(context.view());
        }
    }

    /// Gives a portal the plan that it has just started, if there is one.
    void passPlanTo(Portal portal) {
        if (started != null) {
            portal.executedPlan = started;
            started = null;
        }
    }

    /// Drops the plan of a statement that has failed.
    void forgetPlan() {
        started = null;
    }

    /// Adds the current statement's finished portal to `pg_stat_statements`.
    ///
    /// @param lastNanos how long the portal has run for the current message
    void record(Portal portal, RunningStatement finished, long lastNanos) {
        if (isRepeated || !isCounted() || !isTracked(portal.compiled.source().statement())) {
            return;
        }
        if (current == null) {
            // The node may have learned of the extension only from this statement's snapshot.
            begin(portal.compiled.source());
        }
        var statement = current;
        if (statement == null) {
            return;
        }
        isRecorded = true;
        var key =
                new StatementTimes.Key(
                        context.databaseOid, context.identity.currentRole(), statement.id());
        var plan = portal.executedPlan;
        long shape = plan == null ? StatementTimes.NO_PLAN : plan.shape();
        // This is close to the end of the call, and needs no reading of the clock.
        long micros = context.env.statementMicros() + lastNanos / 1_000;
        double millis = portal.spentNanos / 1e6;
        long rows = finished.isCounted() ? portal.sentRows : rowsIn(finished.tag());
        var times = context.node.statements;
        if (times.add(key, statement.text(), shape, micros, millis, rows) && plan != null) {
            times.setPlanText(key, shape, textOf(plan), millis);
        }
    }

    /// The statement has succeeded, and must not fail for the sake of statistics.
    private static String textOf(Engine.ExecutedPlan plan) {
        try {
            return plan.text();
        } catch (RuntimeException | StackOverflowError e) {
            if (e instanceof SqlException error && error.isInterrupt()) {
                throw error;
            }
            return "The plan cannot be shown: " + e.getClass().getSimpleName();
        }
    }

    /// Counts a sample of what the running statement waits for. Any thread.
    void sample(SessionActivity activity, double millis) {
        var statement = current;
        if (statement == null || !isSampled || !activity.isRunning() || !isCounted()) {
            return;
        }
        var key = new StatementTimes.Key(context.databaseOid, role, statement.id());
        var now = activity.now();
        if (now.queryId() == statement.id() && now.state().equals("active")) {
            var wait = new StatementProfile.Wait(now.waitEventType(), now.waitEvent());
            context.node.statements.addWait(
                    key, statement.text(), wait, SessionClock.micros(), millis);
        }
    }

    private boolean isTracked(Statement statement) {
        if (context.settings.getCached("pg_stat_statements.track").equals("none")) {
            return false;
        }
        return switch (statement) {
            // PREPARE would add a second row with the text of its executions.
            case SessionStmt.PrepareStmt _ -> false;
            case PreparableStmt.CallStmt _ -> tracksUtilities();
            case PreparableStmt _, SessionStmt.ExecuteStmt _ -> true;
            default -> tracksUtilities();
        };
    }

    private boolean tracksUtilities() {
        return context.settings.getCached("pg_stat_statements.track_utility").equals("on");
    }

    /// Returns the count at the end of a command tag such as `COPY 3`, or 0 if it has none.
    private static long rowsIn(String tag) {
        return Character.isDigit(tag.charAt(tag.length() - 1))
                ? Long.parseLong(tag, tag.lastIndexOf(' ') + 1, tag.length(), 10)
                : 0;
    }

    /// Returns the id that EXPLAIN VERBOSE shows for the statement within `source`; 0 for none.
    public long explainedId(StatementSource source) {
        return computesIds() && !context.settings.getCached(SETTING).equals("regress")
                ? context.engine().fingerprint(source).innerId()
                : 0;
    }
}
