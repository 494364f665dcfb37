package dev.mainstay.sql.session.load;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/// Counts durations in buckets, eight for each power of two. Thread-safe.
public final class DurationHistogram {

    private static final int FRACTION_BITS = 3;
    private static final int PER_POWER = 1 << FRACTION_BITS;

    private final AtomicLongArray buckets = new AtomicLongArray(Long.SIZE * PER_POWER);
    private final LongAdder nanos = new LongAdder();

    /// The state of a histogram at one moment, or the difference of two states.
    static final class Counts {

        private final long[] buckets;
        private final long nanos;

        private Counts(long[] buckets, long nanos) {
            this.buckets = buckets;
            this.nanos = nanos;
        }

        Counts since(Counts before) {
            var more = buckets.clone();
            for (int i = 0; i < more.length; i++) {
                more[i] -= before.buckets[i];
            }
            return new Counts(more, nanos - before.nanos);
        }

        private long total() {
            long total = 0;
            for (long count : buckets) {
                total += count;
            }
            return total;
        }

        /// Returns NaN if nothing was counted.
        double meanMillis() {
            long total = total();
            return total == 0 ? Double.NaN : nanos / 1e6 / total;
        }

        /// Returns the middle of the percentile's bucket, which is within 7 % of the true value;
        /// NaN if nothing was counted.
        double percentileMillis(int percent) {
            long left = Math.ceilDiv(total() * percent, 100);
            for (int i = 0; left > 0; i++) {
                left -= buckets[i];
                if (left <= 0) {
                    return Math.scalb(1 + (i % PER_POWER + 0.5) / PER_POWER, i / PER_POWER) / 1e6;
                }
            }
            return Double.NaN;
        }
    }

    public void add(long duration) {
        long positive = Math.max(PER_POWER, duration);
        int power = Long.SIZE - 1 - Long.numberOfLeadingZeros(positive);
        int fraction = (int) (positive >> (power - FRACTION_BITS)) % PER_POWER;
        buckets.incrementAndGet(power * PER_POWER + fraction);
        nanos.add(duration);
    }

    Counts counts() {
        var copy = new long[buckets.length()];
        for (int i = 0; i < copy.length; i++) {
            copy[i] = buckets.get(i);
        }
        return new Counts(copy, nanos.sum());
    }
}
