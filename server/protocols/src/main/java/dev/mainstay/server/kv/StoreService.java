package dev.mainstay.server.kv;

import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.OutcomeRequest;
import dev.mainstay.client.proto.OutcomeResponse;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.ReadResponse;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransactionId;
import dev.mainstay.client.proto.TxnResponse;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.ReadAhead;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.apply.AnswerBudget;
import dev.mainstay.statemachine.apply.AnswerTooLargeException;
import dev.mainstay.statemachine.apply.KvReplay;
import dev.mainstay.statemachine.apply.OtherTransactionException;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.CompactedException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Our own service `mainstay.v1.Store`: reads in several consistency modes, and transactions under
/// an id that the client chooses.
///
/// It runs on the event loop. Ranges and replayed answers are read on storage threads.
final class StoreService extends StoreGrpc.StoreImplBase {

    private final Gateway gateway;
    private final NodeConfig.Limits limits;
    private final ResponseHeaders headers;
    private final KeyCounts counts = new KeyCounts();

    StoreService(Gateway gateway, NodeConfig.Limits limits, ResponseHeaders headers) {
        this.gateway = gateway;
        this.limits = limits;
        this.headers = headers;
    }

    private CallDeadline limit() {
        return CallDeadline.ofCall(limits.requestTimeout());
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            read(request, KvRequests.range(request.getRange()), System.nanoTime(), reply);
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private void read(
            ReadRequest request, KvOp.Range step, long asked, UnaryReply<ReadResponse> reply) {
        whenReady(
                request,
                reply,
                () -> {
                    try {
                        gateway.storageThreads()
                                .execute(() -> readNow(request, step, asked, reply));
                    } catch (RejectedExecutionException e) {
                        reply.fail(EtcdError.TOO_MANY_REQUESTS);
                    }
                });
    }

    private void whenReady(ReadRequest request, UnaryReply<ReadResponse> reply, Runnable reading) {
        var limit = limit();
        Consumer<Readiness> ready =
                readiness -> {
                    if (!(readiness instanceof Readiness.Ready)) {
                        reply.fail(limit.error(readiness));
                    } else if (isLost(request.getToken())) {
                        reply.fail(StoreError.LOST_TOKEN.asRuntimeException());
                    } else {
                        reading.run();
                    }
                };
        switch (request.getMode()) {
            case STRICT -> gateway.whenStrict(limit.deadline(), ready);
            case SESSION -> gateway.whenAtRevision(request.getToken(), limit.deadline(), ready);
            case BOUNDED -> {
                if (request.getMaxStalenessMillis() > 0) {
                    gateway.whenFresh(request.getMaxStalenessMillis(), limit.deadline(), ready);
                } else {
                    reply.fail(StoreError.BAD_STALENESS.asRuntimeException());
                }
            }
            case LOCAL -> reading.run();
            case UNRECOGNIZED -> reply.fail(StoreError.BAD_READ_MODE.asRuntimeException());
        }
    }

    private boolean isLost(long token) {
        return token != 0 && gateway.forks().atRevision(token) != null;
    }

    private void readNow(
            ReadRequest request, KvOp.Range step, long asked, UnaryReply<ReadResponse> reply) {
        // Measure before opening the view, which can then only be fresher.
        long staleness = staleness(request, asked);
        try (var view = gateway.store().openReadView()) {
            var answer = RangeReader.read(view, step, AnswerBudget.ofCall(), counts);
            var range = KvResponses.range(headers.at(view.position().revision()), step, answer);
            var response = ReadResponse.newBuilder().setRange(range).setStalenessMillis(staleness);
            // A retry repeats the freshness check too, since much time may have passed.
            reply.sendInTurn(
                    response.build(),
                    () -> gateway.eventLoop().execute(() -> read(request, step, asked, reply)));
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private long staleness(ReadRequest request, long asked) {
        long sinceAsked = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - asked) + 1;
        return switch (request.getMode()) {
            case STRICT -> sinceAsked;
            case SESSION, BOUNDED, LOCAL, UNRECOGNIZED -> gateway.stalenessMillis();
        };
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var id = id(request.getId());
            if (id.isNodeGenerated()) {
                reply.fail(StoreError.BAD_TRANSACTION_ID.asRuntimeException());
                return;
            }
            int bytes = request.getTxn().getSerializedSize();
            if (bytes > limits.requestBytesMax()) {
                reply.fail(StoreError.tooLarge(bytes, limits.requestBytesMax()));
                return;
            }
            var txn = KvRequests.txn(request.getTxn(), limits.txnOpsMax());
            var command =
                    new Command.KvTxn(
                            id, request.getSince(), txn.compares(), txn.success(), txn.failure());
            var deadline = limit().deadline();
            ReadAhead.thenPropose(
                    command,
                    gateway,
                    () ->
                            gateway.write(
                                    command, deadline, outcome -> answer(command, outcome, reply)));
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    /// Ids with an upper half of 0 are made by nodes; a client that used one could collide with it.
    private static TxnId id(TransactionId id) {
        return new TxnId(id.getHigh(), id.getLow());
    }

    private void answer(Command.KvTxn command, Outcome outcome, UnaryReply<CommitResponse> reply) {
        switch (outcome) {
            case Outcome.NotApplied(var lost) -> reply.fail(EtcdError.of(lost));
            case Outcome.Applied(_, _, var result) -> {
                switch (result.verdict()) {
                    case Verdict.Committed(var revision, var branch) ->
                            answer(
                                    new KvWrites.Written(revision, true, branch, command, result),
                                    reply);
                    case Verdict.Done(var revision, var branch) ->
                            answer(
                                    new KvWrites.Written(revision, false, branch, command, result),
                                    reply);
                    case Verdict.Failed(var failure, _) -> reply.fail(EtcdError.of(failure));
                    case Verdict.Expired _ -> reply.fail(StoreError.EXPIRED.asRuntimeException());
                    case Verdict.Voided _ -> reply.fail(StoreError.VOID.asRuntimeException());
                    case Verdict.Postponed _ -> throw postponed();
                    case Verdict.Conflict _, Verdict.Started _ ->
                            reply.fail(StoreError.ID_OF_ANOTHER.asRuntimeException());
                }
            }
        }
    }

    private static AssertionError postponed() {
        return new AssertionError("the gateway proposes again what was postponed");
    }

    private void answer(KvWrites.Written written, UnaryReply<CommitResponse> reply) {
        CommandResult result = written.result();
        if (!result.isRepeated() && written.hasAnswers()) {
            reply.send(response(written, result.answers()).build());
            return;
        }
        try {
            gateway.storageThreads().execute(() -> recall(written, reply));
        } catch (RejectedExecutionException e) {
            send(withoutSteps(written), written, reply);
        }
    }

    /// Recomputes the answers from history, because an earlier attempt was applied or the answers
    /// were too large to keep.
    private void recall(KvWrites.Written written, UnaryReply<CommitResponse> reply) {
        CommitResponse.Builder response;
        try (var view = gateway.store().openReadView()) {
            var txn = (Command.KvTxn) written.command();
            response = response(written, KvReplay.answers(view, txn, written.result().verdict()));
        } catch (OtherTransactionException e) {
            reply.fail(StoreError.ID_OF_ANOTHER.asRuntimeException());
            return;
        } catch (CompactedException | AnswerTooLargeException e) {
            response = withoutSteps(written);
        }
        send(response, written, reply);
    }

    /// Sends the response, without the answers if they are too large. The client must learn that
    /// the transaction was applied.
    private void send(
            CommitResponse.Builder response,
            KvWrites.Written written,
            UnaryReply<CommitResponse> reply) {
        boolean isRepeated = written.result().isRepeated();
        var answer = response.setRepeatedAnswer(isRepeated).build();
        reply.send(
                answer.getSerializedSize() <= ResponseBudget.ANSWER_BYTES_MAX
                        ? answer
                        : withoutSteps(answer));
    }

    private CommitResponse.Builder response(KvWrites.Written written, List<KvAnswer> answers) {
        var command = (Command.KvTxn) written.command();
        var txn = new KvOp.Txn(command.compares(), command.success(), command.failure());
        return CommitResponse.newBuilder()
                .setTxn(
                        KvResponses.txn(
                                headers.at(written.revision()),
                                txn,
                                new KvAnswer.Txn(written.branch(), answers),
                                written.revision() - (written.isChange() ? 1 : 0),
                                written.revision()));
    }

    /// Returns the response without the answers of the operations.
    static CommitResponse withoutSteps(CommitResponse answer) {
        return answer.toBuilder()
                .setTxn(answer.getTxn().toBuilder().clearResponses())
                .setResponsesLost(true)
                .build();
    }

    private CommitResponse.Builder withoutSteps(KvWrites.Written written) {
        return CommitResponse.newBuilder()
                .setTxn(
                        TxnResponse.newBuilder()
                                .setHeader(headers.at(written.revision()))
                                .setSucceeded(written.branch()))
                .setResponsesLost(true);
    }

    @Override
    public void outcome(OutcomeRequest request, StreamObserver<OutcomeResponse> observer) {
        var reply = UnaryReply.to(observer);
        if (id(request.getId()).isNodeGenerated()) {
            reply.fail(StoreError.BAD_TRANSACTION_ID.asRuntimeException());
            return;
        }
        gateway.write(
                new Command.VoidTxn(id(request.getId()), request.getSince()),
                limit().deadline(),
                outcome -> {
                    switch (outcome) {
                        case Outcome.NotApplied(var lost) -> reply.fail(EtcdError.of(lost));
                        case Outcome.Applied(_, _, var result) ->
                                reply.send(state(proven(result.verdict(), request.getSince())));
                    }
                });
    }

    /// Withdraws the verdict that a transaction never came, if a lost history may have had it.
    private Verdict proven(Verdict verdict, long since) {
        var gaps = gateway.forks().gaps();
        long resumed = gaps.isEmpty() ? 0 : gaps.getLast().endRevision();
        return verdict instanceof Verdict.Voided && since < resumed
                ? new Verdict.Expired(resumed)
                : verdict;
    }

    private static OutcomeResponse state(Verdict verdict) {
        var response = OutcomeResponse.newBuilder();
        return switch (verdict) {
            case Verdict.Committed(var revision, _) ->
                    response.setState(OutcomeResponse.State.COMMITTED)
                            .setRevision(revision)
                            .build();
            case Verdict.Done(var revision, _) ->
                    response.setState(OutcomeResponse.State.COMMITTED)
                            .setRevision(revision)
                            .build();
            case Verdict.Started(_, var revision) ->
                    response.setState(OutcomeResponse.State.COMMITTED)
                            .setRevision(revision)
                            .build();
            case Verdict.Postponed _ -> throw postponed();
            case Verdict.Conflict _ -> response.setState(OutcomeResponse.State.ABORTED).build();
            case Verdict.Failed(_, var revision) ->
                    response.setState(OutcomeResponse.State.ABORTED).setRevision(revision).build();
            case Verdict.Voided(var revision) ->
                    response.setState(OutcomeResponse.State.ABORTED).setRevision(revision).build();
            case Verdict.Expired _ -> response.setState(OutcomeResponse.State.EXPIRED).build();
        };
    }
}
