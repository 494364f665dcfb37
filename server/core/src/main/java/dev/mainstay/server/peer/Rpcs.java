package dev.mainstay.server.peer;

import com.google.protobuf.Message;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Describes the gRPC methods that no `.proto` file has.
public final class Rpcs {

    /// Leaves messages as bytes. With plain streams, each message would allocate buffers of 8 KB to
    /// be sent and of 16 KB to be read.
    public static final Marshaller<byte[]> BYTES = new Bytes();

    private Rpcs() {}

    /// @param request any message of the request's type, as `response` is of the response's
    public static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(
            String service, String name, MethodType type, Q request, A response) {
        return method(
                service,
                name,
                type,
                ProtoUtils.marshaller(request),
                ProtoUtils.marshaller(response));
    }

    public static <Q, A> MethodDescriptor<Q, A> method(
            String service,
            String name,
            MethodType type,
            Marshaller<Q> request,
            Marshaller<A> response) {
        return MethodDescriptor.newBuilder(request, response)
                .setType(type)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, name))
                .build();
    }

    private static final class DrainableBytes extends ByteArrayInputStream implements Drainable {
        DrainableBytes(byte[] message) {
            super(message);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            return (int) transferTo(target);
        }
    }

    private static final class Bytes implements Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] value) {
            return new DrainableBytes(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try (stream) {
                return stream instanceof KnownLength
                        ? stream.readNBytes(stream.available())
                        : stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
