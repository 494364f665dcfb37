package dev.mainstay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterIdCheckTest {

    /// Ids are written as unsigned numbers, and the upper half of them is negative in Java.
    private static final long CLUSTER = -2;

    private static final String CLUSTER_TEXT = "18446744073709551614";

    private final Server server =
            InProcessServerBuilder.forName("same-cluster")
                    .directExecutor()
                    .addService(new HealthStatusManager().getHealthService())
                    .intercept(new ClusterIdCheck(CLUSTER))
                    .build();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName("same-cluster").directExecutor().build();

    @BeforeEach
    void start() throws IOException {
        server.start();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private ServingStatus check(Metadata headers) {
        return HealthGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    private static Metadata meant(String cluster) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("mainstay-cluster", Metadata.ASCII_STRING_MARSHALLER), cluster);
        return headers;
    }

    @Test
    void ownRequests_andThoseThatDoNotSay_areServed() {
        assertThat(check(meant(CLUSTER_TEXT))).isEqualTo(ServingStatus.SERVING);
        assertThat(check(new Metadata())).isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void anotherClustersRequest_isRefused() {
        assertThatThrownBy(() -> check(meant("5")))
                .hasMessage(
                        "FAILED_PRECONDITION: this node belongs to another cluster: %s, not 5"
                                .formatted(CLUSTER_TEXT));
    }
}
