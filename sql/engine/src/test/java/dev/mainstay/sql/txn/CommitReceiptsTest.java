package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.statemachine.mvcc.Keyspace;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class CommitReceiptsTest {

    private final MemoryReplica store = new MemoryReplica();
    private final TransactionManager transactions = store.newTransactionManager();
    private final CommitReceipts receipts = transactions.receipts();
    private final UUID session = new UUID(1, 2);

    private void commit(int number, boolean writes) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        if (writes) {
            transaction.put(new byte[] {Keyspace.TABLE, 1, 1, 1, 1, 1}, new byte[1]);
        }
        receipts.attach(transaction, session, () -> new byte[] {(byte) number});
        transactions.commit(transaction, null, 0);
    }

    private void sweepAfter(Duration time) {
        new CommitReceipts(store).forgetOld(store.clusterMicros() + time.toNanos() / 1_000);
    }

    @Test
    void aFence_makesTheReceiptOfTheLastWriteFinal() {
        commit(1, true);
        commit(2, true);
        commit(3, false);

        assertThat(receipts.fence(session)).containsExactly(2);
        assertThatThrownBy(() -> commit(4, true)).hasMessageContaining("could not serialize");
        assertThat(receipts.fence(session)).containsExactly(2);
    }

    @Test
    void aReceiptIsKeptForAnHour_andAFenceForAMonth() {
        commit(1, true);
        sweepAfter(Duration.ofMinutes(55));
        assertThat(receipts.fence(session)).containsExactly(1);

        sweepAfter(Duration.ofDays(29));
        assertThat(receipts.isFenced(session)).isTrue();
        assertThat(receipts.fence(session)).isNull();

        sweepAfter(Duration.ofDays(31));
        assertThat(receipts.isFenced(session)).isFalse();
    }
}
