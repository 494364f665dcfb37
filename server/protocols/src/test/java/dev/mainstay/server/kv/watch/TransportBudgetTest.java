package dev.mainstay.server.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Streams whose clients read when told. This thread is the event loop.
class TransportBudgetTest {

    private static final Key KEY = Keyspace.kv(new byte[] {'a'});
    private static final int SMALL = 1_000;
    private static final int LARGE = 100_000;
    private static final Duration PATIENCE = Duration.ofMillis(40);

    private final LinkedBlockingQueue<Runnable> later = new LinkedBlockingQueue<>();
    private final Thread self = Thread.currentThread();
    private final Executor eventLoop =
            run -> {
                if (Thread.currentThread().equals(self)) {
                    run.run();
                } else {
                    later.add(run);
                }
            };

    private final TestGateway gateway = new TestGateway(new MemoryFeed());

    private TransportBudget budget = room(Duration.ofHours(1));

    /// Returns a budget for two large responses and many small ones.
    private TransportBudget room(Duration patience) {
        return new TransportBudget(2 * LARGE * 4 / 3, patience, eventLoop);
    }

    @AfterEach
    void close() {
        gateway.close();
    }

    @Test
    void whoFindsNoRoom_waitsForItsTurn_andMissesNothing() throws InterruptedException {
        var clients = clients(5);
        clients.forEach(client -> client.hears(LARGE));
        clients.forEach(Client::reads);
        assertThat(given(clients)).containsExactly(1, 1, 0, 0, 0);

        // A waiting client keeps its place in the queue when it gets a further event.
        clients.get(2).hears(LARGE);
        clients.get(0).reads();
        assertThat(given(clients)).containsExactly(1, 1, 1, 0, 0);
        clients.get(1).sender.abandon();
        runNext();
        assertThat(given(clients)).containsExactly(1, 1, 1, 1, 0);
        clients.get(2).reads();
        assertThat(given(clients)).containsExactly(1, 1, 1, 1, 1);
        clients.get(4).reads();

        assertThat(given(clients)).containsExactly(1, 1, 2, 1, 1);
        assertThat(clients.get(2).revisions()).containsExactly(2L, 3L);
    }

    @Test
    void whatIsSmall_doesNotWaitBehindWhatIsLarge() {
        var clients = clients(4);
        clients.subList(0, 3).forEach(client -> client.hears(LARGE));
        clients.get(3).hears(SMALL);

        clients.forEach(Client::reads);

        assertThat(given(clients)).containsExactly(1, 1, 0, 1);
    }

    @Test
    void whoReadsNothing_isCutOff_whenOthersWait() throws InterruptedException {
        budget = room(PATIENCE);
        var clients = clients(2);
        clients.forEach(client -> client.hears(LARGE));
        clients.forEach(Client::reads);
        // Longer than both clients have for reading, which grows with the size of the response.
        assertThat(later.poll(1, TimeUnit.SECONDS)).isNull();

        var other = new Client();
        other.hears(LARGE);
        other.reads();
        while (other.wire.given.isEmpty()) {
            runNext();
        }

        assertThat(clients).allMatch(client -> client.isHungUp && client.wire.error != null);
        assertThat(other.isHungUp).isFalse();
    }

    private void runNext() throws InterruptedException {
        var next = later.poll(60, TimeUnit.SECONDS);
        assertThat(next).isNotNull();
        next.run();
    }

    private List<Client> clients(int count) {
        var clients = new ArrayList<Client>();
        for (int i = 0; i < count; i++) {
            clients.add(new Client());
        }
        return clients;
    }

    private static List<Integer> given(List<Client> clients) {
        return clients.stream().map(client -> client.wire.given.size()).toList();
    }

    private final class Client {
        private final FakeWire wire = new FakeWire();
        private final Outbox outbox = new Outbox(new OutboxBudget(1 << 30), 1 << 20, 1);
        private final WatchSender sender =
                new WatchSender(
                        wire,
                        this::hangUp,
                        budget,
                        outbox,
                        new WatchResponses(gateway),
                        WatchRig.QUICK,
                        eventLoop,
                        () -> {});
        private final Watcher watcher =
                new Watcher(
                        new WatchStream(outbox, sender, false),
                        0,
                        KeyRange.only(KEY),
                        WatchCreateRequest.getDefaultInstance());
        private long revision = 1;
        private boolean isHungUp;

        void hears(int bytes) {
            revision++;
            var version = new Version(revision, revision, 1, 0, new byte[bytes]);
            var event = new WatchEvent(new Change(KEY, version, null), revision);
            assertThat(outbox.offer(watcher, revision, List.of(event))).isTrue();
            sender.wake();
        }

        void reads() {
            wire.read();
            sender.wake();
        }

        List<Long> revisions() {
            return wire.given.stream().map(r -> r.getHeader().getRevision()).toList();
        }

        private void hangUp() {
            isHungUp = true;
            sender.abandon();
        }
    }
}
