package dev.mainstay.jepsen.compat;

import dev.mainstay.client.SqlChanges;
import dev.mainstay.client.SqlTransactions;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// A program that commits rows by the SDK, one after the other, and must get each back at once from
/// the table's changes: once, and in order, whatever happens to the nodes.
final class FollowedTable implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String url;
    private final AtomicInteger seen = new AtomicInteger();
    private final CompletableFuture<Integer> end = new CompletableFuture<>();
    private volatile boolean isOver;

    FollowedTable(MainstayCluster cluster) {
        var hosts = new ArrayList<String>();
        for (int node = 0; node < cluster.size(); node++) {
            hosts.add("127.0.0.1:" + cluster.sqlPort(node));
        }
        url =
                "jdbc:postgresql://%s/postgres?user=postgres&connectTimeout=2&hostRecheckSeconds=0"
                        .formatted(String.join(",", hosts));
        Thread.ofVirtual().start(this::run);
    }

    private void run() {
        try {
            follow();
            end.complete(seen.get());
        } catch (Exception | AssertionError e) {
            end.completeExceptionally(e);
        }
    }

    private void follow() throws Exception {
        var writer = SqlTransactions.over(url + "&targetServerType=primary").withPatience(PATIENCE);
        execute(writer, "create table followed (n int primary key)");
        try (var feed = SqlChanges.over(url).tables("followed").fromNow()) {
            for (int n = 1; !isOver; n++) {
                execute(writer, "insert into followed values (" + n + ")");
                var changes = feed.next().changes();
                var row = changes.getFirst().row();
                if (changes.size() != 1
                        || row == null
                        || !Integer.valueOf(n).equals(row.get("n"))) {
                    throw new AssertionError(changes + " instead of " + n);
                }
                seen.set(n);
            }
        }
    }

    private static void execute(SqlTransactions writer, String text) throws Exception {
        var _ =
                writer.inTransaction(connection -> {
                    try (var statement = connection.createStatement()) {
                        return statement.execute(text);
                    }
                });
    }

    /// Waits until it has written and seen some more rows.
    void awaitProgress() {
        int before = seen.get();
        Await.until(
                "rows are written and followed",
                PATIENCE,
                () -> end.isCompletedExceptionally() || seen.get() > before + 3);
        if (end.isCompletedExceptionally()) {
            close();
        }
    }

    /// Fails if anything was not as it must be.
    @Override
    public void close() {
        isOver = true;
        var _ = end.join();
    }
}
