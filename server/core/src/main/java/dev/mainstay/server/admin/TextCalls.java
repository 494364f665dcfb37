package dev.mainstay.server.admin;

import com.google.protobuf.Struct;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.support.Threads;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// A gRPC service whose methods take and return named texts, and may block. Each call has a virtual
/// thread.
///
/// @param service the service's full name, by which `Right` lists its methods
public record TextCalls(String service) {

    /// What operators ask of a node about cascading replicas and sites.
    public static final TextCalls SITES = new TextCalls("mainstay.v1.Sites");

    /// One method of the service.
    public interface Handler {
        /// @throws LogOperationException with a message for the operator
        Map<String, String> run(Map<String, String> request)
                throws LogOperationException, IOException, InterruptedException;
    }

    private MethodDescriptor<Struct, Struct> method(String name) {
        var any = Struct.getDefaultInstance();
        return Rpcs.method(service, name, MethodDescriptor.MethodType.UNARY, any, any);
    }

    /// Calls a method, and blocks for its answer.
    ///
    /// @throws StatusRuntimeException if the call fails
    public Map<String, String> call(
            Channel channel, String name, Map<String, String> request, Duration timeout) {
        var options =
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return JoinService.fields(
                ClientCalls.blockingUnaryCall(
                        channel, method(name), options, JoinService.struct(request)));
    }

    /// @param eventLoop sends the answers
    public ServerServiceDefinition definition(Map<String, Handler> handlers, Executor eventLoop) {
        var definition = ServerServiceDefinition.builder(service);
        handlers.forEach((name, handler) ->
                definition.addMethod(
                        method(name),
                        ServerCalls.asyncUnaryCall((request, answer) -> {
                            // Without a handler, an answer to a call that was cancelled would
                            // throw.
                            ((ServerCallStreamObserver<Struct>) answer)
                                    .setOnCancelHandler(() -> {});
                            Threads.virtual("text-call")
                                    .start(() -> eventLoop.execute(run(handler, request, answer)));
                        })));
        return definition.build();
    }

    /// Runs a handler, and returns the task that sends its result.
    private static Runnable run(Handler handler, Struct request, StreamObserver<Struct> answer) {
        Status failure;
        try {
            var result = JoinService.struct(handler.run(JoinService.fields(request)));
            return () -> {
                answer.onNext(result);
                answer.onCompleted();
            };
        } catch (LogOperationException e) {
            failure = AdminService.status(e.kind()).withDescription(e.getMessage());
        } catch (IOException | InterruptedException | RuntimeException e) {
            // Bad input may cause anything, and a thread that dies halts the node.
            failure = Status.INTERNAL.withDescription(e.toString());
        }
        var error = failure.asRuntimeException();
        return () -> answer.onError(error);
    }
}
