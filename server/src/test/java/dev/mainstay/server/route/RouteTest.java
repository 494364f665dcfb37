package dev.mainstay.server.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.sql.txn.StoreDatabase;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Isolation;
import dev.mainstay.sql.txn.Transaction.Strength;
import dev.mainstay.sql.txn.Transaction.Wait;
import dev.mainstay.statemachine.storage.ByteCursor;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Two nodes, and between them the way by which transactions of one have locks on the other.
class RouteTest {

    private static final Member LEADER =
            new Member(new MemberId("n1", 1), "n1:1", "n1:2", "n1:3", "n1:4");

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private final LeaderDesk desk = new LeaderDesk(7, eventLoop);
    private final Server server =
            InProcessServerBuilder.forName("route")
                    .executor(eventLoop)
                    .addService(desk.definition())
                    .build();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName("route").executor(eventLoop).build();
    private final LeaderLink link = new LeaderLink(7, _ -> channel, eventLoop);
    private final MemoryReplica first = new MemoryReplica();
    private final MemoryReplica second = new MemoryReplica(first).standby();
    private final StoreDatabase leader = first.newDatabase();
    private final StoreDatabase follower = second.newDatabase();

    @BeforeEach
    void open() throws IOException {
        server.start();
        desk.open(
                new LeaderDesk.Service(
                        leader.locks(),
                        question -> question,
                        () -> {},
                        () -> 0,
                        (_, _) -> Progress.NONE,
                        question -> question,
                        first::open,
                        leader::exported));
        second.setWay(() -> link.place(LEADER, _ -> {}, () -> false));
    }

    @AfterEach
    void close() throws InterruptedException {
        link.close();
        channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        server.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
        eventLoop.shutdown();
    }

    private static Transaction begin(StoreDatabase database) {
        var transaction = database.begin(Isolation.READ_COMMITTED, false, 0);
        transaction.beginStatement(true);
        return transaction;
    }

    private static byte[] key(int number) {
        return new byte[] {'t', (byte) number};
    }

    private static void clash() {
        throw new IllegalStateException("somebody was faster");
    }

    @Test
    void rowsAreInserted_whileTheirLocksAreOnTheirWay() {
        var inserting = begin(follower);
        for (int i = 0; i < 100; i++) {
            assertThat(inserting.lockSoon(key(i), Strength.UPDATE, RouteTest::clash)).isTrue();
            inserting.put(key(i), new byte[] {1});
        }
        inserting.settleLocks();

        assertThat(begin(leader).lock(key(99), Strength.UPDATE, Wait.NEVER)).isFalse();
        follower.commit(inserting);
        assertThat(begin(leader).getCommitted(key(99))).isNotNull();
    }

    @Test
    void whoInsertsARowThatAnotherIsInserting_waits_andHearsOfIt() throws Exception {
        var faster = begin(leader);
        faster.lock(key(1), Strength.UPDATE, Wait.BLOCK);
        faster.put(key(1), new byte[] {1});
        var slower = begin(follower);
        for (int i = 0; i < 3; i++) {
            assertThat(slower.lockSoon(key(i), Strength.UPDATE, RouteTest::clash)).isTrue();
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var waiting = threads.submit(slower::settleLocks);
            // Others of that node go on meanwhile.
            assertThat(begin(follower).lock(key(9), Strength.UPDATE, Wait.BLOCK)).isTrue();
            assertThat(waiting.isDone()).isFalse();
            leader.commit(faster);

            assertThatThrownBy(waiting::get).hasMessageContaining("somebody was faster");
        }
    }

    @Test
    void theLeadersState_isReadPageByPage_inBothDirections_andStaysAsItIs() {
        var writer = begin(leader);
        for (int i = 0; i < 100; i++) {
            writer.put(key(i), new byte[5_000]);
        }
        leader.commit(writer);

        try (var state = link.state(LEADER)) {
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
        holder.lock(key(1), Strength.UPDATE, Wait.BLOCK);
        var other = begin(follower);
        other.lockSoon(key(1), Strength.UPDATE, RouteTest::clash);
        other.lockSoon(key(2), Strength.UPDATE, RouteTest::clash);

        follower.rollback(other);

        assertThat(holder.lock(key(2), Strength.UPDATE, Wait.BLOCK)).isTrue();
    }
}
