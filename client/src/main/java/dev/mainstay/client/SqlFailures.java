package dev.mainstay.client;

import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Decides which SQL errors are transient, and backs off before a retry.
final class SqlFailures {

    private static final long PAUSE_MILLIS_MIN = 10;
    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /// Conflicts, deadlocks, and nodes that are stopping, starting or no longer the leader.
    private static final Set<String> TRANSIENT =
            Set.of("40001", "40P01", "57P01", "57P02", "57P03", "25006");

    private SqlFailures() {}

    static String state(SQLException e) {
        var state = e.getSQLState();
        return state == null ? "" : state;
    }

    /// Returns true if a retry may succeed, later or on another connection.
    static boolean isTransient(SQLException e) {
        return TRANSIENT.contains(state(e)) || state(e).startsWith("08");
    }

    /// Sleeps before a retry. Returns false without sleeping if the pause would pass the deadline.
    ///
    /// @param number the number of earlier pauses
    static boolean backOff(int number, long deadline) throws InterruptedException {
        long most = PAUSE_MILLIS_MIN << Math.min(number, PAUSE_DOUBLINGS_MAX);
        long millis = ThreadLocalRandom.current().nextLong(most / 2, most + 1);
        if (System.nanoTime() + millis * 1_000_000 - deadline > 0) {
            return false;
        }
        Thread.sleep(millis);
        return true;
    }
}
