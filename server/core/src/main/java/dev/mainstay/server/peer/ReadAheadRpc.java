package dev.mainstay.server.peer;

import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// The request that asks other members to prefetch the ranges that a command will scan, see
/// [ReadAhead]. Every member applies the command, and a disk read there would delay all later
/// commands. Any thread.
final class ReadAheadRpc {

    private static final MethodDescriptor<ForwardRequest, ForwardResponse> READ =
            Rpcs.method(
                    "mainstay.peer.ColdRanges",
                    "Read",
                    MethodType.UNARY,
                    ForwardRequest.getDefaultInstance(),
                    ForwardResponse.getDefaultInstance());

    private ReadAheadRpc() {}

    /// Runs `done` when all members have answered, or after `atMost`. A member that is down reads
    /// the ranges when it applies the command.
    static void ask(
            List<Channel> members, long group, Command command, Duration atMost, Runnable done) {
        var request =
                ForwardRequest.newBuilder()
                        .setGroup(group)
                        .addCommands(
                                ForwardedCommand.newBuilder()
                                        .setCommand(
                                                UnsafeByteOperations.unsafeWrap(
                                                        CommandCodec.encode(command))))
                        .build();
        var options = CallOptions.DEFAULT.withDeadlineAfter(atMost.toNanos(), TimeUnit.NANOSECONDS);
        var left = new AtomicInteger(members.size());
        for (var member : members) {
            ClientCalls.asyncUnaryCall(
                    member.newCall(READ, options), request, new Answer(left, done));
        }
    }

    /// Counts the responses; the last one runs `done`.
    private record Answer(AtomicInteger left, Runnable done)
            implements StreamObserver<ForwardResponse> {

        @Override
        public void onNext(ForwardResponse response) {
            // The response is empty.
        }

        @Override
        public void onError(Throwable t) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            if (left.decrementAndGet() == 0) {
                done.run();
            }
        }
    }

    /// Prefetches the ranges that a command will scan, and runs `done`.
    interface Reader {
        void read(Command command, Runnable done);
    }

    static ServerServiceDefinition definition(long group, Reader reader) {
        return ServerServiceDefinition.builder("mainstay.peer.ColdRanges")
                .addMethod(
                        READ,
                        ServerCalls.asyncUnaryCall(
                                (request, answer) -> answer(group, reader, request, answer)))
                .build();
    }

    private static void answer(
            long group,
            Reader reader,
            ForwardRequest request,
            StreamObserver<ForwardResponse> answer) {
        // Without a handler an answer to a call that was cancelled would throw.
        ((ServerCallStreamObserver<ForwardResponse>) answer).setOnCancelHandler(() -> {});
        if (request.getGroup() != group || request.getCommandsCount() != 1) {
            answer.onError(Status.FAILED_PRECONDITION.asRuntimeException());
            return;
        }
        try {
            var bytes = request.getCommands(0).getCommand().toByteArray();
            reader.read(
                    CommandCodec.decode(ByteBuffer.wrap(bytes)),
                    () -> {
                        answer.onNext(ForwardResponse.getDefaultInstance());
                        answer.onCompleted();
                    });
        } catch (MalformedBytesException e) {
            answer.onError(Status.INVALID_ARGUMENT.asRuntimeException());
        }
    }
}
