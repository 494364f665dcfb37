package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MoveCleanupTest {
    private static final byte[] OLD_KEY = "tabcd1".getBytes(StandardCharsets.UTF_8);
    private static final byte[] NEW_KEY = "tabcd2".getBytes(StandardCharsets.UTF_8);

    private final MemoryReplica replica = new MemoryReplica();
    private final TransactionManager transactions = replica.newTransactionManager();
    private final MoveCleanup cleanup = new MoveCleanup(replica, 0);

    private Transaction begin() {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    /// Runs a few rounds, and returns whether markers are left.
    private boolean cleanUp() {
        for (int round = 0; round < 3; round++) {
            var cleaner = begin();
            cleanup.deleteBatch(cleaner);
            transactions.commit(cleaner);
        }
        var reader = begin();
        try {
            return RowMoves.hasMarkers(reader);
        } finally {
            transactions.rollback(reader);
        }
    }

    @Test
    void aStatementThatIsOlderThanTheHistory_stillFollowsARowThatHasMoved() {
        var inserter = begin();
        inserter.put(OLD_KEY, new byte[] {1});
        transactions.commit(inserter);
        var statement = begin();
        cleanup.setOldestStatement(statement.snapshots()::ageNanos);
        var mover = begin();
        mover.delete(OLD_KEY);
        mover.moves().moved(OLD_KEY, NEW_KEY);
        mover.put(NEW_KEY, new byte[] {1});
        transactions.commit(mover);

        assertThat(cleanUp()).isTrue();
        replica.forgetHistory();

        assertThat(statement.moves().find(OLD_KEY, 0))
                .isNotNull()
                .satisfies(move -> assertThat(move.to()).isEqualTo(NEW_KEY));
        transactions.rollback(statement);
        assertThat(cleanUp()).isFalse();
    }
}
