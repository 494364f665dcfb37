package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransactionTest {

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();

    private Transaction begin(Isolation isolation) {
        var transaction = transactions.begin(isolation, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    private void committed(String... keysAndValues) {
        var transaction = begin(Isolation.READ_COMMITTED);
        for (int i = 0; i < keysAndValues.length; i += 2) {
            transaction.put(bytes(keysAndValues[i]), bytes(keysAndValues[i + 1]));
        }
        transactions.commit(transaction);
    }

    private static byte[] bytes(String text) {
        return ("t" + text).getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> rows(Transaction transaction, boolean isDescending) {
        var found = new ArrayList<String>();
        try (var rows = transaction.scan(bytes(""), bytes("~"), isDescending)) {
            while (rows.next()) {
                int from = rows.valueOffset() + 1;
                var value = rows.value();
                found.add(
                        new String(rows.key(), 1, rows.key().length - 1, StandardCharsets.UTF_8)
                                + new String(
                                        value, from, value.length - from, StandardCharsets.UTF_8));
            }
        }
        return found;
    }

    @Test
    void scan_showsOwnWritesOfEarlierCommandsOnly() {
        committed("a", "1", "c", "3", "d", "4");
        var transaction = begin(Isolation.READ_COMMITTED);
        transaction.put(bytes("b"), bytes("2"));
        transaction.put(bytes("c"), bytes("33"));
        transaction.delete(bytes("d"));

        assertThat(rows(transaction, false)).containsExactly("a1", "c3", "d4");
        transaction.nextCommand();

        assertThat(rows(transaction, false)).containsExactly("a1", "b2", "c33");
        assertThat(rows(transaction, true)).containsExactly("c33", "b2", "a1");
    }

    @Test
    void aValueThatOneCommandWritesAndDeletes_canStillBeRead() {
        var transaction = begin(Isolation.READ_COMMITTED);
        transaction.put(bytes("a"), bytes("1"));
        assertThat(transaction.getReplaced(bytes("a"))).isNull();

        transaction.delete(bytes("a"));

        assertThat(transaction.getNewest(bytes("a"))).isNull();
        assertThat(transaction.getReplaced(bytes("a"))).isEqualTo(bytes("1"));
    }

    @Test
    void retainedSnapshot_keepsItsRows_untilItsLastReaderReleasesIt() {
        var transaction = begin(Isolation.READ_COMMITTED);
        var snapshots = transaction.snapshots();
        var first = snapshots.retain();
        var second = snapshots.retain();
        transaction.put(bytes("a"), bytes("1"));
        transaction.beginStatement(true);
        first.release();

        assertThat(second.call(() -> rows(transaction, false))).isEmpty();
        assertThat(rows(transaction, false)).containsExactly("a1");
        assertThat(snapshots.hasOthers()).isTrue();
        second.release();
        assertThat(snapshots.hasOthers()).isFalse();
    }

    @Test
    void rollbackTo_takesWritesBack() {
        var transaction = begin(Isolation.READ_COMMITTED);
        transaction.put(bytes("a"), bytes("1"));
        int mark = transaction.savepoints().mark();
        transaction.put(bytes("a"), bytes("2"));
        transaction.put(bytes("b"), bytes("2"));
        transaction.savepoints().rollbackTo(mark);
        transaction.nextCommand();

        assertThat(rows(transaction, false)).containsExactly("a1");
    }

    @Test
    void readCommitted_seesWhatOthersCommitted_repeatableReadDoesNot() {
        var fresh = begin(Isolation.READ_COMMITTED);
        var fixed = begin(Isolation.REPEATABLE_READ);
        committed("a", "1");
        fresh.beginStatement(true);
        fixed.beginStatement(true);

        assertThat(fresh.get(bytes("a"))).isNotNull();
        assertThat(fixed.get(bytes("a"))).isNull();
        assertThat(fixed.getNewest(bytes("a"))).isNotNull();
    }

    @Test
    void lock_failsInRepeatableRead_whenTheRowChanged() {
        committed("a", "1");
        var fixed = begin(Isolation.REPEATABLE_READ);
        committed("a", "2");

        assertThatThrownBy(
                        () -> fixed.keyLocks().lock(bytes("a"), RowLockMode.UPDATE, LockWait.BLOCK))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.T_R_SERIALIZATION_FAILURE));
    }

    /// Each reads what the other writes: one of them must fail.
    @ParameterizedTest
    @EnumSource(Isolation.class)
    void writeSkew_isRefusedBySerializableAlone(Isolation isolation) {
        committed("a", "1", "b", "1");
        var one = begin(isolation);
        var other = begin(isolation);
        rows(one, false);
        rows(other, false);
        one.put(bytes("a"), bytes("0"));
        other.put(bytes("b"), bytes("0"));
        transactions.commit(one);

        if (isolation == Isolation.SERIALIZABLE) {
            assertThatThrownBy(() -> transactions.commit(other)).isInstanceOf(SqlException.class);
        } else {
            transactions.commit(other);
        }
    }

    @Test
    void lock_waitsForTheHolder_thenSeesWhatItWrote() throws Exception {
        var first = begin(Isolation.READ_COMMITTED);
        first.keyLocks().lock(bytes("a"), RowLockMode.UPDATE, LockWait.BLOCK);
        var second = begin(Isolation.READ_COMMITTED);
        assertThat(second.keyLocks().lock(bytes("a"), RowLockMode.UPDATE, LockWait.NEVER))
                .isFalse();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting =
                    threads.submit(() -> {
                        second.keyLocks().lock(bytes("a"), RowLockMode.UPDATE, LockWait.BLOCK);
                        return second.getNewest(bytes("a")) != null;
                    });
            first.put(bytes("a"), bytes("1"));
            transactions.commit(first);

            assertThat(waiting.get()).isTrue();
        }
    }

    @Test
    void circle_ofWaitingTransactions_endsOne() throws Exception {
        var one = begin(Isolation.READ_COMMITTED);
        var other = begin(Isolation.READ_COMMITTED);
        one.keyLocks().lock(bytes("a"), RowLockMode.UPDATE, LockWait.BLOCK);
        other.keyLocks().lock(bytes("b"), RowLockMode.UPDATE, LockWait.BLOCK);
        var begun = new CountDownLatch(2);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var first = threads.submit(() -> lockThenEnd(one, "b", begun));
            var second = threads.submit(() -> lockThenEnd(other, "a", begun));

            assertThat(List.of(outcome(first::get), outcome(second::get)))
                    .containsExactlyInAnyOrder("locked", "40P01");
        }
    }

    private String lockThenEnd(Transaction transaction, String key, CountDownLatch begun)
            throws InterruptedException {
        begun.countDown();
        begun.await();
        try {
            transaction.keyLocks().lock(bytes(key), RowLockMode.UPDATE, LockWait.BLOCK);
            return "locked";
        } catch (SqlException e) {
            return e.state().code();
        } finally {
            transactions.rollback(transaction);
        }
    }

    private interface Answer {
        String get() throws InterruptedException, ExecutionException;
    }

    private static String outcome(Answer answer) throws Exception {
        return answer.get();
    }

    @Test
    void manyNewCounters_displaceTheBlockOfAnIdleOne() {
        var idle = bytes("idle");
        assertThat(transactions.allocate(idle, 1)).isEqualTo(1);
        assertThat(transactions.allocate(idle, 1)).isEqualTo(2);

        for (int i = 0; i < 45_000; i++) {
            assertThat(transactions.allocate(bytes("rows " + i), 1)).isEqualTo(1);
        }

        assertThat(transactions.allocate(idle, 1)).isEqualTo(5);
    }

    @Test
    void take_neverGivesANumberTwice() {
        var counter = bytes("oids");

        assertThat(transactions.allocate(counter, 1)).isEqualTo(1);
        assertThat(transactions.allocate(counter, 5)).isEqualTo(2);
        var other = new MemoryReplica(replica).newTransactionManager();
        assertThat(other.allocate(counter, 1)).isEqualTo(7);
        assertThat(transactions.allocate(counter, 1)).isEqualTo(8);
    }

    @Test
    void range_thatWasLeft_isDeletedPieceByPiece() {
        var rows = new ArrayList<>(List.of("b", "3"));
        for (int i = 0; i < 12_000; i++) {
            rows.addAll(List.of("a" + i, ""));
        }
        committed(rows.toArray(String[]::new));
        var transaction = begin(Isolation.READ_COMMITTED);
        RetainedRanges.discard(transaction, bytes("a"), bytes("b"), false);
        transactions.commit(transaction);

        int pieces = 0;
        while (transactions.deleteGarbage()) {
            pieces++;
            assertThat(rows(begin(Isolation.READ_COMMITTED), false)).contains("b3");
        }
        assertThat(pieces).isEqualTo(3);
        assertThat(rows(begin(Isolation.READ_COMMITTED), false)).containsExactly("b3");
    }

    /// Another node leads meanwhile and does not know the transaction.
    @Test
    void load_thatWasTakenForLeftOver_ends_andLeavesNothing() {
        var load = begin(Isolation.READ_COMMITTED);
        load.privateRanges().add(bytes("a"), bytes("b"));
        var megabyte = new byte[1 << 20];
        for (int i = 10; i < 25; i++) {
            load.put(bytes("a" + i), megabyte);
        }
        assertThat(replica.record(bytes("a10"))).isNotNull();

        var successor = new MemoryReplica(replica);
        successor.setStandby(false);
        var next = successor.newTransactionManager();
        while (next.deleteGarbage()) {
            assertThat(rows(begin(Isolation.READ_COMMITTED), false)).hasSizeLessThan(15);
        }

        assertThatThrownBy(
                        () -> {
                            for (int i = 30; i < 50; i++) {
                                load.put(bytes("a" + i), megabyte);
                            }
                        })
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("could not serialize access");
        transactions.rollback(load);
        assertThat(rows(begin(Isolation.READ_COMMITTED), false)).isEmpty();
    }
}
