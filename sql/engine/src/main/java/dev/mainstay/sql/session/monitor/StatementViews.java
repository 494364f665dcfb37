package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest.StatementDetails;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.statistics.StatementTimes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One scan of `ha.statement_texts`, `ha.statement_history`, `ha.statement_waits` or
/// `ha.statement_plans`. All rows of a member may not fit into a message, so they are fetched page
/// by page as they are read. A member that stops answering gets a row with only its name.
final class StatementViews implements Iterator<Map<String, @Nullable Object>> {

    private final Cluster cluster;
    private final StatementDetails request;
    private final IntPredicate isVisible;
    private final Deque<Map<String, @Nullable Object>> rows = new ArrayDeque<>();

    /// The pages that are still to be fetched, at most one for each member.
    private final Deque<Page> pages = new ArrayDeque<>();

    private record Page(String member, long after) {}

    StatementViews(SessionContext context, StatementDetails request) {
        this.request = request;
        cluster = context.env.engine().cluster();
        var self = context.view().role(context.identity.currentRole());
        var privileges = self == null ? null : new RolePrivileges(context.view(), self);
        isVisible =
                role ->
                        privileges != null
                                && (privileges.hasPrivilegesOf(SessionViews.READ_ALL_STATS)
                                        || privileges.hasPrivilegesOf(role));
        cluster.ask(request).forEach(this::add);
    }

    private void add(String member, byte[] answer) {
        if (answer.length == 0) {
            rows.add(new HashMap<>(Map.of("member", member)));
        }
        for (var row : MemberRows.decode(answer)) {
            if (row.get(StatementTimes.CONTINUES_AFTER) instanceof Long after) {
                pages.add(new Page(member, after));
            } else if (row.get("userid") instanceof Long role && isVisible.test(role.intValue())) {
                row.put("member", member);
                rows.add(row);
            }
        }
    }

    @Override
    public boolean hasNext() {
        while (rows.isEmpty() && !pages.isEmpty()) {
            var page = pages.remove();
            add(page.member, cluster.ask(page.member, request.continuedAfter(page.after)));
        }
        return !rows.isEmpty();
    }

    @Override
    public Map<String, @Nullable Object> next() {
        var _ = hasNext();
        return rows.remove();
    }
}
