package dev.mainstay.server.archive;

import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.Position;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The states that one cluster has had, with those that it inherited, oldest first. A state's
/// *step* is its place in this list, and is the same in every history that shares the state.
final class ModelHistory {

    static final int ROWS = 12;

    /// @param realMicros when the state came about, whatever its cluster's clock said
    /// @param rows as the test has computed them from its own writes
    /// @param digest null within a log entry, where the live cluster has none
    /// @param timeline the timeline that the state's cluster wrote; empty if it had begun none yet
    record State(
            long index,
            long lsn,
            long realMicros,
            Map<Integer, Long> rows,
            @Nullable Long digest,
            String timeline) {

        boolean matches(Copy copy) {
            return index == copy.at.index()
                    && lsn == copy.at.lsn()
                    && rows.equals(copy.rows)
                    && (digest == null || digest == copy.digest);
        }
    }

    /// What a restore or a standby has arrived at.
    record Copy(Position at, Map<Integer, Long> rows, long digest) {

        static Copy of(Store store) {
            var rows = new HashMap<Integer, Long>();
            for (int row = 0; row < ROWS; row++) {
                var record = store.record(ScriptedCluster.row(row).bytes());
                if (record != null) {
                    rows.put(row, ByteBuffer.wrap(record).getLong(Long.BYTES));
                }
            }
            return new Copy(store.position(), rows, store.digest().state());
        }
    }

    private final List<State> states = new ArrayList<>();

    /// Returns a new history that has this one's states up to `step`.
    ModelHistory upTo(int step) {
        var prefix = new ModelHistory();
        prefix.states.addAll(states.subList(0, step + 1));
        return prefix;
    }

    void add(State state) {
        states.add(state);
    }

    State get(int step) {
        return states.get(step);
    }

    int lastStep() {
        return states.size() - 1;
    }

    State last() {
        return states.getLast();
    }

    /// Returns the last step at which a measure was at most `value`; -1 if there is none.
    int stepAt(ToLongFunction<State> measure, long value) {
        int step = lastStep();
        while (step >= 0 && measure.applyAsLong(get(step)) > value) {
            step--;
        }
        return step;
    }

    /// Returns the step of a copy's state; -1 if this history never had that state.
    int stepOf(Copy copy) {
        int step = lastStep();
        while (step >= 0 && !get(step).matches(copy)) {
            step--;
        }
        return step;
    }

    boolean shares(ModelHistory other, int step) {
        return step <= Math.min(lastStep(), other.lastStep()) && get(step).equals(other.get(step));
    }
}
