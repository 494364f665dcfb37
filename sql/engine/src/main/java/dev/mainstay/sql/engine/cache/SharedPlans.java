package dev.mainstay.sql.engine.cache;

import dev.mainstay.sql.engine.prepare.PlanValidity;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.engine.prepare.StatementPlanner;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches a [SharedPlan] for each [StatementTemplate] that clients have sent twice. Thread-safe.
public final class SharedPlans {
    private static final long BYTES_KEPT = 16 << 20;

    /// With tiny thresholds the first statement of a template already runs the shared plan.
    private static final boolean WAITS_FOR_REPEAT = Thresholds.of(1, 0) == 1;

    /// @param dependencies those of the plan, and of the decision whether to share it
    private record Entry(SharedPlan plan, PlanValidity dependencies) {}

    private final StatementPlanner planner;

    /// The value is empty for a template that was seen once.
    private final BoundedCache<PlanCache.PlanKey, Optional<Entry>> plans =
            new BoundedCache<>(BYTES_KEPT);

    public SharedPlans(StatementPlanner planner) {
        this.planner = planner;
    }

    /// Returns the current plan of a template, or null if it has none yet.
    ///
    /// @param own plans the client's statement. That comes before the template is planned, so that
    ///   only the client's text can cause an error or a wait
    public @Nullable SharedPlan find(
            StatementTemplate template, StatementContext work, Supplier<PlannedStatement> own) {
        var key = PlanCache.key(template, work);
        if (key == null) {
            return null;
        }
        var known = plans.get(key);
        var catalog = work.env().catalog();
        if (known != null
                && known.isPresent()
                && known.get().dependencies.holdIn(catalog)
                && known.get().plan.generic().isCurrent(work.env())) {
            return known.get().plan;
        }
        if (WAITS_FOR_REPEAT && known == null) {
            plans.offer(key, Optional.empty(), 4L * key.text().length());
            return null;
        }
        var ownPlan = own.get();
        var dependencies = new PlanValidity(catalog);
        var made = dependencies.reads().record(() -> plan(template, work, ownPlan));
        PlanCache.keep(
                plans,
                key,
                Optional.of(new Entry(made, dependencies)),
                dependencies,
                0,
                key.text());
        return made;
    }

    private SharedPlan plan(
            StatementTemplate template, StatementContext work, PlannedStatement own) {
        try {
            var raw = Parser.parse(template.text()).getFirst();
            var source = new StatementSource(template.text(), raw, StatementSource.Use.TEMPLATE);
            var generic = planner.plan(source, template.types(), null, work);
            return SharedPlan.of(generic, work.env().catalog());
        } catch (SqlException e) {
            if (e.isInterrupt()) {
                throw e;
            }
            return new SharedPlan(own, null);
        }
    }
}
