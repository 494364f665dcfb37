package dev.mainstay.server.transport;

import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.json.PortUnification;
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
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.RecvByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The gRPC port and the connections to other nodes' gRPC ports, all on the node's event loop.
public final class GrpcPort {

    private static final int PEER_MESSAGE_BYTES_MAX = 16 << 20;

    /// An application that opens ever more watches and ends none of them holds up itself: its next
    /// calls wait. Six times as many are more than a node's heap.
    private static final int CONNECTION_CALLS_MAX = 50_000;

    /// Netty would read a megabyte from each of many connections before any is closed that is too
    /// much.
    private static final RecvByteBufAllocator ONE_READ_A_TURN =
            new AdaptiveRecvByteBufAllocator(64, 2 << 10, 32 << 10).maxMessagesPerRead(1);

    private final NodeThreads threads;
    private final ServerInterceptor counter;
    private final ServerInterceptor sameCluster;
    private final @Nullable GrpcTls tls;
    private final GrpcConnections connections = new GrpcConnections();
    private final OpenCalls calls = new OpenCalls();
    private @Nullable Server server;
    private @Nullable Server inProcess;
    private @Nullable ManagedChannel channel;

    GrpcPort(NodeThreads threads, long clusterId, ServerInterceptor counter) {
        this(threads, clusterId, counter, null);
    }

    /// @param counter sees every call of a client
    public GrpcPort(
            NodeThreads threads, long clusterId, ServerInterceptor counter, @Nullable GrpcTls tls) {
        this.tls = tls;
        this.threads = threads;
        this.counter = counter;
        sameCluster = new ClusterIdCheck(clusterId);
    }

    /// A connection to another member.
    public ManagedChannel connect(String address) {
        var builder = NettyChannelBuilder.forTarget(address);
        var encryption = tls == null ? null : tls.members();
        if (encryption == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(encryption);
        }
        return builder.eventLoopGroup(threads.loops())
                .channelType(threads.clientChannel())
                .directExecutor()
                .maxInboundMessageSize(PEER_MESSAGE_BYTES_MAX)
                // Finds a peer that vanished without a word; the peers allow it.
                .keepAliveTime(2, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry()
                .intercept(new OfNobody())
                .build();
    }

    /// A call to a peer serves many clients' calls at once, so it must not end with the one that
    /// happened to start it: without this it would inherit that call's gRPC context, and with it
    /// its cancellation and its deadline.
    private static final class OfNobody implements ClientInterceptor {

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

    /// Opens the port: gRPC for all `services`, and HTTP/1.1 by `gateway`, which is given those in
    /// `json`.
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
                        .intercept(connections::admit)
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
                        // Without a call: its client comes back when it has one.
                        .maxConnectionIdle(10, TimeUnit.MINUTES)
                        .keepAliveTime(2, TimeUnit.HOURS)
                        .keepAliveTimeout(20, TimeUnit.SECONDS);
        services.forEach(builder::addService);
        PortUnification.configure(
                builder, gateway.apply(channel), () -> tls == null ? null : tls.door());
        server = builder.build().start();
    }

    /// Ends connections whose other side has shown what is taken no more.
    public void look() {
        if (tls != null) {
            tls.guests().look();
        }
    }

    public List<MethodDescriptor<?, ?>> methods() {
        return Objects.requireNonNull(server).getServices().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .toList();
    }

    /// The number that it has, also where the address left it open.
    int number() {
        return server == null ? 0 : server.getPort();
    }

    /// Clients are sent elsewhere, and those that have called before they heard it are answered.
    ///
    /// @param deadline as of [System#nanoTime]
    public void drain(long deadline) throws InterruptedException {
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
