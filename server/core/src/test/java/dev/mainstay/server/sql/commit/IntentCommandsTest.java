package dev.mainstay.server.sql.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.gateway.FakeGateway;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IntentCommandsTest {
    private static final Duration TIMEOUT = Duration.ofDays(1);

    private final FakeGateway gateway = new FakeGateway();
    private final AtomicInteger proposals = new AtomicInteger();
    private volatile CompletableFuture<Void> pacing = CompletableFuture.completedFuture(null);
    private final IntentCommands intents = new IntentCommands(gateway, _ -> pace(), TIMEOUT);

    @AfterEach
    void close() {
        gateway.close();
    }

    private void pace() {
        proposals.incrementAndGet();
        pacing.join();
    }

    private void stage(long txn, int part) {
        stage(txn, part, 1);
    }

    private void stage(long txn, int part, long bytes) {
        var key = Key.copyOf(Keyspace.TABLE, (byte) txn, (byte) part);
        var intent = new Intent(key, new Write.Put(key, new byte[1]), null);
        assertThat(intents.stage(txn, part, List.of(intent), bytes))
                .isInstanceOf(Verdict.Done.class);
    }

    private void commit(long txn, int parts) {
        for (int part = 0; part < parts; part++) {
            stage(txn, part);
        }
        var commit = new Commit(gateway.newId(), 1, 1, 0, parts, List.of(), List.of(), List.of());
        var _ = new RetriedCommand(gateway, new CommitIntents(commit, txn), TIMEOUT).await();
    }

    private List<Long> transactions() {
        return gateway.store().intentSets().stream().map(IntentSet::txn).toList();
    }

    @Test
    void theLeader_foldsWhatIsCommitted_andDiscardsOnlyWhatHasStoppedGrowing() throws Exception {
        commit(1, 2);
        stage(2, 0);
        stage(3, 0);

        intents.runUpkeep(0);
        stage(3, 1);
        intents.runUpkeep(TimeUnit.MINUTES.toNanos(3));

        Await.until(() -> transactions().equals(List.of(3L)));
    }

    @Test
    void sessionsThatWaitTogether_foldOnlyOnce() throws Exception {
        LongStream.of(1, 2, 3, 4).forEach(txn -> commit(txn, 1));
        proposals.set(0);
        pacing = new CompletableFuture<>();
        var first = Thread.ofPlatform().start(() -> stage(5, 0));
        Await.until(() -> proposals.get() == 1);
        var second = Thread.ofPlatform().start(() -> stage(6, 0));
        Await.until(() -> second.getState() == Thread.State.TIMED_WAITING);

        pacing.complete(null);
        first.join();
        second.join();

        assertThat(transactions()).hasSize(5);
        assertThat(proposals).hasValue(3);
    }

    @Test
    void aSession_foldsTheSmallestTransaction_whenTooManyAreUnfolded() {
        commit(1, 3);
        commit(2, 2);
        commit(3, 1);
        commit(4, 2);

        stage(5, 0);

        assertThat(transactions()).containsExactly(1L, 2L, 4L, 5L);
    }

    @Test
    void smallParts_areInFlightTogether() throws Exception {
        pacing = new CompletableFuture<>();
        var sessions =
                LongStream.of(1, 2, 3)
                        .mapToObj(txn -> Thread.ofPlatform().daemon().start(() -> stage(txn, 0)))
                        .toList();

        Await.until(() -> proposals.get() == 3);

        pacing.complete(null);
        for (var session : sessions) {
            session.join();
        }
        assertThat(transactions()).hasSize(3);
    }

    @Test
    void aLargePart_keepsItsPlace_whileItLooksForCancelRequests() throws Exception {
        pacing = new CompletableFuture<>();
        var first = Thread.ofPlatform().daemon().start(() -> stage(1, 0));
        Await.until(() -> proposals.get() == 1);
        var checks = new AtomicInteger();
        var large =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            countChecks(checks);
                            stage(2, 0, IntentCommands.BUDGETED_BYTES_MIN);
                        });
        Await.until(() -> checks.get() > 0);
        var later = Thread.ofPlatform().daemon().start(() -> stage(3, 0));
        Await.until(() -> checks.get() > 5);

        int inFlight = proposals.get();
        pacing.complete(null);
        for (var session : List.of(first, large, later)) {
            session.join();
        }

        assertThat(inFlight).isOne();
    }

    private static void countChecks(AtomicInteger checks) {
        var _ =
                ClusterWait.setWaiter(
                        new ClusterWait.Waiter() {
                            @Override
                            public @Nullable WaitEvent show(@Nullable WaitEvent event) {
                                return null;
                            }

                            @Override
                            public void checkWait() {
                                checks.incrementAndGet();
                            }
                        });
    }

    @Test
    void smallParts_thatHaveWaitedForAFold_areInFlightTogether() throws Exception {
        LongStream.of(1, 2, 3, 4).forEach(txn -> commit(txn, 1));
        proposals.set(0);
        var fold = new CompletableFuture<Void>();
        pacing = fold;
        var first = Thread.ofPlatform().daemon().start(() -> stage(5, 0));
        Await.until(() -> fold.getNumberOfDependents() == 1);
        var second = Thread.ofPlatform().daemon().start(() -> stage(6, 0));
        Await.until(() -> second.getState() == Thread.State.TIMED_WAITING);

        pacing = new CompletableFuture<>();
        fold.complete(null);

        Await.until(() -> proposals.get() == 3);
        pacing.complete(null);
        first.join();
        second.join();
        assertThat(transactions()).hasSize(5);
    }
}
