package dev.mainstay.server.kv.json;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one HTTP/1.1 connection. It responds to requests one at a time and in order, however many
/// the client pipelines. Runs on the connection's event loop.
final class HttpConnection extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final long IDLE_SECONDS_MAX = 300;
    private static final long REQUEST_SECONDS_MAX = 60;
    private static final long LINGER_SECONDS_MAX = 10;

    private final JsonGateway gateway;

    /// The queued requests and refusals.
    private final ArrayDeque<Object> waiting = new ArrayDeque<>();

    private @Nullable HttpReply current;
    private @Nullable Future<?> limit;

    /// Whether a request is partly received.
    private boolean isComing;

    private boolean isClosing;

    HttpConnection(JsonGateway gateway) {
        this.gateway = gateway;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        limit(context, IDLE_SECONDS_MAX);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof BoundedBodies.Begun && !isClosing) {
            isComing = true;
            limit(context, REQUEST_SECONDS_MAX);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof FullHttpRequest || message instanceof BoundedBodies.Refused)) {
            // This is the rest of a refused request.
            ReferenceCountUtil.release(message);
            return;
        }
        if (isClosing) {
            release(message);
            return;
        }
        isComing = false;
        limit(context, IDLE_SECONDS_MAX);
        waiting.add(message);
        answerNext(context);
        if (!waiting.isEmpty()) {
            // Stop reading, because queued bodies take memory that all connections share.
            context.channel().config().setAutoRead(false);
        }
    }

    private void answerNext(ChannelHandlerContext context) {
        while (current == null && !isClosing && !waiting.isEmpty()) {
            var message = waiting.remove();
            try {
                answer(context, message);
            } finally {
                release(message);
            }
        }
        if (waiting.isEmpty()) {
            context.channel().config().setAutoRead(true);
        }
    }

    private void answer(ChannelHandlerContext context, Object message) {
        if (message instanceof FullHttpRequest request && request.decoderResult().isSuccess()) {
            boolean isChunkable = request.protocolVersion().equals(HttpVersion.HTTP_1_1);
            var reply =
                    new HttpReply(
                            context, HttpUtil.isKeepAlive(request), isChunkable, this::answered);
            current = reply;
            gateway.answer(request, reply);
            return;
        }
        // The start of the next request can no longer be found, so the connection must close.
        var reply = new HttpReply(context, false, false, this::refused);
        current = reply;
        reply.text(
                message instanceof BoundedBodies.Refused(var why)
                        ? why
                        : HttpResponseStatus.BAD_REQUEST);
    }

    private void release(Object message) {
        if (message instanceof FullHttpRequest request) {
            gateway.bodies().release(request.content().readableBytes());
        }
        ReferenceCountUtil.release(message);
    }

    private void answered(ChannelHandlerContext context) {
        boolean isLast = isClosing || current == null || !current.isKeepAlive();
        current = null;
        if (isLast) {
            isClosing = true;
            var _ = context.close();
            return;
        }
        limit(context, IDLE_SECONDS_MAX);
        // Continue in a new task, so that pipelined requests do not grow the stack.
        if (!waiting.isEmpty()) {
            context.executor().execute(() -> answerNext(context));
        }
    }

    /// Closes the connection gently after a refusal. The client may still be sending, and an
    /// immediate close would reach it as a reset instead of the response. So input is discarded
    /// until the client closes or a timeout passes.
    private void refused(ChannelHandlerContext context) {
        current = null;
        if (isClosing || !(context.channel() instanceof DuplexChannel channel)) {
            var _ = context.close();
            return;
        }
        isClosing = true;
        waiting.forEach(this::release);
        waiting.clear();
        channel.config().setAutoRead(true);
        var _ = channel.shutdownOutput();
        limit(context, LINGER_SECONDS_MAX);
    }

    /// Restarts the timeout for the client's next step.
    private void limit(ChannelHandlerContext context, long seconds) {
        if (limit != null) {
            limit.cancel(false);
        }
        limit =
                context.executor()
                        .schedule(() -> timeIsOver(context, null), seconds, TimeUnit.SECONDS);
    }

    /// Closes the connection on a timeout, unless a response is still being produced. A watch may
    /// last for ever, but not while later requests wait in memory.
    ///
    /// @param unread a response that was already complete at the previous timeout
    private void timeIsOver(ChannelHandlerContext context, @Nullable HttpReply unread) {
        var reply = current;
        boolean isAhead = isComing || !waiting.isEmpty();
        if (reply == null || reply.equals(unread) || isAhead) {
            var _ = context.close();
            return;
        }
        var given = reply.isComplete() ? reply : null;
        limit =
                context.executor()
                        .schedule(
                                () -> timeIsOver(context, given),
                                IDLE_SECONDS_MAX,
                                TimeUnit.SECONDS);
    }

    /// Treats any non-HTTP message as gRPC's shutdown command. A stream ends at once; a unary call
    /// gets its response first.
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpObject) {
            var _ = context.write(message, promise);
            return;
        }
        ReferenceCountUtil.release(message);
        isClosing = true;
        promise.setSuccess();
        if (current == null || current.isStream()) {
            var _ = context.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isClosing = true;
        if (limit != null) {
            limit.cancel(false);
        }
        waiting.forEach(this::release);
        waiting.clear();
        if (current != null) {
            current.hungUp();
        }
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.warn("HTTP connection from {} failed", context.channel().remoteAddress(), cause);
        }
        var _ = context.close();
    }
}
