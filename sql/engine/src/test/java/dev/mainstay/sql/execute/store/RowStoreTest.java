package dev.mainstay.sql.execute.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.TimeTz;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RowStoreTest {

    private static final @Nullable Object[] ROW = {
        null,
        true,
        (short) -3,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        1.5f,
        Double.NaN,
        "grüße \uD83D\uDE00",
        Bytes.wrap(new byte[] {0, -1}),
        new UUID(1, -2),
        new Interval(1, -2, 3),
        Interval.MINUS_INFINITY,
        new TimeTz(5, -3600)
    };

    @Test
    void rows_comeBackFromAFileAsTheyWere() {
        try (var store = new RowStore(0)) {
            store.add(ROW);
            store.add(ROW);
            var reader = store.read();

            assertThat(reader.next()).containsExactly(ROW);
            assertThat(reader.next()).containsExactly(ROW);
            assertThat(reader.next()).isNull();
            store.add(new Object[] {"x".repeat(100_000)});
            assertThat(reader.next()).containsExactly("x".repeat(100_000));
            assertThat(store.isOnDisk()).isTrue();
        }
    }
}
