package dev.mainstay.sql.index;

/// Estimates the distance between one query vector and the rows of an `hnsw` or `ivfflat` index
/// from their tokens. Belongs to one thread.
///
/// The bounds need not be distances, but they order the rows as the distances do.
public abstract class DistanceEstimator {

    /// The estimate for the last entry, and its distance from each bound.
    private double middle;

    private double error;

    /// Sets the bounds for the entry with this key.
    public abstract void estimate(byte[] key);

    final double middle() {
        return middle;
    }

    public final double lower() {
        return middle - error;
    }

    public final double upper() {
        return middle + error;
    }

    final void set(double estimate, double error) {
        middle = estimate;
        this.error = error;
    }

    /// Sets bounds with which the row is fetched, and displaces no other row.
    final void setUnknown() {
        set(0, Double.POSITIVE_INFINITY);
    }
}
