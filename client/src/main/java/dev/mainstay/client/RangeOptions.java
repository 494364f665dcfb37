package dev.mainstay.client;

import dev.mainstay.client.proto.RangeRequest;
import org.jspecify.annotations.Nullable;

/// The options of a read. Immutable: start from [#DEFAULT], and each method returns a modified
/// copy.
public final class RangeOptions {

    /// Reads the whole range with its values, sorted by key, at the newest revision. The mode is
    /// strict on a [Database], and session on a [Session].
    public static final RangeOptions DEFAULT =
            new RangeOptions(RangeRequest.getDefaultInstance(), null);

    /// What a range is sorted by.
    public enum SortBy {
        KEY(RangeRequest.SortTarget.KEY),
        VERSION(RangeRequest.SortTarget.VERSION),
        CREATE_REVISION(RangeRequest.SortTarget.CREATE),
        MOD_REVISION(RangeRequest.SortTarget.MOD),
        VALUE(RangeRequest.SortTarget.VALUE);

        private final RangeRequest.SortTarget wire;

        SortBy(RangeRequest.SortTarget wire) {
            this.wire = wire;
        }
    }

    /// The request without its key range.
    private final RangeRequest wire;

    private final @Nullable ReadMode mode;

    private RangeOptions(RangeRequest wire, @Nullable ReadMode mode) {
        this.wire = wire;
        this.mode = mode;
    }

    private RangeOptions with(RangeRequest.Builder changed) {
        return new RangeOptions(changed.build(), mode);
    }

    private static long notNegative(long number) {
        if (number < 0) {
            throw new IllegalArgumentException("negative: " + number);
        }
        return number;
    }

    public RangeOptions mode(ReadMode newMode) {
        return new RangeOptions(wire, newMode);
    }

    /// Returns at most this many entries. 0 means no limit.
    public RangeOptions limit(long entries) {
        return with(wire.toBuilder().setLimit(notNegative(entries)));
    }

    /// Reads the state at an earlier revision. 0 means the newest.
    public RangeOptions atRevision(long revision) {
        return with(wire.toBuilder().setRevision(notNegative(revision)));
    }

    public RangeOptions ascending(SortBy by) {
        return with(
                wire.toBuilder()
                        .setSortOrder(RangeRequest.SortOrder.ASCEND)
                        .setSortTarget(by.wire));
    }

    public RangeOptions descending(SortBy by) {
        return with(
                wire.toBuilder()
                        .setSortOrder(RangeRequest.SortOrder.DESCEND)
                        .setSortTarget(by.wire));
    }

    /// Omits the values from the result.
    public RangeOptions keysOnly() {
        return with(wire.toBuilder().setKeysOnly(true));
    }

    /// Returns only the count, without entries.
    public RangeOptions countOnly() {
        return with(wire.toBuilder().setCountOnly(true));
    }

    /// Returns only entries last modified at a revision from `min` to `max`, inclusive. 0 means no
    /// bound.
    public RangeOptions modRevisions(long min, long max) {
        return with(
                wire.toBuilder()
                        .setMinModRevision(notNegative(min))
                        .setMaxModRevision(notNegative(max)));
    }

    /// Returns only entries created at a revision from `min` to `max`, inclusive. 0 means no bound.
    public RangeOptions createRevisions(long min, long max) {
        return with(
                wire.toBuilder()
                        .setMinCreateRevision(notNegative(min))
                        .setMaxCreateRevision(notNegative(max)));
    }

    ReadMode modeOr(ReadMode own) {
        return mode == null ? own : mode;
    }

    RangeRequest request(KeyRange range) {
        return wire.toBuilder().setKey(range.from().wire()).setRangeEnd(range.end().wire()).build();
    }
}
