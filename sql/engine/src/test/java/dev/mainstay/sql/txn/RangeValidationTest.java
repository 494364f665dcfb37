package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.error.SqlException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The ranges of a SERIALIZABLE transaction conflict with changes of their keys, and with nothing
/// else, however old and however many they are.
class RangeValidationTest {
    private static final String COMMITTED = "00000";
    private static final byte[] VALUE = {1};

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager(8_000);

    private static byte[] key(int number) {
        return "tabcd%05d".formatted(number).getBytes(StandardCharsets.UTF_8);
    }

    private Transaction begin(Isolation isolation) {
        var transaction = transactions.begin(isolation, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    private void commit(Consumer<Transaction> work) {
        var writer = begin(Isolation.READ_COMMITTED);
        work.accept(writer);
        transactions.commit(writer);
    }

    private static void putMany(Transaction writer, int from) {
        for (int i = from; i < from + 1_200; i++) {
            writer.put(key(i), VALUE);
        }
    }

    @BeforeEach
    void fill() {
        commit(writer -> {
            writer.put(key(5_000), VALUE);
            writer.put(key(5_002), VALUE);
        });
    }

    /// Begins a transaction that has read the keys 5,000 to 5,009, and writes elsewhere.
    private Transaction reader() {
        var transaction = begin(Isolation.SERIALIZABLE);
        transaction.scan(key(5_000), key(5_010), false).close();
        transaction.put(key(99_999), VALUE);
        return transaction;
    }

    /// Returns the SQLSTATE of a commit.
    private String outcome(Transaction transaction) {
        try {
            transactions.commit(transaction);
            return COMMITTED;
        } catch (SqlException e) {
            return e.code();
        }
    }

    /// A transaction whose snapshot has expired depends on the history, and one whose history is
    /// gone depends on its snapshot.
    @ParameterizedTest
    @CsvSource({
        "nothing, 00000",
        "insert, 40001",
        "update, 40001",
        "delete, 40001",
        "intents, 40001"
    })
    void anOldTransaction_conflictsOnlyWithChangesOfItsRanges(String change, String expected) {
        var withBoth = reader();
        var withHistory = reader();
        var withSnapshot = reader();
        var withNeither = reader();
        transactions.expireSnapshots(withHistory);
        transactions.expireSnapshots(withNeither);
        commit(writer -> putMany(writer, 3_800));
        commit(writer -> {
            writer.put(key(5_010), VALUE);
            switch (change) {
                case "insert" -> writer.put(key(5_009), VALUE);
                case "update" -> writer.put(key(5_000), VALUE);
                case "delete" -> writer.delete(key(5_002));
                case "intents" -> {
                    putMany(writer, 1_000);
                    putMany(writer, 5_009);
                }
                default -> putMany(writer, 5_010);
            }
        });
        replica.passRecentBound();

        assertThat(outcome(withHistory)).isEqualTo(expected);
        assertThat(outcome(withBoth)).isEqualTo(expected);
        replica.forgetHistory();
        assertThat(outcome(withSnapshot)).isEqualTo(expected);
        assertThat(outcome(withNeither)).isEqualTo("72000");
    }

    @ParameterizedTest
    @CsvSource({
        "false, 4999, 00000",
        "true, 4999, 00000",
        "false, 5001, 40001",
        "true, 5001, 40001"
    })
    void aCommitThatTheRecentBoundOvertakes_isValidatedAgain(
            boolean isLarge, int changed, String expected) {
        var transaction = reader();
        if (isLarge) {
            putMany(transaction, 10_000);
        }
        replica.beforeNextCommit(() -> {
            commit(writer -> writer.put(key(changed), VALUE));
            replica.passRecentBound();
        });

        assertThat(outcome(transaction)).isEqualTo(expected);
        assertThat(replica.record(key(10_000)) != null)
                .isEqualTo(isLarge && expected.equals(COMMITTED));
    }

    @Test
    void anOldTransaction_conflictsWithAChangeAfterItsValidation() {
        var transaction = reader();
        commit(writer -> writer.put(key(1), VALUE));
        replica.passRecentBound();
        replica.beforeNextCommit(() -> commit(writer -> writer.delete(key(5_000))));

        assertThat(outcome(transaction)).isEqualTo("40001");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void manyRanges_conflictWithTheirOwnKeysAndNotWithTheGaps(boolean isLate) {
        for (int changed : new int[] {0, 1, 842, 843, 1_997, 1_998}) {
            var transaction = begin(Isolation.SERIALIZABLE);
            for (int i = 0; i < 1_000; i++) {
                int number = i * 7 % 1_000 * 2;
                transaction.scan(key(number), key(number + 1), false).close();
            }
            transaction.put(key(99_999), VALUE);
            assertThat(transaction.readSet().ranges.forCommit()).hasSizeLessThan(100);
            Runnable change = () -> commit(writer -> writer.put(key(changed), VALUE));
            if (isLate) {
                replica.beforeNextCommit(change);
            } else {
                change.run();
            }

            assertThat(outcome(transaction)).isEqualTo(changed % 2 == 0 ? "40001" : COMMITTED);
        }
    }

    @ParameterizedTest
    @CsvSource({"120, 600", "255, 600", "120, 3000", "255, 3000"})
    void aRangeWithLongBounds_conflictsOnlyWithItsOwnKeys(int filler, int length) {
        var from = Arrays.copyOf(key(7), length);
        Arrays.fill(from, key(7).length, length, (byte) filler);
        var neighbour = from.clone();
        neighbour[length - 1]--;
        for (var changed : new byte[][] {neighbour, from}) {
            var transaction = begin(Isolation.SERIALIZABLE);
            transaction.scan(from, Arrays.copyOf(from, length + 1), false).close();
            transaction.put(key(99_999), VALUE);
            commit(writer -> writer.put(changed, VALUE));

            assertThat(outcome(transaction))
                    .isEqualTo(Arrays.equals(changed, from) ? "40001" : COMMITTED);
        }
    }
}
