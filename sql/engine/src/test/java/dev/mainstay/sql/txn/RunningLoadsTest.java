package dev.mainstay.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockTable;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.support.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// A leader deletes the rows of loads that have ended. Across a change of leader it must not take a
/// running load for one of those.
class RunningLoadsTest {

    private static final long HEAP_LIMIT = 16 * LockTable.LOCK_BYTES;
    private static final byte[] FIRST_ROW = {'t', 1, 0};

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final TransactionManager onFirst = first.newTransactionManager(HEAP_LIMIT);
    private final TransactionManager onSecond = second.newTransactionManager(HEAP_LIMIT);

    /// Begins a load that has stored rows ahead of its commit, and whose row locks have spilled.
    private Transaction beginLoad(TransactionManager transactions) {
        var load = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        load.beginStatement(true);
        load.privateRanges().add(new byte[] {'t', 1}, new byte[] {'t', 2});
        for (byte i = 0; i < 100; i++) {
            load.keyLocks().lock(new byte[] {'t', 2, i}, RowLockMode.REWRITE, LockWait.BLOCK);
            load.put(new byte[] {'t', 1, i}, new byte[100_000]);
        }
        assertThat(first.record(FIRST_ROW)).isNotNull();
        return load;
    }

    private void changeLeader() {
        first.setStandby(true);
        second.setStandby(false);
    }

    private void collectOnSecond() {
        Await.until("the grace period is over", onSecond.locks()::awaitServing);
        while (onSecond.deleteGarbage()) {}
    }

    @Test
    void aLoad_survivesACollection_whileItReclaimsItsSpilledLocks() {
        var load = beginLoad(onFirst);
        var reclaims = new AtomicInteger();
        first.setWay(session -> {
            var owner = onSecond.locks().openForeign(0, session);
            return observed(
                    owner,
                    () -> {
                        // The first request reserves the tables, and the others carry the spilled
                        // locks.
                        if (reclaims.incrementAndGet() == 2) {
                            collectOnSecond();
                        }
                    });
        });
        changeLeader();
        collectOnSecond();

        onFirst.commit(load);

        assertThat(reclaims).hasValueGreaterThan(1);
        assertThat(first.record(FIRST_ROW)).isNotNull();
    }

    @SuppressWarnings("ReferenceEquality") // an owner is equal only to itself
    private static LockOwner observed(LockOwner owner, Runnable beforeReclaim) {
        InvocationHandler handler =
                (self, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return self == arguments[0];
                    }
                    if (method.getName().equals("reclaim")) {
                        beforeReclaim.run();
                    }
                    return method.invoke(owner, arguments);
                };
        var type = LockOwner.class;
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Test
    void aLoad_survivesACollection_ifItsNodeMissesTheGracePeriod() {
        var load = beginLoad(onFirst);
        first.setSilent();
        changeLeader();
        collectOnSecond();

        onFirst.commit(load);

        assertThat(first.record(FIRST_ROW)).isNotNull();
    }

    @Test
    void aLoadThatCommits_whileACollectionAsksAboutIt_doesNotFailTheCollection() {
        var load = beginLoad(onFirst);

        try (var collection = onFirst.beginInternal()) {
            DeadRanges.abandon(
                    collection.transaction(),
                    _ -> {
                        onFirst.commit(load);
                        return true;
                    });
            collection.commit();
        }

        while (onFirst.deleteGarbage()) {}
        assertThat(first.record(FIRST_ROW)).isNotNull();
    }

    @Test
    void aDeposedLeader_takesNoLoadForEnded() {
        Await.until("the grace period is over", onFirst.locks()::awaitServing);
        long term = first.term();
        long unknown = first.newId();
        assertThat(onFirst.locks().isAbsentElsewhere(unknown, term)).isTrue();

        first.lag(true);

        assertThat(onFirst.locks().isAbsentElsewhere(unknown, term)).isFalse();
    }

    @Test
    void aTransactionWithAnId_survivesACollection_ifItsNodeMissesTheGracePeriod() {
        var numbered = onFirst.begin(Isolation.READ_COMMITTED, false, 0);
        numbered.beginStatement(true);
        var _ = numbered.shownId();
        numbered.put(FIRST_ROW, new byte[1]);
        first.setSilent();
        changeLeader();
        collectOnSecond();

        onFirst.commit(numbered);

        assertThat(first.record(FIRST_ROW)).isNotNull();
    }
}
