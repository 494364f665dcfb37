package dev.mainstay.sql.table;

import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Totals this node's scans and writes of each table and index, in memory. Thread-safe.
final class TableCounts implements TableActivity {

    private static final long EPOCH_MILLIS = 946_684_800_000L;
    private static final int COUNT_MAX = 100_000;

    /// Fewer inserts outdate no plan.
    private static final long GROWTH_MIN = 500;

    private final Map<Integer, Totals> known = new ConcurrentHashMap<>();

    /// How often an event has happened to a relation, when it happened last, and the counts at that
    /// time.
    private record Mark(long times, long millis, Map<Kind, Long> counts) {}

    /// The node's counters of one table or index.
    private static final class Totals {

        private final Map<Kind, LongAdder> numbers = new EnumMap<>(Kind.class);
        private final Map<Event, Mark> marks = new ConcurrentHashMap<>();

        /// The number of inserts beyond which some plan is outdated.
        private final AtomicLong plannedInserts = new AtomicLong(Long.MAX_VALUE);

        /// When `plannedInserts` was last exceeded, or null. Volatile: any session writes it.
        private volatile @Nullable Long grownNanos;

        private Totals() {
            for (var kind : Kind.values()) {
                numbers.put(kind, new LongAdder());
            }
        }

        private LongAdder number(Kind kind) {
            return Objects.requireNonNull(numbers.get(kind));
        }
    }

    /// Counts the use of one table or index, for the node and for one transaction.
    static final class Counts {

        private final Totals ofNode;
        private final RelationCounts.Counters ofTransaction;

        private Counts(Totals ofNode, RelationCounts.Counters ofTransaction) {
            this.ofNode = ofNode;
            this.ofTransaction = ofTransaction;
        }

        void add(Kind kind) {
            add(kind, 1);
        }

        void add(Kind kind, long more) {
            if (more != 0) {
                ofNode.number(kind).add(more);
                ofTransaction.add(kind, more);
            }
        }
    }

    Counts of(int relation, RelationCounts transaction) {
        return new Counts(of(relation), transaction.of(relation));
    }

    private Totals of(int relation) {
        var counts = known.get(relation);
        if (counts != null) {
            return counts;
        }
        if (known.size() >= COUNT_MAX) {
            known.clear();
        }
        return known.computeIfAbsent(relation, _ -> new Totals());
    }

    @Override
    public long count(int relation, Kind kind) {
        var counts = known.get(relation);
        return counts == null ? 0 : counts.number(kind).sum();
    }

    @Override
    public long total(Kind kind) {
        long sum = 0;
        for (var counts : known.values()) {
            sum += counts.number(kind).sum();
        }
        return sum;
    }

    @Override
    public void count(int relation, Kind kind, long more) {
        of(relation).number(kind).add(more);
    }

    @Override
    public void notePlanned(int relation, double rows) {
        var counts = of(relation);
        noteGrowth(counts);
        long inserts = counts.number(Kind.INSERTED).sum() + Math.max(GROWTH_MIN, (long) (2 * rows));
        counts.plannedInserts.accumulateAndGet(inserts, Math::min);
    }

    @Override
    public boolean hasGrownSince(int relation, long nanos) {
        var counts = known.get(relation);
        if (counts == null) {
            return false;
        }
        noteGrowth(counts);
        var grown = counts.grownNanos;
        return grown != null && grown - nanos > 0;
    }

    private static void noteGrowth(Totals counts) {
        if (counts.number(Kind.INSERTED).sum() > counts.plannedInserts.get()) {
            counts.grownNanos = System.nanoTime();
            counts.plannedInserts.set(Long.MAX_VALUE);
        }
    }

    @Override
    public void note(int relation, Event event) {
        var counts = of(relation);
        var now = new EnumMap<Kind, Long>(Kind.class);
        counts.numbers.forEach((kind, number) -> now.put(kind, number.sum()));
        counts.marks.compute(
                event,
                (_, last) ->
                        new Mark(
                                last == null ? 1 : last.times + 1,
                                System.currentTimeMillis(),
                                now));
    }

    @Override
    public void reset(int relation) {
        known.remove(relation);
    }

    private @Nullable Mark mark(int relation, Event event) {
        var counts = known.get(relation);
        return counts == null ? null : counts.marks.get(event);
    }

    @Override
    public long times(int relation, Event event) {
        var mark = mark(relation, event);
        return mark == null ? 0 : mark.times;
    }

    @Override
    public @Nullable Long last(int relation, Event event) {
        var mark = mark(relation, event);
        return mark == null ? null : (Long) ((mark.millis - EPOCH_MILLIS) * 1_000);
    }

    @Override
    public long countSince(int relation, Kind kind, Event event) {
        var mark = mark(relation, event);
        return count(relation, kind) - (mark == null ? 0 : mark.counts.getOrDefault(kind, 0L));
    }
}
