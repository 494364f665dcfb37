package dev.mainstay.client;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes that one transaction made to the followed tables.
///
/// @param position pass it to [SqlChanges#after] to resume after this transaction
/// @param committedAt the commit time; null for the initial rows of [SqlChanges#fromRows]
/// @param changes each changed row once, as the transaction left it
public record SqlCommit(String position, @Nullable Instant committedAt, List<RowChange> changes) {

    public SqlCommit {
        changes = List.copyOf(changes);
    }
}
