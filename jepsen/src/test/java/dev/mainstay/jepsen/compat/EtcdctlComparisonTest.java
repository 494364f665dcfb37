package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.EtcdCluster;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.KeyValues;
import dev.mainstay.jepsen.cluster.KvCluster;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Does etcdctl see a difference between etcd and Mainstay?
@Tag("blackbox")
@Tag("clients")
@Needs("etcd")
class EtcdctlComparisonTest {

    private static final int NODES = 3;
    private static final int WARM_UP_PUTS = 500;

    @Test
    @Tag("long")
    @Tag("release")
    void mainstayAnswersEtcdctl_asEtcdDoes() throws IOException {
        try (var etcd = EtcdCluster.start(NODES);
                var mainstay = MainstayCluster.startCalm(NODES)) {
            assertThat(differences(etcd, mainstay)).isEmpty();
        }
    }

    /// The proof of the comparison itself: two clusters of the same program never differ.
    @Tag("long")
    @Test
    void etcdAnswersEtcdctl_asEtcdDoes() throws IOException {
        try (var one = EtcdCluster.start(NODES);
                var other = EtcdCluster.start(NODES)) {
            assertThat(differences(one, other)).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void checkPerf_passes() throws IOException {
        try (var mainstay = MainstayCluster.startCalm(NODES)) {
            mainstay.endpoints().forEach(EtcdctlComparisonTest::warmUp);
            var endpoints = "--endpoints=" + String.join(",", mainstay.endpoints());
            var ran =
                    ExternalCommand.run(
                            List.of("etcdctl", "check", "perf", "--load=s", endpoints),
                            Map.of("ETCDCTL_API", "3"),
                            "",
                            Duration.ofMinutes(2));

            assertThat(ran.out() + ran.err()).contains("PASS").doesNotContain("FAIL");
            assertThat(ran.exit()).isZero();
        }
    }

    /// `check perf` judges a cluster in service by its slowest request. Three nodes that have just
    /// started on one small machine are still loading and compiling their code.
    private static void warmUp(String endpoint) {
        try (var keys = new KeyValues(endpoint)) {
            for (int i = 0; i < WARM_UP_PUTS; i++) {
                keys.put("warm-up", "value " + i);
            }
        }
    }

    private static List<String> differences(KvCluster one, KvCluster other) throws IOException {
        var steps = Step.parse(script());
        // Both at once, because most of a step is the wait for a process or a timeout.
        var reference = Queries.begin(() -> new Etcdctl(one).run(steps));
        var answered = new Etcdctl(other).run(steps);
        var expected = reference.join();
        keep("expected", expected);
        keep("answered", answered);
        var differences = new ArrayList<String>();
        for (var i = 0; i < steps.size(); i++) {
            var left = expected.get(i).answer();
            var right = answered.get(i).answer();
            if (!left.equals(right)) {
                differences.add(
                        "%n> etcdctl %s%n--- %s%n%s%n--- %s%n%s"
                                .formatted(
                                        steps.get(i).text(),
                                        one.product(),
                                        left,
                                        other.product(),
                                        right));
            }
        }
        return differences;
    }

    /// For whoever looks into a difference.
    private static void keep(String name, List<Etcdctl.Answered> answers) throws IOException {
        var text = new StringBuilder();
        for (var answered : answers) {
            text.append("> ").append(answered.step().text()).append('\n').append(answered.answer());
        }
        Files.writeString(Path.of("target", "etcdctl-" + name + ".txt"), text);
    }

    private static String script() throws IOException {
        try (var in = EtcdctlComparisonTest.class.getResourceAsStream("/etcdctl/script.txt")) {
            assertThat(in).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
