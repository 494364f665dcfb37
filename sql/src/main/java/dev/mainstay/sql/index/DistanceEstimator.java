package dev.mainstay.sql.index;

/// Estimates the distance between one query vector and the rows of an `hnsw` or `ivfflat` index
/// from their tokens. Belongs to one thread.
///
/// The bounds need not be distances, but they order the rows as the distances do.
public abstract class DistanceEstimator {

    /// The bounds for the token that was estimated last.
    private double lower;

    private double upper;

    /// Sets the bounds for the token that begins at `offset`.
    public abstract void estimate(byte[] key, int offset);

    public final double lower() {
        return lower;
    }

    public final double upper() {
        return upper;
    }

    final void set(double estimate, double error) {
        lower = estimate - error;
        upper = estimate + error;
    }

    /// Sets bounds with which the row is fetched, and displaces no other row.
    final void setUnknown() {
        set(0, Double.POSITIVE_INFINITY);
    }
}
