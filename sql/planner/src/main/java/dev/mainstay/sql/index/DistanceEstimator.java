package dev.mainstay.sql.index;

/// Estimates the distance between one query vector and the rows of an `hnsw` or `ivfflat` index
/// from their tokens. Belongs to one thread.
public abstract class DistanceEstimator {

    private double score;
    private double lower;

    /// Estimates the distance of the entry with this key.
    public abstract void estimate(byte[] key);

    /// Returns a number that orders the entries about as their distances do.
    final double score() {
        return score;
    }

    /// Returns a number that the result of the distance operator is unlikely to be below.
    public final double lower() {
        return lower;
    }

    final void set(double score, double lower) {
        this.score = score;
        this.lower = lower;
    }

    /// Sets a bound with which the row is always fetched.
    final void setUnknown() {
        set(0, Double.NEGATIVE_INFINITY);
    }

    /// Sets the bound of a distance that is NaN, which sorts after all numbers.
    final void setUndefined() {
        set(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);
    }
}
