package dev.mainstay.sql.txn.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Await;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two nodes that write, of which one leads.
class LeaderLocksTest {

    private static final byte[] ROW = {'t', 1};
    private static final byte[] OTHER_ROW = {'t', 2};
    private static final byte[] DESCRIPTOR = DatabaseKeys.descriptor(DatabaseKeys.FIRST, 7);
    private static final int SHARE = TableLockMode.SHARE;
    private static final SessionLocks.Name NAME = new SessionLocks.Name(1, false);

    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final TransactionManager leader = first.newTransactionManager();
    private final TransactionManager follower = second.newTransactionManager();

    @BeforeEach
    void createTable() {
        var transaction = begin(leader);
        transaction.put(DESCRIPTOR, new byte[] {1});
        leader.commit(transaction);
    }

    private static Transaction begin(TransactionManager transactions) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    /// One that has written a row, as the engine does it.
    private static Transaction writer(TransactionManager transactions) {
        var transaction = begin(transactions);
        assertThat(transaction.tables().lockForWriting(7)).isTrue();
        transaction.put(ROW, new byte[] {1});
        return transaction;
    }

    private static void assertFails(TransactionManager transactions, Transaction transaction) {
        assertThatThrownBy(() -> transactions.commit(transaction))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.T_R_SERIALIZATION_FAILURE));
    }

    /// The next leader does not hear from this one during its grace period.
    private void failOver() {
        first.setSilent();
        changeLeader();
    }

    private static boolean isFree(TransactionManager transactions, byte[] row) {
        var transaction = begin(transactions);
        boolean isFree = transaction.keyLocks().lock(row, RowLockMode.UPDATE, LockWait.NEVER);
        transactions.rollback(transaction);
        return isFree;
    }

    private static boolean lock(SessionLocks session) {
        return session.take(NAME, false, false, LockWait.NEVER, 0, () -> {});
    }

    private void changeLeader() {
        first.setStandby(true);
        second.setStandby(false);
    }

    @Test
    void writersOfAllNodes_waitForEachOther() {
        var there = begin(follower);
        there.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        there.put(ROW, new byte[] {1});
        var here = begin(leader);

        assertThat(here.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.NEVER)).isFalse();
        assertThat(here.tables().lock(7, SHARE, LockWait.NEVER)).isTrue();
        assertThat(begin(follower).tables().lock(7, 3, LockWait.NEVER)).isFalse();
        follower.commit(there);
        assertThat(here.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.NEVER)).isTrue();
        assertThat(here.getNewest(ROW)).isNotNull();
    }

    @Test
    void aFormerLeader_grantsNothingToAWaiter() throws Exception {
        var request = new LockRequest(Key.copyOf(ROW), RowLockMode.UPDATE.mode());
        var holder = leader.locks().openForeign(0, 1);
        var waiter = leader.locks().openForeign(0, 2);
        assertThat(holder.take(request, true, 0)).isTrue();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting = threads.submit(() -> waiter.take(request, true, 0));
            Await.until(
                    "the request waits or ends",
                    () -> waiter.awaited() != null || waiting.isDone());
            changeLeader();
            // A holder does this once it has reclaimed the lock from the next leader.
            holder.release();

            assertThatThrownBy(waiting::get).hasCauseInstanceOf(LockOwner.LostException.class);
        }
    }

    @Test
    void aWriterGoesOn_whenAnotherNodeLeads() {
        var writer = writer(leader);
        changeLeader();
        writer.beginStatement(true);
        writer.keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        writer.put(OTHER_ROW, new byte[] {1});

        assertThat(begin(follower).keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.NEVER))
                .isFalse();
        leader.commit(writer);
        assertThat(begin(follower).keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.NEVER))
                .isTrue();
    }

    @Test
    void aSwitchover_carriesAllLocksOver() {
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        assertThat(lock(session)).isTrue();
        var locker = leader.begin(Isolation.READ_COMMITTED, false, 0, session);
        locker.beginStatement(true);
        locker.tables().lock(7, SHARE, LockWait.BLOCK);
        locker.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        locker.put(OTHER_ROW, new byte[] {1});
        changeLeader();

        assertThat(isFree(follower, ROW)).isFalse();
        assertThat(begin(follower).tables().lock(7, 3, LockWait.NEVER)).isFalse();
        assertThat(lock(follower.newSession(2, DatabaseKeys.FIRST))).isFalse();
        leader.commit(locker);
        assertThat(isFree(follower, ROW)).isTrue();
    }

    @Test
    void afterAFailover_locksAreReclaimed_ifNobodyElseHasHadThem() {
        var locker = writer(leader);
        locker.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        failOver();
        assertThat(isFree(follower, OTHER_ROW)).isTrue();
        leader.commit(locker);
        assertThat(begin(follower).getCommitted(ROW)).isNotNull();
    }

    @Test
    void aCommitFails_ifSomebodyElseHasHadOneOfItsLocks_thoughNothingChanged() {
        var locker = writer(leader);
        locker.keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        var idle = begin(leader);
        idle.keyLocks().lock(ROW, RowLockMode.SHARE, LockWait.BLOCK);
        failOver();
        assertThat(isFree(follower, OTHER_ROW)).isTrue();
        assertThat(isFree(follower, ROW)).isTrue();
        assertFails(leader, locker);
        assertFails(leader, idle);
    }

    @Test
    void aReadFails_onceItCouldSeeACommitUnderALostLock() {
        List<Consumer<Transaction>> reads =
                List.of(
                        locker -> locker.beginStatement(true),
                        locker -> locker.getNewest(ROW),
                        locker -> locker.scanNewest(ROW, OTHER_ROW).close());
        var lockers = reads.stream().map(_ -> begin(leader)).toList();
        lockers.forEach(locker -> locker.keyLocks().lock(ROW, RowLockMode.SHARE, LockWait.BLOCK));
        failOver();
        assertThat(isFree(follower, ROW)).isTrue();
        follower.commit(writer(follower));

        for (int i = 0; i < reads.size(); i++) {
            var read = reads.get(i);
            var locker = lockers.get(i);
            assertThatThrownBy(() -> read.accept(locker))
                    .hasMessageContaining("has lost its locks");
        }
    }

    @Test
    void aReadAfterAFailover_goesOn_ifItsLocksWereKept_orAreUnusedReadLocks() {
        var locker = begin(leader);
        locker.keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        var reader = begin(leader);
        reader.tables().lock(7, TableLockMode.ACCESS_SHARE, LockWait.BLOCK);
        failOver();
        var writer = writer(follower);
        writer.tables().lock(7, TableLockMode.ACCESS_EXCLUSIVE, LockWait.BLOCK);
        follower.commit(writer);

        for (var transaction : List.of(locker, reader)) {
            transaction.beginStatement(true);
            assertThat(transaction.get(ROW)).isNotNull();
            leader.commit(transaction);
        }
    }

    @Test
    void aLaterRead_fails_onlyIfItsReadLockWasGrantedToAnother() {
        var keeper = begin(leader);
        keeper.tables().lock(8, TableLockMode.ACCESS_SHARE, LockWait.BLOCK);
        keeper.tablesRead().noteRead();
        var loser = begin(leader);
        loser.tables().lock(7, TableLockMode.ACCESS_SHARE, LockWait.BLOCK);
        loser.tablesRead().noteRead();
        failOver();
        var writer = writer(follower);
        writer.tables().lock(7, TableLockMode.ACCESS_EXCLUSIVE, LockWait.BLOCK);
        follower.commit(writer);

        keeper.beginStatement(true);
        keeper.tablesRead().noteRead();
        leader.commit(keeper);
        loser.beginStatement(true);
        assertThatThrownBy(loser.tablesRead()::noteRead).hasMessageContaining("has lost its locks");
    }

    @Test
    void aRetryAfterALossOfLocks_goesBeforeLaterWaiters_once() throws Exception {
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        var lost = leader.begin(Isolation.READ_COMMITTED, false, 0, session);
        lost.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        failOver();
        assertThat(isFree(follower, ROW)).isTrue();
        assertFails(leader, lost);

        assertThat(overtakes(session)).isTrue();
        assertThat(overtakes(session)).isFalse();
    }

    /// Returns whether a session's next transaction gets a row before one that has asked earlier.
    private boolean overtakes(SessionLocks session) throws InterruptedException {
        var holder = begin(follower);
        holder.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        var next = leader.begin(Isolation.READ_COMMITTED, false, 0, session);
        var winner = new CompletableFuture<Transaction>();
        var threads = new ArrayList<Thread>();
        for (var waiter : List.of(begin(leader), next)) {
            threads.add(
                    Thread.startVirtualThread(() -> {
                        waiter.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
                        winner.complete(waiter);
                        leader.rollback(waiter);
                    }));
            Await.until(() -> waiter.locks().awaited() != null);
        }
        follower.rollback(holder);
        for (var thread : threads) {
            thread.join();
        }
        return next.equals(winner.getNow(holder));
    }

    /// Lets a third node lead after the second.
    private void electThird() {
        var third = new MemoryReplica(first).standby();
        var _ = third.newTransactionManager();
        second.setStandby(true);
        third.setStandby(false);
    }

    @Test
    void locksOutlastSeveralElections_unlessALeaderInBetweenHasGrantedThem() {
        var keeper = writer(leader);
        keeper.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        var loser = begin(leader);
        loser.keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        failOver();
        assertThat(isFree(follower, OTHER_ROW)).isTrue();
        second.setStandby(false);
        Await.until("the grace period is over", follower.locks()::awaitServing);
        electThird();

        leader.commit(keeper);
        assertFails(leader, loser);
    }

    @Test
    void locksAreNotReclaimed_pastALeaderWhoseGrantsAreUnknown() {
        var locker = writer(leader);
        failOver();
        assertThat(isFree(follower, OTHER_ROW)).isTrue();
        second.setSilent();
        electThird();
        assertFails(leader, locker);
    }

    @Test
    void aDeposedLeader_confirmsNoRowLockAtCommit() {
        var locker = begin(leader);
        locker.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        first.setSilent();
        first.lag(true);
        second.setStandby(false);
        assertThat(isFree(follower, ROW)).isTrue();
        assertFails(leader, locker);
    }

    @Test
    void theLeadersOwnAdvisoryLocks_endByItsClock_evenIfThatIsSlow() {
        var clock = new AtomicLong();
        first.setLeaseClock(clock::get);
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        assertThat(lock(session)).isTrue();

        clock.set(LockLease.HOLD.toNanos() - 1);
        assertThat(session.hasLost()).isFalse();
        clock.set((long) (LockLease.WAIT.toNanos() / 1.25));
        assertThat(session.hasLost()).isTrue();
        assertThatThrownBy(() -> lock(session)).hasMessageContaining("has lost its locks");
    }

    @Test
    void aLeaderBehindAFirewall_endsItsAdvisoryLocks_beforeItIsTakenForDead() {
        var clock = new AtomicLong();
        first.setLeaseClock(clock::get);
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        assertThat(lock(session)).isTrue();
        first.failProofs(false);

        while (clock.addAndGet(LockLease.RENEWAL.toNanos()) * 1.25
                < LockLease.WAIT_IF_REFUSED.toNanos()) {
            leader.lockOwners().followLeader();
        }
        assertThat(session.hasLost()).isTrue();
    }

    @Test
    void aLeaderThatWasFrozenBehindAFirewall_confirmsNoAdvisoryLock() {
        var clock = new AtomicLong();
        first.setLeaseClock(clock::get);
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        assertThat(lock(session)).isTrue();
        assertThat(session.isInDoubt()).isFalse();

        clock.set((long) (LockLease.WAIT_IF_REFUSED.toNanos() / 1.25));
        assertThat(session.isInDoubt()).isTrue();
        leader.lockOwners().followLeader();
        assertThat(session.isInDoubt()).as("after a renewal").isFalse();
    }

    @Test
    void aNewLeader_grantsRowsAtOnce_andAdvisoryLocksAfterTheOlderLeases() {
        var leasesEnd = new CompletableFuture<Boolean>();
        second.setLeaseWait(leasesEnd::join);
        failOver();
        assertThat(isFree(follower, ROW)).isTrue();
        var owner = follower.locks().openForeign(0, 1);
        var advisory = new LockRequest(Key.copyOf(LockRequest.ADVISORY), 4);

        assertThat(owner.takeNow(advisory)).isFalse();
        leasesEnd.complete(true);
        assertThat(owner.take(advisory, false, 0)).isTrue();
    }

    @Test
    void aMember_tellsANewLeader_whetherItReliesOnOlderAdvisoryLocks() {
        assertThat(lock(leader.newSession(1, DatabaseKeys.FIRST))).isTrue();
        failOver();
        var owners = leader.lockOwners();

        assertThat(owners.reclaimFrom(second.term(), _ -> false)).isFalse();
        assertThat(owners.hasLeftTermsBefore(second.term())).isFalse();
        assertThat(owners.reclaimFrom(second.term(), _ -> true)).isTrue();
        assertThat(owners.hasLeftTermsBefore(second.term())).isTrue();
    }

    @Test
    void aMemberWithoutLocks_answersANewLeader_thatItCannotLearnOf() {
        assertThat(follower.lockOwners().reclaimFrom(first.term() + 1, _ -> false)).isTrue();
    }

    @Test
    void aReader_goesOnWithoutItsLock_butCannotWrite() {
        var readers = List.of(begin(leader), begin(leader));
        readers.forEach(reader -> reader.tables().lock(7, 1, LockWait.BLOCK));
        failOver();
        assertThat(begin(follower).tables().lock(7, 8, LockWait.NEVER)).isTrue();
        assertThat(readers.getFirst().tables().lock(8, 1, LockWait.BLOCK)).isTrue();
        leader.commit(readers.getFirst());
        readers.getLast().put(ROW, new byte[] {1});
        assertFails(leader, readers.getLast());
    }

    @Test
    void aWriterThatLostItsLocks_cannotCommit_whereAnotherKeepsWritersOut() {
        var writer = writer(leader);
        failOver();
        assertThat(begin(follower).tables().lock(7, SHARE, LockWait.NEVER)).isTrue();
        assertFails(leader, writer);
    }

    @Test
    void revokedLocks_areNotReclaimedFromTheNextLeader() {
        var lease = new TxnId(1, 1);
        var owner = leader.locks().openForeign(0, 1);
        var tenure = new LockOwner.Tenure(first.term(), lease, 0);
        leader.locks().revoke(lease, List.of(owner), Deadline.now());
        changeLeader();
        var locks = Map.of(Key.wrap(ROW), 1 << 4);
        assertThat(follower.locks().openForeign(0, 1).reclaim(tenure, locks)).isFalse();
        var other = new LockOwner.Tenure(tenure.term(), new TxnId(1, 2), 0);
        assertThat(follower.locks().openForeign(0, 1).reclaim(other, locks)).isTrue();
    }

    @Test
    void whoIsGivenUp_cannotCommit() {
        var place = leader.locks().openForeign(0, 1);
        var locker = follower.begin(Isolation.READ_COMMITTED, false, 0);
        place.guard(locker.id());
        locker.beginStatement(true);
        locker.put(ROW, new byte[] {1});

        leader.locks().revoke(null, List.of(place), Deadline.now());

        assertFails(follower, locker);
    }

    @Test
    void whoIsGivenUp_cannotCommit_underAKeyEither() {
        var attempt = new TxnId(1, 1);
        var place = leader.locks().openForeign(0, 1);
        var locker = follower.begin(Isolation.READ_COMMITTED, false, 0);
        place.guard(locker.id());
        place.commitUnder(attempt);

        leader.locks().revoke(null, List.of(place), Deadline.now());

        assertThat(first.status(attempt)).isEqualTo(TransactionStatus.ABORTED);
    }

    @Test
    void beforeAnotherNodeLeads_whoHasLocksMayEnd_andOthersWait() throws Exception {
        var holder = begin(leader);
        holder.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var quiet =
                    threads.submit(() -> leader.locks().prepareSwitchover(Duration.ofMinutes(1)));
            var probe = new LockRequest(Key.copyOf((byte) 't', (byte) 9), 1);
            for (boolean isOpen = true; isOpen; ) {
                var owner = leader.locks().openForeign(0, 1);
                isOpen = owner.takeNow(probe);
                owner.release();
            }
            var late = begin(leader);
            var waiting =
                    threads.submit(
                            () -> late.keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.BLOCK));
            assertThat(holder.keyLocks().lock(OTHER_ROW, RowLockMode.UPDATE, LockWait.BLOCK))
                    .isTrue();
            leader.rollback(holder);
            var end = quiet.get();
            assertThat(waiting.isDone()).isFalse();

            changeLeader();
            end.run();

            assertThat(waiting.get()).isTrue();
            assertThat(begin(follower).keyLocks().lock(ROW, RowLockMode.UPDATE, LockWait.NEVER))
                    .isFalse();
        }
    }

    @Test
    void aSession_commitsNothing_onceSomebodyElseHasHadItsAdvisoryLock() {
        var session = leader.newSession(1, DatabaseKeys.FIRST);
        assertThat(lock(session)).isTrue();
        failOver();
        var other = follower.newSession(2, DatabaseKeys.FIRST);
        assertThat(lock(other)).isTrue();
        other.close();

        var later = leader.begin(Isolation.READ_COMMITTED, false, 0, session);
        later.beginStatement(true);
        later.put(ROW, new byte[] {1});
        assertFails(leader, later);
        assertThat(session.hasLost()).isTrue();
    }
}
