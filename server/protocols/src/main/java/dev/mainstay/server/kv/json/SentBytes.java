package dev.mainstay.server.kv.json;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

/// Counts the bytes that a connection has sent, to distinguish a slow client from a stalled one. It
/// is the last handler to see outbound data.
final class SentBytes extends ChannelOutboundHandlerAdapter {

    private final Channel connection;

    /// Event loop only.
    private long total;

    /// A copy of `total` for other threads. Written by the event loop.
    private volatile long written;

    SentBytes(Channel connection) {
        this.connection = connection;
    }

    /// Returns the bytes that have left the outbound buffer. Any thread.
    long bytes() {
        // Read in this order, or bytes written in between would count as sent.
        long given = written;
        var waiting = connection.unsafe().outboundBuffer();
        return waiting == null ? given : given - waiting.totalPendingWriteBytes();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            total += bytes.readableBytes();
            written = total;
        }
        var _ = context.write(message, promise);
    }
}
