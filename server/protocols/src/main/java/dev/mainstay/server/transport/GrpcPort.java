package dev.mainstay.server.transport;

import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.support.Deadline;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The gRPC port and the connections to other nodes' gRPC ports, all on the node's event loop.
public final class GrpcPort {

    private static final int PEER_MESSAGE_BYTES_MAX = 16 << 20;

    /// Stalls the further calls of an application that leaks watches. Six times as many calls would
    /// exceed a node's heap.
    private static final int CONNECTION_CALLS_MAX = 50_000;

    /// By default Netty would read a megabyte from each of many connections before [RequestBudget]
    /// could close any.
    private static final RecvByteBufAllocator ONE_READ_A_TURN =
            new AdaptiveRecvByteBufAllocator(64, 2 << 10, 32 << 10).maxMessagesPerRead(1);

    private final NodeThreads threads;
    private final ServerInterceptor counter;
    private final ServerInterceptor sameCluster;
    private final @Nullable GrpcTls tls;
    private final GrpcConnections connections = new GrpcConnections();
    private final OpenCalls calls = new OpenCalls();
    private final List<ServerTransportFilter> filters = new ArrayList<>();
    private BooleanSupplier isHolding = () -> false;
    private UnaryOperator<String> notice = _ -> "";
    private @Nullable Server server;
    private @Nullable Server inProcess;
    private @Nullable ManagedChannel channel;

    /// @param counter sees every call of a client
    public GrpcPort(
            NodeThreads threads, long clusterId, ServerInterceptor counter, @Nullable GrpcTls tls) {
        this.tls = tls;
        this.threads = threads;
        this.counter = counter;
        sameCluster = new ClusterIdCheck(clusterId);
    }

    /// Creates a connection to another member.
    public ManagedChannel connect(String address) {
        var builder = NettyChannelBuilder.forTarget(address);
        var encryption = tls == null ? null : tls.members();
        if (encryption == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(encryption);
        }
        return builder.eventLoopGroup(threads.loops())
                .channelFactory(PartitionHandler.channels(threads.clientChannel()))
                .directExecutor()
                .maxInboundMessageSize(PEER_MESSAGE_BYTES_MAX)
                // TCP repeats a lost attempt ever more rarely, and would be late after an outage.
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 4_000)
                // Detects a peer that vanished without closing. gRPC allows no shorter
                // interval, so locks and leases must not depend on it.
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry()
                .intercept(new RootContextInterceptor())
                .build();
    }

    /// Starts calls to peers in the root gRPC context. Such a call serves many clients at once, so
    /// it must not inherit the cancellation and deadline of the client call that happened to start
    /// it.
    private static final class RootContextInterceptor implements ClientInterceptor {

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            var callers = Context.ROOT.attach();
            try {
                return next.newCall(method, options);
            } finally {
                Context.ROOT.detach(callers);
            }
        }
    }

    /// Leaves new connections unanswered while `condition` is true. Call this before [#open].
    ///
    /// A gRPC client with several endpoints sends calls only over connections whose server has
    /// answered, so it keeps to the other nodes. Refusing the calls would not do, because etcd's
    /// clients do not repeat a write.
    public void holdConnectionsWhile(BooleanSupplier condition) {
        isHolding = condition;
    }

    /// Sets the answer to the nonce of a [NoticeRequest], which must not block. Call this before
    /// [#open].
    public void giveNotice(UnaryOperator<String> text) {
        notice = text;
    }

    /// Lets a service keep state for each connection. Call this before [#open].
    public void addFilter(ServerTransportFilter filter) {
        filters.add(filter);
    }

    /// Returns both versions of gRPC's reflection service.
    @SuppressWarnings("deprecation") // Python's client knows only the older version.
    public static List<ServerServiceDefinition> reflection() {
        return List.of(
                ProtoReflectionServiceV1.newInstance().bindService(),
                ProtoReflectionService.newInstance().bindService());
    }

    /// Opens the port. It serves all `services` by gRPC, and those in `json` also by HTTP/1.1
    /// through `gateway`.
    public void open(
            InetSocketAddress address,
            List<ServerServiceDefinition> services,
            List<ServerServiceDefinition> json,
            int messageBytesMax,
            Function<Channel, JsonGateway> gateway)
            throws IOException {
        var name = InProcessServerBuilder.generateName();
        var behindJson =
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .intercept(counter)
                        .maxInboundMessageSize(messageBytesMax);
        json.forEach(behindJson::addService);
        inProcess = behindJson.build().start();
        channel =
                InProcessChannelBuilder.forName(name)
                        .directExecutor()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
        var requests = new RequestBudget(PortUnification::hangUp);
        var builder =
                NettyServerBuilder.forAddress(address)
                        .bossEventLoopGroup(threads.loops())
                        .workerEventLoopGroup(threads.loops())
                        .channelType(threads.serverChannel())
                        .directExecutor()
                        .intercept(sameCluster)
                        .intercept(counter)
                        .addTransportFilter(connections)
                        .addStreamTracerFactory(requests)
                        .addStreamTracerFactory(calls)
                        .intercept(requests)
                        .withChildOption(ChannelOption.RECVBUF_ALLOCATOR, ONE_READ_A_TURN)
                        .maxConcurrentCallsPerConnection(CONNECTION_CALLS_MAX)
                        .maxInboundMessageSize(messageBytesMax)
                        .permitKeepAliveTime(1, TimeUnit.SECONDS)
                        .permitKeepAliveWithoutCalls(true)
                        // Idle means without calls; the client reconnects for its next one.
                        .maxConnectionIdle(10, TimeUnit.MINUTES)
                        .keepAliveTime(2, TimeUnit.HOURS)
                        .keepAliveTimeout(20, TimeUnit.SECONDS);
        filters.forEach(builder::addTransportFilter);
        services.forEach(builder::addService);
        PortUnification.configure(
                builder,
                gateway.apply(channel),
                isHolding,
                () -> new NoticeRequest(notice, tls == null ? null : tls.newDetector()));
        server = builder.build().start();
    }

    /// Closes the connections whose certificates are no longer trusted.
    public void closeUntrusted() {
        if (tls != null) {
            tls.clientCertificates().closeUntrusted();
        }
    }

    public List<MethodDescriptor<?, ?>> methods() {
        return Objects.requireNonNull(server).getServices().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .toList();
    }

    /// Returns the bound port number, even if the address asked for any free one.
    int number() {
        return server == null ? 0 : server.getPort();
    }

    /// Sends GOAWAY, and answers the calls that clients sent before they received it.
    public void drain(Deadline deadline) throws InterruptedException {
        if (server != null) {
            server.shutdown();
            calls.awaitEnd(connections::count, deadline);
        }
    }

    public void close() {
        if (server != null) {
            server.shutdown();
            connections.hangUp();
            server.shutdownNow();
        }
        if (channel != null) {
            channel.shutdownNow();
        }
        if (inProcess != null) {
            inProcess.shutdownNow();
        }
    }
}
