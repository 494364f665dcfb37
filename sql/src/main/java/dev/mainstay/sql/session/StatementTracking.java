package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.log.Secrets;
import org.jspecify.annotations.Nullable;

/// Gives a session's statements their query ids, as `compute_query_id` asks, and adds them to
/// `pg_stat_statements`. An id depends only on the statement's text, so it is the same on every
/// node.
public final class StatementTracking {

    private static final String SETTING = "compute_query_id";

    private final SessionContext context;

    /// The id of the current or last statement; 0 for none. Volatile: the session's thread writes
    /// it for `pg_stat_activity`.
    private volatile long queryId;

    /// The text of `queryId`.
    private String text = "";

    /// Whether the current statement has been recorded, and whether it is being retried after that.
    private boolean isRecorded;

    private boolean isRepeated;

    StatementTracking(SessionContext context) {
        this.context = context;
    }

    long queryId() {
        return queryId;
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
        if (queryId != 0) {
            queryId = 0;
        }
    }

    /// Notes the statement that the client runs now. An EXECUTE counts as the statement that was
    /// prepared.
    void begin(StatementSource source) {
        isRecorded = false;
        isRepeated = false;
        if (!computesIds()) {
            clear();
            return;
        }
        var prepared = preparedBy(source);
        var fingerprint = context.engine().fingerprint(prepared == null ? source : prepared);
        queryId = prepared == null ? fingerprint.id() : fingerprint.innerId();
        text = fingerprint.text();
        if (source.statement() instanceof ObjectStmt.DoStmt
                && !Secrets.isSensitive(source.statementText())) {
            // The body is a string constant, and all that tells two blocks apart.
            text = source.statementText();
            queryId = fingerprint.id() ^ text.hashCode();
        }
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

    /// Adds the current statement's finished portal to `pg_stat_statements`.
    void record(Portal portal, RunningStatement finished) {
        if (isRepeated
                || !context.node.catalog().tracksStatements()
                || !context.client.isCounted()
                || !isTracked(portal.compiled.source().statement())) {
            return;
        }
        if (queryId == 0) {
            // The node may have learned of the extension only from this statement's snapshot.
            begin(portal.compiled.source());
        }
        if (queryId != 0) {
            isRecorded = true;
            context.node.statements.add(
                    context.databaseOid,
                    context.identity.currentRole(),
                    queryId,
                    text,
                    portal.spentNanos,
                    finished.isCounted() ? portal.sentRows : rowsIn(finished.tag()));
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
