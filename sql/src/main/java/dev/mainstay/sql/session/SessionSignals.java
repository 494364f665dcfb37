package dev.mainstay.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.BackendSignals;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Cancels and terminates sessions on any member, under PostgreSQL's permission rules. The caller's
/// node checks the permission, and the target's node trusts it.
final class SessionSignals implements BackendSignals {

    /// The role `pg_signal_backend`.
    private static final int SIGNAL_BACKEND = 4200;

    private final SessionContext context;

    SessionSignals(SessionContext context) {
        this.context = context;
    }

    @Override
    public boolean send(Signal signal, @Nullable String member, int processId) {
        for (var row : ask(member, "pg_stat_activity")) {
            if (row.get("pid") instanceof Integer id && id == processId) {
                checkAllowed(signal, SessionViews.roleOf(row, context.view()));
                return !ask(member, signal + " " + processId).isEmpty();
            }
        }
        return false;
    }

    private List<Map<String, @Nullable Object>> ask(@Nullable String member, String question) {
        if (member == null) {
            return SessionViews.rowsFor(context.node, question);
        }
        var told = context.env.engine().cluster().askSessions(member, question.getBytes(UTF_8));
        if (told.length == 0) {
            throw new SqlException(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "member \"" + member + "\" does not answer");
        }
        return MemberRows.decode(told);
    }

    /// Executes a request from [#send]. Returns one row if the session was found.
    static List<Map<String, @Nullable Object>> handle(Sessions sessions, String question) {
        var words = question.split(" ", -1);
        if (words.length != 2 || !words[1].matches("[0-9]{1,10}")) {
            return List.of();
        }
        int id = (int) Long.parseLong(words[1]);
        boolean isFound =
                words[0].equals(Signal.CANCEL.name())
                        ? sessions.cancel(id)
                        : words[0].equals(Signal.TERMINATE.name()) && sessions.terminate(id);
        return isFound ? List.of(Map.of("pid", id)) : List.of();
    }

    private void checkAllowed(Signal signal, @Nullable Role owner) {
        if (context.state.isSuperuser()) {
            return;
        }
        boolean isCancel = signal == Signal.CANCEL;

        if (owner != null && owner.isSuperuser()) {
            throw denied(
                    "must be a superuser to "
                            + (isCancel
                                    ? "cancel superuser query"
                                    : "terminate superuser process"));
        }
        if (context.state.isMemberOf(SIGNAL_BACKEND)
                || (owner != null && context.state.isMemberOf(owner.oid()))) {
            return;
        }
        throw denied(
                "must be a member of the role whose %s or member of pg_signal_backend"
                        .formatted(
                                isCancel
                                        ? "query is being canceled"
                                        : "process is being terminated"));
    }

    private static SqlException denied(String message) {
        return new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, message);
    }
}
