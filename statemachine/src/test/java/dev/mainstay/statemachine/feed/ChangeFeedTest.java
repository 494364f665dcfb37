package dev.mainstay.statemachine.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the feed keeps in memory.
class ChangeFeedTest {

    private static final int VALUE_BYTES = 1 << 10;
    private static final int MANY = 4000;
    private static final long FEW_BYTES = 1 << 20;

    private final ChangeFeed feed = new ChangeFeed(16 << 20);

    @BeforeEach
    void attach() {
        ChangeSource disk =
                (from, _, _) -> {
                    throw new AssertionError("reads revision " + from + " from disk");
                };
        feed.attach(disk, 1, 0);
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            long next = feed.newest() + 1;
            var version = new Version(next, next, 1, 0, new byte[VALUE_BYTES]);
            var change = new Change(Key.copyOf((byte) 1), version, null);
            feed.publish(List.of(new RevisionChanges(next, List.of(change))), 0);
        }
    }

    @Test
    void whatNobodyReads_isNotKept() {
        publish(MANY);

        assertThat(feed.memoryBytes()).isBetween(1L, FEW_BYTES);
    }

    @Test
    void whatACursorHasNotRead_isKept() throws CompactedException {
        try (var cursor = feed.open(2)) {
            publish(MANY);

            assertThat(cursor.next(Long.MAX_VALUE)).hasSize(MANY);
            publish(1);
            assertThat(feed.memoryBytes()).isLessThan(FEW_BYTES);
        }
    }

    @Test
    void aClosedCursor_keepsNothing() {
        feed.open(2).close();
        publish(MANY);

        assertThat(feed.memoryBytes()).isLessThan(FEW_BYTES);
    }
}
