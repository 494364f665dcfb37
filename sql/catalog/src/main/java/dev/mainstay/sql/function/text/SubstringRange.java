package dev.mainstay.sql.function.text;

import dev.mainstay.sql.error.SqlErrors;

/// The range that SUBSTRING selects. `start` and `end` count from 0 and are clamped to the length.
/// A start before the first position shortens the range.
record SubstringRange(int start, int end) {

    static SubstringRange of(int from, int count, int length) {
        if (count < 0) {
            throw TextErrors.negativeLength();
        }
        return of((long) from - 1, (long) from - 1 + count, length);
    }

    static SubstringRange of(int from, int length) {
        return of((long) from - 1, length, length);
    }

    private static SubstringRange of(long start, long end, int length) {
        int first = Math.clamp(start, 0, length);
        return new SubstringRange(first, Math.clamp(end, first, length));
    }

    /// Returns the range that OVERLAY replaces. `from` must be at least 1.
    static SubstringRange ofOverlay(int from, int count, int length) {
        if (from <= 0) {
            throw TextErrors.negativeLength();
        }
        if ((long) from + count > Integer.MAX_VALUE) {
            throw SqlErrors.numberOutOfRange("integer out of range");
        }
        int start = Math.min(from - 1, length);
        return new SubstringRange(start, Math.clamp((long) from - 1 + count, 0, length));
    }
}
