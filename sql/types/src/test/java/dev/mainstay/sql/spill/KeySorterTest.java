package dev.mainstay.sql.spill;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeySorterTest {

    /// Keys share long prefixes, are prefixes of each other and repeat. Some entries exceed a
    /// block.
    @ParameterizedTest
    @CsvSource({"0, 1000", "1, 1000", "3000, 100000000", "3000, 5000"})
    void entries_comeOutInKeyOrder_withTheirValues(int count, long memory) {
        var random = new Random(count + memory);
        var hex = HexFormat.of();
        var expected = new ArrayList<String>();
        var found = new ArrayList<String>();
        try (var sorter = new KeySorter(memory)) {
            for (int i = 0; i < count; i++) {
                var key = new byte[3 + random.nextInt(14)];
                for (int at = 3; at < key.length; at++) {
                    key[at] = (byte) (random.nextInt(6) == 0 ? -1 : 0);
                }
                int length = key.length == 16 && key[9] != 0 ? 70_000 : key.length;
                sorter.add(key, new byte[length]);
                expected.add(hex.formatHex(key) + " " + length);
            }
            sorter.forEach((key, value) -> found.add(hex.formatHex(key) + " " + value.length));
        }

        assertThat(found).isEqualTo(expected.stream().sorted().toList());
    }

    @Test
    void severalSorters_mergeIntoOneOrder_fromMemoryAndFromFiles() {
        var found = new ArrayList<Integer>();
        try (var small = new KeySorter(500);
                var large = new KeySorter(1 << 20);
                var empty = new KeySorter(500)) {
            for (int i = 0; i < 3000; i++) {
                int number = i * 7 % 3000;
                (number < 256 ? large : small).add(key(number), new byte[0]);
            }
            KeySorter.merge(
                    List.of(empty, large, small),
                    (key, _) -> found.add(ByteBuffer.wrap(key).getInt()));

            assertThat(small.runs()).isBetween(2, 6);
        }

        assertThat(found).isEqualTo(IntStream.range(0, 3000).boxed().toList());
    }

    @Test
    void ascendingKeys_makeOneRun() {
        try (var sorter = new KeySorter(5_000)) {
            IntStream.range(0, 600).forEach(i -> sorter.add(key(i), new byte[0]));
            sorter.sort();

            assertThat(sorter.runs()).isOne();
        }
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }
}
