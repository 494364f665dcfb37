package dev.mainstay.statemachine.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {

    private final MemoryByteStore store = new MemoryByteStore();

    /// Entries of three revisions each; the LSN of a revision is ten times as high.
    private void write(int from, int to) {
        for (int first = from; first <= to; first += 3) {
            var batch = store.newBatch();
            var writer = new ChangeRows.Writer(first, batch);
            for (int revision = first; revision < first + 3; revision++) {
                var touched = new KeyChange(Key.copyOf((byte) revision), true, 0);
                writer.add(
                        revision, revision * 10L, new ChangeRows.Id(0, revision), List.of(touched));
            }
            writer.finish();
            store.write(batch);
        }
    }

    private static History history(MemoryByteStore store, long newest, long floor) {
        var position = new Position(1, 1, newest, newest * 10 + 5, 1);
        var metadata = StateMetadata.EMPTY.withPosition(position);
        var floors = new StateMetadata.Floors(floor, floor, floor);
        return new History(
                store,
                new StateMetadata(
                        metadata.position(),
                        floors,
                        metadata.sums(),
                        metadata.cursors(),
                        metadata.incarnation(),
                        metadata.recentBound()));
    }

    private static List<Long> revisions(History history, long after) {
        var found = new ArrayList<Long>();
        try (var walk = history.after(after)) {
            for (var next = walk.nextPart(); next != null; next = walk.nextPart()) {
                found.add(next.revision());
            }
        }
        return found;
    }

    @Test
    void whatIsBehindAPosition_isFound_whereverEntriesBegin() {
        write(2, 28);
        var history = history(store, 28, 0);

        for (long lsn = 0; lsn <= 290; lsn++) {
            long next = Math.max(2, lsn / 10 + 1);
            var expected = new ArrayList<Long>();
            for (long revision = next; revision <= 28; revision++) {
                expected.add(revision);
            }
            assertThat(revisions(history, lsn)).as("after %d", lsn).isEqualTo(expected);
        }
        assertThat(history.begin()).isZero();
    }

    @Test
    void history_beginsBehindTheFloor() {
        write(11, 28);

        assertThat(history(store, 28, 12).begin()).isEqualTo(120);
    }

    @Test
    void anEmptyStore_hasNothingBehindIt() {
        var history = history(store, 1, 0);

        assertThat(history.begin()).isZero();
        assertThat(revisions(history, 0)).isEmpty();
    }
}
