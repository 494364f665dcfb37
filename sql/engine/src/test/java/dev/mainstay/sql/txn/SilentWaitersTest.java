package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.DelayedWaiters;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Await;
import java.util.List;
import org.junit.jupiter.api.Test;

class SilentWaitersTest {

    private static final LockRequest UPDATE =
            new LockRequest(Key.wrap(new byte[] {9, 0, 0, 0, 1, 1}), 6);

    private final LockTable table = new LockTable(TempDirectory.SYSTEM, Long.MAX_VALUE);

    private LockTable.Owner waiter(int session) throws Exception {
        var owner = new LockTable.Owner(1, session);
        Thread.startVirtualThread(() -> table.acquire(owner, UPDATE, true, 0));
        Await.until("it waits", () -> table.awaited(owner) != null);
        return owner;
    }

    @Test
    void aWaiterOfASilentNode_getsTheRowLast() throws Exception {
        var holder = new LockTable.Owner(1, 1);
        assertThat(table.acquire(holder, UPDATE, false, 0)).isTrue();
        var silent = waiter(2);
        var later = waiter(3);

        DelayedWaiters.letPass(table, List.of(silent));
        table.release(holder);

        assertThat(table.blockers(2)).containsExactly(3);
        assertThat(table.isBlocking(3)).isTrue();
        assertThat(table.isBlocking(2)).isFalse();
        table.release(later);
        assertThat(table.awaited(silent)).isNull();
    }
}
