package dev.mainstay.sql.index;

/// Rows that may be near a query vector, about in the order of the lower bounds of their distances.
/// Belongs to one thread.
public interface NearestCandidates extends AutoCloseable {

    boolean hasNext();

    /// Returns the lower bound of the row that [#hasNext] has found.
    double lower();

    /// Moves past the row that [#hasNext] has found, and returns its key without the storage
    /// number.
    byte[] next();

    /// Takes note of the distance that the last row has in the snapshot.
    default void noteDistance(double distance) {}

    /// Returns how many distances have been estimated since the last call.
    long takeCompared();

    @Override
    default void close() {}
}
