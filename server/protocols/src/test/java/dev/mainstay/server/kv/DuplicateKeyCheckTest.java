package dev.mainstay.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class DuplicateKeyCheckTest {

    private static final int KEYS = 12;

    private static Key key(int number) {
        return Keyspace.kv(new byte[] {(byte) (number >> 16), (byte) (number >> 8), (byte) number});
    }

    private static KvOp put(int key) {
        return new KvOp.Put(key(key), new byte[0], 0, false, false, false);
    }

    private static KvOp delete(int from, int to) {
        return new KvOp.Delete(new KeyRange(key(from), to > KEYS ? null : key(to)), false);
    }

    private static boolean isRefused(List<KvOp> steps) {
        try {
            DuplicateKeyCheck.refuse(steps);
            return false;
        } catch (Rejection e) {
            return true;
        }
    }

    /// Compares the check with a naive one that counts the puts and deletes of each key.
    @Test
    void listsOfSteps_areRefused_whenTheyPutAKeyThatTheyAlsoWriteOtherwise() {
        var random = new SplittableRandom(1);
        int refused = 0;
        for (int round = 0; round < 20_000; round++) {
            var puts = new int[KEYS + 1];
            var deletes = new int[KEYS + 1];
            var steps = new ArrayList<KvOp>();
            for (int i = random.nextInt(2, 7); i > 0; i--) {
                int from = random.nextInt(KEYS);
                if (random.nextBoolean()) {
                    steps.add(put(from));
                    puts[from]++;
                } else {
                    int to = random.nextInt(KEYS + 2);
                    steps.add(delete(from, to));
                    for (int key = from; key < Math.min(to, KEYS); key++) {
                        deletes[key]++;
                    }
                }
            }
            boolean isExpected = false;
            for (int key = 0; key < KEYS; key++) {
                isExpected |= puts[key] > 1 || (puts[key] == 1 && deletes[key] > 0);
            }
            assertThat(isRefused(steps)).as("%s", steps).isEqualTo(isExpected);
            refused += isExpected ? 1 : 0;
        }
        assertThat(refused).isBetween(5_000, 19_000);
    }

    /// A request of the maximum size. Comparing each pair would block the event loop for minutes.
    @Test
    @Timeout(30)
    void manyPutsAndManyDeletes_areCompared() {
        var steps = new ArrayList<KvOp>();
        for (int i = 0; i < 100_000; i++) {
            steps.add(put(2 * i));
        }
        for (int i = 0; i < 100_000; i++) {
            steps.add(new KvOp.Delete(KeyRange.only(key(2 * i + 1)), false));
        }
        assertThat(isRefused(steps)).isFalse();

        steps.add(put(7));
        assertThat(isRefused(steps)).isTrue();
    }
}
