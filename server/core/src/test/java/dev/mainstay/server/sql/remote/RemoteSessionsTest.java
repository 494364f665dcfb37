package dev.mainstay.server.sql.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.lock.LockOwner;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockStatus;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.support.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Two nodes, with the link by which transactions of one take locks on the other.
class RemoteSessionsTest {

    private final LinkedNodes nodes = new LinkedNodes();
    private final TransactionManager leader = nodes.leader;
    private final TransactionManager follower = nodes.follower;

    @AfterEach
    void close() throws InterruptedException {
        nodes.close();
    }

    private static Transaction begin(TransactionManager transactions) {
        var transaction = transactions.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    /// Begins a transaction that has locked its table, as every writer does before its first row.
    private static Transaction writer(TransactionManager transactions) {
        var transaction = begin(transactions);
        assertThat(transaction.tables().lockForWriting(7)).isTrue();
        return transaction;
    }

    private static byte[] key(int number) {
        return new byte[] {'t', (byte) number};
    }

    private static void clash() {
        throw new IllegalStateException("somebody was faster");
    }

    @Test
    void aFollowingRequest_locksTheRowUnderItsNewestKey() {
        var inserter = begin(leader);
        inserter.put(key(1), key(0));
        leader.commit(inserter);
        var late = begin(follower);
        var row = late.writerLocks().positionOf(key(1));
        for (int i = 1; i < 4; i++) {
            var mover = begin(leader);
            mover.delete(key(i));
            mover.moves().moved(key(i), key(i + 1));
            mover.put(key(i + 1), key(0));
            leader.commit(mover);
        }

        var locked = late.writerLocks().lockFollowing(row, RowLockMode.UPDATE, LockWait.BLOCK);

        assertThat(locked).isEqualTo(late.writerLocks().positionOf(key(4)));
        var other = begin(follower).writerLocks();
        assertThat(other.lockFollowing(row, RowLockMode.UPDATE, LockWait.NEVER)).isNull();
        assertThat(begin(leader).keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.NEVER))
                .isTrue();
    }

    @Test
    void rowsAreInserted_whileTheirLocksAreOnTheirWay() {
        var inserting = writer(follower);
        for (int i = 0; i < 100; i++) {
            assertThat(
                            inserting
                                    .keyLocks()
                                    .lockPipelined(
                                            key(i), RowLockMode.UPDATE, RemoteSessionsTest::clash))
                    .isTrue();
            inserting.put(key(i), new byte[] {1});
        }
        inserting.keyLocks().awaitPipelined();

        assertThat(begin(leader).keyLocks().lock(key(99), RowLockMode.UPDATE, LockWait.NEVER))
                .isFalse();
        follower.commit(inserting);
        assertThat(begin(leader).getCommitted(key(99))).isNotNull();
    }

    @Test
    void whoInsertsARowThatAnotherIsInserting_waits_andHearsOfIt() throws Exception {
        var faster = begin(leader);
        faster.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK);
        faster.put(key(1), new byte[] {1});
        var slower = writer(follower);
        for (int i = 0; i < 3; i++) {
            assertThat(
                            slower.keyLocks()
                                    .lockPipelined(
                                            key(i), RowLockMode.UPDATE, RemoteSessionsTest::clash))
                    .isTrue();
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting = threads.submit(slower.keyLocks()::awaitPipelined);
            // Others of that node go on meanwhile.
            assertThat(begin(follower).keyLocks().lock(key(9), RowLockMode.UPDATE, LockWait.BLOCK))
                    .isTrue();
            assertThat(waiting.isDone()).isFalse();
            leader.commit(faster);

            assertThatThrownBy(waiting::get).hasMessageContaining("somebody was faster");
        }
    }

    private static SessionLocks session(TransactionManager node, int pid, long deadlockMinutes) {
        var session = node.newSession(pid, DatabaseKeys.FIRST);
        session.setDeadlockTimeout(TimeUnit.MINUTES.toMillis(deadlockMinutes));
        return session;
    }

    /// Begins a transaction that has locked one row.
    private static Transaction holder(TransactionManager node, SessionLocks session, int row) {
        var transaction = node.begin(Isolation.READ_COMMITTED, false, 0, session);
        transaction.beginStatement(true);
        assertThat(transaction.tables().lockForWriting(7)).isTrue();
        transaction.keyLocks().lock(key(row), RowLockMode.UPDATE, LockWait.BLOCK);
        return transaction;
    }

    private static String lockAndEnd(TransactionManager node, Transaction transaction, int row) {
        try {
            transaction.keyLocks().lock(key(row), RowLockMode.UPDATE, LockWait.BLOCK);
            return "locked";
        } catch (SqlException e) {
            return String.valueOf(e.getMessage());
        } finally {
            node.rollback(transaction);
        }
    }

    private void awaitBlocked(int pid) {
        Await.until("the session is blocked", () -> !leader.locks().blockers(pid).isEmpty());
    }

    @Test
    void aRequestThatHasWaitedForAFormerLeader_goesBeforeYoungerOnes() {
        var request = new LockRequest(Key.copyOf(key(1)), RowLockMode.UPDATE.mode());
        var first = holder(leader, session(leader, 1, 1), 1);
        var younger = nodes.link.newLockOwner(LinkedNodes.LEADER, 2, nodes);
        var older = nodes.link.newLockOwner(LinkedNodes.LEADER, 3, nodes);
        older.setFirstAsked(System.nanoTime() - TimeUnit.DAYS.toNanos(1));
        var order = new CopyOnWriteArrayList<LockOwner>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var owner : List.of(younger, older)) {
                threads.execute(() -> {
                    var _ = owner.take(request, true, 0);
                    order.add(owner);
                    owner.release();
                });
                awaitBlocked(owner.equals(younger) ? 2 : 3);
            }
            leader.rollback(first);
        }

        assertThat(order).containsExactly(older, younger);
    }

    @ParameterizedTest
    @CsvSource({"60, deadlock detected, locked", "10, locked, deadlock detected"})
    void theVictimOfADeadlock_dependsOnTheTimeoutOfTheFollowersSession(
            long minutes, String ofWaiter, String ofCloser) throws Exception {
        var waiter = holder(leader, session(leader, 1, 30), 1);
        var closer = holder(follower, session(follower, 2, minutes), 2);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting = threads.submit(() -> lockAndEnd(leader, waiter, 2));
            awaitBlocked(1);

            assertThat(lockAndEnd(follower, closer, 1)).isEqualTo(ofCloser);
            assertThat(waiting.get()).isEqualTo(ofWaiter);
        }
    }

    @Test
    void thePipelinedRequestsOfAVictim_costNoSecondVictim() throws Exception {
        var session = session(follower, 1, 30);
        var victim = holder(follower, session, 1);
        var survivor = holder(leader, session(leader, 2, 60), 2);
        survivor.keyLocks().lock(key(3), RowLockMode.UPDATE, LockWait.BLOCK);
        assertThat(victim.keyLocks().lockPipelined(key(2), RowLockMode.UPDATE, () -> {})).isTrue();
        awaitBlocked(1);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var surviving = threads.submit(() -> lockAndEnd(leader, survivor, 1));
            awaitBlocked(2);
            session.setDeadlockTimeout(TimeUnit.HOURS.toMillis(2));
            assertThat(victim.keyLocks().lockPipelined(key(3), RowLockMode.UPDATE, () -> {}))
                    .isTrue();
            Await.until("both wait", () -> leader.locks().waits().count() >= 2);

            assertThatThrownBy(victim.keyLocks()::awaitPipelined).hasMessage("deadlock detected");
            follower.rollback(victim);
            assertThat(surviving.get()).isEqualTo("locked");
        }
    }

    /// The isolation level, what a session of the leader does to one row, a statement of the
    /// follower that reaches this row late, and its answer.
    static List<Arguments> largeStatements() {
        var children = "insert into c select i, i from generate_series(1, 200) i";
        var parents = "insert into p select generate_series(201, 400)";
        var cascade = "delete from p where id = 1";
        return List.of(
                arguments("read committed", "delete from p where id = 200", children, "! 23503"),
                arguments(
                        "read committed",
                        "select from p where id = 200 for update",
                        children,
                        "INSERT 0 200"),
                arguments(
                        "repeatable read",
                        "update p set v = 1 where id = 200",
                        "update p set v = 2",
                        "! 40001"),
                arguments("repeatable read", "insert into p values (400)", parents, "! 23505"),
                arguments(
                        "read committed",
                        "update c set p = 2 where id = 1200",
                        cascade,
                        "DELETE 1"));
    }

    @ParameterizedTest
    @MethodSource("largeStatements")
    void aLargeStatement_checksRowsWhenTheirPipelinedLocksArrive(
            String isolation, String held, String large, String answer) throws Exception {
        try (var here = new MemoryServer(leader);
                var there = new MemoryServer(follower);
                var threads = Executors.newVirtualThreadPerTaskExecutor();
                var holder = here.connect();
                var routed = there.connect()) {
            holder.ask(
                    """
                    create table p (id int primary key, v int);
                    create table c (id int primary key, p int references p on delete cascade);
                    insert into p select generate_series(1, 200);
                    insert into c select generate_series(1001, 1200), 1\
                    """);
            holder.ask("begin; " + held);
            routed.ask("set ha.route = leader");
            routed.ask("begin isolation level " + isolation);
            var waiting = threads.submit(() -> routed.ask(large));
            Await.until(
                    "the statement waits or ends",
                    () ->
                            waiting.isDone()
                                    || follower.lockOwners().list().stream()
                                            .anyMatch(this::isQueued));
            holder.ask("commit");

            assertThat(waiting.get()).startsWith(answer);
            routed.ask("commit");
            assertThat(holder.ask("select count(*) from c where id = 1200")).startsWith("1");
        }
    }

    private boolean isQueued(LockStatus lock) {
        return !leader.locks().blockers(lock.session()).isEmpty();
    }

    @Test
    void theLeadersState_isReadPageByPage_inBothDirections_andStaysAsItIs() {
        var writer = begin(leader);
        for (int i = 0; i < 100; i++) {
            writer.put(key(i), new byte[5_000]);
        }
        leader.commit(writer);

        try (var state = nodes.link.openView(LinkedNodes.LEADER)) {
            var later = begin(leader);
            later.delete(key(50));
            leader.commit(later);

            assertThat(keys(state.records(key(0), key(90), false)))
                    .isEqualTo(IntStream.range(0, 90).boxed().toList());
            assertThat(keys(state.records(key(0), null, true)))
                    .isEqualTo(IntStream.range(0, 100).boxed().toList().reversed());
            assertThat(state.record(key(50))).hasSize(5_008);
            assertThat(state.record(key(100))).isNull();
            assertThat(state.position().revision()).isPositive();
        }
    }

    private static List<Integer> keys(ByteCursor cursor) {
        var keys = new ArrayList<Integer>();
        while (cursor.next()) {
            keys.add((int) cursor.key()[1]);
        }
        return keys;
    }

    @Test
    void whoGivesUp_doesNotWaitForLocksThatItAskedFor() {
        var holder = begin(leader);
        holder.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK);
        var other = writer(follower);
        other.keyLocks().lockPipelined(key(1), RowLockMode.UPDATE, RemoteSessionsTest::clash);
        other.keyLocks().lockPipelined(key(2), RowLockMode.UPDATE, RemoteSessionsTest::clash);

        follower.rollback(other);

        assertThat(holder.keyLocks().lock(key(2), RowLockMode.UPDATE, LockWait.BLOCK)).isTrue();
    }

    @Test
    void locksAreFree_whenTheCommitOrUnlockHasReturned() {
        var name = new SessionLocks.Name(1, false);
        var there = follower.newSession(1, DatabaseKeys.FIRST);
        var here = leader.newSession(2, DatabaseKeys.FIRST);
        for (int i = 0; i < 200; i++) {
            var writer = begin(follower);
            writer.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK);
            follower.commit(writer);
            var next = begin(leader);
            assertThat(next.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.NEVER)).isTrue();
            leader.rollback(next);
            for (var session : List.of(there, here)) {
                assertThat(session.take(name, false, false, LockWait.NEVER, 0, () -> {})).isTrue();
                session.keep(Map.of(name, new SessionLocks.Kept(false, false)));
            }
        }
    }

    /// This test renews no lease, like a frozen node.
    @Test
    void aSilentNode_losesItsLocks_andCannotCommit() throws Exception {
        var frozen =
                follower.begin(
                        Isolation.READ_COMMITTED,
                        false,
                        0,
                        follower.newSession(1, DatabaseKeys.FIRST));
        frozen.beginStatement(true);
        frozen.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK);
        frozen.put(key(2), new byte[] {1});
        var other =
                leader.begin(
                        Isolation.READ_COMMITTED,
                        false,
                        0,
                        leader.newSession(2, DatabaseKeys.FIRST));
        other.beginStatement(true);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting =
                    threads.submit(() ->
                            other.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK));
            Await.until(
                    "the request waits or ends",
                    () -> other.locks().awaited() != null || waiting.isDone());
            assertThat(leader.lockOwners().blockers(2)).containsExactly(1);
            assertThat(waiting.get()).isTrue();
        }
        leader.commit(other);
        assertThatThrownBy(() -> follower.commit(frozen))
                .isInstanceOf(SqlException.class)
                .hasMessageContaining("could not serialize");
        assertThat(begin(leader).getCommitted(key(2))).isNull();
    }

    @Test
    void aSavepoint_givesBackLaterLocks() {
        var there = writer(follower);
        there.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.BLOCK);
        int mark = there.savepoints().mark();
        there.keyLocks().lock(key(2), RowLockMode.UPDATE, LockWait.BLOCK);
        there.savepoints().rollbackTo(mark);
        var here = begin(leader);
        assertThat(here.keyLocks().lock(key(2), RowLockMode.UPDATE, LockWait.BLOCK)).isTrue();
        assertThat(here.keyLocks().lock(key(1), RowLockMode.UPDATE, LockWait.NEVER)).isFalse();
    }
}
