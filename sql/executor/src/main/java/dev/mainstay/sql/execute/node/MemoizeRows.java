package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.type.ValueIdentity;
import dev.mainstay.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Caches the input's rows for each set of parameter values, so that a nested loop runs its right
/// side once for equal left rows. The cache is emptied when it outgrows `work_mem`. PostgreSQL's
/// counterpart is `nodeMemoize.c`.
final class MemoizeRows implements Rows {

    /// The size of a cache entry without its key and rows.
    private static final int ENTRY_BYTES = 120;

    private final Execution execution;
    private final Rows input;
    private final PlanDependencies dependencies;
    private final int[] parameters;
    private final Map<Key, List<@Nullable Object[]>> cache = new HashMap<>();
    private long cacheBytes;
    private long clock;
    private boolean hasBegun;
    private boolean hasInputBegun;

    /// The remaining rows after a cache hit, else null.
    private @Nullable Iterator<@Nullable Object[]> cached;

    /// The rows that the input has produced for `key`; null if they will not be cached.
    private @Nullable List<@Nullable Object[]> collected;

    private long collectedBytes;
    private Key key = new Key(List.of());

    private record Key(List<@Nullable Object> values) {
        @Override
        public boolean equals(@Nullable Object other) {
            if (!(other instanceof Key(var others))) {
                return false;
            }
            for (int i = 0; i < values.size(); i++) {
                if (!ValueIdentity.isSame(values.get(i), others.get(i))) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public int hashCode() {
            return values.hashCode();
        }
    }

    MemoizeRows(Plan.Memoize plan, Execution execution) {
        this.execution = execution;
        input = execution.open(plan.input());
        dependencies = new PlanDependencies(plan.input(), execution);
        parameters = dependencies.parameters();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            begin();
        }
        if (cached != null) {
            return cached.hasNext() ? cached.next() : null;
        }
        var row = input.next();
        if (collected != null) {
            collect(collected, row);
        }
        return row;
    }

    private void begin() {
        hasBegun = true;
        if (dependencies.haveWorkTablesChangedSince(clock)) {
            clear();
        }
        clock = execution.clock();
        @Nullable Object[] values = new @Nullable Object[parameters.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = execution.parameter(parameters[i]);
        }
        key = new Key(Arrays.asList(values));
        var rows = cache.get(key);
        cached = rows == null ? null : rows.iterator();
        if (rows == null) {
            collected = new ArrayList<>();
            collectedBytes = ENTRY_BYTES + ValueSize.of(values);
            if (hasInputBegun) {
                input.rewind();
            }
            hasInputBegun = true;
        }
    }

    /// @param row null at the end of the input
    private void collect(List<@Nullable Object[]> rows, @Nullable Object @Nullable [] row) {
        collectedBytes += row == null ? 0 : ValueSize.of(row);
        long limit = execution.memory().work();
        if (collectedBytes > limit) {
            collected = null;
            return;
        }
        if (cacheBytes + collectedBytes > limit) {
            clear();
        }
        if (row != null) {
            rows.add(row.clone());
        } else {
            cache.put(key, rows);
            cacheBytes += collectedBytes;
            collected = null;
        }
    }

    private void clear() {
        cache.clear();
        cacheBytes = 0;
    }

    @Override
    public void rewind() {
        hasBegun = false;
    }

    @Override
    public void close() {
        clear();
        input.close();
    }
}
