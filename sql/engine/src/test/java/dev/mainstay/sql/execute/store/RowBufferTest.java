package dev.mainstay.sql.execute.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RowBufferTest {

    private static Object[] row(int number) {
        // Every hundredth is as long as a thousand others.
        return new Object[] {number, "x".repeat(number % 100 == 0 ? 50_000 : 50)};
    }

    @Test
    void rowsOfAnyLength_areFoundByTheirNumber_onTheHeapOrInTheFile() {
        try (var buffer = new RowBuffer(200_000)) {
            for (int i = 0; i < 5_000; i++) {
                buffer.add(row(i));
            }
            for (int i = 0; i < 5_000; i += 7) {
                assertThat(buffer.row(i)).isEqualTo(row(i));
            }
            buffer.discardBefore(3_000);
            for (int i = 4_999; i >= 3_000; i -= 13) {
                assertThat(buffer.row(i)).isEqualTo(row(i));
            }
            buffer.add(row(5_000));
            assertThat(buffer.row(5_000)).isEqualTo(row(5_000));
            assertThat(buffer.size()).isEqualTo(5_001);
        }
    }
}
