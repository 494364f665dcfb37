package dev.mainstay.sql.copy;

import java.util.Arrays;
import java.util.function.BooleanSupplier;

/// A source that can read ahead, to find out whether the data is large.
public final class PrefetchedSource implements CopySource {

    private final CopySource source;
    private byte[] ahead = new byte[64 << 10];
    private int end;
    private int next;
    private boolean isOver;

    public PrefetchedSource(CopySource source) {
        this.source = source;
    }

    /// Whether the data has more than this many bytes.
    public boolean isLongerThan(int bytes) {
        return isLongerThan(bytes, () -> true);
    }

    /// Like [#isLongerThan(int)], but returns false as soon as `mayRead` does, which is asked
    /// before each read.
    public boolean isLongerThan(int bytes, BooleanSupplier mayRead) {
        while (!isOver && end <= bytes && mayRead.getAsBoolean()) {
            if (end == ahead.length) {
                ahead = Arrays.copyOf(ahead, ahead.length * 2);
            }
            int count = source.read(ahead, end, ahead.length - end);
            isOver = count < 0;
            end += Math.max(0, count);
        }
        return end > bytes;
    }

    /// Whether bytes that were read ahead are left.
    public boolean hasAhead() {
        return next < end;
    }

    @Override
    public int read(byte[] into, int from, int length) {
        if (next < end) {
            int given = Math.min(length, end - next);
            System.arraycopy(ahead, next, into, from, given);
            next += given;
            if (next == end) {
                ahead = new byte[0];
                next = 0;
                end = 0;
            }
            return given;
        }
        return isOver ? -1 : source.read(into, from, length);
    }
}
