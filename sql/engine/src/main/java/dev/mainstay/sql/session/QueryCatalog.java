package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.routine.RoutineExecutor.Callee;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The two catalogs of an [OpenQuery]. The steps of its plan keep the catalog with which the query
/// started. The functions that it calls also see the DDL that its transaction has run since.
public final class QueryCatalog {

    private final SessionContext context;
    private final CatalogView planned;

    /// The role that needs EXECUTE on the query's functions; 0 for the current user of each call.
    private final int checkedRole;

    /// The transaction's last change of the catalog when the query started, and when it resumed.
    private final long plannedChange;

    private long change;
    private int roleOverride;
    private StatementCatalog current;
    private int resumptions;
    private @Nullable Map<Integer, FirstCall> firstCalls;

    /// A function as the query has first called it, and the last change of the catalog by then.
    private record FirstCall(Routine routine, long change) {}

    /// @param isWriting a write runs parts of its work as other roles, such as a table's owner
    QueryCatalog(SessionContext context, boolean isWriting) {
        this.context = context;
        current = context.env.statementCatalog();
        planned = current.get();
        checkedRole = isWriting ? 0 : context.identity.currentRole();
        roleOverride = context.identity.roleOverride();
        plannedChange = context.catalog.lastChange(context.transaction());
        change = plannedChange;
    }

    CatalogView planned() {
        return planned;
    }

    StatementCatalog current() {
        return current;
    }

    public int checkedRole() {
        return checkedRole;
    }

    int resumptions() {
        return resumptions;
    }

    /// Whether the transaction has changed the catalog since the query started.
    boolean isRedefined() {
        return change != plannedChange;
    }

    /// Whether a function that the query has called has run DDL, which [#resume] would show.
    boolean isBehind() {
        return context.catalog.lastChange(context.transaction()) != change;
    }

    /// Catches up with what the session has done since the query's last row. Must run under the
    /// query's snapshot, to which newer tables and indexes are adjusted.
    void resume() {
        resumptions++;
        var transaction = context.transaction();
        long last = planned.pastRevision() == 0 ? context.catalog.lastChange(transaction) : change;
        if (last == change && roleOverride == context.identity.roleOverride()) {
            return;
        }
        change = last;
        roleOverride = context.identity.roleOverride();
        if (firstCalls != null) {
            firstCalls.values().removeIf(call -> call.change > last);
        }
        var catalog =
                isRedefined()
                        ? context.catalog.latest(transaction, context.node.transactions())
                        : planned;
        if (catalog instanceof CatalogSnapshot snapshot) {
            current = new StatementCatalog(context, new SearchPath(context).apply(snapshot));
        }
    }

    /// Returns what a call in the query runs. As in PostgreSQL, a SQL function keeps the body of
    /// its first call, and PL/pgSQL runs the newest body. SECURITY DEFINER and SET are those of the
    /// first call, and apply only if the function had one of them when the query started.
    ///
    /// @param now the newest definition; null if the function was dropped
    public Callee callee(int function, @Nullable Routine now) {
        if (firstCalls == null) {
            firstCalls = new HashMap<>();
        }
        if (now != null) {
            firstCalls.putIfAbsent(function, new FirstCall(now, change));
        }
        var first = firstCalls.get(function);
        var body = first != null && first.routine.language().equals("sql") ? first.routine : now;
        if (first == null || body == null) {
            throw SqlErrors.internal(
                    "cache lookup failed for function " + Integer.toUnsignedString(function));
        }
        var old = planned.routine(function);
        boolean wasPlain = old != null && !old.isSecurityDefiner() && old.settings().isEmpty();
        return new Callee(body, old != null && wasPlain ? old : first.routine);
    }
}
