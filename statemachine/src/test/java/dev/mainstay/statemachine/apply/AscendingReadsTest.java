package dev.mainstay.statemachine.apply;

import static dev.mainstay.statemachine.storage.ColumnFamily.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AscendingReadsTest {

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void everyRead_findsWhatTheStoreHas_whereverItsKeyLies() {
        var random = new Random(1);
        try (var store = new MemoryByteStore()) {
            var reads = new AscendingReads(store);
            for (int round = 0; round < 50; round++) {
                try (var batch = store.newBatch()) {
                    for (int i = 0; i < 30; i++) {
                        batch.put(CURRENT, key(random.nextInt(1_000)), key(random.nextInt()));
                    }
                    store.write(batch);
                }
                var _ =
                        reads.during(() -> {
                            for (int at = 0; at < 1_100; at += distance(random, at)) {
                                assertThat(reads.get(CURRENT, key(at)))
                                        .isEqualTo(store.get(CURRENT, key(at)));
                            }
                            return true;
                        });
            }
        }
    }

    /// Mostly a short step or none, and sometimes a jump in either direction.
    private static int distance(Random random, int at) {
        return random.nextInt(100) == 0
                ? Math.max(-at, random.nextInt(-20, 40))
                : random.nextInt(3);
    }
}
