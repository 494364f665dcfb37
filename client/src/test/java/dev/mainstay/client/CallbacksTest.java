package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.FakeNode.Fate;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A callback may block, however its call ends.
class CallbacksTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    @ParameterizedTest
    @ValueSource(strings = {"get", "put", "refusal", "grant", "watch", "lock"})
    void aCallback_mayMakeABlockingCall(String call) throws InterruptedException {
        try (var cluster = new FakeCluster();
                var database = cluster.connect()) {
            var lease = database.leases().grant(SOON);
            if (call.equals("refusal")) {
                cluster.eachNode(node -> node.always(Fate.NO_SPACE));
            }
            // No response may arrive before the callback is attached.
            cluster.eachNode(FakeNode::stop);
            CompletionStage<?> stage =
                    switch (call) {
                        case "get" -> database.getAsync("k");
                        case "grant" -> database.leases().grantAsync(SOON);
                        case "watch" ->
                                database.watchAsync(KeyRange.key("k"), WatchOptions.DEFAULT);
                        case "lock" -> database.lockAsync("job", lease, SOON);
                        default -> database.putAsync("k", "v");
                    };
            var read = new FutureTask<>(() -> database.get("k", ReadMode.local()));
            stage.whenComplete((result, failure) -> read.run());
            cluster.eachNode(FakeNode::start);

            assertThat(read).succeedsWithin(SOON);
        }
    }
}
