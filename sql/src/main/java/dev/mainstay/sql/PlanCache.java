package dev.mainstay.sql;

import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.session.Engine.Work;
import dev.mainstay.sql.session.StatementSource;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Plans by the text that they were made for, as long as the catalog stays. Any thread.
final class PlanCache {

    private static final long BYTES_KEPT = 48 << 20;

    /// Measuring a plan would add much to the time of planning that allocates less than this.
    private static final long MEASURED_BYTES_MIN = 128 << 10;

    private static final int KEPT_LENGTH_MAX = 10_000;

    /// Literals that mean another time with each statement.
    private static final List<String> MOMENTS = List.of("now", "today", "tomorrow", "yesterday");

    /// All that a plan depends on, but for the catalog's contents.
    ///
    /// @param formats how literals were read
    /// @param planner settings that choose between plans, as text
    record PlanKey(
            String text,
            int from,
            List<Integer> types,
            List<Integer> path,
            Formats formats,
            String planner) {}

    private final BoundedCache<PlanKey, PlannedStatement> plans = new BoundedCache<>(BYTES_KEPT);

    /// Null for a statement whose plan is not worth keeping, or must not be kept.
    static @Nullable PlanKey key(StatementSource source, List<Integer> types, Work work) {
        if (source.text().length() > KEPT_LENGTH_MAX || meansMoment(source.text())) {
            return null;
        }
        return new PlanKey(
                source.text(),
                source.raw().from(),
                types,
                work.env().catalog().searchPath(),
                work.settings().limits().texts(),
                work.settings().limits().planner());
    }

    /// Whether the text may have a literal such as `'now'`; a call of `now()` is none.
    private static boolean meansMoment(String text) {
        if (text.indexOf('\'') < 0) {
            return false;
        }
        var lower = text.toLowerCase(Locale.ROOT);
        for (var word : MOMENTS) {
            for (int at = lower.indexOf(word); at >= 0; at = lower.indexOf(word, at + 1)) {
                int end = at + word.length();
                if (end == lower.length() || lower.charAt(end) != '(') {
                    return true;
                }
            }
        }
        return false;
    }

    @Nullable PlannedStatement find(PlanKey key, long epoch) {
        var found = plans.get(key);
        return found == null || found.catalogEpoch() != epoch || found.isOutdated() ? null : found;
    }

    /// @param allocated while it was planned: more than the plan takes
    void keep(PlanKey key, PlannedStatement planned, long allocated) {
        if (allocated > 0 && allocated < MEASURED_BYTES_MIN) {
            plans.put(key, planned, allocated + 2L * key.text().length());
        } else {
            plans.put(key, planned);
        }
    }
}
