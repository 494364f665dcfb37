package dev.mainstay.sql.session.command;

import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Measures a session's calls of routines for `pg_stat_user_functions`, as `track_functions` asks.
/// As in PostgreSQL, a call that fails does not count.
final class FunctionTimes {

    private final SessionContext context;

    /// The oids of the measured routines that are running.
    private final Set<Integer> running = new HashSet<>(0);

    /// The sum of the self times of all calls that have ended.
    private long selfNanos;

    FunctionTimes(SessionContext context) {
        this.context = context;
    }

    boolean isTracked(Routine routine) {
        return switch (context.settings.getCached("track_functions")) {
                    case "none" -> false;
                    case "pl" -> !routine.language().equals("sql");
                    default -> true;
                }
                && !context.transaction().dryRun.isRunning();
    }

    <T extends @Nullable Object> T measure(Routine routine, Supplier<T> call) {
        int oid = routine.oid();
        boolean isOutermost = running.add(oid);
        long selfBefore = selfNanos;
        long start = System.nanoTime();
        try {
            var result = call.get();
            long total = System.nanoTime() - start;
            long self = total - (selfNanos - selfBefore);
            selfNanos += self;
            count(oid, Kind.CALLS, 1);
            count(oid, Kind.SELF_NANOS, self);
            // The outermost call includes the time of the recursive ones.
            count(oid, Kind.TOTAL_NANOS, isOutermost ? total : 0);
            return result;
        } finally {
            if (isOutermost) {
                running.remove(oid);
            }
        }
    }

    private void count(int routine, Kind kind, long more) {
        context.engineServices.activity().count(routine, kind, more);
        context.transaction().counts.of(routine).add(kind, more);
    }
}
