package dev.mainstay.sql.session.service;

import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.BackendSignals;
import dev.mainstay.sql.service.MemberRequest.AboutSessions;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.service.MemberRequest.SignalSession;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.support.Backoff;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Cancels and terminates sessions on any member, under PostgreSQL's permission rules. The caller's
/// node checks the permission, and the target's node trusts it.
public final class SessionSignals implements BackendSignals {

    /// The role `pg_signal_backend`.
    private static final int SIGNAL_BACKEND = 4200;

    /// PostgreSQL waits as long for the sessions of a database to end.
    private static final Duration UNUSED_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration FIRST_PAUSE = Duration.ofMillis(2);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(100);

    private final SessionContext context;

    SessionSignals(SessionContext context) {
        this.context = context;
    }

    @Override
    public boolean send(Signal signal, @Nullable String member, int processId) {
        var target = member == null ? findHere(processId) : findOn(member, processId);
        if (target == null) {
            return false;
        }
        checkAllowed(signal, target.role);
        // A statement that relieves an overloaded node must not queue behind its targets.
        context.admission.leave();
        context.attempt.beforeLastingEffect();
        context.client.audit(new AuditedChange(signal + " SESSION", Integer.toString(processId)));
        return !ask(member, new SignalSession(signal, processId)).isEmpty();
    }

    private @Nullable Connected findHere(int processId) {
        var session = context.node.find(processId);
        return session == null
                ? null
                : new Connected(null, processId, context.view().role(session.context().loginRole));
    }

    private @Nullable Connected findOn(String member, int processId) {
        for (var row : ask(member, SessionReport.ACTIVITY)) {
            if (row.get("pid") instanceof Integer id && id == processId) {
                return new Connected(member, processId, MemberRows.roleOf(row, context.view()));
            }
        }
        return null;
    }

    @Override
    public int awaitUnused(int database, boolean terminates) {
        var deadline = Deadline.in(UNUSED_TIMEOUT);
        var backoff = new Backoff(FIRST_PAUSE, LONGEST_PAUSE);
        while (true) {
            var others = connectedTo(database);
            if (others.isEmpty() || deadline.hasPassed()) {
                return others.size();
            }
            if (terminates) {
                others.forEach(other -> checkAllowed(Signal.TERMINATE, other.role));
                others.forEach(other ->
                        ask(other.member, new SignalSession(Signal.TERMINATE, other.processId)));
            }
            var _ = ClusterWait.of(WaitEvent.MEMBER_REPLY, deadline).pause(backoff.next());
        }
    }

    /// @param member null for this node
    private record Connected(@Nullable String member, int processId, @Nullable Role role) {}

    /// Returns the sessions of a database, except for this one.
    private List<Connected> connectedTo(int database) {
        var found = new HashMap<Integer, Connected>();
        BiConsumer<@Nullable String, Map<String, @Nullable Object>> add =
                (member, row) -> {
                    if (row.get("datid") instanceof Long oid
                            && oid.intValue() == database
                            && row.get("pid") instanceof Integer id) {
                        var role = MemberRows.roleOf(row, context.view());
                        found.put(id, new Connected(member, id, role));
                    }
                };
        context.env
                .engine()
                .cluster()
                .ask(SessionReport.ACTIVITY)
                .forEach((member, told) ->
                        MemberRows.decode(told).forEach(row -> add.accept(member, row)));
        ask(null, SessionReport.ACTIVITY).forEach(row -> add.accept(null, row));
        found.remove(context.processId);
        return List.copyOf(found.values());
    }

    private List<Map<String, @Nullable Object>> ask(
            @Nullable String member, AboutSessions request) {
        if (member == null) {
            return context.node.answer(request);
        }
        var told = context.env.engine().cluster().ask(member, request);
        if (told.length == 0) {
            throw SqlErrors.wrongState("member \"" + member + "\" does not answer");
        }
        return MemberRows.decode(told);
    }

    /// Executes a request from [#send]. Returns one row if the session was found.
    public static List<Map<String, @Nullable Object>> handle(
            Sessions sessions, SignalSession request) {
        int id = request.processId();
        boolean isFound =
                switch (request.signal()) {
                    case CANCEL -> sessions.cancel(id);
                    case TERMINATE -> sessions.terminate(id);
                };
        return isFound ? List.of(Map.of("pid", id)) : List.of();
    }

    private void checkAllowed(Signal signal, @Nullable Role owner) {
        if (context.identity.isSuperuser()) {
            return;
        }
        boolean isCancel = signal == Signal.CANCEL;

        if (owner != null && owner.isSuperuser()) {
            throw SqlErrors.denied(
                    "must be a superuser to "
                            + (isCancel
                                    ? "cancel superuser query"
                                    : "terminate superuser process"));
        }
        if (context.identity.isMemberOf(SIGNAL_BACKEND)
                || (owner != null && context.identity.isMemberOf(owner.oid()))) {
            return;
        }
        throw SqlErrors.denied(
                "must be a member of the role whose %s or member of pg_signal_backend"
                        .formatted(
                                isCancel
                                        ? "query is being canceled"
                                        : "process is being terminated"));
    }
}
