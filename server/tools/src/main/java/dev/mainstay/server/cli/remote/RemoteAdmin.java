package dev.mainstay.server.cli.remote;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.AlarmMember;
import dev.mainstay.client.proto.AlarmRequest;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.ClusterGrpc;
import dev.mainstay.client.proto.MaintenanceGrpc;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.client.proto.NewMember;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.backup.BackupService;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.peer.NeighbourCheck;
import dev.mainstay.support.Deadline;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A client of a running node's admin service. Blocking; the caller closes it.
public final class RemoteAdmin implements AutoCloseable {

    private static final long ANSWER_SECONDS_MAX = 5;
    private static final int ATTEMPTS_MAX = 4;
    private static final long CHANGE_SECONDS_MAX = 120;

    /// Adding a member waits until it has the whole state, however large that is.
    private static final long ADD_SECONDS_MAX = 86_400;

    /// Transient errors, such as no leader or another change in progress. A call ends as CANCELLED
    /// if the server notices its deadline before the client does.
    private static final Set<Status.Code> TRANSIENT =
            Set.of(
                    Status.Code.UNAVAILABLE,
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.DEADLINE_EXCEEDED,
                    Status.Code.CANCELLED,
                    Status.Code.ABORTED,
                    Status.Code.ALREADY_EXISTS);

    private static final Logger LOG = LoggerFactory.getLogger(RemoteAdmin.class);

    private final String endpoint;
    private final ConnectionOptions access;

    /// The reason for waiting that was logged last.
    private String waitsFor = "";

    private boolean hasAnswered;

    private final ManagedChannel connection;
    private final Channel channel;

    public RemoteAdmin(String endpoint) throws CommandFailure {
        this(endpoint, ConnectionOptions.PLAIN);
    }

    public RemoteAdmin(String endpoint, ConnectionOptions access) throws CommandFailure {
        this.endpoint = endpoint(endpoint);
        this.access = access;
        var credentials = access.credentials(endpoint.startsWith("https://"));
        this.connection = Grpc.newChannelBuilder(this.endpoint, credentials).build();
        try {
            var identity = access.identity(connection, this.endpoint);
            this.channel = ClientInterceptors.intercept(connection, identity);
        } catch (CommandFailure e) {
            connection.shutdownNow();
            throw e;
        }
    }

    /// Returns the `host:port` of an endpoint, which etcd's users may write as a URL.
    public static String endpoint(String text) throws CommandFailure {
        var address = text.replaceFirst("^https?://", "").replaceFirst("/$", "");
        if (!address.matches("[^/\\s]+:[0-9]{1,5}")
                || Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)) > 65_535) {
            throw new CommandFailure("not host:port: " + text);
        }
        return address;
    }

    public MembersResponse members() throws CommandFailure {
        return members(1);
    }

    /// Returns the names of the members whose disks are nearly full; none if the call fails.
    public List<String> nearlyFull(MembersResponse members) {
        try {
            var alarms =
                    MaintenanceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                            .alarm(AlarmRequest.getDefaultInstance());
            var full =
                    alarms.getAlarmsList().stream()
                            .map(AlarmMember::getMemberID)
                            .collect(Collectors.toSet());
            return members.getMembersList().stream()
                    .filter(member -> full.contains(member.getId()))
                    .map(MemberStatus::getName)
                    .toList();
        } catch (StatusRuntimeException e) {
            return List.of();
        }
    }

    /// Returns the node's cluster id if it answers soon. The node may wait a second for silent
    /// members.
    public OptionalLong groupNow() {
        try {
            var answer = stub(3).members(MembersRequest.getDefaultInstance());
            return OptionalLong.of(answer.getClusterId());
        } catch (StatusRuntimeException e) {
            return OptionalLong.empty();
        }
    }

    /// Lists the members. Retries if the node is busy, or if its connection broke after an earlier
    /// answer, but not if it was never reachable.
    private MembersResponse members(int attemptsMax) throws CommandFailure {
        for (int attempt = 1; true; attempt++) {
            try {
                var answer = stub(ANSWER_SECONDS_MAX).members(MembersRequest.getDefaultInstance());
                hasAnswered = true;
                return answer;
            } catch (StatusRuntimeException e) {
                var code = e.getStatus().getCode();
                boolean isBroken = hasAnswered && code == Status.Code.UNAVAILABLE;
                boolean isLate =
                        code == Status.Code.DEADLINE_EXCEEDED || code == Status.Code.CANCELLED;
                if (!(isLate || isBroken) || attempt == attemptsMax) {
                    throw failure(e);
                }
                if (isBroken) {
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        }
    }

    public long group() throws CommandFailure {
        return members(ATTEMPTS_MAX).getClusterId();
    }

    /// Returns the number of the announced member whose peer URL is `raftAddress`. The read is
    /// strict, to find an announcement that was just made through another node.
    public OptionalLong announced(String raftAddress) throws CommandFailure, InterruptedException {
        var request = MemberListRequest.newBuilder().setLinearizable(true).build();
        var list = withRetries(() -> cluster().memberList(request));
        return list.getMembersList().stream()
                .filter(m -> m.getName().isEmpty())
                .filter(m -> m.getPeerURLsList().stream().anyMatch(u -> names(u, raftAddress)))
                .mapToLong(dev.mainstay.client.proto.Member::getID)
                .findFirst();
    }

    /// Fails if a member has this address. The group would refuse it too, but only after this node
    /// has started.
    public void requireUnused(String raftAddress) throws CommandFailure {
        for (var member : members(ATTEMPTS_MAX).getMembersList()) {
            if (!member.getPending() && member.getRaftAddress().equals(raftAddress)) {
                throw new CommandFailure(
                        "%s is the address of the member %s, whose data are not here: remove it first, by etcdctl --endpoints=%s member remove %s"
                                .formatted(
                                        raftAddress,
                                        member.getName(),
                                        endpoint,
                                        Long.toHexString(member.getId())));
            }
        }
    }

    private static boolean names(String peerUrl, String address) {
        return peerUrl.replaceFirst("^https?://", "").equals(address);
    }

    private interface Call<T> {
        T ask();
    }

    /// Runs a call, and retries it after transient errors.
    private <T> T withRetries(Call<T> call) throws CommandFailure, InterruptedException {
        var deadline = Deadline.in(Duration.ofSeconds(CHANGE_SECONDS_MAX));
        while (true) {
            try {
                return call.ask();
            } catch (StatusRuntimeException e) {
                waitOrFail(e, deadline);
            }
        }
    }

    private void waitOrFail(StatusRuntimeException e, Deadline deadline)
            throws CommandFailure, InterruptedException {
        if (!TRANSIENT.contains(e.getStatus().getCode()) || deadline.hasPassed()) {
            throw failure(e);
        }
        var why = String.valueOf(failure(e).getMessage());
        if (!why.equals(waitsFor)) {
            waitsFor = why;
            LOG.warn("waits: {}", why);
        }
        Thread.sleep(Duration.ofMillis(500));
    }

    /// Adds a member. Idempotent: an existing member is left alone.
    public void add(Member add) throws CommandFailure, InterruptedException {
        add(add, () -> true);
    }

    /// @param precondition checked before each attempt; throws if the member can no longer join
    public void add(Member add, Condition precondition)
            throws CommandFailure, InterruptedException {
        var request = ChangeMembersRequest.newBuilder().setAdd(newMember(add)).build();
        change(request, () -> precondition.holds() && !has(add.id().number()), ADD_SECONDS_MAX);
    }

    /// Removes all members of this name, including those left by earlier attempts.
    public void remove(String name) throws CommandFailure, InterruptedException {
        var request = ChangeMembersRequest.newBuilder().setRemove(name).build();
        while (has(name)) {
            change(request, () -> has(name), CHANGE_SECONDS_MAX);
        }
    }

    public interface Condition {
        boolean holds() throws CommandFailure;
    }

    private void change(ChangeMembersRequest request, Condition isDue, long secondsMax)
            throws CommandFailure, InterruptedException {
        var deadline = Deadline.in(Duration.ofSeconds(secondsMax));
        while (isDue.holds()) {
            try {
                var _ = stub(CHANGE_SECONDS_MAX).changeMembers(request);
                return;
            } catch (StatusRuntimeException e) {
                if (isDue.holds()) {
                    waitOrFail(e, deadline);
                }
            }
        }
    }

    /// Returns the names of the members that have joined.
    public Set<String> names() throws CommandFailure {
        return members(ATTEMPTS_MAX).getMembersList().stream()
                .filter(m -> !m.getPending())
                .map(MemberStatus::getName)
                .collect(Collectors.toSet());
    }

    private boolean has(String name) throws CommandFailure {
        return names().contains(name);
    }

    /// Returns whether the remote node lists `member` as joined.
    public boolean knows(MemberId member) {
        try {
            return has(member.number());
        } catch (CommandFailure e) {
            return false;
        }
    }

    private boolean has(long number) throws CommandFailure {
        return members(ATTEMPTS_MAX).getMembersList().stream()
                .filter(m -> !m.getPending())
                .mapToLong(MemberStatus::getId)
                .anyMatch(id -> id == number);
    }

    private static NewMember newMember(Member member) {
        return NewMember.newBuilder()
                .setName(member.id().name())
                .setId(member.id().number())
                .setSqlAddress(member.sqlAddress())
                .setGrpcAddress(member.grpcAddress())
                .setRaftAddress(member.raftAddress())
                .setHttpAddress(member.httpAddress())
                .build();
    }

    private ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel)
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private AdminGrpc.AdminBlockingStub stub(long seconds) {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(seconds, TimeUnit.SECONDS);
    }

    private CommandFailure failure(StatusRuntimeException e) {
        return new CommandFailure(ConnectionErrors.of(endpoint, e));
    }

    /// Asks the node to describe itself as an upstream. Fails if its build is too old for that.
    ///
    /// @param announced the number of an announced member; 0 for none
    public Probe probe(long announced) throws CommandFailure {
        try {
            return Probe.ask(
                    channel,
                    new Probe.Request(0, -1, announced),
                    Duration.ofSeconds(ATTEMPTS_MAX * ANSWER_SECONDS_MAX));
        } catch (IOException e) {
            if (!(e.getCause() instanceof StatusRuntimeException cause)) {
                throw new CommandFailure(endpoint + ": " + e.getMessage());
            }
            if (cause.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                throw new CommandFailure(NeighbourCheck.refusal(endpoint));
            }
            throw failure(cause);
        }
    }

    /// Fails if a new node of this build cannot run beside the node's cluster.
    public void requireSupported() throws CommandFailure {
        var probe = probe(0);
        var addresses = new TreeSet<>(Set.of(endpoint));
        probe.state().primary().members().forEach(member -> addresses.add(member.grpcAddress()));
        try {
            if (!NeighbourCheck.isUpgraded(NeighbourCheck.report(channel, probe.cluster()))) {
                NeighbourCheck.require(access.credentials(false), probe.cluster(), addresses);
            }
        } catch (StatusRuntimeException e) {
            throw failure(e);
        } catch (CannotStartException e) {
            throw new CommandFailure(String.valueOf(e.getMessage()));
        }
    }

    /// Calls a method of [TextCalls#SITES].
    public Map<String, String> sites(String method, Map<String, String> request)
            throws CommandFailure {
        try {
            long seconds =
                    method.equals("Status") ? ATTEMPTS_MAX * ANSWER_SECONDS_MAX : ADD_SECONDS_MAX;
            return TextCalls.SITES.call(channel, method, request, Duration.ofSeconds(seconds));
        } catch (StatusRuntimeException e) {
            throw failure(e);
        }
    }

    /// Receives the bytes of a backup.
    public interface Bytes {
        void take(ByteBuffer bytes, long remaining) throws IOException;
    }

    /// Downloads a backup, without a timeout.
    public void backup(boolean isLocal, Bytes bytes) throws CommandFailure, IOException {
        try {
            var answers = BackupService.ask(channel, isLocal);
            while (answers.hasNext()) {
                var part = answers.next();
                bytes.take(part.getBlob().asReadOnlyByteBuffer(), part.getRemainingBytes());
            }
        } catch (StatusRuntimeException e) {
            throw failure(e);
        }
    }

    /// Returns the endpoint.
    @Override
    public String toString() {
        return endpoint;
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
