package dev.mainstay.server.peer;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.server.gateway.Leases.Answer;
import dev.mainstay.server.gateway.PeerCalls;
import dev.mainstay.server.gateway.PendingCommand;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.support.Deadline;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The client side of this node's gRPC calls to other members: terms, read indexes, forwarded
/// commands, leases and checkpoints.
///
/// Callbacks run on the event loop.
public final class PeerLinks implements Peers, PeerCalls {

    private static final Duration REOPEN_PAUSE = Duration.ofSeconds(30);

    private final long group;
    private final PeerChannels channels;
    private final Executor eventLoop;
    private final Duration requestTimeout;
    private final long diskReserveBytes;
    private final AtomicInteger fetches = new AtomicInteger();

    /// Guarded by `this`, as is the next field.
    private @Nullable ForwardStream forwards;

    private Deadline nextReopening = Deadline.now();

    private final Map<Member, TermStream> terms = new ConcurrentHashMap<>();

    /// The lease requests in flight. Any thread.
    private final Set<LeaseCall> leaseCalls = ConcurrentHashMap.newKeySet();

    /// @param connect creates a channel whose callbacks run on the event loop
    /// @param requestTimeout the timeout of questions about a member's fitness and membership
    /// @param diskReserveBytes the disk space that fetched checkpoints leave free
    public PeerLinks(
            long group,
            Function<String, ManagedChannel> connect,
            Executor eventLoop,
            Duration requestTimeout,
            long diskReserveBytes) {
        this.group = group;
        this.channels =
                new PeerChannels(
                        connect, address -> eventLoop.execute(() -> reopenForwards(address)));
        this.eventLoop = eventLoop;
        this.requestTimeout = requestTimeout;
        this.diskReserveBytes = diskReserveBytes;
    }

    /// Returns the channel to a member, for parts of the node that have their own gRPC services.
    public ManagedChannel channel(Member member) {
        return channels.to(member.grpcAddress());
    }

    /// Returns the channel to the node with this gRPC address, which may belong to another site.
    public Channel channel(String address) {
        return channels.to(address);
    }

    private PeerGrpc.PeerStub stub(Member member, Duration timeout) {
        return PeerGrpc.newStub(channels.to(member.grpcAddress()))
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private PeerGrpc.PeerBlockingStub blockingStub(Member member, Duration timeout) {
        return PeerGrpc.newBlockingStub(channels.to(member.grpcAddress()))
                .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void term(Member member, LongConsumer answer) {
        var known = terms.get(member);
        if (known == null || known.isOver()) {
            known =
                    terms.compute(
                            member,
                            (_, stream) ->
                                    stream == null || stream.isOver()
                                            ? termStream(member)
                                            : stream);
        }
        known.ask(answer);
    }

    private TermStream termStream(Member member) {
        var request =
                TermRequest.newBuilder().setGroup(group).setMember(member.id().toString()).build();
        var stream = new TermStream(request, ReadIndexRounds.ANSWER_TIME_MAX.toNanos());

        stream.open(channels.to(member.grpcAddress()));
        return stream;
    }

    @Override
    public void readIndex(Member leader, Consumer<ReadIndex> done) {
        readIndex(leader, false, done);
    }

    @Override
    public void leasedReadIndex(Member leader, Consumer<ReadIndex> done) {
        readIndex(leader, true, done);
    }

    private void readIndex(Member leader, boolean isLeased, Consumer<ReadIndex> done) {
        stub(leader, ReadIndexRounds.ANSWER_TIME_MAX)
                .readIndex(
                        ReadIndexRequest.newBuilder().setGroup(group).setLeased(isLeased).build(),
                        new UnaryObserver<>(
                                r ->
                                        done.accept(
                                                r.getIndex() < 0
                                                        ? new ReadIndex.NoLeader(r.getReason())
                                                        : new ReadIndex.Reach(
                                                                new LogIndex(r.getIndex()))),
                                reason -> done.accept(new ReadIndex.NoLeader(reason))));
    }

    @Override
    public Optional<Boolean> takesPart(Member leader, MemberId who) {
        try {
            var request =
                    TakesPartRequest.newBuilder().setGroup(group).setMember(who.toString()).build();
            var response = blockingStub(leader, requestTimeout).takesPart(request);
            return response.getKnown() ? Optional.of(response.getTakesPart()) : Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public Fitness fitness(Member member) {
        return report(member, requestTimeout)
                .map(report -> new Fitness(report.isDiskFull(), report.applied()))
                .orElse(Fitness.UNKNOWN);
    }

    @Override
    public boolean isAnswering(Member member, Duration timeout) {
        return report(member, timeout).isPresent();
    }

    @Override
    public LogPosition fetchCheckpoint(Member leader, Path into)
            throws IOException, InterruptedException {
        // On the shared connection, other calls to the member would wait behind the files.
        var channel = channels.openOwn(leader.grpcAddress());
        var stub = PeerGrpc.newBlockingStub(channel);
        fetches.incrementAndGet();
        try {
            CheckpointFetch.FreeSpace freeSpace =
                    () -> Files.getFileStore(into).getUsableSpace() - diskReserveBytes;
            return new CheckpointFetch(stub, group, into, freeSpace).run();
        } finally {
            fetches.decrementAndGet();
            channel.shutdownNow();
        }
    }

    /// Returns whether a checkpoint is being downloaded.
    public boolean isFetching() {
        return fetches.get() > 0;
    }

    @Override
    public void forward(Member leader, PendingCommand call, int attempt) {
        streamTo(leader).send(call, attempt);
    }

    @Override
    public void readAhead(List<Member> members, Command command, Duration atMost, Runnable done) {
        ReadAheadRpc.ask(
                members.stream().<Channel>map(this::channel).toList(),
                group,
                command,
                atMost,
                done);
    }

    private synchronized ForwardStream streamTo(Member leader) {
        var stream = forwards;
        if (stream == null || !stream.isTo(leader) || stream.isBroken()) {
            if (stream != null) {
                stream.close();
            }
            stream = new ForwardStream(group, leader, eventLoop);
            stream.open(PeerGrpc.newStub(channels.to(leader.grpcAddress())));
            forwards = stream;
        }
        return stream;
    }

    /// Moves the forwarded commands off a connection that was given up as silent, which gRPC's
    /// keepalive would close only after 12 s. The connection may merely be busy with large
    /// commands, and so these are not sent again and again.
    private synchronized void reopenForwards(String address) {
        var stream = forwards;
        if (stream != null
                && stream.isTo(address)
                && !stream.isBroken()
                && nextReopening.hasPassed()) {
            nextReopening = Deadline.in(REOPEN_PAUSE);
            stream.close();
        }
    }

    @Override
    public synchronized void setLeader(@Nullable Member leader) {
        if (leader != null) {
            leaseCalls.forEach(leaseCall -> leaseCall.endUnlessTo(leader.id()));
        }
        var stream = forwards;
        if (stream != null && leader != null && !stream.isTo(leader)) {
            stream.close();
            forwards = null;
        }
    }

    public synchronized Map<String, Long> gauges() {
        return Map.of("forwarded_bytes", forwards == null ? 0 : forwards.heldBytes());
    }

    @Override
    public void lease(
            Member leader, long lease, boolean renews, Deadline deadline, Consumer<Answer> done) {
        var request =
                LeaseRequest.newBuilder().setGroup(group).setLease(lease).setRenew(renews).build();
        var leaseCall = new LeaseCall(leader.id(), done);
        leaseCalls.add(leaseCall);
        stub(leader, deadline.remaining()).lease(request, leaseCall);
    }

    /// A lease request. It is cancelled when the leader changes, because the old leader may stay
    /// silent for long.
    private final class LeaseCall implements ClientResponseObserver<LeaseRequest, LeaseResponse> {

        private final MemberId leader;
        private final Consumer<Answer> done;
        private volatile @Nullable ClientCallStreamObserver<LeaseRequest> call;

        LeaseCall(MemberId leader, Consumer<Answer> done) {
            this.leader = leader;
            this.done = done;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<LeaseRequest> started) {
            call = started;
        }

        void endUnlessTo(MemberId leading) {
            var started = call;
            if (started != null && !leader.equals(leading)) {
                started.cancel("another member leads", null);
            }
        }

        @Override
        public void onNext(LeaseResponse response) {
            leaseCalls.remove(this);
            done.accept(answer(response));
        }

        @Override
        public void onError(Throwable t) {
            leaseCalls.remove(this);
            done.accept(new Answer.NoLeader(String.valueOf(t.getMessage())));
        }

        @Override
        public void onCompleted() {
            // The answer came with onNext.
        }
    }

    private static Answer answer(LeaseResponse response) {
        return switch (response.getState()) {
            case ALIVE ->
                    new Answer.Alive(response.getGrantedSeconds(), response.getRemainingSeconds());
            case NOT_FOUND -> new Answer.NotFound();
            case NO_LEADER, UNSPECIFIED, UNRECOGNIZED -> new Answer.NoLeader(response.getReason());
        };
    }

    @Override
    public void transfer(Member leader, @Nullable MemberId target, Duration timeout)
            throws LogOperationException {
        var request =
                PeerTransferRequest.newBuilder()
                        .setGroup(group)
                        .setTarget(target == null ? "" : target.toString())
                        .setTimeoutMillis(timeout.toMillis())
                        .build();
        check(() -> blockingStub(leader, timeout.plusSeconds(2)).transfer(request));
    }

    @Override
    public void change(
            Member leader, @Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException {
        var request =
                PeerChangeRequest.newBuilder()
                        .setGroup(group)
                        .setRemove(remove == null ? "" : remove.toString())
                        .setTimeoutMillis(timeout.toMillis());
        if (add != null) {
            request.setAdd(PeerMessages.member(add));
        }
        var message = request.build();
        check(() -> blockingStub(leader, timeout.plusSeconds(2)).change(message));
    }

    private interface Operation {
        PeerOperationResponse run();
    }

    private static void check(Operation operation) throws LogOperationException {
        try {
            var response = operation.run();
            if (!response.getDone()) {
                throw new LogOperationException(
                        Kind.valueOf(response.getKind()), response.getMessage());
            }
        } catch (StatusRuntimeException e) {
            // The next leader knows whether the operation was done.
            var kind =
                    switch (e.getStatus().getCode()) {
                        case UNAVAILABLE -> Kind.NOT_LEADER;
                        case DEADLINE_EXCEEDED -> Kind.TIMED_OUT;
                        default -> Kind.FAILED;
                    };
            throw new LogOperationException(kind, "the leader did not answer: " + e.getStatus());
        }
    }

    @Override
    public Optional<Report> report(Member member, Duration timeout) {
        try {
            var r =
                    blockingStub(member, timeout)
                            .report(ReportRequest.newBuilder().setGroup(group).build());
            if (r.getFormat() == 0) {
                // A member of a release before 0.5 gets no entries, and so counts as down.
                return Optional.empty();
            }
            return Optional.of(
                    new Report(
                            r.getRole(),
                            r.getTerm(),
                            r.getApplied(),
                            r.getCommitted(),
                            r.getVersion(),
                            r.getDiskFull()));
        } catch (StatusRuntimeException e) {
            return Optional.empty();
        }
    }

    /// Retries failed connections now, so that a restarted member is reached at once. Called often.
    public void reconnect() {
        channels.reconnect();
    }

    public void close() {
        synchronized (this) {
            if (forwards != null) {
                forwards.close();
                forwards = null;
            }
        }
        channels.close();
    }

    /// Receives the response to a unary call, or the reason for its failure.
    private record UnaryObserver<T>(Consumer<T> answer, Consumer<String> failure)
            implements StreamObserver<T> {

        @Override
        public void onNext(T value) {
            answer.accept(value);
        }

        @Override
        public void onError(Throwable t) {
            failure.accept(String.valueOf(t.getMessage()));
        }

        @Override
        public void onCompleted() {
            // The answer came with onNext.
        }
    }
}
