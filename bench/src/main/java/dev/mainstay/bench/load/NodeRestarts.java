package dev.mainstay.bench.load;

import dev.mainstay.bench.load.Interruption.Lives;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/// Restarts nodes. A node counts as alive once it reports that to a load balancer. The next leader
/// may be killed before then, while clients find the node still starting. Used by one thread.
final class NodeRestarts {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ANSWER_MILLIS_MAX = 5_000;

    private final MainstayCluster cluster;
    private final Lives lives;
    private final Duration patience;
    private final Map<Integer, CompletableFuture<Void>> underWay = new HashMap<>();
    private final Histogram millis = new SynchronizedHistogram(3);

    NodeRestarts(MainstayCluster cluster, Lives lives, Capacity capacity) {
        this.cluster = cluster;
        this.lives = lives;
        patience = capacity.patience(PATIENCE);
    }

    /// Restarts a node, and returns when all nodes know a leader.
    void begin(int node) throws IOException {
        long begin = System.nanoTime();
        cluster.restart(node);
        int port = cluster.httpPort(node);
        Runnable watch =
                () -> {
                    Await.until("node %d is ready".formatted(node), patience, () -> isReady(port));
                    millis.recordValue(Duration.ofNanos(System.nanoTime() - begin).toMillis());
                    lives.change(node);
                };
        underWay.put(node, CompletableFuture.runAsync(watch, Thread::startVirtualThread));
        cluster.awaitAllReady(patience);
    }

    /// Waits until the restarted node counts as alive.
    void await(int node) {
        var comeback = underWay.remove(node);
        if (comeback != null) {
            comeback.join();
        }
    }

    private static boolean isReady(int port) {
        try {
            var url = URI.create("http://127.0.0.1:%d/readiness".formatted(port)).toURL();
            var connection = (HttpURLConnection) url.openConnection();
            connection.setReadTimeout(ANSWER_MILLIS_MAX);
            try {
                return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return "nodes started again: %d, ready after p50 %d ms, max %d ms"
                .formatted(
                        millis.getTotalCount(),
                        millis.getValueAtPercentile(50),
                        millis.getMaxValue());
    }
}
