package dev.mainstay.server.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.mainstay.client.Mainstay;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class RestartedFollowerTest {

    private static final String CALM = "ha.election_timeout = 3s";

    /// A serializable read waits for nothing, so it shows what the node had when it took the call.
    @Test
    void aFollower_takesItsFirstCall_whenItHasAppliedWhatItMissed(@TempDir Path folder)
            throws Exception {
        var members =
                List.of(
                        InProcessNode.configure(folder, "n1", CALM),
                        InProcessNode.configure(folder, "n2", CALM),
                        InProcessNode.configure(folder, "n3", CALM));
        var nodes = new ArrayList<>(InProcessNode.found(members.toArray(InProcessNode[]::new)));
        try {
            var follower = members.getLast();
            nodes.removeLast().close();
            writeBacklog(members.getFirst());
            nodes.add(Node.start(follower.config()));
            Await.until("it knows the leader", () -> knowsLeader(follower));

            var last =
                    RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("last"))
                            .setSerializable(true)
                            .build();
            var found = follower.call(channel -> KVGrpc.newBlockingStub(channel).range(last));

            assertThat(found.getCount()).isOne();
        } finally {
            nodes.parallelStream().forEach(Node::close);
        }
    }

    /// Writes more than a follower applies while the rest of its node starts.
    private static void writeBacklog(InProcessNode node) throws InterruptedException {
        try (var database =
                Mainstay.builder(node.address()).timeout(Duration.ofMinutes(1)).connect()) {
            var value = "v".repeat(1 << 20);
            for (int i = 0; i < 50; i++) {
                database.put("large/" + i, value);
            }
            database.put("last", "v");
        }
    }

    private static boolean knowsLeader(InProcessNode node) throws IOException {
        var url = "http://127.0.0.1:%d/patroni".formatted(node.config().listen().httpPort());
        try (var page = URI.create(url).toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8).contains("streaming");
        }
    }
}
