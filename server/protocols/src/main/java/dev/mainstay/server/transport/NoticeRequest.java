package dev.mainstay.server.transport;

import com.google.common.net.HostAndPort;
import com.google.common.primitives.Bytes;
import dev.mainstay.support.NetworkPartition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The one request that the gRPC port answers without TLS, for callers that share no certificate
/// authority with the node. The request carries a nonce. The answer is a text, the notice, which
/// must hold no secret.
///
/// An instance is the first handler of a connection, and runs on its event loop. It removes itself
/// if the connection begins in any other way.
public final class NoticeRequest extends ByteToMessageDecoder {

    /// Neither TLS nor HTTP begins with this byte.
    private static final byte[] REQUEST = "\5notice\n".getBytes(StandardCharsets.US_ASCII);

    private static final int NONCE_BYTES = 64;
    private static final int NOTICE_BYTES_MAX = 1 << 16;

    private final UnaryOperator<String> notice;
    private final @Nullable ChannelHandler next;

    /// @param next the handler that would be the first, or null
    NoticeRequest(UnaryOperator<String> notice, @Nullable ChannelHandler next) {
        this.notice = notice;
        this.next = next;
    }

    /// Returns the notice of the node at a gRPC address, which may be empty. Blocks.
    ///
    /// @param nonce 64 hexadecimal digits
    public static String ask(String address, String nonce, Duration connect, Duration answer)
            throws IOException {
        assert nonce.length() == NONCE_BYTES : nonce;
        try (var socket = NetworkPartition.newSocket()) {
            var node = HostAndPort.fromString(address);

            socket.connect(
                    new InetSocketAddress(node.getHost(), node.getPort()),
                    (int) connect.toMillis());
            socket.setSoTimeout((int) answer.toMillis());
            socket.getOutputStream()
                    .write(Bytes.concat(REQUEST, nonce.getBytes(StandardCharsets.US_ASCII)));
            return new String(
                    socket.getInputStream().readNBytes(NOTICE_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new IOException("not host:port: " + address, e);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (next != null) {
            context.pipeline().addAfter(context.name(), null, next);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) != REQUEST[0]) {
            // Removing this handler passes on the bytes that it has read.
            context.pipeline().remove(this);
        } else if (in.readableBytes() >= REQUEST.length + NONCE_BYTES) {
            var request = in.readSlice(in.readableBytes());
            if (request.readSlice(REQUEST.length).equals(Unpooled.wrappedBuffer(REQUEST))) {
                var nonce = request.readSlice(NONCE_BYTES).toString(StandardCharsets.US_ASCII);
                var _ =
                        context.writeAndFlush(
                                Unpooled.copiedBuffer(notice.apply(nonce), StandardCharsets.UTF_8));
            }
            // The socket's buffer holds the whole notice.
            var _ = context.close();
        }
    }
}
