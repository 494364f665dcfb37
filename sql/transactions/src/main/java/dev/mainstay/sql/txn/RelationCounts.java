package dev.mainstay.sql.txn;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// How a transaction has used each table, index and function, also in savepoints that were rolled
/// back. `pg_stat_xact_all_tables` shows it. Thread-safe, because parallel workers count too.
@SuppressWarnings("EnumOrdinal") // an EnumMap would cost every transaction six more objects
public final class RelationCounts {

    private static final int KINDS = Kind.values().length;

    private final Map<Integer, Counters> known = new ConcurrentHashMap<>(2);

    /// The counters: sequential or index SCANS, rows READ by sequential scans, rows FETCHED by
    /// index scans, written rows, and the CALLS of a function with their times.
    public enum Kind {
        SCANS,
        READ,
        FETCHED,
        INSERTED,
        UPDATED,
        DELETED,
        CALLS,
        TOTAL_NANOS,
        SELF_NANOS
    }

    /// The counters of one table or index.
    public static final class Counters {

        private final AtomicLongArray numbers = new AtomicLongArray(KINDS);

        public void add(Kind kind, long more) {
            numbers.addAndGet(kind.ordinal(), more);
        }
    }

    public Counters of(int relation) {
        return known.computeIfAbsent(relation, _ -> new Counters());
    }

    public long count(int relation, Kind kind) {
        var counters = known.get(relation);
        return counters == null ? 0 : counters.numbers.get(kind.ordinal());
    }
}
