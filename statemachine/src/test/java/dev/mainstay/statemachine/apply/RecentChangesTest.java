package dev.mainstay.statemachine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecentChangesTest {

    private static final int REVISIONS = 60;

    private final Random random = new Random(1);

    private Key key() {
        return Key.wrap(new byte[] {(byte) random.nextInt(120)});
    }

    private KeyRange range() {
        int from = random.nextInt(110);
        var to = Key.wrap(new byte[] {(byte) (from + random.nextInt(8))});
        return new KeyRange(
                Key.wrap(new byte[] {(byte) from}), random.nextInt(20) == 0 ? null : to);
    }

    @Test
    void answers_areTheSame_howeverLittleIsInMemory() {
        var store = new MemoryByteStore();
        try (var batch = store.newBatch()) {
            var writer = new ChangeRows.Writer(0, batch);
            for (int revision = 1; revision <= REVISIONS; revision++) {
                var touched = List.of(new ChangeRows.KeyChange(key(), true, 0));
                writer.add(revision, revision, new ChangeRows.Id(0, revision), touched);
            }
            writer.finish();
            store.write(batch);
        }
        var whole = new RecentChanges(store, Long.MAX_VALUE);
        var small = new RecentChanges(store, 1_000);

        for (int i = 0; i < 3_000; i++) {
            var ranges = Stream.generate(this::range).limit(1 + random.nextInt(12)).toList();
            int readAt = i % REVISIONS;

            assertThat(small.firstChanged(ranges, readAt))
                    .isEqualTo(whole.firstChanged(ranges, readAt));
        }
        assertThat(small.size()).isLessThan(10);
        assertThat(whole.size()).isGreaterThan(30);
    }
}
