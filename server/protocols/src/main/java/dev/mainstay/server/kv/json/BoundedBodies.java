package dev.mainstay.server.kv.json;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

/// Aggregates a request's body, within one limit per request and one for all connections. It
/// notifies the next handler when a request begins, so that the handler can time it out.
final class BoundedBodies extends HttpObjectAggregator {

    /// A user event: a request has begun.
    record Begun() {}

    /// Replaces a request for which there is no room. It is the last message of its connection.
    record Refused(HttpResponseStatus why) {}

    /// The limit for all bodies. The handler that consumes a request releases its bytes.
    private final ByteLimit limit;

    /// The bytes charged to the limit for the request being received.
    private long taken;

    private boolean isRefusing;

    /// @param bytesMax the limit for one body
    /// @param limit the limit for all bodies together
    BoundedBodies(int bytesMax, ByteLimit limit) {
        super(bytesMax);
        this.limit = limit;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (isRefusing) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpContent content && !takes(content)) {
            ReferenceCountUtil.release(message);
            refuse(context, HttpResponseStatus.SERVICE_UNAVAILABLE);
            // Removing this handler frees the partial body.
            context.pipeline().remove(this);
            return;
        }
        if (message instanceof HttpRequest) {
            context.fireUserEventTriggered(new Begun());
        }
        if (message instanceof LastHttpContent) {
            taken = 0;
        }
        super.channelRead(context, message);
    }

    private boolean takes(HttpContent content) {
        int bytes = content.content().readableBytes();
        boolean fits = limit.tryReserve(bytes);
        taken += fits ? bytes : 0;
        return fits;
    }

    /// Queues a refusal, since responses to the connection's earlier requests may still be pending.
    private void refuse(ChannelHandlerContext context, HttpResponseStatus why) {
        isRefusing = true;
        giveBack();
        context.fireChannelRead(new Refused(why));
    }

    private void giveBack() {
        limit.release(taken);
        taken = 0;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
        refuse(context, HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) throws Exception {
        giveBack();
        super.handlerRemoved(context);
    }
}
