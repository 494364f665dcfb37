package dev.mainstay.server.peer;

import dev.mainstay.server.gateway.ClusterClock;
import dev.mainstay.server.gateway.ClusterClock.Reading;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The request for a member's clocks, see [ClusterClock]. The response is the two numbers of a
/// [Reading], in eight bytes each. Any thread.
public final class ClockRpc {

    private static final String SERVICE = "mainstay.peer.Clock";

    private static final MethodDescriptor<ReportRequest, Reading> READ =
            Rpcs.method(
                    SERVICE,
                    "Read",
                    MethodType.UNARY,
                    ProtoUtils.marshaller(ReportRequest.getDefaultInstance()),
                    new ReadingMarshaller());

    private ClockRpc() {}

    /// Blocks, and returns nothing if the member does not answer in time.
    public static Optional<Reading> ask(Channel member, long group, Duration timeout) {
        var options =
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        var request = ReportRequest.newBuilder().setGroup(group).build();
        try {
            return Optional.of(ClientCalls.blockingUnaryCall(member, READ, options, request));
        } catch (StatusRuntimeException _) {
            return Optional.empty();
        }
    }

    public static ServerServiceDefinition definition(long group, ClusterClock clock) {
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        READ,
                        ServerCalls.asyncUnaryCall(
                                (request, answer) -> answer(group, clock, request, answer)))
                .build();
    }

    private static void answer(
            long group, ClusterClock clock, ReportRequest request, StreamObserver<Reading> answer) {
        // Without a handler an answer to a call that was cancelled would throw.
        ((ServerCallStreamObserver<Reading>) answer).setOnCancelHandler(() -> {});
        if (request.getGroup() == group) {
            answer.onNext(clock.report());
            answer.onCompleted();
        } else {
            answer.onError(Status.FAILED_PRECONDITION.asRuntimeException());
        }
    }

    private static final class ReadingMarshaller implements MethodDescriptor.Marshaller<Reading> {

        @Override
        public InputStream stream(Reading reading) {
            var bytes = ByteBuffer.allocate(2 * Long.BYTES);
            bytes.putLong(reading.wallMicros()).putLong(reading.clusterMicros());
            return new ByteArrayInputStream(bytes.array());
        }

        @Override
        public Reading parse(InputStream stream) {
            try {
                var in = new DataInputStream(stream);
                return new Reading(in.readLong(), in.readLong());
            } catch (IOException e) {
                throw Status.INTERNAL.withCause(e).asRuntimeException();
            }
        }
    }
}
