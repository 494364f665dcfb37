package dev.mainstay.statemachine.mvcc;

import org.jspecify.annotations.Nullable;

/// A row of the column family `outcome`: the verdicts that one entry gave to consecutive ids.
///
/// @param revision the entry's last revision, or [#UNKNOWN]
/// @param count the number of verdicts
/// @param verdicts positioned at the first verdict
public record OutcomeRow(long revision, long count, ByteSource verdicts) {

    /// The revision of a row in the first format, which stores none and begins with its count.
    private static final long UNKNOWN = Long.MAX_VALUE;

    public static OutcomeRow decode(byte[] row) {
        var source = new ByteSource(row);
        long begin = source.varint();
        return begin > 0
                ? new OutcomeRow(UNKNOWN, begin, source)
                : new OutcomeRow(source.varint(), source.varint(), source);
    }

    public static byte[] encode(long revision, long count, byte[] verdicts) {
        var sink = new ByteSink(verdicts.length + 20);
        return sink.varint(0).varint(revision).varint(count).raw(verdicts).toByteArray();
    }

    /// Returns whether garbage collection up to `floor` may delete the row. A newer row means that
    /// its id was used again.
    boolean isGarbage(long floor) {
        return revision < floor || revision == UNKNOWN;
    }

    public byte @Nullable [] verdict(long at) {
        if (at >= count) {
            return null;
        }
        for (long i = 0; i < at; i++) {
            verdicts.blob();
        }
        return verdicts.blob();
    }
}
