package dev.mainstay.client;

import dev.mainstay.client.proto.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The result of a read.
///
/// @param entries the matching entries, in order
/// @param count the number of entries in the whole range, regardless of limit and filters
/// @param more true if the limit cut entries off
/// @param revision the newest revision of the state that was read, usable as a token for
///   [ReadMode#session(long)]; 0 for a read inside a transaction
/// @param staleness an upper bound on how out of date that state is; null if unknown
/// @param node the address of the node that responded
public record RangeResult(
        List<KeyValue> entries,
        long count,
        boolean more,
        long revision,
        @Nullable Duration staleness,
        String node) {

    public RangeResult {
        entries = List.copyOf(entries);
    }

    static RangeResult of(RangeResponse wire, @Nullable Duration staleness, String node) {
        return new RangeResult(
                KeyValue.of(wire.getKvsList()),
                wire.getCount(),
                wire.getMore(),
                wire.getHeader().getRevision(),
                staleness,
                node);
    }

    /// Returns the first entry, if any. After a read of a single key, this is that key's entry.
    public Optional<KeyValue> entry() {
        return entries.isEmpty() ? Optional.empty() : Optional.of(entries.get(0));
    }

    /// Returns the first entry's value, if any.
    public Optional<Bytes> value() {
        return entry().map(KeyValue::value);
    }
}
