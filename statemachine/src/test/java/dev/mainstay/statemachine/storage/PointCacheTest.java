package dev.mainstay.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class PointCacheTest {

    private static final byte[] KEY = {1};
    private static final byte[] OLD = {10};
    private static final byte[] NEW = {11};
    private static final PointCache.Source UNUSED =
            _ -> {
                throw new AssertionError("the store was read");
            };

    private final PointCache cache = new PointCache();

    @Test
    void aCachedKey_getsItsNewValue_whichOlderSnapshotsDoNotSee() {
        cache.get(KEY, 0, _ -> OLD);
        assertThat(cache.get(KEY, 0, UNUSED)).isEqualTo(OLD);

        cache.write(KEY, ByteBuffer.wrap(NEW));
        assertThat(cache.get(KEY, cache.batches(), _ -> OLD))
                .as("before the batch is visible")
                .isEqualTo(OLD);
        cache.endBatch();

        assertThat(cache.get(KEY, 0, _ -> OLD)).isEqualTo(OLD);
        assertThat(cache.get(KEY, cache.batches(), UNUSED)).isEqualTo(NEW);
    }

    @Test
    void aReadThatAWriteOvertakes_isNotCached() {
        cache.get(
                KEY,
                0,
                _ -> {
                    cache.write(KEY, ByteBuffer.wrap(NEW));
                    cache.endBatch();
                    return OLD;
                });

        assertThat(cache.get(KEY, cache.batches(), _ -> NEW)).isEqualTo(NEW);
    }

    @Test
    void aWriteOfARange_removesAbsentKeysToo() {
        cache.get(KEY, 0, _ -> null);
        assertThat(cache.get(KEY, 0, UNUSED)).isNull();

        cache.clear();
        cache.endBatch();

        assertThat(cache.get(KEY, cache.batches(), _ -> NEW)).isEqualTo(NEW);
    }
}
