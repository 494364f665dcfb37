package dev.mainstay.sql.session;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// PostgreSQL's generator xoroshiro128**, so that `random()` repeats PostgreSQL's numbers after
/// `setseed`.
final class SeededRandom implements RandomGenerator {

    private static final long FRACTION_MASK = (1L << 52) - 1;

    private long first;
    private long second;

    /// @param seed from -1 to 1
    SeededRandom(double seed) {
        // The JDK's generator is SplitMix64, by which PostgreSQL expands its seed.
        var expansion = new SplittableRandom((long) (FRACTION_MASK * seed));
        first = expansion.nextLong();
        second = expansion.nextLong();
    }

    SeededRandom(SeededRandom other) {
        first = other.first;
        second = other.second;
    }

    @Override
    public long nextLong() {
        long result = Long.rotateLeft(first * 5, 7) * 9;
        long mixed = first ^ second;
        first = Long.rotateLeft(first, 24) ^ mixed ^ (mixed << 16);
        second = Long.rotateLeft(mixed, 37);
        return result;
    }

    @Override
    public double nextDouble() {
        return (nextLong() >>> 12) * 0x1p-52;
    }
}
