package dev.mainstay.server.node.sql;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls between the members of a healthy cluster that serves nobody.
@Tag("long")
@Tag("release")
class IdleCallsTest {

    /// Two members need about four seconds to ask a third for this many reports.
    private static final int REPORTS = 20;

    @TempDir private Path folder;

    @Test
    void members_neitherProbeEachOther_norRepeatAnOffer_butShareANewAuthority() throws Exception {
        var ours = new OwnAuthority(folder.resolve("n0"));
        var calm = "ha.election_timeout = 4s";
        var first = InProcessNode.configure(folder, "n0", calm).with(ours.first());
        var second =
                InProcessNode.configure(folder, "n1", "node.directory = n0/n1", calm)
                        .with(ours.member("n1"));
        var third =
                InProcessNode.configure(folder, "n2", "node.directory = n0/n2", calm)
                        .with(ours.member("n2"));
        var nodes = InProcessNode.found(first, second, third);
        try {
            var keys = CertificateAuthority.open(second.config().directory()).keys();
            Await.until(keys::arePresent);
            Await.until("an offer is counted", () -> calls(second, "Authority") > 0);

            awaitNoCalls(second, "Entries");
            awaitNoCalls(second, "Authority");

            var renewed = CertificateAuthority.create(first.config().directory()).keys();
            Await.until(() -> keys.certificates().equals(renewed.certificates()));
        } finally {
            nodes.forEach(Node::close);
        }
    }

    /// Waits until a node has answered [#REPORTS] reports since the last call of a service.
    private static void awaitNoCalls(InProcessNode node, String service) {
        var last = new long[] {-1, 0};
        Await.until(
                "nobody calls " + service,
                () -> {
                    long calls = calls(node, service);
                    long reports = calls(node, "Condition");
                    if (calls != last[0]) {
                        last[0] = calls;
                        last[1] = reports;
                    }
                    return reports - last[1] >= REPORTS;
                });
    }

    private static long calls(InProcessNode node, String service) throws IOException {
        var url = "http://127.0.0.1:%d/metrics".formatted(node.config().listen().httpPort());
        try (var in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("grpc_server_requests_received_messages"))
                    .filter(line -> line.contains("\"mainstay.peer.%s\"".formatted(service)))
                    .mapToLong(line ->
                            (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }
}
