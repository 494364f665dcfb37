package dev.mainstay.server.node.members;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the views show of a member whose event loop is so busy that it answers late.
class BusyMemberTest {

    @TempDir Path folder;

    @Test
    void aBusyMember_doesNotCountAsDown() throws Exception {
        var a = InProcessNode.configure(folder, "a");
        var b = InProcessNode.configure(folder, "b");
        var nodes = InProcessNode.found(a, b);
        try (var first = nodes.getFirst();
                var second = nodes.getLast()) {
            var conditions = first.gateway().conditions();
            for (var query :
                    new String[] {
                        "reachable FROM ha.health", "count(DISTINCT member) FROM ha.jobs"
                    }) {
                // If the machine pauses, the answer comes too late even for a busy member.
                Await.until(
                        "both members are in " + query,
                        () -> {
                            var work = new CompletableFuture<Void>();
                            var answer = new FutureTask<>(() -> a.sql("SELECT " + query));
                            second.gateway().eventLoop().execute(work::join);
                            try {
                                Await.until("b reports its load", () -> conditions.isBusy(b.id()));
                                Thread.ofVirtual().start(answer);
                                Thread.sleep(Duration.ofMillis(1_500));
                            } finally {
                                work.complete(null);
                            }
                            return answer.get().equals("2");
                        });
            }
        }
    }
}
