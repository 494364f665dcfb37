package dev.mainstay.server.transport;

import dev.mainstay.support.NetworkPartition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/// Drops the traffic of a gRPC connection to a member during a [NetworkPartition]. A connection
/// that has lost bytes is closed when the partition ends. Runs on the event loop.
final class PartitionHandler extends ChannelDuplexHandler {

    private final NetworkPartition partition;
    private boolean hasLostBytes;

    private PartitionHandler(NetworkPartition partition) {
        this.partition = partition;
    }

    /// Returns a factory for channels of this type. Only those of a local cluster get the handler.
    static ChannelFactory<Channel> channels(Class<? extends Channel> type) {
        var plain = new ReflectiveChannelFactory<Channel>(type);
        var partition = NetworkPartition.OF_THIS_NODE;
        return partition == null
                ? plain
                : () ->
                        plain.newChannel()
                                .pipeline()
                                .addFirst(new PartitionHandler(partition))
                                .channel();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!drop(context, message)) {
            context.fireChannelRead(message);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (drop(context, message)) {
            promise.trySuccess();
        } else {
            var _ = context.write(message, promise);
        }
    }

    /// Releases the message and returns true if it must not pass.
    private boolean drop(ChannelHandlerContext context, Object message) {
        if (!hasLostBytes && isBlocked(context.channel())) {
            hasLostBytes = true;
            closeWhenHealed(context);
        }
        if (hasLostBytes) {
            ReferenceCountUtil.release(message);
        }
        return hasLostBytes;
    }

    private void closeWhenHealed(ChannelHandlerContext context) {
        Runnable check =
                () -> {
                    if (context.channel().isOpen() && isBlocked(context.channel())) {
                        closeWhenHealed(context);
                    } else {
                        var _ = context.close();
                    }
                };
        var _ =
                context.executor()
                        .schedule(check, NetworkPartition.DELAY.toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean isBlocked(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress peer
                && partition.blocks(peer.getPort());
    }
}
