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
import org.junit.jupiter.api.Test;

/// Runs the dispatcher on the test's thread.
class WatchDispatcherTest {

    private static final Key KEY = Keyspace.kv(new byte[] {'a'});

    private final OutboxBudget budget = new OutboxBudget(16 << 10);

    /// A storage thread that catches a watch up may read what the dispatcher has not seen yet.
    @Test
    void aWatchThatIsAheadOfTheDispatcher_hearsOfNoProgressBefore() {
        try (var gateway = new TestGateway(new MemoryFeed())) {
            var dispatcher = new WatchDispatcher(gateway, WatchRig.QUICK);
            var stream = stream(gateway, dispatcher);
            var watcher = watcher(stream);
            stream.watchers().put(0L, watcher);
            watcher.next = 8;

            dispatcher.join(watcher);

            assertThat(dispatcher.dispatched()).isEqualTo(1);
            assertThat(stream.isCompleteUpTo(6)).isFalse();
            assertThat(stream.isCompleteUpTo(7)).isTrue();
        }
    }

    /// If the watcher were woken earlier, its events would be refused again, in an endless loop.
    @Test
    void whoHadNoRoom_hearsOfSome_whenItIsEnough() {
        try (var gateway = new TestGateway(new MemoryFeed())) {
            var stream = stream(gateway, new WatchDispatcher(gateway, WatchRig.QUICK));
            var watcher = watcher(stream);
            var outbox = stream.outbox();

            assertThat(outbox.offer(watcher, 2, List.of(event(300)))).isTrue();
            assertThat(outbox.offer(watcher, 3, List.of(event(800)))).isFalse();
            assertThat(outbox.isRelieved()).isFalse();

            assertThat(outbox.take(_ -> true)).isNotNull();
            assertThat(outbox.isRelieved()).isTrue();
            assertThat(outbox.offer(watcher, 3, List.of(event(800)))).isTrue();
        }
    }

    /// A deletion keeps the old value in memory, though its watch is told of the key alone.
    @Test
    void aDeletion_takesTheRoomOfWhatItDeleted() {
        try (var gateway = new TestGateway(new MemoryFeed())) {
            var stream = stream(gateway, new WatchDispatcher(gateway, WatchRig.QUICK));
            var watcher = watcher(stream);
            var old = new Version(2, 2, 1, 0, new byte[800]);
            var deletion = List.of(new WatchEvent(new Change(KEY, null, old), 3));

            assertThat(stream.outbox().offer(watcher, 3, deletion)).isTrue();
            assertThat(stream.outbox().offer(watcher, 4, deletion)).isFalse();
        }
    }

    @Test
    void manyStreamsThatNobodyReads_doNotFillTheMemory_andEachCanGoOn() {
        try (var gateway = new TestGateway(new MemoryFeed())) {
            var dispatcher = new WatchDispatcher(gateway, WatchRig.QUICK);
            var outboxes = new ArrayList<Outbox>();
            for (int i = 0; i < 50; i++) {
                var stream = stream(gateway, dispatcher);
                var watcher = watcher(stream);
                outboxes.add(stream.outbox());
                long revision = 2;
                while (stream.outbox().offer(watcher, revision, List.of(event(1)))) {
                    revision++;
                }
                assertThat(revision).as("stream %s", i).isGreaterThan(2);
            }
            // An empty outbox takes anything, here 98 bytes.
            assertThat(budget.taken()).isLessThan((16 << 10) + 50 * 98);

            for (var outbox : outboxes) {
                while (outbox.take(_ -> true) != null) {}
                assertThat(outbox.isRelieved()).isTrue();
            }
            assertThat(budget.taken()).isZero();
        }
    }

    @Test
    void aStreamThatEnded_takesNoRoom() {
        try (var gateway = new TestGateway(new MemoryFeed())) {
            var stream = stream(gateway, new WatchDispatcher(gateway, WatchRig.QUICK));
            var watcher = watcher(stream);
            stream.outbox().offer(watcher, 2, List.of(event(300)));
            stream.outbox().close();
            stream.outbox().offer(watcher, 3, List.of(event(300)));

            assertThat(stream.outbox().take(_ -> true)).isNull();
            assertThat(budget.taken()).isZero();
        }
    }

    private static Watcher watcher(WatchStream stream) {
        var watch = WatchCreateRequest.getDefaultInstance();
        return new Watcher(stream, 0, KeyRange.only(KEY), watch);
    }

    private static WatchEvent event(int bytes) {
        return new WatchEvent(new Change(KEY, new Version(2, 2, 1, 0, new byte[bytes]), null), 2);
    }

    private WatchStream stream(TestGateway gateway, WatchDispatcher dispatcher) {
        var outbox = new Outbox(budget, 1024, 1024);
        var sender =
                new WatchSender(
                        new FakeWire(),
                        () -> {},
                        new TransportBudget(1024, Duration.ofSeconds(1), gateway.eventLoop()),
                        outbox,
                        dispatcher.responses(),
                        WatchRig.QUICK,
                        gateway.eventLoop(),
                        () -> {});
        return new WatchStream(outbox, sender, false);
    }
}
