package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.RemoteSessionService.Service;
import dev.mainstay.sql.txn.lock.LockBatch;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.function.Consumer;

/// A [LockBatch] of another node that this leader serves, and its wire format.
///
/// The reply names a log index that the leader reads last. So it covers the commits of the locks'
/// earlier holders and, if proven, every commit that was acknowledged before the batch was sent.
record RemoteLockBatch(ProxyLockOwner owner, LockBatch batch, Service service) {

    /// Whether serving the batch may block, and so needs a thread of its own.
    boolean mayBlock() {
        return !batch.draws().isEmpty()
                || batch.skipUntil() > 0
                || batch.requests().stream().anyMatch(LockBatch::isProbe);
    }

    /// Serves the batch, and passes the reply on, now or later and on any thread.
    void serve(Consumer<byte[]> reply) {
        service.commitAwaited().run();
        owner.checkOpen();
        var done = batch.take(service.sequences(), this::tryLock, owner::reduce);
        Consumer<Boolean> finish = isProven -> reply.accept(encode(done, isProven));
        if (batch.proof() == LockBatch.Proof.NONE) {
            finish.accept(false);
        } else {
            service.log().whenProven(batch.proof() == LockBatch.Proof.STRICT, finish);
        }
    }

    /// A statement must not skip a row only because a change of leader holds its request back.
    private boolean tryLock(LockRequest request) {
        return batch.skipUntil() == 0
                ? owner.takeNow(request)
                : owner.request(real -> real.take(request, false, 0));
    }

    private byte[] encode(LockBatch.Reply reply, boolean isProven) {
        var out = new ByteSink(32).int64(service.log().index()).int8(isProven ? 1 : 0);
        out.varint(reply.taken().size());
        reply.taken().forEach(isTaken -> out.int8(isTaken ? 1 : 0));
        reply.drawn().forEach(drawn -> out.raw(drawn.encode()));
        return out.toByteArray();
    }

    /// Reads a reply, after its index.
    static LockBatch.Reply readReply(ByteSource in) {
        boolean isProven = in.flag();
        var taken = new ArrayList<Boolean>();
        for (long left = in.varint(); left > 0; left--) {
            taken.add(in.flag());
        }
        var drawn = new ArrayList<LockBatch.Drawn>(0);
        while (in.remaining() > 0) {
            drawn.add(new LockBatch.Drawn(in.int64(), in.int64()));
        }
        return new LockBatch.Reply(taken, isProven, drawn);
    }

    static void write(LockBatch batch, ByteSink out) {
        out.int8(batch.proof() == LockBatch.Proof.NONE ? 0 : 1)
                .int8(batch.proof() == LockBatch.Proof.STRICT ? 1 : 0);
        out.varint(batch.skipUntil()).varint(batch.requests().size());
        batch.requests().forEach(request -> write(request.key().bytes(), out.int8(request.mode())));
        for (var draw : batch.draws()) {
            write(draw.request(), out.varint(draw.position())).int64(draw.placeholder());
        }
    }

    private static ByteSink write(byte[] bytes, ByteSink out) {
        return out.varint(bytes.length).raw(bytes);
    }

    static LockBatch read(ByteSource in) {
        boolean needsProof = in.flag();
        var proof = in.flag() ? LockBatch.Proof.STRICT : LockBatch.Proof.LEASED;
        int skipUntil = (int) in.varint();
        var requests = new ArrayList<LockRequest>();
        for (long left = in.varint(); left > 0; left--) {
            int mode = in.int8();
            requests.add(new LockRequest(Key.wrap(bytes(in)), mode));
        }
        var draws = new ArrayList<LockBatch.Draw>(0);
        while (in.remaining() > 0) {
            draws.add(new LockBatch.Draw((int) in.varint(), bytes(in), in.int64()));
        }
        return new LockBatch(requests, skipUntil, needsProof ? proof : LockBatch.Proof.NONE, draws);
    }

    private static byte[] bytes(ByteSource in) {
        return in.raw((int) in.varint());
    }
}
