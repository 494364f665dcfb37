package dev.mainstay.server.peer;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReadIndex.Reach;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.CommandFootprints;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.gateway.Leases.Answer;
import dev.mainstay.server.gateway.ReadAhead;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The server side of the gRPC calls between members. Runs on the event loop; blocking work goes to
/// other threads.
public final class PeerService extends PeerGrpc.PeerImplBase {

    /// Large enough for a 2 MB batch of forwarded commands whose last command has the log's maximum
    /// size.
    public static final int MESSAGE_BYTES_MAX = 16 << 20;

    private static final Status FOREIGN =
            Status.FAILED_PRECONDITION.withDescription("this node belongs to another group");

    private final long group;
    private final MemberId self;
    private final ReplicatedLog log;
    private final GroupGateway gateway;
    private final ServedCheckpoints checkpoints;
    private final Executor eventLoop;

    public PeerService(
            long group,
            MemberId self,
            ReplicatedLog log,
            GroupGateway gateway,
            ServedCheckpoints checkpoints,
            Executor eventLoop) {
        this.group = group;
        this.self = self;
        this.log = log;
        this.gateway = gateway;
        this.checkpoints = checkpoints;
        this.eventLoop = eventLoop;
    }

    private boolean isForeign(long asked, StreamObserver<?> answer) {
        if (asked == group) {
            return false;
        }
        answer.onError(FOREIGN.asRuntimeException());
        return true;
    }

    /// Sends a response unless the call was cancelled. Runs on the event loop, like the
    /// cancellation.
    private static <T> void answer(StreamObserver<T> observer, T value) {
        if (isCancelled(observer)) {
            return;
        }
        observer.onNext(value);
        observer.onCompleted();
    }

    private static boolean isCancelled(StreamObserver<?> observer) {
        return observer instanceof ServerCallStreamObserver<?> call && call.isCancelled();
    }

    private TermResponse term(TermRequest request) {
        if (request.getGroup() != group) {
            throw FOREIGN.asRuntimeException();
        }
        if (!request.getMember().isEmpty() && !request.getMember().equals(self.toString())) {
            throw Status.NOT_FOUND.withDescription("this is " + self).asRuntimeException();
        }
        // The term is read after the request has arrived, which makes the response a proof.
        var status = log.status();
        if (status.role() == Role.STOPPED || status.role() == Role.JOINING) {
            throw Status.UNAVAILABLE
                    .withDescription("the group is not running here")
                    .asRuntimeException();
        }
        return TermResponse.newBuilder().setTerm(status.term()).build();
    }

    /// Returns the service for [TermStream], to register beside [#bindService].
    public ServerServiceDefinition termService() {
        return ServerServiceDefinition.builder(TermStream.SERVICE)
                .addMethod(TermStream.ASK, ServerCalls.asyncBidiStreamingCall(this::answerTerms))
                .build();
    }

    /// Returns the service for [ReadAheadRpc], to register beside [#bindService].
    public ServerServiceDefinition readAheadService() {
        return ReadAheadRpc.definition(
                group,
                (command, done) ->
                        ReadAhead.locally(command, gateway, () -> eventLoop.execute(done)));
    }

    private StreamObserver<TermRequest> answerTerms(StreamObserver<TermResponse> answers) {
        // Without a handler a stream that was cancelled would throw at the next answer.
        ((ServerCallStreamObserver<TermResponse>) answers).setOnCancelHandler(() -> {});
        return new StreamObserver<>() {
            private boolean isOver;

            @Override
            public void onNext(TermRequest request) {
                if (isOver || isCancelled(answers)) {
                    return;
                }
                try {
                    answers.onNext(term(request));
                } catch (StatusRuntimeException e) {
                    isOver = true;
                    answers.onError(e);
                }
            }

            @Override
            public void onError(Throwable t) {
                isOver = true;
            }

            @Override
            public void onCompleted() {
                if (!isOver) {
                    isOver = true;
                    answers.onCompleted();
                }
            }
        };
    }

    @Override
    public void readIndex(ReadIndexRequest request, StreamObserver<ReadIndexResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        // Never forwarded: two members that take each other for the leader would loop forever.
        log.commitAwaited();
        long leased =
                request.getLeased() && log.leadingTerm() != 0 ? log.leasedIndex().value() : -1;
        if (leased >= 0) {
            answer(answer, ReadIndexResponse.newBuilder().setIndex(leased).build());
            return;
        }
        log.readIndexHere(result -> {
            var response = ReadIndexResponse.newBuilder();
            switch (result) {
                case ReadIndex.Reach(var index) -> response.setIndex(index.value());
                case ReadIndex.NoLeader(var reason) -> response.setIndex(-1).setReason(reason);
            }
            eventLoop.execute(() -> answer(answer, response.build()));
        });
    }

    /// Tells a member whether it is still in the group. Only a leader that has proved its
    /// leadership gives a definite answer. A member that a pending change would remove still
    /// counts, because the change may fail.
    @Override
    public void takesPart(TakesPartRequest request, StreamObserver<TakesPartResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        log.readIndexHere(result ->
                eventLoop.execute(() ->
                        answer(
                                answer,
                                TakesPartResponse.newBuilder()
                                        .setKnown(result instanceof Reach)
                                        .setTakesPart(isVoter(request.getMember()))
                                        .build())));
    }

    private boolean isVoter(String id) {
        return log.membership().find(MemberId.parse(id)).isPresent();
    }

    @Override
    public StreamObserver<ForwardRequest> forward(StreamObserver<ForwardResponse> answer) {
        var back =
                new FailureReports((ServerCallStreamObserver<ForwardResponse>) answer, eventLoop);
        return new StreamObserver<>() {
            @Override
            public void onNext(ForwardRequest request) {
                if (request.getGroup() != group) {
                    back.end(FOREIGN);
                }
                log.commitAwaited();
                for (var command : request.getCommandsList()) {
                    propose(command, back);
                }
            }

            @Override
            public void onError(Throwable t) {
                // The sender is gone; commands already in the log are applied anyway.
            }

            @Override
            public void onCompleted() {
                back.end(Status.OK);
            }
        };
    }

    /// Proposes a forwarded command. It is decoded first, because every member must be able to read
    /// what is in the log.
    private void propose(ForwardedCommand forwarded, FailureReports back) {
        if (back.isOver) {
            return;
        }
        var bytes = forwarded.getCommand().toByteArray();
        Consumer<ProposalFailure> lost = how -> back.add(lostCommand(forwarded, how));
        try {
            var command = CommandCodec.decode(ByteBuffer.wrap(bytes));
            ReadAhead.thenPropose(
                    command,
                    gateway,
                    () -> log.propose(bytes, CommandFootprints.of(command), lost));
        } catch (MalformedBytesException e) {
            back.end(Status.INVALID_ARGUMENT.withDescription("not a command: " + e.getMessage()));
        }
    }

    private static LostCommand lostCommand(ForwardedCommand command, ProposalFailure lost) {
        var message =
                LostCommand.newBuilder()
                        .setIdHigh(command.getIdHigh())
                        .setIdLow(command.getIdLow());
        return switch (lost) {
            case Refused(var reason, _) -> message.setReason(reason.name()).build();
            case Unknown(var reason) -> message.setUnknown(true).setReason(reason.name()).build();
        };
    }

    /// Reports failed commands to their sender: any thread adds, the event loop sends and closes.
    private static final class FailureReports {
        private final ConcurrentLinkedQueue<LostCommand> waiting = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean isScheduled = new AtomicBoolean();
        private final ServerCallStreamObserver<ForwardResponse> answer;
        private final Executor eventLoop;
        private boolean isOver;

        FailureReports(ServerCallStreamObserver<ForwardResponse> answer, Executor eventLoop) {
            this.answer = answer;
            this.eventLoop = eventLoop;
            // Without a handler a stream that was cancelled would throw at the next answer.
            answer.setOnCancelHandler(() -> {});
        }

        void add(LostCommand lost) {
            waiting.add(lost);
            if (isScheduled.compareAndSet(false, true)) {
                eventLoop.execute(this::send);
            }
        }

        private void send() {
            isScheduled.set(false);
            var message = ForwardResponse.newBuilder();
            for (var lost = waiting.poll(); lost != null; lost = waiting.poll()) {
                message.addLost(lost);
            }
            if (!isOver && !answer.isCancelled() && message.getLostCount() > 0) {
                answer.onNext(message.build());
            }
        }

        void end(Status how) {
            if (isOver || answer.isCancelled()) {
                return;
            }
            isOver = true;
            if (how.isOk()) {
                answer.onCompleted();
            } else {
                answer.onError(how.asRuntimeException());
            }
        }
    }

    @Override
    public void lease(LeaseRequest request, StreamObserver<LeaseResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        var deadline = Deadline.in(Duration.ofSeconds(5));
        gateway.leases()
                .askHere(
                        request.getLease(),
                        request.getRenew(),
                        deadline,
                        found -> eventLoop.execute(() -> answer(answer, response(found))));
    }

    private static LeaseResponse response(Answer found) {
        return switch (found) {
            case Answer.Alive(var granted, var remaining) ->
                    LeaseResponse.newBuilder()
                            .setState(LeaseResponse.State.ALIVE)
                            .setGrantedSeconds(granted)
                            .setRemainingSeconds(remaining)
                            .build();
            case Answer.NotFound() ->
                    LeaseResponse.newBuilder().setState(LeaseResponse.State.NOT_FOUND).build();
            case Answer.NoLeader(var reason) ->
                    LeaseResponse.newBuilder()
                            .setState(LeaseResponse.State.NO_LEADER)
                            .setReason(reason)
                            .build();
        };
    }

    @Override
    public void report(ReportRequest request, StreamObserver<ReportResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        var own = gateway.members().ownReport();
        answer(
                answer,
                ReportResponse.newBuilder()
                        .setRole(own.role())
                        .setTerm(own.term())
                        .setApplied(own.applied())
                        .setCommitted(own.committed())
                        .setVersion(own.version())
                        .setDiskFull(own.isDiskFull())
                        .setFormat(FormatGate.inUse(gateway.store()))
                        .build());
    }

    private interface Operation {
        void run() throws LogOperationException, InterruptedException;
    }

    @Override
    public void transfer(
            PeerTransferRequest request, StreamObserver<PeerOperationResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        var target = request.getTarget();
        var timeout = Duration.ofMillis(request.getTimeoutMillis());
        operate(
                () ->
                        log.transferLeadership(
                                target.isEmpty() ? null : MemberId.parse(target), timeout),
                answer);
    }

    @Override
    public void change(PeerChangeRequest request, StreamObserver<PeerOperationResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        var timeout = Duration.ofMillis(request.getTimeoutMillis());
        operate(
                () ->
                        gateway.members()
                                .changeHere(
                                        request.hasAdd()
                                                ? PeerMessages.member(request.getAdd())
                                                : null,
                                        request.getRemove().isEmpty()
                                                ? null
                                                : MemberId.parse(request.getRemove()),
                                        timeout),
                answer);
    }

    private void operate(Operation operation, StreamObserver<PeerOperationResponse> answer) {
        // A thread of its own, because this can take minutes.
        Threads.virtual("membership")
                .start(() -> {
                    var response = PeerOperationResponse.newBuilder();
                    try {
                        operation.run();
                        response.setDone(true);
                    } catch (LogOperationException e) {
                        response.setKind(e.kind().name())
                                .setMessage(String.valueOf(e.getMessage()));
                    } catch (IllegalArgumentException e) {
                        // A malformed id or address.
                        response.setKind(Kind.FAILED.name())
                                .setMessage(String.valueOf(e.getMessage()));
                    }
                    eventLoop.execute(() -> answer(answer, response.build()));
                });
    }

    @Override
    public void openCheckpoint(
            OpenCheckpointRequest request, StreamObserver<OpenCheckpointResponse> answer) {
        if (isForeign(request.getGroup(), answer)) {
            return;
        }
        // A thread of its own: it reads all of the state, and clients' reads must not wait for
        // that.
        Threads.platform("checkpoint")
                .start(() -> {
                    try {
                        var opened = checkpoints.open(request.getCheckpoint());
                        eventLoop.execute(() -> answer(answer, opened));
                    } catch (IOException e) {
                        fail(answer, e);
                    }
                });
    }

    @Override
    public void readCheckpoint(
            ReadCheckpointRequest request, StreamObserver<CheckpointChunk> answer) {
        checkpoints.read(request, (ServerCallStreamObserver<CheckpointChunk>) answer);
    }

    @Override
    public void closeCheckpoint(
            CloseCheckpointRequest request, StreamObserver<CloseCheckpointResponse> answer) {
        gateway.storageThreads()
                .execute(() -> {
                    try {
                        checkpoints.close(request.getCheckpoint());
                        eventLoop.execute(
                                () -> answer(answer, CloseCheckpointResponse.getDefaultInstance()));
                    } catch (IOException e) {
                        fail(answer, e);
                    }
                });
    }

    private void fail(StreamObserver<?> answer, IOException e) {
        var status = Status.INTERNAL.withDescription(String.valueOf(e.getMessage()));
        eventLoop.execute(() -> {
            if (!isCancelled(answer)) {
                answer.onError(status.asRuntimeException());
            }
        });
    }
}
