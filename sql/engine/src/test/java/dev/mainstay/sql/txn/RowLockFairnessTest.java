package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.LockTable.Owner;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Every waiter for a row gets its turn.
class RowLockFairnessTest {
    private static final Key ROW = Key.wrap(new byte[] {'t', 0, 0, 0, 1, 1});

    private final LockTable table = new LockTable(TempDirectory.SYSTEM, Long.MAX_VALUE);
    private int sessions;

    private Owner owner() {
        return new Owner(1, ++sessions);
    }

    private boolean tryLock(Owner owner, RowLockMode mode) {
        return table.acquire(owner, new LockRequest(ROW, mode.mode()), false, 0);
    }

    private Owner holder(RowLockMode mode) {
        var owner = owner();
        assertThat(tryLock(owner, mode)).isTrue();
        return owner;
    }

    /// Returns once the request waits or has ended.
    private CompletableFuture<Boolean> request(Owner owner, RowLockMode mode) {
        var granted =
                CompletableFuture.supplyAsync(
                        () -> table.acquire(owner, new LockRequest(ROW, mode.mode()), true, 0),
                        Thread::startVirtualThread);
        Await.until(
                "the request waits or ends",
                () -> table.awaited(owner) != null || granted.isDone());
        return granted;
    }

    /// Hands the row from one sharer to the next without a gap, until a new sharer is refused.
    /// Returns the last sharer.
    private Owner shareUntilRefused(Owner first) {
        var last = first;
        for (int i = 0; i < 100; i++) {
            var next = owner();
            if (!tryLock(next, RowLockMode.KEY_SHARE)) {
                return last;
            }
            table.release(last);
            last = next;
        }
        throw new AssertionError("the sharers overtake the waiter for ever");
    }

    @Test
    void writers_takeTurnsAsTheyArrived_whetherOrNotTheyShareTheRow() {
        var writer = holder(RowLockMode.REWRITE);
        var waiting =
                new ArrayList<>(
                        List.of(
                                holder(RowLockMode.KEY_SHARE),
                                owner(),
                                holder(RowLockMode.KEY_SHARE)));
        for (var owner : waiting) {
            assertThat(request(owner, RowLockMode.REWRITE)).isNotDone();
        }

        while (!waiting.isEmpty()) {
            table.release(writer);
            writer = waiting.removeFirst();
            assertThat(table.awaited(writer)).isNull();
            assertThat(waiting).allMatch(owner -> table.awaited(owner) != null);
        }
    }

    @Test
    void aDelete_getsItsTurn_amongEndlessSharers() {
        var first = holder(RowLockMode.KEY_SHARE);
        var delete = request(owner(), RowLockMode.REMOVAL);

        var last = shareUntilRefused(first);

        assertThat(tryLock(last, RowLockMode.REWRITE)).as("a sharer may still update").isTrue();
        table.release(last);
        assertThat(delete.join()).isTrue();
    }

    @Test
    void sharers_areNotHeldBack_whileTheWaiterWaitsForAnEarlierHolder() {
        var idle = holder(RowLockMode.KEY_SHARE);
        var delete = request(owner(), RowLockMode.REMOVAL);

        for (int i = 0; i < 100; i++) {
            table.release(holder(RowLockMode.KEY_SHARE));
        }

        table.release(idle);
        assertThat(delete.join()).isTrue();
    }

    @Test
    void sharers_goOn_ifAnOvertakerStays() {
        var first = holder(RowLockMode.KEY_SHARE);
        var delete = request(owner(), RowLockMode.REMOVAL);
        var idle = shareUntilRefused(first);

        var late = owner();
        assertThat(request(late, RowLockMode.KEY_SHARE).join()).isTrue();
        table.release(late);
        for (int i = 0; i < 100; i++) {
            table.release(holder(RowLockMode.KEY_SHARE));
        }

        table.release(shareUntilRefused(idle));
        assertThat(delete.join()).isTrue();
    }
}
