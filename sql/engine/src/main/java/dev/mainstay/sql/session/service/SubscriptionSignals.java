package dev.mainstay.sql.session.service;

import dev.mainstay.sql.service.MemberRequest.AboutSessions;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.service.MemberRequest.StopSubscription;
import dev.mainstay.sql.service.SubscriptionWorkers;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reaches the workers of subscriptions from a session on any member. They run on the leader.
public final class SubscriptionSignals implements SubscriptionWorkers {

    private final SessionContext context;

    SubscriptionSignals(SessionContext context) {
        this.context = context;
    }

    @Override
    public List<Map<String, @Nullable Object>> status() {
        return ask(SessionReport.SUBSCRIPTIONS);
    }

    @Override
    public void stop(int subscription) {
        ask(new StopSubscription(subscription));
    }

    private List<Map<String, @Nullable Object>> ask(AboutSessions request) {
        return context.node.transactions().store().isStandby()
                ? MemberRows.ofAllMembers(context.env.engine().cluster(), request)
                : handle(context.node, request);
    }

    /// Executes a request about this node's workers.
    public static List<Map<String, @Nullable Object>> handle(
            Sessions sessions, AboutSessions request) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        sessions.subscriptions.forEach((processId, status) -> {
            if (request instanceof StopSubscription(var oid) && oid == status.subscription()) {
                sessions.open().stream()
                        .filter(session -> session.processId() == processId)
                        .forEach(Session::terminate);
            }
            rows.add(status.row());
        });
        return rows;
    }
}
