package dev.mainstay.server.backup;

import com.google.protobuf.BoolValue;
import dev.mainstay.client.proto.SnapshotResponse;
import dev.mainstay.server.peer.Rpcs;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import java.nio.file.Path;
import java.util.Iterator;

/// The gRPC service `mainstay.v1.Backups`: streams a backup of this member's state, in etcd's
/// snapshot messages.
///
/// The request says whether the member's own state suffices. Otherwise the backup has every commit
/// that was acknowledged before the request, or fails.
public final class BackupService {

    private static final String NAME = "mainstay.v1.Backups";

    private static final MethodDescriptor<BoolValue, SnapshotResponse> BACKUP =
            Rpcs.method(
                    NAME,
                    "Backup",
                    MethodType.SERVER_STREAMING,
                    BoolValue.getDefaultInstance(),
                    SnapshotResponse.getDefaultInstance());

    private final LiveState local;
    private final LiveState current;
    private final long cluster;
    private final Path scratch;

    /// @param current waits until the state has every acknowledged commit
    /// @param scratch holds checkpoints while they are sent; on the state's disk, so that they take
    ///   almost no space
    public BackupService(LiveState local, LiveState current, long cluster, Path scratch) {
        this.local = local;
        this.current = current;
        this.cluster = cluster;
        this.scratch = scratch;
    }

    /// Asks the node behind `channel` for a backup.
    public static Iterator<SnapshotResponse> ask(Channel channel, boolean isLocal) {
        return ClientCalls.blockingServerStreamingCall(
                channel, BACKUP, CallOptions.DEFAULT, BoolValue.of(isLocal));
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(NAME)
                .addMethod(
                        BACKUP,
                        ServerCalls.asyncServerStreamingCall((isLocal, answer) ->
                                new BackupStream(
                                                isLocal.getValue() ? local : current,
                                                cluster,
                                                scratch,
                                                (ServerCallStreamObserver<SnapshotResponse>) answer)
                                        .start()))
                .build();
    }
}
