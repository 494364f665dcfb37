package dev.mainstay.sql.execute;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.type.PgRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts and times the calls of each trigger, for EXPLAIN ANALYZE.
public final class MeasuredTriggers implements TriggerCalls {

    /// The names of a trigger or a foreign key, and of the table whose change it has followed.
    public record Name(String trigger, String table, boolean isConstraint) {}

    private final TriggerCalls calls;
    private final Map<Name, StepStatistics> measured = new LinkedHashMap<>();

    MeasuredTriggers(TriggerCalls calls) {
        this.calls = calls;
    }

    /// Returns the triggers that have run. Each call counts as a loop.
    public Map<Name, StepStatistics> measured() {
        return measured;
    }

    @Override
    public @Nullable PgRecord call(
            Relation table,
            Trigger trigger,
            TriggerEvent event,
            @Nullable PgRecord before,
            @Nullable PgRecord now,
            @Nullable TransitionTables changes,
            @Nullable List<Integer> assigned) {
        long start = System.nanoTime();
        var result = calls.call(table, trigger, event, before, now, changes, assigned);
        add(new Name(trigger.name(), table.name(), false), start);
        return result;
    }

    /// Counts a call that began at `start`, by [System#nanoTime].
    public void add(Name name, long start) {
        var actual = measured.computeIfAbsent(name, _ -> new StepStatistics());
        actual.loops++;
        actual.totalNanos += System.nanoTime() - start;
    }

    @Override
    public @Nullable Set<String> fieldsRead(Trigger trigger) {
        return calls.fieldsRead(trigger);
    }

    @Override
    public int depth() {
        return calls.depth();
    }
}
