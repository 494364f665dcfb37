package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The constraint checks that are deferred to the end of a transaction, and the modes chosen by SET
/// CONSTRAINTS. Not thread-safe.
///
/// Each queued event is a row of a [Log], which may spill: the arguments, followed by the [Check].
/// The log only grows, and the queue is a list of its segments.
public final class DeferredChecks {

    /// The most events whose locks are prefetched in one round trip.
    private static final int BATCH_MAX = Thresholds.of(200, 3);

    private final LockPrefetch prefetch;

    /// One instance of each check, so that events keep no statement alive but the first.
    private final Map<Object, Check> checks = new HashMap<>();

    private @Nullable Log log;
    private State now = new State(null, Map.of(), null);

    /// What runs for each event of one constraint or trigger.
    ///
    /// @param table a table that must not be altered until the check has run; 0 for none
    /// @param locks null if the action's locks cannot be predicted
    public record Check(
            int constraint,
            int table,
            Consumer<@Nullable Object[]> action,
            @Nullable PredictedLocks locks) {}

    /// Adds the row locks that a check will probably take to a list. It takes no lock itself.
    public interface PredictedLocks extends BiConsumer<@Nullable Object[], List<LockRequest>> {}

    /// Rows in the order of their addition.
    public interface Log {

        /// Returns the position of the next row.
        long end();

        void add(@Nullable Object[] row);

        /// Visits the rows between two positions. The action may add rows.
        void forEach(long from, long to, Consumer<@Nullable Object[]> action);

        void close();
    }

    /// Immutable, so that rolling back to a savepoint restores the checks that ran after it: the
    /// rows that satisfied them may be rolled back too.
    record State(@Nullable Segment newest, Map<Integer, Boolean> named, @Nullable Boolean all) {}

    /// Consecutive events of the log.
    ///
    /// @param tables the tables of these events and of all events before them
    record Segment(long from, long to, Set<Integer> tables, @Nullable Segment before) {}

    DeferredChecks(LockPrefetch prefetch) {
        this.prefetch = prefetch;
    }

    /// Queues a check to run just before the commit, or when the constraint becomes immediate.
    /// Rolling back to an earlier savepoint discards it.
    ///
    /// @param identity equal for checks that do the same with the same arguments
    /// @param logs creates the log for the transaction's first event
    public void add(
            Object identity, Check check, @Nullable Object[] arguments, Supplier<Log> logs) {
        log = log == null ? logs.get() : log;
        @Nullable Object[] event = Arrays.copyOf(arguments, arguments.length + 1);
        event[arguments.length] = checks.computeIfAbsent(identity, _ -> check);
        now = new State(append(now.newest, event), now.named, now.all);
    }

    private Segment append(@Nullable Segment last, @Nullable Object[] event) {
        var events = Objects.requireNonNull(log);
        long from = events.end();
        events.add(event);
        var tables = last == null ? Set.<Integer>of() : last.tables;
        if (!tables.contains(check(event).table)) {
            tables = new HashSet<>(tables);
            tables.add(check(event).table);
        }
        return last != null && last.to == from
                ? new Segment(last.from, events.end(), tables, last.before)
                : new Segment(from, events.end(), tables, last);
    }

    private static Check check(@Nullable Object[] event) {
        return (Check) Objects.requireNonNull(event[event.length - 1]);
    }

    public boolean isEmpty() {
        return now.newest == null;
    }

    public boolean isPendingFor(int table) {
        return now.newest != null && now.newest.tables.contains(table);
    }

    State mark() {
        return now;
    }

    void rollbackTo(State mark) {
        now = mark;
    }

    /// Whether a constraint is deferred now; `byDefault` if SET CONSTRAINTS has not covered it.
    public boolean isDeferred(int constraint, boolean byDefault) {
        var all = now.all;
        return now.named.getOrDefault(constraint, all == null ? byDefault : all);
    }

    /// Executes SET CONSTRAINTS; null means ALL. Checks that become immediate run at once, in
    /// order, and may queue further checks.
    public void set(@Nullable Collection<Integer> constraints, boolean isDeferred) {
        if (constraints == null) {
            now = new State(now.newest, Map.of(), isDeferred);
        } else {
            var named = new HashMap<>(now.named);
            constraints.forEach(constraint -> named.put(constraint, isDeferred));
            now = new State(now.newest, named, now.all);
        }
        if (!isDeferred) {
            run(constraints);
        }
    }

    /// Runs the queued checks. A failure may drop the others from the queue, because the
    /// transaction can only continue from a savepoint, which restores them.
    private void run(@Nullable Collection<Integer> constraints) {
        var rounds = new ArrayDeque<Segment>();
        while (now.newest != null) {
            rounds.add(now.newest);
            now = new State(null, now.named, now.all);
            runRound(rounds.getLast(), constraints);
        }
        if (constraints != null) {
            Consumer<@Nullable Object[]> keep =
                    event -> {
                        if (!constraints.contains(check(event).constraint)) {
                            now = new State(append(now.newest, event), now.named, now.all);
                        }
                    };
            rounds.forEach(round -> forEach(round, keep));
        }
    }

    /// Runs events in their order. If another node grants the locks, consecutive events with
    /// predictable locks run in batches.
    private void runRound(Segment round, @Nullable Collection<Integer> constraints) {
        var batch = new ArrayList<@Nullable Object[]>();
        boolean isRemote = prefetch.isUseful();
        forEach(
                round,
                event -> {
                    var check = check(event);
                    if (constraints != null && !constraints.contains(check.constraint)) {
                        return;
                    }
                    batch.add(event);
                    if (!isRemote || check.locks == null || batch.size() == BATCH_MAX) {
                        runBatch(batch);
                    }
                });
        runBatch(batch);
    }

    /// Runs the events, and empties the list.
    private void runBatch(List<@Nullable Object[]> events) {
        if (events.size() > 1 && prefetch.wantsReadAhead()) {
            var requests = new ArrayList<LockRequest>();
            for (var event : events) {
                var locks = check(event).locks;
                if (locks != null) {
                    locks.accept(arguments(event), requests);
                }
            }
            var distinct = requests.stream().distinct().toList();
            if (distinct.size() > 1) {
                var _ = prefetch.fetch(distinct, 0);
            }
        }
        events.forEach(event -> check(event).action.accept(arguments(event)));
        events.clear();
    }

    private static @Nullable Object[] arguments(@Nullable Object[] event) {
        return Arrays.copyOf(event, event.length - 1);
    }

    /// Visits the events of a segment and of those before it, oldest first.
    private void forEach(Segment newest, Consumer<@Nullable Object[]> action) {
        var segments = new ArrayDeque<Segment>();
        for (var segment = newest; segment != null; segment = segment.before) {
            segments.push(segment);
        }
        for (var segment : segments) {
            Objects.requireNonNull(log)
                    .forEach(
                            segment.from,
                            segment.to,
                            event -> {
                                Interrupts.check();
                                action.accept(event);
                            });
        }
    }

    void close() {
        if (log != null) {
            log.close();
        }
    }
}
