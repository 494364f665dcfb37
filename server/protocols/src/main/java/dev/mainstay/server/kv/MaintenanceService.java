package dev.mainstay.server.kv;

import dev.mainstay.client.proto.AlarmMember;
import dev.mainstay.client.proto.AlarmRequest;
import dev.mainstay.client.proto.AlarmResponse;
import dev.mainstay.client.proto.AlarmType;
import dev.mainstay.client.proto.DefragmentRequest;
import dev.mainstay.client.proto.DefragmentResponse;
import dev.mainstay.client.proto.DowngradeRequest;
import dev.mainstay.client.proto.DowngradeResponse;
import dev.mainstay.client.proto.HashKVRequest;
import dev.mainstay.client.proto.HashKVResponse;
import dev.mainstay.client.proto.HashRequest;
import dev.mainstay.client.proto.HashResponse;
import dev.mainstay.client.proto.MaintenanceGrpc;
import dev.mainstay.client.proto.MoveLeaderRequest;
import dev.mainstay.client.proto.MoveLeaderResponse;
import dev.mainstay.client.proto.SnapshotRequest;
import dev.mainstay.client.proto.SnapshotResponse;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.client.proto.StatusResponse;
import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.mvcc.Forks;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;

/// etcd's Maintenance service, as far as its calls apply to this database.
///
/// It runs on the event loop. Status and hashes are read on storage threads, and a leadership
/// transfer waits on a virtual thread.
final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {

    /// The etcd version that this API reports. Clients enable features by it.
    static final String VERSION = "3.5.21";

    /// How long to wait for another member's report. A healthy member needs far less.
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final Gateway gateway;
    private final ResponseHeaders headers;
    private final KvReads reads;
    private final Duration timeout;
    private final SnapshotSource snapshots;

    MaintenanceService(
            Gateway gateway,
            ResponseHeaders headers,
            KvReads reads,
            Duration timeout,
            SnapshotSource snapshots) {
        this.snapshots = snapshots;
        this.gateway = gateway;
        this.headers = headers;
        this.reads = reads;
        this.timeout = timeout;
    }

    /// Serves the only alarm, NOSPACE, which reports a nearly full disk. It reflects the disk's
    /// state: it cannot be raised, and disarming it has no effect.
    @Override
    public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
        switch (request.getAction()) {
            case GET -> WaitingCall.start(observer, () -> alarms(request));
            case DEACTIVATE -> UnaryReply.to(observer).send(AlarmResponse.getDefaultInstance());
            case ACTIVATE, UNRECOGNIZED -> UnaryReply.to(observer).fail(EtcdError.NO_ALARM_SETTING);
        }
    }

    /// Collects the alarms of the members that respond.
    private AlarmResponse alarms(AlarmRequest request) throws InterruptedException {
        var response = AlarmResponse.newBuilder();
        if (request.getAlarm() == AlarmType.CORRUPT) {
            return response.build();
        }
        for (var report : gateway.members().collectReports(ANSWER)) {
            if (report.isDiskFull()) {
                response.addAlarms(
                        AlarmMember.newBuilder()
                                .setMemberID(report.member().id().number())
                                .setAlarm(AlarmType.NOSPACE));
            }
        }
        return response.build();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        reads.onView(
                true,
                UnaryReply.to(observer),
                view -> {
                    var status = gateway.status();
                    var leader = status.leader();
                    long bytes = gateway.store().storedBytes();
                    var header = headers.at(view.position().revision());
                    var response =
                            StatusResponse.newBuilder()
                                    .setHeader(header)
                                    .setVersion(VERSION)
                                    .setDbSize(bytes)
                                    .setDbSizeInUse(bytes)
                                    .setLeader(leader == null ? 0 : leader.number())
                                    .setRaftIndex(status.committed().value())
                                    .setRaftTerm(header.getRaftTerm())
                                    .setRaftAppliedIndex(status.applied().value())
                                    .setIsLearner(gateway.membership().isReplica(status.self()));
                    if (leader == null) {
                        response.addErrors("etcdserver: no leader");
                    }
                    if (gateway.isDiskFull()) {
                        response.addErrors(
                                "memberID:%s alarm:NOSPACE "
                                        .formatted(Long.toUnsignedString(self())));
                    }
                    return response.build();
                });
    }

    /// Does nothing, because the store reclaims space continuously.
    @Override
    public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
        UnaryReply.to(observer).send(DefragmentResponse.getDefaultInstance());
    }

    @Override
    public void hash(HashRequest request, StreamObserver<HashResponse> observer) {
        reads.onView(
                true,
                UnaryReply.to(observer),
                view -> {
                    long revision = view.position().revision();
                    return HashResponse.newBuilder()
                            .setHeader(headers.at(revision))
                            .setHash(gateway.store().hashKv(view, revision))
                            .build();
                });
    }

    @Override
    public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
        reads.onView(
                true,
                UnaryReply.to(observer),
                view -> {
                    long newest = view.position().revision();
                    long revision = request.getRevision() <= 0 ? newest : request.getRevision();
                    if (revision > newest) {
                        throw new Rejection(EtcdError.FUTURE_REVISION);
                    }
                    if (revision < view.kvFloor() || Forks.of(view).atRevision(revision) != null) {
                        throw new Rejection(EtcdError.COMPACTED);
                    }
                    return HashKVResponse.newBuilder()
                            .setHeader(headers.at(newest))
                            .setHash(gateway.store().hashKv(view, revision))
                            .setCompactRevision(view.kvFloor())
                            .setHashRevision(revision)
                            .build();
                });
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
        new SnapshotStream(
                        snapshots, headers, (ServerCallStreamObserver<SnapshotResponse>) observer)
                .start();
    }

    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var status = gateway.status();
                    if (!status.isLeader()) {
                        throw new Rejection(EtcdError.NOT_LEADER);
                    }
                    var target = find(request.getTargetID());
                    if (!target.id().equals(status.self())) {
                        gateway.members().transferLeadership(target.id(), timeout);
                    }
                    return MoveLeaderResponse.getDefaultInstance();
                });
    }

    private Member find(long number) throws Rejection {
        for (var voter : gateway.membership().voters()) {
            if (voter.id().number() == number) {
                return voter;
            }
        }
        throw new Rejection(EtcdError.BAD_TRANSFEREE);
    }

    @Override
    public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> observer) {
        UnaryReply.to(observer).fail(EtcdError.NO_DOWNGRADE);
    }

    private long self() {
        return gateway.status().self().number();
    }
}
