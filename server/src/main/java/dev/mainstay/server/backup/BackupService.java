package dev.mainstay.server.backup;

import dev.mainstay.client.proto.SnapshotRequest;
import dev.mainstay.client.proto.SnapshotResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import java.nio.file.Path;
import java.util.Iterator;

/// The gRPC service `mainstay.v1.Backups`: streams a backup of this member's state, in etcd's
/// snapshot messages.
public final class BackupService {

    private static final String NAME = "mainstay.v1.Backups";

    private static final MethodDescriptor<SnapshotRequest, SnapshotResponse> BACKUP =
            MethodDescriptor.<SnapshotRequest, SnapshotResponse>newBuilder()
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, "Backup"))
                    .setRequestMarshaller(
                            ProtoUtils.marshaller(SnapshotRequest.getDefaultInstance()))
                    .setResponseMarshaller(
                            ProtoUtils.marshaller(SnapshotResponse.getDefaultInstance()))
                    .build();

    private final LiveState store;
    private final long cluster;
    private final Path scratch;

    /// @param scratch holds checkpoints while they are sent; on the state's disk, so that they take
    ///   almost no space
    public BackupService(LiveState store, long cluster, Path scratch) {
        this.store = store;
        this.cluster = cluster;
        this.scratch = scratch;
    }

    /// Asks the node behind `channel` for a backup.
    public static Iterator<SnapshotResponse> ask(Channel channel) {
        return ClientCalls.blockingServerStreamingCall(
                channel, BACKUP, CallOptions.DEFAULT, SnapshotRequest.getDefaultInstance());
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(
                        BACKUP,
                        ServerCalls.asyncServerStreamingCall((request, answer) ->
                                new BackupStream(
                                                store,
                                                cluster,
                                                scratch,
                                                (ServerCallStreamObserver<SnapshotResponse>) answer)
                                        .start()))
                .build();
    }
}
