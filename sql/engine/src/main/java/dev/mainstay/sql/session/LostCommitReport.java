package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.List;
import java.util.stream.Collectors;

/// Tells a session, before its next result, that some of its asynchronous commits were lost.
final class LostCommitReport {

    private final SessionContext context;

    LostCommitReport(SessionContext context) {
        this.context = context;
    }

    /// Reports lost commits as `ha.on_lost_commit` says: by a warning, by an error instead of the
    /// result, or by terminating the session.
    void report() {
        var lost = context.commits.async.takeLost();
        if (lost.isEmpty()) {
            return;
        }
        // A retry would take the report back.
        context.attempt.end();
        switch (context.settings.get("ha.on_lost_commit")) {
            case "error" -> throw error(SqlState.TRANSACTION_ROLLBACK, lost);
            case "terminate" -> {
                context.client.terminate();
                throw error(SqlState.ADMIN_SHUTDOWN, lost);
            }
            default ->
                    context.client.sendNotice(
                            new Notice(Notice.Severity.WARNING, error(SqlState.WARNING, lost)));
        }
    }

    private static SqlException error(SqlState state, List<Long> lost) {
        var ids = lost.stream().map(Long::toUnsignedString).collect(Collectors.joining(", "));
        return new SqlException(
                        state,
                        lost.size() == 1
                                ? "a committed transaction was lost when the leader changed"
                                : lost.size()
                                        + " committed transactions were lost when the leader"
                                        + " changed")
                .withDetail("They did not wait for a majority (synchronous_commit = off): " + ids)
                .withHint("ha.lost_commits lists what was lost.");
    }
}
