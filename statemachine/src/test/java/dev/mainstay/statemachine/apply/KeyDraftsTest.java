package dev.mainstay.statemachine.apply;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import org.junit.jupiter.api.Test;

class KeyDraftsTest {

    private static final int MB = 1 << 20;

    private static Key key(int number) {
        return Key.wrap("k%02d".formatted(number).getBytes(UTF_8));
    }

    private static Version version(long revision, int bytes) {
        return new Version(revision, 1, revision, 0, new byte[bytes]);
    }

    /// A refused transaction may read more than fits into memory, and an entry holds many
    /// transactions.
    @Test
    void whatWasOnlyLookedAt_isNotKept_andWhatWasWrittenIs() {
        var store = new MemoryByteStore();
        var batch = store.newBatch();
        for (int i = 0; i < 50; i++) {
            batch.put(
                    ColumnFamily.CURRENT,
                    key(i).bytes(),
                    VersionRecords.record(key(i), version(1, MB)));
        }
        store.write(batch);
        var stored = new StateReader(store);
        var drafts = new KeyDrafts(stored, new VersionCache(stored, false), 1);
        drafts.write(key(0), 2, version(2, 1));

        for (int i = 0; i < 50; i++) {
            assertThat(drafts.get(key(i))).isNotNull();
        }

        assertThat(drafts.size()).isBetween(2, 10);
        assertThat(drafts.changedAt(key(0))).isEqualTo(2);
    }
}
