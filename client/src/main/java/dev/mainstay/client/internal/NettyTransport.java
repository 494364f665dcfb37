package dev.mainstay.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The TCP transport, with one Netty event loop thread for all nodes.
public final class NettyTransport implements Transport {

    /// Generous, because the client may request a large range.
    private static final int INBOUND_BYTES_MAX = 256 << 20;

    /// Nodes permit a ping every 5 s.
    private static final long PING_SECONDS = 8;

    private static final long PING_TIMEOUT_SECONDS = 3;

    private final EventLoopGroup group =
            new MultiThreadIoEventLoopGroup(
                    1,
                    new DefaultThreadFactory("mainstay-client", true),
                    NioIoHandler.newFactory());

    private final ChannelCredentials credentials;
    private final List<ClientInterceptor> interceptors =
            new ArrayList<>(List.of(new RootContextInterceptor()));

    public NettyTransport() {
        this(InsecureChannelCredentials.create(), null);
    }

    /// @param user null if no password is needed
    /// @throws IllegalArgumentException if the certificates cannot be used
    public NettyTransport(ChannelCredentials credentials, @Nullable Authentication user) {
        this.credentials = credentials;
        if (user != null) {
            interceptors.add(user);
        }
        var unused = NettyChannelBuilder.forTarget("localhost", credentials);
    }

    @Override
    public ManagedChannel open(String address) {
        // The brackets around an IPv6 address have no place in a URI's path.
        var path = address.replace("[", "%5B").replace("]", "%5D");
        return NettyChannelBuilder.forTarget("dns:///" + path, credentials)
                .intercept(interceptors)
                .channelType(NioSocketChannel.class)
                .eventLoopGroup(group)
                // Responses are handled on the event loop: a hop to another thread would cost more
                // than the work.
                .directExecutor()
                // We retry ourselves, because a retry changes the message and the node.
                .disableRetry()
                .maxInboundMessageSize(INBOUND_BYTES_MAX)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /// Detaches calls from the caller's gRPC context. If the application is itself serving a gRPC
    /// call, our call would inherit that call's cancellation and deadline, which would look like a
    /// node failure. Also lets the calls outlive the event loop.
    private static final class RootContextInterceptor implements ClientInterceptor {

        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
                MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            var callers = Context.ROOT.attach();
            try {
                return new CloseTolerantCall<>(next.newCall(method, options));
            } finally {
                Context.ROOT.detach(callers);
            }
        }
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return group.next();
    }

    @Override
    public void close() {
        var unused = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
}
