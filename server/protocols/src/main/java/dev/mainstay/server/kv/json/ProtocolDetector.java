package dev.mainstay.server.kv.json;

import dev.mainstay.server.telemetry.FileHandles;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Waits for a connection's first bytes and sets it up for gRPC or HTTP/1.1. It closes a connection
/// that sends anything else, or nothing for too long. Runs on the connection's event loop.
final class ProtocolDetector extends ByteToMessageDecoder {

    private static final long HOLD_MILLIS = 20;

    private static final byte[] HTTP2 = ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    private static final List<byte[]> HTTP1 =
            List.of(
                    ascii("GET "),
                    ascii("POST "),
                    ascii("PUT "),
                    ascii("HEAD "),
                    ascii("DELETE "),
                    ascii("OPTIONS "),
                    ascii("PATCH "));

    private final ChannelHandler grpc;
    private final JsonGateway gateway;
    private final Duration patience;
    private final BooleanSupplier isHolding;
    private final @Nullable ChannelHandler firstHandler;

    /// The next check whether to go on holding, or the timeout of the first bytes.
    private @Nullable Future<?> timer;

    /// gRPC's negotiation event, held until gRPC's handler is installed.
    private @Nullable Object negotiationBegins;

    /// @param isHolding whether the connection must wait before its first bytes are read
    /// @param firstHandler precedes this handler and decrypts the input, or null
    ProtocolDetector(
            ChannelHandler grpc,
            JsonGateway gateway,
            Duration patience,
            BooleanSupplier isHolding,
            @Nullable ChannelHandler firstHandler) {
        this.firstHandler = firstHandler;
        this.grpc = grpc;
        this.gateway = gateway;
        this.patience = patience;
        this.isHolding = isHolding;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (!FileHandles.OF_PROCESS.admitsClient()) {
            close(context);
            return;
        }
        if (firstHandler != null) {
            context.pipeline().addBefore(context.name(), null, firstHandler);
        }
        readUnlessHeld(context);
    }

    private void readUnlessHeld(ChannelHandlerContext context) {
        boolean isHeld = isHolding.getAsBoolean();
        context.channel().config().setAutoRead(!isHeld);
        Runnable next = isHeld ? () -> readUnlessHeld(context) : () -> close(context);
        long millis = isHeld ? HOLD_MILLIS : patience.toMillis();
        timer = context.executor().schedule(next, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (negotiationBegins == null) {
            negotiationBegins = event;
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (startsWith(in, HTTP2)) {
            if (in.readableBytes() >= HTTP2.length) {
                becomeGrpc(context);
            }
            return;
        }
        for (var method : HTTP1) {
            if (startsWith(in, method)) {
                if (in.readableBytes() >= method.length) {
                    becomeHttp(context);
                }
                return;
            }
        }
        in.skipBytes(in.readableBytes());
        close(context);
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }

    private void becomeGrpc(ChannelHandlerContext context) {
        var sent = new SentBytes(context.channel());
        context.pipeline().addFirst(sent).addAfter(context.name(), null, grpc);
        if (negotiationBegins != null) {
            context.fireUserEventTriggered(
                    PortUnification.withConnection(context.channel(), sent, negotiationBegins));
        }
        // Removing this handler passes on the bytes that it has read.
        context.pipeline().remove(this);
    }

    private void becomeHttp(ChannelHandlerContext context) {
        var pipeline = context.pipeline();
        // The only later handler is gRPC's, which buffers writes until negotiation ends.
        while (pipeline.last() != this) {
            var _ = pipeline.removeLast();
        }
        pipeline.addLast(new HttpServerCodec());
        pipeline.addLast(new BoundedBodies(gateway.bodyBytesMax(), gateway.bodies()));
        pipeline.addLast(new HttpConnection(gateway));
        pipeline.remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private static boolean startsWith(ByteBuf in, byte[] text) {
        int length = Math.min(in.readableBytes(), text.length);
        for (int i = 0; i < length; i++) {
            if (in.getByte(in.readerIndex() + i) != text[i]) {
                return false;
            }
        }
        return true;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
