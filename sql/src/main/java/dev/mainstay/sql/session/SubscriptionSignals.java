package dev.mainstay.sql.session;

import dev.mainstay.sql.service.SubscriptionWorkers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reaches the workers of subscriptions from a session on any member. They run on the leader.
public final class SubscriptionSignals implements SubscriptionWorkers {
    private static final String STATUS = "pg_stat_subscription";
    private static final String STOP = "stop subscription ";

    private final SessionContext context;

    SubscriptionSignals(SessionContext context) {
        this.context = context;
    }

    @Override
    public List<Map<String, @Nullable Object>> status() {
        return ask(STATUS);
    }

    @Override
    public void stop(int subscription) {
        ask(STOP + subscription);
    }

    private List<Map<String, @Nullable Object>> ask(String question) {
        if (!context.node.transactions().store().isStandby()) {
            return handle(context.node, question);
        }
        return context
                .env
                .engine()
                .cluster()
                .askSessions(question.getBytes(StandardCharsets.UTF_8))
                .values()
                .stream()
                .filter(told -> told.length > 0)
                .flatMap(told -> MemberRows.decode(told).stream())
                .toList();
    }

    public static boolean isRequest(String question) {
        return question.equals(STATUS) || question.startsWith(STOP);
    }

    /// Executes a request about this node's workers.
    public static List<Map<String, @Nullable Object>> handle(Sessions sessions, String question) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        sessions.subscriptions.forEach((processId, status) -> {
            if (question.equals(STOP + status.subscription())) {
                sessions.open().stream()
                        .filter(session -> session.processId() == processId)
                        .forEach(Session::terminate);
            }
            rows.add(status.row());
        });
        return rows;
    }
}
