package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.support.Await;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/// The wait of a new logical slot for the writers of all tables.
class AwaitWritersTest {

    private static final int DATABASE = 5;

    private final LockTable table = new LockTable(TempDirectory.SYSTEM, Long.MAX_VALUE);

    private LockTable.Owner writerOfTwoTables(int session) {
        var owner = new LockTable.Owner(1, session);
        for (int relation = 100; relation < 102; relation++) {
            var request = LockRequest.ofTable(DATABASE, relation, TableLockMode.ROW_EXCLUSIVE);
            assertThat(table.acquire(owner, request, false, 0)).isTrue();
        }
        return owner;
    }

    @Test
    void writersThatBeginLater_areNotAwaited() throws Exception {
        var earlier = writerOfTwoTables(1);
        var slot = new LockTable.Owner(1, 2);
        var all = LockRequest.ofTable(DATABASE, LockRequest.ANY_TABLE, TableLockMode.AWAIT_WRITERS);
        var wait = new FutureTask<>(() -> table.acquire(slot, all, true, 0));
        Thread.startVirtualThread(wait);
        Await.until("the slot waits", () -> table.awaited(slot) != null);

        var _ = writerOfTwoTables(3);
        table.release(earlier);

        assertThat(wait.get()).isTrue();
    }
}
