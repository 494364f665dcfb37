package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.spill.TempDirectory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares transactions whose writes and reads spill with a model of plain maps.
class SpilledTransactionTest {

    private final MemoryReplica replica = new MemoryReplica();
    private TransactionManager transactions = replica.newTransactionManager(1_000);

    private Transaction begin(Isolation isolation) {
        var transaction = transactions.begin(isolation, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] key(int number) {
        return bytes("tabcd%05d".formatted(number));
    }

    private static String text(byte[] bytes, int from) {
        return new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8);
    }

    private static @Nullable String text(@Nullable StoredValue row) {
        return row == null ? null : text(row.value(), row.offset());
    }

    private static List<Map.Entry<String, String>> read(KeyCursor rows, int atMost) {
        var found = new ArrayList<Map.Entry<String, String>>();
        while (found.size() < atMost && rows.next()) {
            found.add(Map.entry(text(rows.key(), 0), text(rows.value(), rows.valueOffset())));
        }
        return found;
    }

    private List<Map.Entry<String, String>> committed() {
        var reader = begin(Isolation.READ_COMMITTED);
        try (var rows = reader.scan(bytes("t"), bytes("u"), false)) {
            return read(rows, Integer.MAX_VALUE);
        } finally {
            transactions.rollback(reader);
        }
    }

    private void commit(byte[] key, String value) {
        var writer = begin(Isolation.READ_COMMITTED);
        writer.put(key, bytes(value));
        transactions.commit(writer);
    }

    /// One transaction and its model.
    private final class Run {

        private final Random random;
        private int keys;
        private final Transaction transaction = begin(Isolation.READ_COMMITTED);
        private final List<Savepoint> savepoints = new ArrayList<>();
        private final List<OpenCursor> cursors = new ArrayList<>();
        private TreeMap<String, String> newest = new TreeMap<>();
        private TreeMap<String, String> visible;

        private record Savepoint(int mark, TreeMap<String, String> rows, int cursors) {}

        private record OpenCursor(KeyCursor rows, List<Map.Entry<String, String>> rest) {}

        private Run(Random random, int keys) {
            this.random = random;
            this.keys = keys;
            committed().forEach(row -> newest.put(row.getKey(), row.getValue()));
            visible = new TreeMap<>(newest);
        }

        /// Some keys are long, so that a run's index has several levels.
        private String anyKey() {
            int number = random.nextInt(keys);
            return text(key(number), 0) + "-".repeat(number % 5 == 0 ? 900 : 0);
        }

        private void step() {
            var key = anyKey();
            int choice = random.nextInt(1_000);
            if (choice < 550) {
                var value = random.nextInt() + "x".repeat(choice < 20 ? 1_000 + choice * 2 : 0);
                transaction.put(bytes(key), bytes(value));
                newest.put(key, value);
            } else if (choice < 700) {
                transaction.delete(bytes(key));
                newest.remove(key);
            } else if (choice < 900) {
                assertThat(text(transaction.get(bytes(key)))).isEqualTo(visible.get(key));
                assertThat(text(transaction.getNewest(bytes(key)))).isEqualTo(newest.get(key));
            } else if (choice < 960) {
                advanceCursor();
            } else if (choice < 975) {
                openCursor(key, anyKey(), random.nextBoolean());
            } else if (choice < 990) {
                nextCommand();
            } else {
                changeSavepoints(choice);
            }
        }

        private void nextCommand() {
            transaction.nextCommand();
            visible = new TreeMap<>(newest);
        }

        private void openCursor(String from, String to, boolean isDescending) {
            if (from.compareTo(to) < 0) {
                var range = new TreeMap<>(visible.subMap(from, to));
                var rows = new ArrayList<>((isDescending ? range.reversed() : range).entrySet());
                var cursor = transaction.scan(bytes(from), bytes(to), isDescending);
                cursors.add(new OpenCursor(cursor, rows));
            }
        }

        private void advanceCursor() {
            if (!cursors.isEmpty()) {
                var cursor = cursors.get(random.nextInt(cursors.size()));
                int count = random.nextInt(40);
                var expected = cursor.rest.subList(0, Math.min(count, cursor.rest.size()));
                assertThat(read(cursor.rows, count)).isEqualTo(expected);
                expected.clear();
            }
        }

        private void changeSavepoints(int choice) {
            if (savepoints.isEmpty() || choice < 995) {
                savepoints.add(
                        new Savepoint(
                                transaction.savepoints().mark(),
                                new TreeMap<>(newest),
                                cursors.size()));
                return;
            }
            int index = Math.max(0, savepoints.size() - 1 - random.nextInt(2));
            var savepoint = savepoints.get(index);
            if (choice < 998) {
                transaction.savepoints().release(savepoint.mark);
                savepoints.subList(index, savepoints.size()).clear();
                return;
            }
            closeCursors(savepoint.cursors);
            transaction.savepoints().rollbackTo(savepoint.mark);
            savepoints.subList(index + 1, savepoints.size()).clear();
            newest = new TreeMap<>(savepoint.rows);
            nextCommand();
        }

        private void closeCursors(int kept) {
            while (cursors.size() > kept) {
                cursors.removeLast().rows.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1000, 30", "2, 3000, 600", "3, 40000, 2000"})
    void readsAndCommits_matchTheModel(int seed, int heapLimit, int keys) {
        transactions = replica.newTransactionManager(heapLimit);
        var random = new Random(seed + Long.getLong("seed", 0));
        long files = TempDirectory.SYSTEM.filesCreated();
        for (int round = 0; round < 2; round++) {
            var run = new Run(random, keys);
            for (int i = 0; i < 4_000; i++) {
                run.step();
            }
            run.closeCursors(0);
            transactions.commit(run.transaction);

            assertThat(committed()).isEqualTo(List.copyOf(run.newest.entrySet()));
        }
        assertThat(TempDirectory.SYSTEM.filesCreated()).isGreaterThan(files);
    }

    @ParameterizedTest
    @CsvSource({"1, 2000", "2, 6000", "3, 20000"})
    void aLoadIntoAPrivateRange_matchesTheModel_whateverInterruptsIt(int seed, int heapLimit) {
        transactions = replica.newTransactionManager(heapLimit);
        var random = new Random(seed + Long.getLong("seed", 0));
        var run = new Run(random, 1);
        run.transaction.privateRanges().add(bytes("t"), bytes("u"));
        for (int round = 0; round < 150; round++) {
            for (int i = random.nextInt(100); i > 0; i--) {
                var key = key(run.keys++);
                run.transaction.put(key, bytes("loaded"));
                run.newest.put(text(key, 0), "loaded");
            }
            for (int i = random.nextInt(10); i > 0; i--) {
                run.step();
            }
        }
        run.closeCursors(0);
        transactions.commit(run.transaction);

        assertThat(committed()).isEqualTo(List.copyOf(run.newest.entrySet()));
        assertThat(replica.ingests()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "150, false", "299, true", "300, false"})
    void commit_conflicts_whenASpilledExpectationThatWasNotRolledBackFails(
            int changed, boolean conflicts) {
        var transaction = begin(Isolation.READ_COMMITTED);
        int mark = 0;
        for (int i = 0; i < 300; i++) {
            mark = i == 100 ? transaction.savepoints().mark() : mark;
            if (i == 200) {
                transaction.savepoints().rollbackTo(mark);
            }
            transaction.readSet().expectAbsent(key(i));
        }
        transaction.put(key(1_000), bytes("own"));
        commit(key(changed), "other");

        assertCommit(transaction, conflicts);
    }

    private void assertCommit(Transaction transaction, boolean conflicts) {
        if (conflicts) {
            assertThatThrownBy(() -> transactions.commit(transaction))
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            e ->
                                    assertThat(e.state())
                                            .isEqualTo(SqlState.T_R_SERIALIZATION_FAILURE));
        } else {
            transactions.commit(transaction);
            assertThat(committed()).hasSize(2);
        }
    }

    @Test
    void rollbackTo_takesBackALoadIntoAPrivateRange() {
        var transaction = begin(Isolation.READ_COMMITTED);
        transaction.privateRanges().add(key(0), key(1_000));
        for (int i = 0; i < 100; i++) {
            transaction.put(key(i), bytes("kept"));
        }
        transaction.nextCommand();
        int mark = transaction.savepoints().mark();
        for (int i = 50; i < 200; i++) {
            transaction.put(key(i), bytes("undone"));
        }
        transaction.savepoints().rollbackTo(mark);
        transactions.commit(transaction);

        assertThat(committed()).hasSize(100).allMatch(row -> row.getValue().equals("kept"));
    }
}
