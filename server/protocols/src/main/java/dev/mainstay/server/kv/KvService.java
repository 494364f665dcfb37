package dev.mainstay.server.kv;

import dev.mainstay.client.proto.CompactionRequest;
import dev.mainstay.client.proto.CompactionResponse;
import dev.mainstay.client.proto.DeleteRangeRequest;
import dev.mainstay.client.proto.DeleteRangeResponse;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.PutResponse;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.TxnResponse;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.watch.WatchEvent;
import dev.mainstay.statemachine.Store.PointRead;
import dev.mainstay.statemachine.apply.AnswerBudget;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.stub.StreamObserver;
import java.util.List;

/// etcd's KV service: Range, Put, DeleteRange, Txn, Compact.
///
/// Runs on the event loop. Writes are proposed and answered when this node has applied them; a
/// strict read of one key is answered when its read index is reached; other ranges are read on
/// storage threads.
final class KvService extends KVGrpc.KVImplBase {

    private final Gateway gateway;
    private final NodeConfig.Limits limits;
    private final ResponseHeaders headers;
    private final KvWrites writes;
    private final KvReads reads;
    private final RetriedTxnResults repetitions;
    private final KeyCounts counts = new KeyCounts();

    KvService(
            Gateway gateway,
            NodeConfig.Limits limits,
            ResponseHeaders headers,
            KvWrites writes,
            KvReads reads) {
        this.gateway = gateway;
        this.limits = limits;
        this.headers = headers;
        this.writes = writes;
        this.reads = reads;
        this.repetitions = new RetriedTxnResults(reads);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var step = KvRequests.range(request);
            if (isPointRead(request)) {
                reads.onEventLoop(
                        request.getSerializable(), reply, () -> readPoint(request, step, reply));
            } else {
                reads.onView(request.getSerializable(), reply, view -> readRange(view, step));
            }
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private RangeResponse readRange(ReadView view, KvOp.Range step) throws Rejection {
        var answer = RangeReader.read(view, step, AnswerBudget.ofCall(), counts);
        return KvResponses.range(headers.at(view.position().revision()), step, answer);
    }

    /// Returns whether the request reads one key at the newest revision, which needs no view.
    private static boolean isPointRead(RangeRequest request) {
        return request.getRangeEnd().isEmpty()
                && request.getRevision() <= 0
                && request.getMinModRevision() == 0
                && request.getMaxModRevision() == 0
                && request.getMinCreateRevision() == 0
                && request.getMaxCreateRevision() == 0;
    }

    private void readPoint(RangeRequest request, KvOp.Range step, UnaryReply<RangeResponse> reply) {
        PointRead read;
        try {
            read = gateway.store().getFromMemory(step.range().from());
        } catch (RuntimeException e) {
            reply.fail(EtcdError.INTERNAL);
            throw e;
        }
        if (read == null) {
            // The key is not cached, and the event loop must not wait for the disk. The read index
            // has already been reached.
            reads.onView(true, reply, view -> readRange(view, step));
            return;
        }
        var response = RangeResponse.newBuilder().setHeader(headers.at(read.revision()));
        var version = read.version();
        if (version != null) {
            response.setCount(1);
            if (!step.countOnly()) {
                response.addKvs(WatchEvent.keyValue(request.getKey(), version, step.keysOnly()));
            }
        }
        reply.sendInTurn(
                response.build(),
                () -> gateway.eventLoop().execute(() -> readPoint(request, step, reply)));
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var step = KvRequests.put(request);
            requireSize(request.getSerializedSize());
            writes.write(
                    command(step),
                    written -> {
                        if (step.wantsPrevious()) {
                            repetitions.answer(
                                    written,
                                    reply,
                                    answers ->
                                            KvResponses.put(
                                                    headers.at(written.revision()),
                                                    (KvAnswer.Put) answers.getFirst()));
                        } else {
                            reply.send(
                                    PutResponse.newBuilder()
                                            .setHeader(headers.at(written.revision()))
                                            .build());
                        }
                    },
                    reply::fail);
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    @Override
    public void deleteRange(
            DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var step = KvRequests.delete(request);
            requireSize(request.getSerializedSize());
            if (request.getPrevKv() && !request.getRangeEnd().isEmpty()) {
                // Check the size first: after the delete, the client could not read the values in
                // pages.
                reads.unlessRejected(
                        reply,
                        view -> RangeReader.requireRoomForAll(view, step.range()),
                        () -> delete(step, reply));
            } else {
                delete(step, reply);
            }
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private void delete(KvOp.Delete step, UnaryReply<DeleteRangeResponse> reply) {
        writes.write(
                command(step),
                written ->
                        repetitions.answer(
                                written,
                                reply,
                                answers ->
                                        KvResponses.delete(
                                                headers.at(written.revision()),
                                                (KvAnswer.Delete) answers.getFirst())),
                reply::fail);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var txn = KvRequests.txn(request, limits.txnOpsMax());
            if (KvRequests.onlyReads(txn)) {
                readTxn(isLocal(request), txn, reply);
            } else {
                requireSize(request.getSerializedSize());
                writeTxn(txn, reply);
            }
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private void readTxn(boolean isLocal, KvOp.Txn txn, UnaryReply<TxnResponse> reply) {
        reads.onView(
                isLocal,
                reply,
                view -> {
                    var answer = ReadOnlyTxn.read(view, txn);
                    long revision = view.position().revision();
                    return KvResponses.txn(headers.at(revision), txn, answer, revision, revision);
                });
    }

    private void writeTxn(KvOp.Txn txn, UnaryReply<TxnResponse> reply) {
        writes.write(
                (id, since) ->
                        new Command.KvTxn(id, since, txn.compares(), txn.success(), txn.failure()),
                written ->
                        repetitions.answer(
                                written,
                                reply,
                                answers ->
                                        KvResponses.txn(
                                                headers.at(written.revision()),
                                                txn,
                                                new KvAnswer.Txn(written.branch(), answers),
                                                written.revision() - (written.isChange() ? 1 : 0),
                                                written.revision())),
                reply::fail);
    }

    /// Returns whether the transaction has operations and all of them are serializable ranges.
    private static boolean isLocal(TxnRequest request) {
        return request.getSuccessCount() + request.getFailureCount() > 0
                && areLocal(request.getSuccessList())
                && areLocal(request.getFailureList());
    }

    private static boolean areLocal(List<RequestOp> steps) {
        for (var step : steps) {
            boolean isLocal =
                    step.hasRequestRange()
                            ? step.getRequestRange().getSerializable()
                            : step.hasRequestTxn() && isLocal(step.getRequestTxn());
            if (!isLocal) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
        var reply = UnaryReply.to(observer);
        writes.write(
                (id, since) -> new Command.Compact(id, since, request.getRevision()),
                written ->
                        reply.send(
                                CompactionResponse.newBuilder()
                                        .setHeader(headers.at(written.revision()))
                                        .build()),
                reply::fail);
    }

    private static KvWrites.CommandFactory command(KvOp step) {
        var steps = List.of(step);
        return (id, since) -> new Command.KvTxn(id, since, List.of(), steps, List.of());
    }

    private void requireSize(int bytes) throws Rejection {
        if (bytes > limits.requestBytesMax()) {
            throw new Rejection(EtcdError.REQUEST_TOO_LARGE);
        }
    }
}
