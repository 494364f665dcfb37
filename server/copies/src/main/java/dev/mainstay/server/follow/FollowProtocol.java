package dev.mainstay.server.follow;

import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.statemachine.mvcc.ByteSink;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// The gRPC methods by which a node follows another, and the encoding of their messages. They are
/// peer methods, so with TLS only a node's certificate may call them.
public final class FollowProtocol {

    static final String SERVICE = "mainstay.peer.Entries";

    /// Takes a [Probe.Request], and returns a [Probe].
    static final MethodDescriptor<byte[], byte[]> PROBE =
            Rpcs.method(SERVICE, "Probe", MethodType.UNARY, Rpcs.BYTES, Rpcs.BYTES);

    /// Takes [PullRequest]s, and returns [EntryBatch]es.
    static final MethodDescriptor<byte[], byte[]> PULL =
            Rpcs.method(SERVICE, "Pull", MethodType.BIDI_STREAMING, Rpcs.BYTES, Rpcs.BYTES);

    private FollowProtocol() {}

    static void putText(ByteSink out, String text) {
        var bytes = text.getBytes(StandardCharsets.UTF_8);
        out.int32(bytes.length).raw(bytes);
    }

    static String text(ByteBuffer in) {
        return StandardCharsets.UTF_8.decode(slice(in)).toString();
    }

    /// Reads bytes that follow their length, without copying them.
    static ByteBuffer slice(ByteBuffer in) {
        int length = in.getInt();
        var slice = in.slice(in.position(), length);
        in.position(in.position() + length);
        return slice;
    }

    static void putFlag(ByteSink out, boolean flag) {
        out.int8(flag ? 1 : 0);
    }

    static boolean flag(ByteBuffer in) {
        return in.get() != 0;
    }

    /// Decodes a message from another node. A newer build may append fields.
    static <T> T decode(byte[] message, Function<ByteBuffer, T> reader) throws IOException {
        try {
            return reader.apply(ByteBuffer.wrap(message));
        } catch (RuntimeException e) {
            throw new IOException("a message from another node is malformed: " + e, e);
        }
    }
}
