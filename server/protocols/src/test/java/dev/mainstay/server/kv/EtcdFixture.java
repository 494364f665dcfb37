package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.ClusterGrpc;
import dev.mainstay.client.proto.DeleteRangeRequest;
import dev.mainstay.client.proto.ElectionGrpc;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LockGrpc;
import dev.mainstay.client.proto.MaintenanceGrpc;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.PutResponse;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.FakeGateway;
import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.server.kv.watch.WatchService;
import dev.mainstay.server.kv.watch.WatchSettings;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The etcd API over a [FakeGateway], called through gRPC as clients call it.
final class EtcdFixture implements AutoCloseable {

    static final NodeConfig.Limits LIMITS =
            new NodeConfig.Limits(
                    1_536 * 1_024, 128, Duration.ofMinutes(1), Duration.ofMinutes(10));

    final FakeGateway gateway = new FakeGateway();
    final FakeSqlUsers sql = new FakeSqlUsers();

    /// What a snapshot holds here.
    static final byte[] SNAPSHOT = "0123456789".repeat(10_000).getBytes(StandardCharsets.US_ASCII);

    final EtcdServices services =
            new EtcdServices(
                    gateway,
                    sql,
                    LIMITS,
                    () ->
                            new SnapshotSource.SnapshotFile(
                                    Files.write(Files.createTempFile("made", ".db"), SNAPSHOT), 52),
                    Authenticators.LOCAL);
    private final WatchService watches = new WatchService(gateway, WatchSettings.DEFAULT, _ -> {});
    private final Server server;
    final ManagedChannel channel;

    EtcdFixture() {
        var builder =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .maxInboundMessageSize(services.transportBytesMax())
                        .directExecutor();
        services.definitions().forEach(builder::addService);
        builder.addService(services.authorized(watches.bindService()));
        PortUnification.configure(
                builder,
                new JsonGateway(
                        new NoServices(),
                        gateway,
                        () -> "",
                        1,
                        AccessControl.of(Authenticators.LOCAL)),
                () -> false,
                () -> null);
        try {
            server = builder.build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        channel = connect();
    }

    /// A connection of its own. The caller closes it.
    ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("localhost", server.getPort())
                .usePlaintext()
                // A fixed window, because gRPC's own may grow to 8 MiB and then buffer a response
                // that nobody reads.
                .flowControlWindow(1 << 20)
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    /// For the JSON gateway, which nobody asks here.
    private static final class NoServices extends Channel {

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String authority() {
            return "none";
        }
    }

    KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel);
    }

    LeaseGrpc.LeaseBlockingStub lease() {
        return LeaseGrpc.newBlockingStub(channel);
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel);
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel);
    }

    AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel);
    }

    LockGrpc.LockFutureStub lock() {
        return LockGrpc.newFutureStub(channel);
    }

    ElectionGrpc.ElectionFutureStub election() {
        return ElectionGrpc.newFutureStub(channel);
    }

    PutResponse put(String key, String value) {
        return kv().put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
    }

    RangeResponse get(String key) {
        return kv().range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    long delete(String key) {
        return kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build())
                .getDeleted();
    }

    long grant(long lease) {
        return lease().leaseGrant(LeaseGrantRequest.newBuilder().setID(lease).setTTL(60).build())
                .getID();
    }

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /// The answer as etcd's JSON gateway shows it, without the numbers of cluster and member.
    static String json(Message answer) {
        var header = answer.getDescriptorForType().findFieldByName("header");
        var shown = answer.toBuilder();
        if (answer.hasField(header)) {
            shown.setField(
                    header,
                    ((ResponseHeader) answer.getField(header))
                            .toBuilder().clearClusterId().clearMemberId().build());
        }
        try {
            return JsonFormat.printer()
                    .preservingProtoFieldNames()
                    .omittingInsignificantWhitespace()
                    .print(shown);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /// Code and text of the error that `call` ends with.
    static String error(Runnable call) {
        try {
            call.run();
            return "no error";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode().value() + " " + e.getStatus().getDescription();
        }
    }

    @Override
    public void close() {
        watches.close();
        channel.shutdownNow();
        server.shutdownNow();
        try {
            server.awaitTermination(60, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        gateway.close();
    }
}
