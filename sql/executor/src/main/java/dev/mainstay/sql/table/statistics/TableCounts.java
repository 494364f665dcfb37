package dev.mainstay.sql.table.statistics;

import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.txn.RelationCounts;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Totals this node's scans and writes of each table and index, in memory. Thread-safe.
public final class TableCounts implements TableActivity {

    private static final long EPOCH_MILLIS = 946_684_800_000L;

    /// Below this number of counted objects, those that were dropped are not worth looking for.
    static final int SWEEP_MIN = 10_000;

    /// Fewer inserts outdate no plan.
    private static final long GROWTH_MIN = 500;

    private final Map<Integer, Totals> known = new ConcurrentHashMap<>();

    /// The sums of the counters that were reset or forgotten.
    private final Totals retired = new Totals();

    /// The size of `known` at which [#forgetDropped] acts next. Guarded by `this`.
    private int sweepAt = SWEEP_MIN;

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

        /// See [TableActivity#lastScan]; 0 for never. Volatile: any session writes it.
        private volatile long scanMicros;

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
    public static final class Counts {

        private final Totals ofNode;
        private final RelationCounts.Counters ofTransaction;

        private Counts(Totals ofNode, RelationCounts.Counters ofTransaction) {
            this.ofNode = ofNode;
            this.ofTransaction = ofTransaction;
        }

        /// Counts the start of a scan by a statement that began at `micros`.
        public void addScan(long micros) {
            add(Kind.SCANS);
            if (ofNode.scanMicros < micros) {
                ofNode.scanMicros = micros;
            }
        }

        public void add(Kind kind) {
            add(kind, 1);
        }

        public void add(Kind kind, long more) {
            if (more != 0) {
                ofNode.number(kind).add(more);
                ofTransaction.add(kind, more);
            }
        }
    }

    public Counts of(int relation, RelationCounts transaction) {
        return new Counts(of(relation), transaction.of(relation));
    }

    private Totals of(int relation) {
        var counts = known.get(relation);
        return counts != null ? counts : known.computeIfAbsent(relation, _ -> new Totals());
    }

    /// Frees the counters of dropped objects, once there may be many. An object whose creation is
    /// not committed yet loses its first counts.
    public synchronized void forgetDropped(Supplier<IntPredicate> existence) {
        if (known.size() >= sweepAt) {
            var exists = existence.get();
            known.keySet().stream().filter(oid -> !exists.test(oid)).forEach(this::reset);
            sweepAt = Math.max(SWEEP_MIN, 2 * known.size());
        }
    }

    @Override
    public void countScan(
            int relation, RelationCounts transaction, Kind kind, long rows, long micros) {
        var counts = of(relation, transaction);
        counts.addScan(micros);
        counts.add(kind, rows);
    }

    @Override
    public @Nullable Long lastScan(int relation) {
        var counts = known.get(relation);
        return counts == null || counts.scanMicros == 0 ? null : (Long) counts.scanMicros;
    }

    @Override
    public long count(int relation, Kind kind) {
        var counts = known.get(relation);
        return counts == null ? 0 : counts.number(kind).sum();
    }

    @Override
    public synchronized long total(Kind kind) {
        long sum = retired.number(kind).sum();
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
    public synchronized void reset(int relation) {
        var counts = known.remove(relation);
        if (counts != null) {
            counts.numbers.forEach((kind, number) -> retired.number(kind).add(number.sum()));
        }
    }

    @Override
    public void resetAll() {
        known.keySet().forEach(this::reset);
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
