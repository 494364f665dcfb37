package dev.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeCloseTest {

    /// A pooled thread that has just ended its task is still in `sql.memory`.
    private static final Pattern NODE_CODE =
            Pattern.compile(
                    "dev\\.mainstay\\.(server|consensus|statemachine|sql\\.(?!memory))|^event-loop.*IoHandler");

    @TempDir private Path folder;

    @Test
    void aBusyNodeThatHasLostItsMajority_leavesNoThreadWhenItCloses() throws Exception {
        var before = ownedThreads().keySet();
        var first = InProcessNode.configure(folder, "n0");
        var nodes = InProcessNode.found(first, InProcessNode.configure(folder, "n1"));
        first.sql("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0)");
        first.sql("ALTER SYSTEM SET ha.archive = 'file://%s'".formatted(folder.resolve("archive")));
        first.sql("ALTER SYSTEM SET ha.drain_timeout = '100ms'");
        first.awaitSql("SELECT archived_count > 0 FROM pg_stat_archiver", "t");
        var statements =
                List.of(
                        "UPDATE t SET n = n + 1",
                        "UPDATE t SET n = n + 1",
                        "SELECT pg_create_restore_point('p')",
                        "SELECT pg_advisory_lock(1), pg_sleep(600)",
                        "SELECT pg_advisory_lock(1), pg_sleep(600)");
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            statements.forEach(text -> clients.execute(() -> repeatUntilItFails(first, text)));
            first.awaitSql("SELECT n > 10 FROM t", "t");
            assertThat(ownedThreads().values()).anyMatch(stack -> stack.contains("PgConnection"));

            nodes.reversed().forEach(Node::close);

            var left = ownedThreads();
            left.keySet().removeAll(before);
            assertThat(left).isEmpty();
        }
        // A view that was left open would keep the store locked.
        Node.start(first.config()).close();
    }

    private static void repeatUntilItFails(InProcessNode node, String text) {
        try {
            while (true) {
                node.sql(text);
            }
        } catch (SQLException _) {
            // The node has stopped.
        }
    }

    /// Returns the stacks of the threads, virtual ones too, that run a node's code, by their ids.
    private Map<String, String> ownedThreads() throws IOException {
        var dump = Files.createTempDirectory(folder, "dump").resolve("threads.json");
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), ThreadDumpFormat.JSON);
        var all = JsonParser.parseString(Files.readString(dump)).getAsJsonObject();
        var stacks = new HashMap<String, String>();
        for (var container : all.getAsJsonObject("threadDump").getAsJsonArray("threadContainers")) {
            for (var element : container.getAsJsonObject().getAsJsonArray("threads")) {
                var thread = element.getAsJsonObject();
                var stack = thread.get("name").getAsString() + thread.get("stack");
                if (NODE_CODE.matcher(stack).find() && !stack.contains(getClass().getName())) {
                    stacks.put(thread.get("tid").getAsString(), stack);
                }
            }
        }
        return stacks;
    }
}
