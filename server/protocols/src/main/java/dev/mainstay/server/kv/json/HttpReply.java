package dev.mainstay.server.kv.json;

import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.OperatorKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// The response to one HTTP request, either whole or streamed in lines. Use it only on the
/// connection's event loop ([#loop]).
final class HttpReply {

    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";

    private final ChannelHandlerContext context;
    private final boolean isKeepAlive;
    private final boolean isChunkable;
    private final Consumer<ChannelHandlerContext> onDone;
    private Runnable onHangUp = () -> {};
    private boolean isStream;
    private boolean isDone;

    /// @param isChunkable whether the client speaks HTTP/1.1; otherwise closing the connection ends
    ///   the response
    HttpReply(
            ChannelHandlerContext context,
            boolean isKeepAlive,
            boolean isChunkable,
            Consumer<ChannelHandlerContext> onDone) {
        this.context = context;
        this.isKeepAlive = isKeepAlive && isChunkable;
        this.isChunkable = isChunkable;
        this.onDone = onDone;
    }

    Executor loop() {
        return context.executor();
    }

    /// Returns what the connection and these headers say of the client.
    Credentials credentials(HttpHeaders headers, Credentials.Source source) {
        var secured = context.pipeline().get(SslHandler.class);
        return CallCredentials.of(
                context.channel().remoteAddress(),
                secured == null ? null : secured.engine().getSession(),
                headers.get("Authorization"),
                headers.get(OperatorKey.HEADER),
                source);
    }

    boolean isKeepAlive() {
        return isKeepAlive;
    }

    boolean isStream() {
        return isStream;
    }

    /// Returns whether the whole response was passed to the connection. The client may not have
    /// read it yet.
    boolean isComplete() {
        return isDone;
    }

    /// Runs `cancel` if the client disconnects before the response is complete.
    void onHangUp(Runnable cancel) {
        onHangUp = cancel;
    }

    void hungUp() {
        if (!isDone) {
            isDone = true;
            onHangUp.run();
        }
    }

    void json(HttpResponseStatus status, String body) {
        whole(status, JSON, body);
    }

    void text(HttpResponseStatus status, String body) {
        whole(status, TEXT, body);
    }

    /// Responds with the text that Go's HTTP server uses for this status.
    void text(HttpResponseStatus status) {
        whole(
                status,
                TEXT,
                status.equals(HttpResponseStatus.NOT_FOUND)
                        ? "404 page not found\n"
                        : status.reasonPhrase() + "\n");
    }

    private void whole(HttpResponseStatus status, String type, String body) {
        if (isDone) {
            return;
        }
        var bytes = body.getBytes(StandardCharsets.UTF_8);
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(bytes));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, bytes.length);
        sayIfLast(response);
        finish(response);
    }

    /// Starts a response that is a stream of lines.
    void stream() {
        if (!isStream) {
            isStream = !isDone;
            begin();
        }
    }

    /// Starts a chunked response.
    void begin() {
        if (isDone) {
            return;
        }
        var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, JSON);
        HttpUtil.setTransferEncodingChunked(response, isChunkable);
        sayIfLast(response);
        var _ = context.write(response);
    }

    /// Writes one line of a stream. `written` runs when there is room for the next.
    void line(String text, Runnable written) {
        part(
                Unpooled.wrappedBuffer((text + "\n").getBytes(StandardCharsets.UTF_8)),
                isWritten -> {
                    if (isWritten) {
                        written.run();
                    }
                });
    }

    /// Writes one chunk. `over` is called once: with true when there is room for the next, with
    /// false on failure.
    void part(ByteBuf bytes, Consumer<Boolean> over) {
        if (isDone) {
            over.accept(false);
            return;
        }
        context.writeAndFlush(new DefaultHttpContent(bytes))
                .addListener(write -> over.accept(write.isSuccess()));
    }

    /// Completes a chunked response.
    void end() {
        if (!isDone) {
            finish(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    /// Closes the connection, so that the client does not take a partial response for a complete
    /// one.
    void cut() {
        var _ = context.close();
    }

    private void finish(Object last) {
        isDone = true;
        context.writeAndFlush(last)
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
                .addListener(_ -> onDone.accept(context));
    }

    private void sayIfLast(HttpResponse response) {
        if (!isKeepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
    }
}
