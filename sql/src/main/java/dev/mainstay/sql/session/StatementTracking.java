package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.SessionStmt;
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
    void record(Portal portal) {
        if (isRepeated
                || !context.node.catalog().tracksStatements()
                || !context.client.isCounted()) {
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
                    portal.sentRows);
        }
    }

    /// Returns the id that EXPLAIN VERBOSE shows for the statement within `source`; 0 for none.
    public long explainedId(StatementSource source) {
        return computesIds() && !context.settings.getCached(SETTING).equals("regress")
                ? context.engine().fingerprint(source).innerId()
                : 0;
    }
}
