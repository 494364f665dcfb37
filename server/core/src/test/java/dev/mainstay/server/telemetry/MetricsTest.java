package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MetricsTest {

    private final Metrics metrics = new Metrics();

    @Test
    void figures_areReadAtEachScrape_andMayComeLater() {
        var figures = new ConcurrentHashMap<String, Long>(Map.of("applied", 1L));
        metrics.add("log", () -> figures);

        assertThat(metrics.scrape()).contains("mainstay_log_applied 1.0");

        figures.put("applied", 2L);
        figures.put("queue", 3L);

        assertThat(metrics.scrape())
                .contains("mainstay_log_applied 2.0")
                .contains("mainstay_log_queue 3.0");
    }

    @Test
    void aFigure_isShownOnce_underPrometheusConventions() {
        metrics.add(
                "log",
                () ->
                        Map.of(
                                "elections.won",
                                3,
                                "ratis.server.n1.20618e8d5617e616_lastHeartbeatElapsedTime",
                                2e9));

        assertThat(metrics.scrape())
                .contains("# HELP mainstay_elections_won_total Elections that it has won.")
                .contains("# TYPE mainstay_elections_won_total counter")
                .contains("mainstay_elections_won_total 3.0")
                .contains("mainstay_member_silent_seconds{member=\"n1\"} 2.0")
                .doesNotContain("mainstay_log_");
    }

    @Test
    void theCountOfATimer_keepsItsName_asPartOfASummary() {
        metrics.add("log", () -> Map.of("append.count", 3));

        assertThat(metrics.scrape())
                .contains("# TYPE mainstay_log_append summary\nmainstay_log_append_count 3.0");
    }

    @Test
    void aRemovedMember_isNoLongerShown_andItsSuccessorIs() {
        var lost = "ratis.server.n1.20618e8d5617e616_lastHeartbeatElapsedTime";
        var figures = new ConcurrentHashMap<>(Map.of(lost, 90e9, "elections.won", 3.0));
        metrics.add("log", () -> figures);
        assertThat(metrics.scrape()).contains("member_silent_seconds{member=\"n1\"} 90.0");

        figures.remove(lost);

        assertThat(metrics.scrape())
                .doesNotContain("member=\"n1\"", "20618e8d5617e616")
                .contains("mainstay_elections_won_total 3.0");

        figures.put("ratis.server.n1.00000000000000aa_lastHeartbeatElapsedTime", 1e9);

        assertThat(metrics.scrape()).contains("member_silent_seconds{member=\"n1\"} 1.0");
    }

    /// Under the name that `etcdctl check datascale` looks for.
    @Test
    void theMemoryOfTheProcess_isThere() {
        assertThat(metrics.scrape()).containsPattern("\nprocess_resident_memory_bytes [1-9]");
    }

    @Test
    void calls_areCountedByMethodAndStatus_andTheirTimesInBuckets() throws Exception {
        var name = "metrics-test";
        var server =
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .intercept(metrics.calls())
                        .addService(new HealthStatusManager().getHealthService())
                        .build()
                        .start();
        var channel = InProcessChannelBuilder.forName(name).build();
        try {
            var health = HealthGrpc.newBlockingStub(channel);
            var _ = health.check(HealthCheckRequest.getDefaultInstance());
            var unknown = HealthCheckRequest.newBuilder().setService("none").build();
            assertThatThrownBy(() -> health.check(unknown)).hasMessageContaining("NOT_FOUND");
        } finally {
            channel.shutdownNow();
            var _ = server.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
        }

        assertThat(metrics.scrape())
                .containsPattern("duration_seconds_count\\{method=\"Check\".*\"OK\"} 1")
                .containsPattern("duration_seconds_count\\{method=\"Check\".*\"NOT_FOUND\"} 1")
                .containsPattern("duration_seconds_bucket\\{method=\"Check\".*le=\"5.0\"} 1");
    }
}
