package dev.mainstay.server.condition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// What a node learns about a member whose connections fail in part.
class MemberWatchTest {

    private static final Member MEMBER = new Member(Reports.N1, "h:1", "h:2", "h:3", "h:4");
    private static final ConditionReport REPORT =
            ConditionReport.newBuilder().setServing(true).build();

    /// A network with blocked ports, in which the gRPC connection in use has died in silence.
    private static class Network implements MemberWatch.Probes {
        private final Set<Port> blocked;

        /// Written by the polling thread.
        private volatile boolean isReplaced;

        Network(Port... blocked) {
            this.blocked = Set.of(blocked);
        }

        @Override
        public ConditionReport poll(Member member) throws IOException {
            if (!isReplaced) {
                throw new IOException("silent");
            }
            return connect(member, Port.GRPC);
        }

        @Override
        public ConditionReport connect(Member member, Port port) throws IOException {
            if (blocked.contains(port)) {
                throw new IOException("refused");
            }
            return REPORT;
        }

        @Override
        public void reconnect(Member member) {
            isReplaced = true;
            throw new IllegalArgumentException("a failure that must not end the watch");
        }
    }

    @Test
    void onlyALastingGrowthOfTheRoundTrip_counts() {
        var meter = new RoundTripMeter(Duration.ofDays(1));
        LongStream.of(200, 200, 200, 900, 500).forEach(meter::add);
        assertThat(meter.extraMillis()).isZero();
        meter.add(600);
        assertThat(meter.extraMillis()).isEqualTo(300);
    }

    @Test
    void repeatedStalls_count_unlessABusyProcessExplainsThem() {
        var meter = new RoundTripMeter(Duration.ofDays(1));
        LongStream.of(1, 201, 2, 601, 601, 1, 3_000, 1).forEach(meter::add);
        assertThat(meter.extraMillis()).isZero();

        LongStream.of(221, 1).forEach(meter::add);
        assertThat(meter.reviewStalls(10)).isTrue();
        assertThat(meter.extraMillis()).isEqualTo(200);

        assertThat(meter.reviewStalls(180)).isFalse();
        assertThat(meter.extraMillis()).isZero();
    }

    @Test
    void aSilentConnection_isReplaced() throws Exception {
        try (var watch = new MemberWatch(MEMBER, new Network(), MemberWatch.PERIOD, () -> false)) {
            Await.until("a report", () -> watch.report() != null);
        }
    }

    @Test
    void aLateAnswer_isNoBrokenLink_whileAnEventLoopIsBusy() throws Exception {
        var answer = new CompletableFuture<ConditionReport>();
        var network =
                new Network() {
                    @Override
                    public ConditionReport poll(Member member) {
                        return answer.join();
                    }
                };
        try (var watch = new MemberWatch(MEMBER, network, MemberWatch.PERIOD, () -> true)) {
            Await.until("a late poll", () -> !watch.failedConnections(false).isEmpty());

            assertThat(watch.failedConnections(true)).isEmpty();
        } finally {
            answer.complete(REPORT);
        }
    }

    /// A SQL port that has never answered may be closed to the other members on purpose.
    @Test
    void withoutGrpc_theReportComesOverTheRaftPort() throws Exception {
        var network = new Network(Port.GRPC, Port.SQL);
        try (var watch = new MemberWatch(MEMBER, network, MemberWatch.PERIOD, () -> true)) {
            Await.until("a report", () -> network.isReplaced && watch.report() != null);

            assertThat(watch.failedConnections(false))
                    .extracting(FailedConnection::getPort)
                    .containsExactly(Port.GRPC);
        }
    }
}
