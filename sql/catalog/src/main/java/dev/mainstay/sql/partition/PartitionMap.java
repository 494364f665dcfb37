package dev.mainstay.sql.partition;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.partition.KeyOrder.Cut;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/// The partitions of one table in the order of their bounds, with the default partition last. A
/// look-up takes logarithmic time, and returns positions in that order. Immutable. PostgreSQL's
/// counterpart is `PartitionDesc`.
public final class PartitionMap {
    public static final int NONE = -1;

    private final PartitionKey key;
    private final KeyOrder order;
    private final List<Relation> partitions = new ArrayList<>();

    /// The ranges by their lower ends. Each value of a list is a range of its own.
    private final NavigableMap<Cut, Range> ranges;

    /// The positions of hash partitions, by modulus and remainder.
    private final Map<Integer, Map<Integer, Integer>> hashed = new TreeMap<>();

    private int ofNull = NONE;
    private int ofRest = NONE;

    private record Range(Cut lower, Cut upper, int position) {}

    /// A partition with its decoded bound.
    private record Entry(Relation table, PartitionBound bound, List<Range> ranges) {}

    /// Creates a map of some of a table's partitions.
    public PartitionMap(Relation table, List<Relation> children, CatalogView catalog) {
        key = requireNonNull(table.inheritance().key());
        order = new KeyOrder(key, catalog);
        ranges = new TreeMap<>(order);
        children.stream()
                .map(this::entry)
                .sorted(
                        Comparator.comparing((Entry entry) -> entry.bound.isDefault())
                                .thenComparing(
                                        entry ->
                                                entry.ranges.isEmpty()
                                                        ? Cut.LAST
                                                        : entry.ranges.getFirst().lower,
                                        order)
                                .thenComparingInt(entry -> entry.bound.modulus())
                                .thenComparingInt(entry -> entry.bound.remainder()))
                .forEachOrdered(this::add);
    }

    /// Returns the map of the partitions that statements see. It is kept with the catalog state.
    public static PartitionMap of(Relation table, CatalogView catalog) {
        return catalog.derived(
                "partitions of " + table.oid(),
                () ->
                        new PartitionMap(
                                table, InheritanceTree.visibleChildren(catalog, table), catalog));
    }

    private Entry entry(Relation partition) {
        Interrupts.check();
        var bound = requireNonNull(partition.inheritance().bound());
        return new Entry(partition, bound, rangesOf(bound));
    }

    private List<Range> rangesOf(PartitionBound bound) {
        if (!bound.lower().isEmpty()) {
            return List.of(new Range(order.cut(bound.lower()), order.cut(bound.upper()), NONE));
        }
        return bound.values().stream()
                .filter(datum -> datum.kind() == PartitionBound.Kind.VALUE)
                .map(datum -> order.cut(List.of(datum)))
                .sorted(order)
                .map(cut -> new Range(cut, new Cut(cut.prefix(), true), NONE))
                .toList();
    }

    private static boolean hasNull(PartitionBound bound) {
        return bound.values().stream().anyMatch(datum -> datum.kind() == PartitionBound.Kind.NULL);
    }

    private void add(Entry entry) {
        int position = partitions.size();
        partitions.add(entry.table);
        entry.ranges.forEach(
                range -> ranges.put(range.lower, new Range(range.lower, range.upper, position)));
        if (entry.bound.isDefault()) {
            ofRest = position;
        } else if (hasNull(entry.bound)) {
            ofNull = position;
        } else if (entry.bound.modulus() != 0) {
            hashed.computeIfAbsent(entry.bound.modulus(), _ -> new HashMap<>())
                    .put(entry.bound.remainder(), position);
        }
    }

    public PartitionKey key() {
        return key;
    }

    public KeyOrder order() {
        return order;
    }

    public List<Relation> partitions() {
        return Collections.unmodifiableList(partitions);
    }

    /// Returns the position of the default partition, or [#NONE].
    public int defaultPosition() {
        return ofRest;
    }

    /// Returns the position of the list or range partition that holds keys with a null, or [#NONE].
    public int nullPosition() {
        return ofNull == NONE ? ofRest : ofNull;
    }

    /// Returns the position of the partition that holds a key, or [#NONE].
    ///
    /// @param hashing `function.PartitionHash`, which lies above the plans that hold a map
    public int find(
            @Nullable Object[] values, ToLongBiFunction<List<PgType>, @Nullable Object[]> hashing) {
        if (key.strategy() == PartitionKey.Strategy.HASH) {
            long hash = hashing.applyAsLong(order.types(), values);
            for (var byRemainder : hashed.entrySet()) {
                var position =
                        byRemainder
                                .getValue()
                                .get((int) Long.remainderUnsigned(hash, byRemainder.getKey()));
                if (position != null) {
                    return position;
                }
            }
            return NONE;
        }
        var prefix = new ArrayList<Object>(values.length);
        for (var value : values) {
            if (value == null) {
                return nullPosition();
            }
            prefix.add(value);
        }
        var cut = new Cut(prefix, false);
        var below = ranges.floorEntry(cut);
        return below != null && order.compare(below.getValue().upper, cut) > 0
                ? below.getValue().position
                : ofRest;
    }

    /// Adds the list or range partitions that may hold a key without nulls between two places.
    public void addBetween(Cut from, Cut to, BitSet found) {
        if (order.compare(from, to) >= 0) {
            return;
        }
        var covered = from;
        boolean hasGap = false;
        var first = ranges.floorKey(from);
        for (var range : ranges.subMap(first == null ? from : first, to).values()) {
            if (order.compare(range.upper, from) > 0) {
                found.set(range.position);
                hasGap |= order.compare(range.lower, covered) > 0;
                covered = range.upper;
            }
        }
        if (ofRest != NONE && (hasGap || order.compare(covered, to) < 0)) {
            found.set(ofRest);
        }
    }

    /// Returns a partition that holds some of the keys of a new bound, or null. Only a default
    /// partition conflicts with a default partition.
    public @Nullable Relation overlapping(PartitionBound bound) {
        if (bound.isDefault()) {
            return ofRest == NONE ? null : partitions.get(ofRest);
        }
        var found = new BitSet();
        rangesOf(bound).forEach(range -> addBetween(range.lower, range.upper, found));
        if (hasNull(bound) && ofNull != NONE) {
            found.set(ofNull);
        }
        hashed.forEach((modulus, byRemainder) -> {
            int smaller = Math.min(modulus, bound.modulus());
            byRemainder.forEach((remainder, position) -> {
                if (remainder % smaller == bound.remainder() % smaller) {
                    found.set(position);
                }
            });
        });
        int first = found.nextSetBit(0);
        return first == NONE || first == ofRest ? null : partitions.get(first);
    }
}
