package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Await;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Row locks that spill after every few rows, on two nodes of which one leads.
class SpilledLocksTest {

    private static final long HEAP_LIMIT = 16 * LockTable.LOCK_BYTES;
    private static final int ROWS = 600;

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final TransactionManager leader = first.newTransactionManager(HEAP_LIMIT);
    private final TransactionManager follower = second.newTransactionManager(HEAP_LIMIT);

    private static Transaction begin(TransactionManager transactions) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    private static byte[] row(int table, int number) {
        return ByteBuffer.allocate(9).put((byte) 't').putInt(table).putInt(number).array();
    }

    private static Transaction lockEvenRows(TransactionManager transactions) {
        var transaction = begin(transactions);
        for (int i = 0; i < ROWS; i += 2) {
            transaction.keyLocks().lock(row(1, i), RowLockMode.REWRITE, LockWait.BLOCK);
        }
        transaction.put(row(1, 0), new byte[] {1});
        return transaction;
    }

    private static boolean isFree(TransactionManager transactions, int number) {
        var transaction = begin(transactions);
        boolean isFree =
                transaction.keyLocks().lock(row(1, number), RowLockMode.UPDATE, LockWait.NEVER);
        transactions.rollback(transaction);
        return isFree;
    }

    private static void assertOnlyEvenRowsAreLocked(TransactionManager transactions) {
        assertThat(IntStream.range(0, ROWS)).allMatch(i -> isFree(transactions, i) == (i % 2 == 1));
    }

    private void changeLeader() {
        first.setStandby(true);
        second.setStandby(false);
    }

    @Test
    void requests_getTheSameAnswersAsWithoutSpilling() {
        long files = TempDirectory.SYSTEM.filesCreated();
        var plain = new MemoryReplica().newTransactionManager(Long.MAX_VALUE);

        assertThat(answers(leader)).isEqualTo(answers(plain)).contains(true, false);
        assertThat(TempDirectory.SYSTEM.filesCreated()).isGreaterThan(files);
    }

    /// Lets three transactions lock, weaken and roll back at random, without waiting.
    private static List<Boolean> answers(TransactionManager transactions) {
        var random = new Random(Long.getLong("seed", 1));
        var owners =
                new Transaction[] {begin(transactions), begin(transactions), begin(transactions)};
        int[] marks = {-1, -1, -1};
        var answers = new ArrayList<Boolean>();
        for (int i = 0; i < 5_000; i++) {
            int who = random.nextInt(owners.length);
            var row = row(1, random.nextInt(ROWS));
            int choice = random.nextInt(1_000);
            if (choice < 900) {
                var mode = List.of(RowLockMode.values()).get(1 + random.nextInt(6));
                answers.add(owners[who].keyLocks().lock(row, mode, LockWait.NEVER));
            } else if (choice < 985 && marks[who] < 0) {
                owners[who].writerLocks().unlockForWriting(row, null);
            } else if (choice >= 990 && choice < 993) {
                marks[who] = owners[who].savepoints().mark();
            } else if (choice >= 993 && choice < 998 && marks[who] >= 0) {
                owners[who].savepoints().rollbackTo(marks[who]);
            } else if (choice >= 998) {
                transactions.rollback(owners[who]);
                owners[who] = begin(transactions);
                marks[who] = -1;
            }
        }
        List.of(owners).forEach(transactions::rollback);
        return answers;
    }

    @Test
    void aWaiterForASpilledLock_isFoundInADeadlock_andWoken() throws Exception {
        var large = lockEvenRows(follower);
        var small = begin(leader);
        small.session.setDeadlockTimeout(1);
        small.keyLocks().lock(row(1, 1), RowLockMode.UPDATE, LockWait.BLOCK);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Boolean> waiting =
                    threads.submit(() ->
                            small.keyLocks().lock(row(1, 2), RowLockMode.SHARE, LockWait.BLOCK));
            Await.until(
                    "the request waits or ends",
                    () -> small.locks().awaited() != null || waiting.isDone());
            try {
                for (int i = 0; i < 50; i++) {
                    large.keyLocks().lock(row(2, i), RowLockMode.UPDATE, LockWait.BLOCK);
                }
                assertThatThrownBy(() ->
                                large.keyLocks()
                                        .lock(row(1, 1), RowLockMode.UPDATE, LockWait.BLOCK))
                        .hasMessage("deadlock detected");
                assertThat(waiting).isNotDone();
            } finally {
                follower.rollback(large);
            }
            assertThat(waiting.get()).isTrue();
        }
    }

    @Test
    void aSwitchover_carriesSpilledLocksOver() {
        var large = lockEvenRows(leader);
        changeLeader();

        assertOnlyEvenRowsAreLocked(follower);
        leader.commit(large);
        assertThat(isFree(follower, 2)).isTrue();
    }

    @Test
    void afterAFailover_aCommitFails_ifSomebodyElseHasHadASpilledLock() {
        var large = lockEvenRows(leader);
        first.setSilent();
        changeLeader();
        assertThat(isFree(follower, 100)).isTrue();
        leader.lockOwners().reclaimAll();

        assertThat(IntStream.range(0, ROWS)).allMatch(i -> isFree(follower, i));
        assertThatThrownBy(() -> leader.commit(large)).hasMessageContaining("has lost its locks");
    }

    @Test
    void aReservation_holdsBackOneTable_andKeepsItsHistory() {
        var table = new LockTable(TempDirectory.SYSTEM, HEAP_LIMIT);
        table.beginTerm(2);
        var owner = new LockTable.Owner(2, 1);
        var granted = new LockRequest(Key.wrap(row(1, 1)), RowLockMode.UPDATE.mode());
        var other = new LockTable.Owner(2, 2);
        table.acquire(other, granted, false, 0);
        table.release(other);
        var reservation = Map.of(LockRequest.reservation(granted.key()), 0);
        assertThat(table.reclaim(owner, reservation)).isTrue();
        table.forgetHistory();

        assertThat(table.isReserved(granted)).isTrue();
        assertThat(table.isReserved(new LockRequest(Key.wrap(row(2, 1)), 1))).isFalse();
        assertThat(table.reclaim(owner, Map.of(Key.wrap(row(1, 2)), granted.bit()))).isTrue();
        assertThat(table.reclaim(owner, Map.of(granted.key(), granted.bit()))).isFalse();
        table.reduce(owner, reservation);
        assertThat(table.isReserved(granted)).isFalse();
    }
}
