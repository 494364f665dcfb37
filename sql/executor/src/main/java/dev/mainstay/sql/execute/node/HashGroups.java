package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.store.HashPartitions;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.sql.type.ValueSize;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The hash table of one grouping set. Once it is full, the rows of new groups are spilled to
/// files.
final class HashGroups {

    private static final int BYTES_PER_GROUP = 48;
    private static final int LEAST_SORT_BYTES = Thresholds.of(1 << 16, 200);
    private static final int SORTS_AT_ONCE = 64;

    private final GroupShape shape;
    private final AggregateStep[] steps;

    /// The keys that distinguish groups. Keys that depend on them come from a group's first row.
    private final int[] compared;

    private final int[] dependent;
    private final long ungrouped;
    private final int level;
    private final long limit;
    private final WorkArea area;
    private final KeyTable table;
    private final List<@Nullable Object[]> dependentValues = new ArrayList<>();
    private final List<Aggregate.State[]> states = new ArrayList<>();
    private final @Nullable Object[] key;

    /// The aggregates whose states can grow.
    private final int[] tracked;

    private long stateBytes;
    private @Nullable HashPartitions spilled;
    private int returned;

    HashGroups(GroupShape shape, List<Integer> set, int level) {
        this.shape = shape;
        this.level = level;
        steps = shape.steps(set);
        limit = shape.execution.memory().hashWork();
        area = new WorkArea(limit);
        compared = set.stream().filter(i -> shape.equalities[i] != null).mapToInt(i -> i).toArray();
        dependent =
                IntStream.range(0, shape.keys.length)
                        .filter(i -> shape.equalities[i] == null)
                        .toArray();
        ungrouped = shape.ungrouped(set);
        key = new @Nullable Object[compared.length];
        var equalities = new HashableEquality[compared.length];
        for (int i = 0; i < compared.length; i++) {
            var equality = shape.equalities[compared[i]];
            equalities[i] = equality == null ? HashableEquality.PLAIN : equality;
        }
        table = new KeyTable(equalities);
        tracked = IntStream.range(0, steps.length).filter(i -> steps[i].isTracked()).toArray();
    }

    /// @param keys the row's values of all keys
    void add(@Nullable Object[] keys, @Nullable Object[] row) {
        for (int i = 0; i < compared.length; i++) {
            key[i] = keys[compared[i]];
        }
        int hash = table.hash(key);
        int group = table.find(key, hash);
        if (group < 0) {
            if (isFull()) {
                if (spilled == null) {
                    spilled = new HashPartitions(level);
                }
                spilled.add(hash, shape.computesKeys ? new Object[] {keys, row} : row);
                return;
            }
            group = begin(hash, keys, row);
        }
        var groupStates = states.get(group);
        long before = trackedBytes(groupStates);
        shape.add(steps, groupStates, row);
        long growth = trackedBytes(groupStates) - before;
        if (growth != 0) {
            grow(growth);
        }
    }

    private long trackedBytes(Aggregate.State[] groupStates) {
        long bytes = 0;
        for (int i : tracked) {
            bytes += groupStates[i].bytes();
        }
        return bytes;
    }

    /// Accounts for a group's growth. An existing group cannot spill, so only the statement's
    /// ceiling limits it.
    private void grow(long bytes) {
        stateBytes += bytes;
        shape.execution.memory().reserve(bytes);
    }

    /// A table that has spilled a row stays full, although states can shrink and the node can get
    /// memory back. Otherwise that row's group could begin here too, and be returned twice.
    private boolean isFull() {
        return spilled != null
                || (level < HashPartitions.MAX_LEVEL
                        && area.isExceededBy(table.bytes() + stateBytes));
    }

    /// Adds the one group that a set without keys has even if there are no rows.
    void beginEmpty(@Nullable Object[] nothing) {
        if (compared.length == 0 && table.size() == 0) {
            begin(table.hash(key), new @Nullable Object[shape.keys.length], nothing);
        }
    }

    private int begin(int hash, @Nullable Object[] keys, @Nullable Object[] row) {
        int group = table.insert(key, hash);
        @Nullable Object[] rest = new @Nullable Object[dependent.length];
        for (int i = 0; i < rest.length; i++) {
            rest[i] = keys[dependent[i]];
        }
        dependentValues.add(rest);
        var begun = GroupShape.begin(steps, row, Math.max(LEAST_SORT_BYTES, limit / SORTS_AT_ONCE));
        states.add(begun);
        long bytes = BYTES_PER_GROUP + ValueSize.of(rest);
        for (var state : begun) {
            bytes += state.bytes();
        }
        grow(bytes);
        return group;
    }

    /// Returns the next group's row, or null.
    @Nullable Object @Nullable [] next() {
        if (returned == table.size()) {
            return null;
        }
        @Nullable Object[] values = new @Nullable Object[shape.keys.length];
        var found = table.key(returned);
        for (int i = 0; i < compared.length; i++) {
            values[compared[i]] = found[i];
        }
        var rest = dependentValues.get(returned);
        for (int i = 0; i < dependent.length; i++) {
            values[dependent[i]] = rest[i];
        }
        return shape.row(values, states.get(returned++), ungrouped);
    }

    /// Returns the spilled rows, or null if all groups fitted.
    @Nullable HashPartitions spilled() {
        return spilled;
    }

    int level() {
        return level;
    }

    void close() {
        shape.execution.memory().release(stateBytes);
        stateBytes = 0;
        if (spilled != null) {
            spilled.close();
        }
    }
}
