package dev.mainstay.sql.session.load;

import java.util.Locale;

/// What a sample of load holds. The files store the figures in this order. These fill a slot of
/// [SampleRing], so a further figure needs files with new names.
enum LoadFigure {
    TRANSACTIONS_PER_SECOND,
    ERRORS_PER_SECOND,
    COMMIT_MS,
    DISK_FREE_BYTES,
    STATEMENT_P50_MS,
    STATEMENT_P99_MS,
    COMMIT_P50_MS,
    COMMIT_P99_MS,
    CPU_CORES,
    MEMORY_BYTES,
    HEAP_BYTES,
    KEY_REQUESTS_PER_SECOND,
    LEASE_REQUESTS_PER_SECOND,
    WATCH_EVENTS_PER_SECOND;

    /// The name in the views, and in the messages between members.
    final String column = name().toLowerCase(Locale.ROOT);

    /// Returns a value in the type of the column.
    Object boxed(double value) {
        return column.endsWith("_bytes") ? (Object) (long) value : (Object) value;
    }
}
