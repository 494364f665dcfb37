package dev.mainstay.server.admin;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.ChangeMembersResponse;
import dev.mainstay.client.proto.DigestRequest;
import dev.mainstay.client.proto.DigestResponse;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.client.proto.TransferRequest;
import dev.mainstay.client.proto.TransferResponse;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members.MemberReport;
import dev.mainstay.server.gateway.Members.MemberView;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The gRPC service `mainstay.v1.Admin`: members, switchover and digests. Each blocking call has a
/// virtual thread.
public final class AdminService extends AdminGrpc.AdminImplBase {

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(1);
    private static final long TRANSFER_MILLIS = 10_000;
    private static final long CHANGE_MILLIS = 60_000;
    private static final Pattern ADDRESS =
            Pattern.compile("([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+]):[0-9]{1,5}");

    private static final long MILLIS_MAX = 3_600_000;

    private final Gateway gateway;
    private final AppliedIndex applied;
    private final SecureRandom random = new SecureRandom();

    public AdminService(Gateway gateway, AppliedIndex applied) {
        this.gateway = gateway;
        this.applied = applied;
    }

    private interface Work<T> {
        T run() throws LogOperationException, InterruptedException;
    }

    private <T> void answer(StreamObserver<T> observer, Work<T> work) {
        Threads.virtual("admin")
                .start(() -> {
                    try {
                        send(observer, work.run());
                    } catch (LogOperationException e) {
                        fail(observer, status(e.kind()).withDescription(e.getMessage()));
                    }
                });
    }

    private <T> void send(StreamObserver<T> observer, T answer) {
        gateway.eventLoop()
                .execute(() -> {
                    if (!isCancelled(observer)) {
                        observer.onNext(answer);
                        observer.onCompleted();
                    }
                });
    }

    private void fail(StreamObserver<?> observer, Status status) {
        gateway.eventLoop()
                .execute(() -> {
                    if (!isCancelled(observer)) {
                        observer.onError(status.asRuntimeException());
                    }
                });
    }

    /// Must run on the event loop, like the cancellation itself.
    private static boolean isCancelled(StreamObserver<?> observer) {
        return observer instanceof ServerCallStreamObserver<?> call && call.isCancelled();
    }

    /// Returns the status for a failure. Never ABORTED, which for a transaction means that it was
    /// voided.
    static Status status(Kind kind) {
        return switch (kind) {
            case NOT_LEADER -> Status.UNAVAILABLE;
            case NO_SUCH_MEMBER -> Status.NOT_FOUND;
            case ALREADY_A_MEMBER -> Status.ALREADY_EXISTS;
            case ADDRESS_IN_USE -> Status.INVALID_ARGUMENT;
            case TIMED_OUT -> Status.DEADLINE_EXCEEDED;
            case CHANGE_UNDER_WAY, NOT_CAUGHT_UP, FAILED -> Status.FAILED_PRECONDITION;
        };
    }

    @Override
    public void members(MembersRequest request, StreamObserver<MembersResponse> observer) {
        answer(
                observer,
                () -> {
                    var statuses = statuses();
                    var leader = gateway.status().leader();
                    return MembersResponse.newBuilder()
                            .addAllMembers(statuses)
                            .addAllProblems(gateway.conditions().problems())
                            .addAllUnreliable(unreliable())
                            .setLeader(leader == null ? "" : leader.name())
                            .setClusterId(gateway.clusterId())
                            .build();
                });
    }

    private List<String> unreliable() {
        return gateway.membership().members().stream()
                .filter(member -> gateway.conditions().isUnreliable(member.id()))
                .map(member -> member.id().name())
                .toList();
    }

    private List<MemberStatus> statuses() throws InterruptedException {
        var statuses = new ArrayList<MemberStatus>();
        for (var report : gateway.members().collectReports(ASK_TIMEOUT)) {
            statuses.add(status(report));
        }
        for (var view : gateway.members().list()) {
            if (view.member() == null) {
                statuses.add(announced(view));
            }
        }
        return statuses;
    }

    private static MemberStatus status(MemberReport report) {
        var member = report.member();
        return MemberStatus.newBuilder()
                .setName(member.id().name())
                .setId(member.id().number())
                .setRole(report.role())
                .setTerm(report.term())
                .setApplied(report.applied())
                .setLag(report.lag())
                .setSqlAddress(member.sqlAddress())
                .setGrpcAddress(member.grpcAddress())
                .setRaftAddress(member.raftAddress())
                .setHttpAddress(member.httpAddress())
                .setVersion(report.version())
                .build();
    }

    private static MemberStatus announced(MemberView view) {
        return MemberStatus.newBuilder()
                .setId(view.number())
                .setRole("announced")
                .setRaftAddress(String.join(",", view.peerUrls()))
                .setPending(true)
                .build();
    }

    @Override
    public void transfer(TransferRequest request, StreamObserver<TransferResponse> observer) {
        answer(
                observer,
                () -> {
                    var target = request.getTarget();
                    gateway.members()
                            .transferLeadership(
                                    target.isEmpty() ? null : member(target, 0).id(),
                                    millis(request.getTimeoutMillis(), TRANSFER_MILLIS));
                    var leader = gateway.status().leader();
                    return TransferResponse.newBuilder()
                            .setLeader(leader == null ? "" : leader.name())
                            .build();
                });
    }

    /// Returns the requested timeout, capped at an hour.
    private static Duration millis(long asked, long otherwise) {
        return Duration.ofMillis(asked > 0 ? Math.min(asked, MILLIS_MAX) : otherwise);
    }

    @Override
    public void changeMembers(
            ChangeMembersRequest request, StreamObserver<ChangeMembersResponse> observer) {
        answer(
                observer,
                () -> {
                    var add = request.hasAdd() ? newMember(request.getAdd()) : null;
                    gateway.members()
                            .change(
                                    add,
                                    removed(request.getRemove(), add),
                                    millis(request.getTimeoutMillis(), CHANGE_MILLIS));
                    return ChangeMembersResponse.newBuilder().addAllMembers(statuses()).build();
                });
    }

    private @Nullable MemberId removed(String name, @Nullable Member add)
            throws LogOperationException {
        return name.isEmpty() ? null : member(name, add == null ? 0 : add.id().number()).id();
    }

    private Member newMember(NewMember member) throws LogOperationException {
        long number = member.getId() == 0 ? random.nextLong() : member.getId();
        try {
            return new Member(
                    new MemberId(member.getName(), number),
                    address(member.getSqlAddress()),
                    address(member.getGrpcAddress()),
                    address(member.getRaftAddress()),
                    address(member.getHttpAddress()));
        } catch (IllegalArgumentException e) {
            throw new LogOperationException(Kind.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private static boolean isPort(String digits) {
        int port = Integer.parseInt(digits);
        return port > 0 && port <= 65_535;
    }

    /// Returns whether a text has the form `host:port`.
    public static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches() && isPort(text.substring(text.lastIndexOf(':') + 1));
    }

    /// Validates an address, to which all members will keep connecting.
    private static String address(String text) {
        if (!isAddress(text)) {
            throw new IllegalArgumentException("not an address 'host:port': '" + text + "'");
        }
        return text;
    }

    /// Returns the member with this name or id whose number is not `except`.
    private Member member(String name, long except) throws LogOperationException {
        Optional<Member> found =
                gateway.membership().members().stream()
                        .filter(m -> m.id().number() != except)
                        .filter(m -> m.id().name().equals(name) || m.id().toString().equals(name))
                        .findFirst();
        return found.orElseThrow(() ->
                new LogOperationException(
                        Kind.NO_SUCH_MEMBER, "no member is called '" + name + "'"));
    }

    @Override
    public void digest(DigestRequest request, StreamObserver<DigestResponse> observer) {
        var call = (ServerCallStreamObserver<DigestResponse>) observer;
        applied.whenAtLeast(
                request.getAtLeast(),
                new AppliedIndex.Waiter() {
                    @Override
                    public void reached() {
                        gateway.storageThreads().execute(() -> digestNow(request, observer));
                    }

                    @Override
                    public boolean isOver() {
                        return call.isCancelled();
                    }
                });
    }

    private void digestNow(DigestRequest request, StreamObserver<DigestResponse> observer) {
        var store = gateway.store();
        var digest = store.digest();
        for (boolean isCached :
                request.getRecompute() ? List.of(false, true) : List.<Boolean>of()) {
            digest = store.recomputeDigest(isCached);
            var kept = store.digest();
            if (kept.index() == digest.index() && kept.state() != digest.state()) {
                var problem =
                        "the %s state does not match its digest at log index %d"
                                .formatted(isCached ? "cached" : "stored", digest.index());
                fail(observer, Status.DATA_LOSS.withDescription(problem));
                return;
            }
        }
        var answer =
                DigestResponse.newBuilder()
                        .setIndex(digest.index())
                        .setRevision(digest.revision())
                        .setState(digest.state())
                        .setVerdicts(digest.verdicts())
                        .build();
        send(observer, answer);
    }
}
