package dev.mainstay.server.sql.remote;

import static dev.mainstay.sql.txn.lock.TableLockMode.ACCESS_EXCLUSIVE;
import static dev.mainstay.sql.txn.lock.TableLockMode.ACCESS_SHARE;
import static dev.mainstay.sql.txn.lock.TableLockMode.ROW_EXCLUSIVE;
import static dev.mainstay.sql.txn.lock.TableLockMode.SHARE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.IdempotencyKey;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A follower has cached the weak locks of a table, and its commits release their locks.
class LockCacheTest {
    private static final int TABLE = 7;
    private static final byte[] ROW = {'t', 1};

    private final LinkedNodes nodes = new LinkedNodes();
    private final TransactionManager leader = nodes.leader;
    private final TransactionManager follower = nodes.follower;

    @BeforeEach
    void fillCache() {
        Await.until("the grace period is over", leader.locks()::awaitServing);
        follower.rollback(holder(follower, 9, ACCESS_SHARE));
        follower.rollback(holder(follower, 9, ROW_EXCLUSIVE));
    }

    @AfterEach
    void close() throws InterruptedException {
        nodes.close();
    }

    private static Transaction begin(TransactionManager node, int pid) {
        var session = node.newSession(pid, DatabaseKeys.FIRST);
        session.setDeadlockTimeout(1);
        var transaction = node.begin(Isolation.READ_COMMITTED, false, 0, session);
        transaction.setRecency(Recency.LEASED);
        transaction.beginStatement(true);
        return transaction;
    }

    private static Transaction holder(TransactionManager node, int pid, int mode) {
        var transaction = begin(node, pid);
        assertThat(transaction.tables().lock(TABLE, mode, LockWait.BLOCK)).isTrue();
        return transaction;
    }

    private boolean isFree(int mode) {
        var transaction = begin(leader, 8);
        boolean isFree = transaction.tables().lock(TABLE, mode, LockWait.NEVER);
        leader.rollback(transaction);
        return isFree;
    }

    private static CompletableFuture<?> start(Runnable work) {
        return CompletableFuture.runAsync(work, Thread::startVirtualThread);
    }

    private CompletableFuture<?> request(Transaction transaction, int mode) {
        return start(() -> transaction.tables().lock(TABLE, mode, LockWait.BLOCK));
    }

    private List<Integer> awaitBlockers(int pid) {
        return Await.value(
                "the session is blocked",
                () -> leader.locks().blockers(pid),
                found -> !found.isEmpty());
    }

    @Test
    void ddl_waitsForExactlyTheUsersOfTheTable_andLaterOnesWaitForIt() {
        var reader = holder(follower, 1, ACCESS_SHARE);
        var writer = holder(follower, 2, ROW_EXCLUSIVE);
        assertThat(begin(follower, 3).tables().lock(TABLE + 1, ROW_EXCLUSIVE, LockWait.BLOCK))
                .isTrue();
        var ddl = begin(leader, 4);
        var altering = request(ddl, ACCESS_EXCLUSIVE);
        assertThat(awaitBlockers(4)).containsExactlyInAnyOrder(1, 2);

        var reading = request(begin(follower, 5), ACCESS_SHARE);
        assertThat(awaitBlockers(5)).containsExactly(4);
        follower.commit(reader);
        assertThat(awaitBlockers(4)).containsExactly(2);
        follower.rollback(writer);
        altering.join();

        assertThat(awaitBlockers(5)).containsExactly(4);
        leader.rollback(ddl);
        reading.join();
    }

    @Test
    void nowait_failsOnlyWhileATransactionHasAConflictingLock() {
        var reader = holder(follower, 1, ACCESS_SHARE);
        int mark = reader.savepoints().mark();
        assertThat(reader.tables().lockForWriting(TABLE)).isTrue();
        reader.savepoints().rollbackTo(mark);

        assertThat(isFree(SHARE)).isTrue();
        assertThat(isFree(ACCESS_EXCLUSIVE)).isFalse();
        follower.commit(reader);
        assertThat(isFree(ACCESS_EXCLUSIVE)).isTrue();
    }

    @Test
    void aShortLockTimeout_doesNotCountTheRecall() {
        var ddl = begin(leader, 1);
        ddl.locks().setTimeoutMillis(1);

        assertThat(ddl.tables().lock(TABLE, ACCESS_EXCLUSIVE, LockWait.BLOCK)).isTrue();
    }

    @Test
    void twoUpgrades_areADeadlock() {
        var earlier = holder(follower, 1, ACCESS_SHARE);
        var later = holder(follower, 2, ACCESS_SHARE);
        var upgrading = request(earlier, ACCESS_EXCLUSIVE);
        assertThat(awaitBlockers(1)).containsExactly(2);

        assertThatThrownBy(request(later, ACCESS_EXCLUSIVE)::join)
                .hasMessageContaining("deadlock detected");
        follower.rollback(later);
        upgrading.join();
    }

    @Test
    void aCycleThroughACachedLock_isADeadlock() {
        var ddl = begin(leader, 1);
        ddl.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        var writer = holder(follower, 2, ROW_EXCLUSIVE);
        var writing = start(() -> writer.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK));
        assertThat(awaitBlockers(2)).containsExactly(1);

        assertThatThrownBy(request(ddl, SHARE)::join).hasMessageContaining("deadlock detected");
        leader.rollback(ddl);
        writing.join();
    }

    @Test
    void aWaitForAllWriters_seesCachedLocks_andIgnoresLaterOnes() {
        holder(follower, 1, ACCESS_SHARE);
        var writer = holder(follower, 2, ROW_EXCLUSIVE);
        var waiting = start(begin(leader, 3).tables()::awaitAllWriters);
        assertThat(awaitBlockers(3)).containsExactly(2);

        holder(follower, 4, ROW_EXCLUSIVE);
        follower.commit(writer);
        waiting.join();
    }

    @Test
    void theLeader_listsTheUsersOfCachedLocks() {
        holder(follower, 1, ROW_EXCLUSIVE);

        assertThat(leader.lockOwners().listRemote(_ -> true))
                .extracting(LockStatus::session)
                .containsExactly(1);
    }

    @Test
    void aPausedNode_countsAsAHolder_andDelaysNobodyElse() {
        var resume = nodes.pauseFollower();
        var ddl = begin(leader, 1);
        ddl.locks().setTimeoutMillis(1);
        var timingOut = request(ddl, ACCESS_EXCLUSIVE);
        var cancelled = begin(leader, 2);
        cancelled.locks().cancel();

        assertThatThrownBy(request(cancelled, SHARE)::join).hasMessageContaining("user request");
        assertThat(isFree(ROW_EXCLUSIVE)).isTrue();
        boolean isGranted = isFree(SHARE);
        resume.run();

        assertThat(isGranted).isFalse();
        assertThatThrownBy(timingOut::join).hasMessageContaining("lock timeout");
        assertThat(isFree(ACCESS_EXCLUSIVE)).isTrue();
    }

    @Test
    void aNodeWhoseStreamHasEnded_losesItsCache_andItsCommitOnTheWay() {
        var writer = holder(follower, 1, ROW_EXCLUSIVE);
        writer.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        writer.put(ROW, new byte[] {1});
        nodes.second.beforeNextCommit(() -> {
            nodes.link.close();
            holder(leader, 2, ACCESS_EXCLUSIVE);
        });

        assertThatThrownBy(() -> follower.commit(writer)).isInstanceOf(SqlException.class);
        assertThat(nodes.first.record(ROW)).isNull();
    }

    @Test
    void anIdempotencyKeyThatTravelledWithALock_isAnnulledWhenTheLockIsRevoked() {
        nodes.second.setFormat(5);
        var attempt = follower.idempotencyKeys().begin();
        attempt.add(new IdempotencyKey(1, 10, "key"));
        var writer = holder(follower, 1, ROW_EXCLUSIVE);
        attempt.beginStatement(writer);
        writer.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        writer.put(ROW, new byte[] {1});
        nodes.second.beforeNextCommit(() -> {
            nodes.link.close();
            holder(leader, 2, ACCESS_EXCLUSIVE);
        });

        assertThatThrownBy(() -> follower.commit(writer, attempt, 0))
                .isInstanceOf(SqlException.class);
        assertThat(nodes.first.record(ROW)).isNull();
    }

    @Test
    void aNewLeader_getsTheCachedLocksOfTransactions() {
        var writer = holder(follower, 1, ROW_EXCLUSIVE);
        writer.put(ROW, new byte[] {1});
        nodes.first.setStandby(false);
        nodes.link.followLeader();

        assertThat(isFree(SHARE)).isFalse();
        follower.commit(writer);
        assertThat(nodes.first.record(ROW)).isNotNull();
        assertThat(isFree(ACCESS_EXCLUSIVE)).isTrue();
    }

    @Test
    void aCommitThatMeetsANewLeader_isRepeated() {
        var writer = holder(follower, 1, ROW_EXCLUSIVE);
        writer.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        writer.put(ROW, new byte[] {1});
        nodes.second.beforeNextCommit(() -> {
            nodes.first.setStandby(false);
            nodes.link.followLeader();
            assertThat(isFree(SHARE)).isFalse();
        });

        follower.commit(writer);
        assertThat(nodes.first.record(ROW)).isNotNull();
        assertThat(begin(leader, 2).keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.NEVER))
                .isTrue();
    }

    @Test
    void locksThatACommitHasReleased_areNotReclaimedFromTheirNextHolder() {
        var committer = holder(follower, 1, ROW_EXCLUSIVE);
        committer.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        long id = committer.locks().guardedId();
        committer
                .locks()
                .lockTerm(
                        follower.newSession(1, DatabaseKeys.FIRST).inCluster, id, new TxnId(0, id));
        nodes.second.commitForClient(new ReplicatedStore.Effects(id, List.of(), List.of()));
        var next = begin(leader, 2);
        next.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        next.put(ROW, new byte[] {1});

        // The committer's session has not heard of its commit yet.
        nodes.first.setStandby(false);
        nodes.link.followLeader();
        Await.until("the grace period is over", leader.locks()::awaitServing);

        leader.commit(next);
        assertThat(nodes.first.record(ROW)).isNotNull();
    }

    @Test
    void noTransactionHasAWeakLock_whileDdlHasAStrongOne() {
        var users = new AtomicInteger();
        var isOver = new AtomicBoolean();
        var sessions = new ArrayList<CompletableFuture<?>>();
        for (int mode = ACCESS_SHARE; mode <= ROW_EXCLUSIVE; mode++) {
            int weak = mode;
            sessions.add(
                    start(() -> {
                        while (!isOver.get()) {
                            var user = holder(follower, weak, weak);
                            users.incrementAndGet();
                            LockSupport.parkNanos(1);
                            users.decrementAndGet();
                            follower.commit(user);
                        }
                    }));
        }
        try {
            for (int i = 0; i < 200; i++) {
                var node = i % 2 == 0 ? leader : follower;
                var ddl = holder(node, 4, ACCESS_EXCLUSIVE);
                assertThat(users).hasValue(0);
                node.rollback(ddl);
            }
        } finally {
            isOver.set(true);
        }
        sessions.forEach(CompletableFuture::join);
    }

    @Test
    void aWaitForWriters_letsLaterOnesUseTheCache_andDoesNotWaitForThem() {
        var earlier = holder(follower, 1, ROW_EXCLUSIVE);
        var waiting = start(begin(leader, 2).tables()::awaitAllWriters);
        assertThat(awaitBlockers(2)).containsExactly(1);

        var _ = holder(follower, 3, ROW_EXCLUSIVE);
        Await.until(
                "a lock needs no request",
                () -> {
                    long before = nodes.link.requests();
                    follower.rollback(holder(follower, 4, ROW_EXCLUSIVE));
                    return nodes.link.requests() == before;
                });

        assertThat(awaitBlockers(2)).containsExactly(1);
        follower.rollback(earlier);
        waiting.join();
        assertThat(isFree(SHARE)).isFalse();
    }
}
