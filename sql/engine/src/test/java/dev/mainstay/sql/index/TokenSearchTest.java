package dev.mainstay.sql.index;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.txn.KeyCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What a search finds, and how many entries it reads for that.
class TokenSearchTest implements TokenSearch.Entries {

    private static final int ROWS = 20_000;
    private static final int COMMON = 1;
    private static final int RARE = 2;

    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private int read;

    private static byte[] token(int group, int number) {
        return new byte[] {(byte) group, (byte) number};
    }

    private void add(int group, int number, int row) {
        keys.add(new KeyBuilder().raw(token(group, number)).int4(row).toByteArray());
    }

    private static TokenQuery one(int group, int number) {
        return new TokenQuery.Token(token(group, number));
    }

    private static TokenQuery any(int group) {
        return TokenQuery.prefixed(new byte[] {(byte) group});
    }

    @Override
    public KeyCursor scan(byte[] from, byte[] to) {
        var found = keys.subSet(from, to).iterator();
        return new KeyCursor() {
            private byte[] key = {};

            @Override
            public boolean next() {
                read++;
                if (!found.hasNext()) {
                    return false;
                }
                key = found.next();
                return true;
            }

            @Override
            public byte[] key() {
                return key;
            }

            @Override
            public byte[] value() {
                return key;
            }

            @Override
            public int valueOffset() {
                return 0;
            }

            @Override
            public long revision() {
                return 0;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public int tokenEnd(KeyCursor entry) {
        return 2;
    }

    @Override
    public boolean isTracked() {
        return false;
    }

    private List<Integer> rows(TokenQuery query) {
        var rows = new ArrayList<Integer>();
        try (var found = new TokenSearch(this, 4_000).open(query)) {
            for (var key = found.seek(new byte[0]);
                    key != null;
                    key = found.seek(TokenSearch.after(key))) {
                rows.add(ByteBuffer.wrap(key).getInt());
            }
        }
        return rows;
    }

    @Test
    void aRarePart_sparesReadingACommonOne() {
        IntStream.range(0, ROWS).forEach(row -> add(COMMON, 0, row));
        List.of(7, 9_000, 19_000).forEach(row -> add(RARE, 0, row));
        for (var common : List.of(one(COMMON, 0), any(COMMON))) {
            for (var rare : List.of(one(RARE, 0), any(RARE))) {
                read = 0;
                assertThat(rows(TokenQuery.and(List.of(common, rare))))
                        .containsExactly(7, 9_000, 19_000);
                assertThat(read).isLessThan(100);
            }
        }
    }

    @Test
    void anyThresholdOfAnyNumberOfTokens_findsEachMatchOnceAndInOrder() {
        var random = new Random(1);
        for (int tokens : List.of(2, 5, 64, 100)) {
            keys.clear();
            var counts = new int[200];
            for (int row = 0; row < counts.length; row++) {
                double share = 1.2 * random.nextDouble();
                for (int number = 0; number < tokens; number++) {
                    if (random.nextDouble() < share) {
                        add(COMMON, number, row);
                        counts[row]++;
                    }
                }
            }
            var parts = IntStream.range(0, tokens).mapToObj(number -> one(COMMON, number)).toList();
            for (int needed : List.of(1, 2, tokens / 2, tokens - 1, tokens)) {
                var found = rows(TokenQuery.atLeast(needed, parts));
                var wanted =
                        IntStream.range(0, counts.length)
                                .filter(row -> counts[row] >= needed)
                                .boxed()
                                .toList();
                assertThat(found).isSorted().doesNotHaveDuplicates().containsAll(wanted);
                // Beyond 64 tokens a search may leave some to the recheck.
                assertThat(tokens > 64 || found.equals(wanted)).isTrue();
            }
        }
    }
}
