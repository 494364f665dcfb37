package dev.mainstay.client;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Decides which SQL errors are transient, and backs off before a retry.
final class SqlFailures {

    private static final long PAUSE_MILLIS_MIN = 10;
    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /// Conflicts, deadlocks, statements that the driver does not replay, and nodes that are
    /// stopping, starting or no longer the leader.
    private static final Set<String> TRANSIENT =
            Set.of("40001", "40P01", "40003", "57P01", "57P02", "57P03", "25006");

    private static final String IN_FAILED_TRANSACTION = "25P02";
    private static final int CAUSES_MAX = 32;

    private SqlFailures() {}

    /// Returns the SQLSTATE behind a failure that frameworks may have wrapped, or the empty string.
    /// For a statement in a failed transaction, pgjdbc gives the first error as the cause.
    static String state(Throwable failure) {
        return causes(failure).stream()
                .map(cause ->
                        cause instanceof SQLException e
                                ? Objects.toString(e.getSQLState(), "")
                                : "")
                .filter(state -> !state.isEmpty() && !state.equals(IN_FAILED_TRANSACTION))
                .findFirst()
                .orElse("");
    }

    static List<Throwable> causes(Throwable failure) {
        var all = new ArrayList<Throwable>();
        for (var next = failure; next != null && all.size() < CAUSES_MAX; next = next.getCause()) {
            all.add(next);
        }
        return all;
    }

    /// Returns true if a retry may succeed, later or on another connection.
    static boolean isTransient(Throwable failure) {
        var state = state(failure);
        // A pool's timeout has no SQLSTATE.
        return TRANSIENT.contains(state)
                || state.startsWith("08")
                || (state.isEmpty() && failure instanceof SQLTransientException);
    }

    static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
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
