package dev.mainstay.sql.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BoundedCacheTest {
    private final BoundedCache<String, Integer> cache = new BoundedCache<>(100_000);

    private void offerOnceEach(int keys) {
        IntStream.range(0, keys).forEach(number -> cache.offer("key " + number, number, 1_000));
    }

    @Test
    void keysThatComeOnce_doNotDisplaceTheOthers() {
        cache.offer("first", 1, 1_000);

        offerOnceEach(1_000);

        assertThat(cache.get("first")).isEqualTo(1);
    }

    @Test
    void aFullCache_takesAKeyAtItsSecondOffer() {
        offerOnceEach(100);

        cache.offer("late", 1, 1_000);
        assertThat(cache.get("late")).isNull();

        cache.offer("late", 2, 1_000);
        assertThat(cache.get("late")).isEqualTo(2);
    }
}
