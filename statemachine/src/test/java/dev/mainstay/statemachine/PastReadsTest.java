package dev.mainstay.statemachine;

import static dev.mainstay.statemachine.TestGroup.key;
import static dev.mainstay.statemachine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What it takes to find a version of the past.
class PastReadsTest {

    private static final int VERSIONS = 20_000;

    /// Versions form a chain from the newest to the oldest; a read must not walk all of it.
    @Test
    void anOldVersionOfAKeyThatIsAlwaysWritten_isFoundInFewSteps() {
        var bytes = new MemoryByteStore();
        try (var group = new TestGroup(bytes)) {
            for (int i = 0; i < VERSIONS; i++) {
                group.kv(put("a", "" + i));
            }
            int most = 0;
            for (int i = 0; i < VERSIONS; i += 97) {
                var counted = new Counted(bytes);
                // Revision 1 is the empty state.
                long revision = 2L + i;
                assertThat(new StateReader(counted).get(key("a"), revision))
                        .extracting(Version::modRevision)
                        .isEqualTo(revision);
                most = Math.max(most, counted.reads);
            }
            assertThat(most).isBetween(3, 60);
        }
    }

    @Test
    void aScan_paysNeitherForKeysThatItDoesNotReach_norForEachVersionOfAKey() {
        var bytes = new MemoryByteStore();
        try (var group = new TestGroup(bytes)) {
            group.kv(put("a", "first"));
            group.kv(put("z", "last"));
            for (int i = 0; i < 4_000; i++) {
                group.kv(put("hot", "" + i), put("k" + i % 500, "" + i));
            }
            var all = new KeyRange(key("a"), key("zz"));
            var hot = new KeyRange(key("a"), key("k0").successor());
            for (boolean descending : new boolean[] {false, true}) {
                var counted = new Counted(bytes);
                new StateReader(counted).scan(all, 4_003, descending, (_, _) -> false);
                assertThat(counted.steps).isLessThan(10);

                var found = new ArrayList<Long>();
                new StateReader(counted)
                        .scan(
                                hot,
                                2_004,
                                descending,
                                (_, version) -> found.add(version.modRevision()));
                assertThat(found).containsExactlyInAnyOrder(2L, 2_004L, 2_004L);
                assertThat(counted.steps).isLessThan(100);
            }
        }
    }

    private static final class Counted implements ByteReader {

        private final ByteStore inner;
        private int reads;
        private int steps;

        private Counted(ByteStore inner) {
            this.inner = inner;
        }

        @Override
        public byte @Nullable [] get(ColumnFamily family, byte[] key) {
            reads++;
            return inner.get(family, key);
        }

        @Override
        public ByteCursor scan(
                ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
            reads++;
            var cursor = inner.scan(family, from, to, descending);
            return new ByteCursor() {
                @Override
                public boolean next() {
                    steps++;
                    return cursor.next();
                }

                @Override
                public byte[] key() {
                    return cursor.key();
                }

                @Override
                public byte[] value() {
                    return cursor.value();
                }

                @Override
                public void close() {
                    cursor.close();
                }
            };
        }
    }
}
