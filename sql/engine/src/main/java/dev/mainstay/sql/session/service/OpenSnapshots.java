package dev.mainstay.sql.session.service;

import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.Isolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The open transactions that may still write, with the ages of their snapshots, as of one moment.
public final class OpenSnapshots {

    private static final String DATABASE = "database";
    private static final String IS_FIXED = "is_fixed";
    private static final String AGE_NANOS = "age_nanos";

    private final List<Map<String, @Nullable Object>> rows;

    private OpenSnapshots(List<Map<String, @Nullable Object>> rows) {
        this.rows = rows;
    }

    public static OpenSnapshots ofNode(Sessions sessions) {
        return new OpenSnapshots(rows(sessions));
    }

    /// Asks all members, and does without those that do not answer within a second.
    public static OpenSnapshots ofCluster(Sessions sessions, Cluster cluster) {
        return ask(SessionReport.OPEN_SNAPSHOTS, sessions, cluster);
    }

    /// Like [#ofCluster], and announces a swap to the members.
    public static OpenSnapshots beforeSwap(Sessions sessions, Cluster cluster) {
        return ask(SessionReport.OPEN_SNAPSHOTS_BEFORE_SWAP, sessions, cluster);
    }

    private static OpenSnapshots ask(SessionReport request, Sessions sessions, Cluster cluster) {
        var rows = MemberRows.ofAllMembers(cluster, request);
        rows.addAll(sessions.answer(request));
        return new OpenSnapshots(rows);
    }

    /// Announces a swap (see `AnnouncedSwaps`), and then returns [#rows]. Any thread.
    public static List<Map<String, @Nullable Object>> rowsBeforeSwap(Sessions sessions) {
        sessions.swaps.announce();
        return rows(sessions);
    }

    /// Returns a row for each such transaction of this node. Any thread.
    public static List<Map<String, @Nullable Object>> rows(Sessions sessions) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : sessions.open()) {
            var transaction = session.context().block.begun();
            if (transaction != null && !transaction.isReadOnly()) {
                rows.add(
                        Map.of(
                                DATABASE, session.databaseOid(),
                                IS_FIXED, transaction.isolation() != Isolation.READ_COMMITTED,
                                AGE_NANOS, transaction.snapshots().ageNanos()));
            }
        }
        return rows;
    }

    /// Returns whether a REPEATABLE READ or SERIALIZABLE transaction is open in a database.
    public boolean hasFixed(int databaseOid) {
        for (Map<String, @Nullable Object> row : rows) {
            if (isFixed(row) && row.get(DATABASE) instanceof Integer oid && oid == databaseOid) {
                return true;
            }
        }
        return false;
    }

    /// Returns the age of the oldest snapshot of READ COMMITTED, or 0 if there is none.
    public long oldestStatementNanos() {
        long oldest = 0;
        for (Map<String, @Nullable Object> row : rows) {
            if (!isFixed(row) && row.get(AGE_NANOS) instanceof Long age) {
                oldest = Math.max(oldest, age);
            }
        }
        return oldest;
    }

    private static boolean isFixed(Map<String, @Nullable Object> row) {
        return row.get(IS_FIXED) instanceof Boolean isFixed && isFixed;
    }
}
