package dev.mainstay.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one [Operation] of a transaction. New kinds are added only in a major release.
public sealed interface OperationResult {

    /// The result of a put.
    ///
    /// @param previous the overwritten entry, if there was one and it was requested
    record Put(@Nullable KeyValue previous) implements OperationResult {}

    /// The result of a delete.
    ///
    /// @param deleted the number of deleted keys
    /// @param previous the deleted entries, if they were requested
    record Delete(long deleted, List<KeyValue> previous) implements OperationResult {

        public Delete {
            previous = List.copyOf(previous);
        }
    }

    record Range(RangeResult result) implements OperationResult {}

    record Nested(boolean succeeded, List<OperationResult> results) implements OperationResult {

        public Nested {
            results = List.copyOf(results);
        }
    }
}
