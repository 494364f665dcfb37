package dev.mainstay.sql.catalog;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A table's place among parents and children. A partition is a child with a bound. Only children
/// name their parents, so a parent's descriptor does not grow with its children.
///
/// A child has every column and inheritable check of its parents, under the same name.
///
/// @param parents in the order of INHERITS; a partition has one
/// @param key the key of a partitioned table, else null
/// @param bound the bound of a partition, else null
/// @param isDetaching whether DETACH PARTITION CONCURRENTLY has begun, so that statements on the
///   parent no longer see the partition
/// @param inheritedOnly the numbers of the columns and the oids of the checks that the table has
///   only because a parent has them
/// @param parentParts for each index, key and trigger that belongs to one of a partitioned table,
///   by oid, the oid of that one
public record Inheritance(
        List<Integer> parents,
        @Nullable PartitionKey key,
        @Nullable PartitionBound bound,
        boolean isDetaching,
        Set<Integer> inheritedOnly,
        Map<Integer, Integer> parentParts) {
    public static final Inheritance NONE =
            new Inheritance(List.of(), null, null, false, Set.of(), Map.of());

    public Inheritance {
        parents = List.copyOf(parents);
        inheritedOnly = Set.copyOf(inheritedOnly);
        parentParts = Map.copyOf(parentParts);
    }

    /// Returns how a snapshot sees a partition whose concurrent detach has begun after it.
    Inheritance stillAttached() {
        return new Inheritance(parents, key, bound, false, inheritedOnly, parentParts);
    }

    public boolean isPartition() {
        return bound != null;
    }

    /// Returns the oid of the index, key or trigger to which a part belongs, or 0.
    public int parentPart(int part) {
        return parentParts.getOrDefault(part, 0);
    }
}
