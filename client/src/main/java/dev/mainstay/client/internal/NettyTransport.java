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

/// TCP, by Netty, on one thread for all nodes.
public final class NettyTransport implements Transport {

    /// An answer may hold a large range; the client asked for it.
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
    private final List<ClientInterceptor> interceptors = new ArrayList<>(List.of(new OfNobody()));

    public NettyTransport() {
        this(InsecureChannelCredentials.create(), null);
    }

    /// @param user null for whoever needs no password
    /// @throws IllegalArgumentException these certificates cannot be used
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
                // Answers are handled where they are read: a hop to another thread would cost more
                // than the work.
                .directExecutor()
                // Retries are ours: they change the message and the node.
                .disableRetry()
                .maxInboundMessageSize(INBOUND_BYTES_MAX)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /// A call is not to end with the gRPC call that its caller happens to answer: it would inherit
    /// that one's cancellation and deadline, and look like the failure of a node.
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

    @Override
    public ScheduledExecutorService eventLoop() {
        return group.next();
    }

    @Override
    public void close() {
        var unused = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
}
