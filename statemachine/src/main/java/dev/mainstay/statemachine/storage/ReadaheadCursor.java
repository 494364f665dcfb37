package dev.mainstay.statemachine.storage;

import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A cursor that goes on with [ByteReader#scanWithReadahead] once several steps have waited for the
/// disk. It is exact only while the store does not change. Belongs to one thread.
final class ReadaheadCursor implements ByteCursor {

    private static final int SLOW_STEPS_MAX = 3;

    private final LongConsumer afterSeek;
    private ByteCursor cursor;

    /// Opens the rest of the scan at a key. Null for a descending scan, and after its use.
    private @Nullable Function<byte[], ByteCursor> rest;

    private boolean isStarted;
    private int slowSteps;

    /// @param afterSeek receives the nanoseconds of the first step
    ReadaheadCursor(
            ByteReader stored,
            ColumnFamily family,
            ByteReader.Span span,
            boolean descending,
            LongConsumer afterSeek) {
        this.afterSeek = afterSeek;
        var to = span.to() == null ? null : span.to().clone();
        cursor = stored.scan(family, span.from(), to, descending);
        rest = descending ? null : from -> stored.scanWithReadahead(family, from, to);
    }

    @Override
    public boolean next() {
        long begun = System.nanoTime();
        boolean hasRow = cursor.next();
        long nanos = System.nanoTime() - begun;
        if (!isStarted) {
            isStarted = true;
            afterSeek.accept(nanos);
        } else if (hasRow
                && rest != null
                && nanos >= Prefetcher.SLOW_NANOS
                && ++slowSteps == SLOW_STEPS_MAX) {
            var reopened = rest.apply(cursor.key());
            rest = null;
            cursor.close();
            cursor = reopened;
            return cursor.next();
        }
        return hasRow;
    }

    @Override
    public byte[] key() {
        return cursor.key();
    }

    @Override
    public byte[] value() {
        return cursor.value();
    }

    @Override
    public void close() {
        cursor.close();
    }
}
