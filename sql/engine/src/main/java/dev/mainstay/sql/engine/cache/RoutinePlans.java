package dev.mainstay.sql.engine.cache;

import dev.mainstay.sql.analyze.VariableAnswers;
import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.engine.prepare.StatementPlanner;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.memory.HeapUser;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;

/// Caches the plans of the statements in routines for all sessions, so that a new session need not
/// plan its functions and triggers again. Thread-safe.
///
/// Such a plan also depends on the routine's variables. So it is kept with all that its analysis
/// has learned about them, and serves a caller whose variables give the same answers.
public final class RoutinePlans {
    private static final long BYTES_KEPT = 16 << 20;

    private record Entry(PlannedStatement planned, VariableAnswers answers) {}

    private final StatementPlanner planner;
    private final BoundedCache<PlanCache.PlanKey, Entry> plans = new BoundedCache<>(BYTES_KEPT);

    public RoutinePlans(StatementPlanner planner) {
        this.planner = planner;
    }

    public PlannedStatement plan(
            StatementSource source,
            List<Integer> types,
            VariableResolver variables,
            StatementContext work) {
        var key = PlanCache.key(source, types, work);
        var known = key == null ? null : plans.get(key);
        if (known != null
                && known.planned.isCurrent(work.env())
                && known.planned.suitsRole(work.env())
                && known.answers.areThoseOf(variables)) {
            return known.planned;
        }
        long before = HeapUser.allocatedByThread();
        var recorder = new VariableAnswers.Recorder(variables);
        var planned = planner.plan(source, types, recorder, work);
        // A plan that may analyze its statement again refers to this caller's variables.
        if (key != null
                && planned.isReusable()
                && planned.past() == null
                && planned.partitionLocks() == null) {
            var entry = new Entry(planned, recorder.answers());
            PlanCache.keep(
                    plans,
                    key,
                    entry,
                    planned.dependencies(),
                    HeapUser.allocatedByThread() - before,
                    key.text());
        }
        return planned;
    }
}
