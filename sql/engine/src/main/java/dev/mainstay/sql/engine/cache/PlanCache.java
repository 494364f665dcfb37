package dev.mainstay.sql.engine.cache;

import dev.mainstay.sql.catalog.CatalogReads;
import dev.mainstay.sql.engine.prepare.PlanValidity;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.memory.DeepSize;
import dev.mainstay.sql.policy.PolicyChoices;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Caches plans by statement text for as long as their [PlanValidity] hold. Thread-safe.
public final class PlanCache {

    private static final long BYTES_KEPT = 48 << 20;

    /// A plan is measured only if planning allocated more than this; below it, measuring would add
    /// too much time.
    private static final long MEASURED_BYTES_MIN = 128 << 10;

    private static final int KEPT_LENGTH_MAX = 10_000;
    private static final int MEASURED_OBJECTS_MAX = 100_000;

    /// Everything that a plan depends on, except for the catalog's contents.
    ///
    /// @param formats the settings under which literals were parsed
    /// @param planner the planner settings, as text
    public record PlanKey(
            int database,
            String text,
            int from,
            boolean isCursor,
            List<Integer> types,
            List<Integer> path,
            Formats formats,
            String planner) {}

    /// The key of a statement's further plans, for roles to which other policies apply than to the
    /// role of its first plan.
    private record Variant(PlanKey statement, List<PolicyChoices.Outcome> outcomes) {}

    /// The plans by [PlanKey] or [Variant].
    private final BoundedCache<Record, PlannedStatement> plans = new BoundedCache<>(BYTES_KEPT);

    /// Returns the cache key, or null if the plan must not be cached or is not worth it.
    public static @Nullable PlanKey key(
            StatementSource source, List<Integer> types, StatementContext work) {
        return key(
                source.text(),
                source.raw().from(),
                source.use() == StatementSource.Use.CURSOR,
                types,
                work);
    }

    static @Nullable PlanKey key(StatementTemplate template, StatementContext work) {
        return key(template.text(), 0, false, template.types(), work);
    }

    private static @Nullable PlanKey key(
            String text, int from, boolean isCursor, List<Integer> types, StatementContext work) {
        if (text.length() > KEPT_LENGTH_MAX) {
            return null;
        }
        return new PlanKey(
                work.env().catalog().databaseOid(),
                text,
                from,
                isCursor,
                types,
                work.env().catalog().searchPath(),
                work.settings().limits().texts(),
                work.settings().limits().planner());
    }

    public @Nullable PlannedStatement find(PlanKey key, Env env) {
        var found = current(key, env);
        if (found == null || found.suitsRole(env)) {
            return found;
        }
        var variant = current(new Variant(key, found.policies().outcomesFor(env)), env);
        return variant != null && variant.suitsRole(env) ? variant : null;
    }

    private @Nullable PlannedStatement current(Record key, Env env) {
        var found = plans.get(key);
        return found != null && found.isCurrent(env) ? found : null;
    }

    /// @param allocated the bytes allocated during planning, an upper bound of the plan's size
    public void keep(PlanKey key, PlannedStatement planned, long allocated, Env env) {
        var first = planned.policies().choices().isEmpty() ? null : current(key, env);
        Record place =
                first == null || first.suitsRole(env)
                        ? key
                        : new Variant(key, first.policies().outcomesFor(env));
        keep(plans, place, planned, planned.dependencies(), allocated, key.text());
    }

    /// Adds a plan of this text to any cache.
    ///
    /// @param allocated 0 to measure the plan in any case
    static <K, V> void keep(
            BoundedCache<K, V> cache,
            K key,
            V plan,
            PlanValidity dependencies,
            long allocated,
            String text) {
        if (allocated > 0 && allocated < MEASURED_BYTES_MIN) {
            cache.offer(key, plan, allocated + 2L * text.length());
        } else {
            // The read set refers to descriptors that the plan does not hold, such as all
            // partitions.
            var size =
                    DeepSize.of(
                            new Object[] {key, plan},
                            CatalogReads.class::isInstance,
                            MEASURED_OBJECTS_MAX);
            cache.put(
                    key,
                    plan,
                    size.isWhole() ? size.bytes() + dependencies.reads().bytes() : BYTES_KEPT);
        }
    }
}
