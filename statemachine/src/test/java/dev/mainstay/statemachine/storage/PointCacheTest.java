package dev.mainstay.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PointCacheTest {

    private static final byte[] KEY = {1};
    private static final byte[] OLD = {10};
    private static final byte[] NEW = {11};

    private final PointCache cache = new PointCache();

    private static byte[] unused(byte[] key) {
        throw new AssertionError("the store was read for " + key[0]);
    }

    private byte @Nullable [] get(
            byte[] key, long seen, Function<byte[], byte @Nullable []> store) {
        return Objects.requireNonNull(
                        cache.get(key, seen, _ -> new ByteReader.Peeked(store.apply(key))))
                .value();
    }

    @Test
    void aCachedKey_getsItsNewValue_whichOlderSnapshotsDoNotSee() {
        get(KEY, 0, _ -> OLD);
        assertThat(get(KEY, 0, PointCacheTest::unused)).isEqualTo(OLD);

        cache.write(KEY, ByteBuffer.wrap(NEW));
        assertThat(get(KEY, cache.batches(), _ -> OLD))
                .as("before the batch is visible")
                .isEqualTo(OLD);
        cache.endBatch();

        assertThat(get(KEY, 0, _ -> OLD)).isEqualTo(OLD);
        assertThat(get(KEY, cache.batches(), PointCacheTest::unused)).isEqualTo(NEW);
    }

    @Test
    void aReadThatAWriteOvertakes_isNotCached() {
        get(
                KEY,
                0,
                _ -> {
                    cache.write(KEY, ByteBuffer.wrap(NEW));
                    cache.endBatch();
                    return OLD;
                });

        assertThat(get(KEY, cache.batches(), _ -> NEW)).isEqualTo(NEW);
    }

    @Test
    void aWriteOfARange_removesAbsentKeysToo() {
        get(KEY, 0, _ -> null);
        assertThat(get(KEY, 0, PointCacheTest::unused)).isNull();

        cache.clear();
        cache.endBatch();

        assertThat(get(KEY, cache.batches(), _ -> NEW)).isEqualTo(NEW);
    }
}
