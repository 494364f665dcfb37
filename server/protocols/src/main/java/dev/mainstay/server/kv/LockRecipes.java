package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.ThreadOwner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The shared logic of locks and elections, as in etcd's `concurrency` package. Each contender puts
/// a key `name/<lease in hex>` under its lease, and the oldest key wins. When a lease ends, its
/// contender leaves the queue.
///
/// The instance methods block, and belong on virtual threads.
final class LockRecipes {

    /// The TTL of the lease created for a contender that has none: etcd's default.
    private static final long LEASE_SECONDS = 60;

    private static final byte[] NOTHING = {};

    private final Gateway gateway;
    private final KvWrites writes;
    private final KvReads reads;
    private final KeyChanges changes;

    LockRecipes(Gateway gateway, KvWrites writes, KvReads reads) {
        this.gateway = gateway;
        this.writes = writes;
        this.reads = reads;
        this.changes = new KeyChanges(gateway);
    }

    KeyChanges changes() {
        return changes;
    }

    /// All keys of contenders for `name`.
    static KeyRange contenders(ByteString name) {
        var prefix = name.concat(ByteString.copyFromUtf8("/"));
        var end = name.concat(ByteString.copyFromUtf8("0"));
        return new KeyRange(KvRequests.key(prefix), KvRequests.key(end));
    }

    /// Returns the etcd key of the contender with `lease`. A negative id gets a sign, as in Go.
    static ByteString contender(ByteString name, long lease) {
        var hex = (lease < 0 ? "-" : "") + Long.toHexString(Math.abs(lease));
        return name.concat(ByteString.copyFrom("/" + hex, StandardCharsets.US_ASCII));
    }

    /// Returns `given`, or grants a new lease if it is 0.
    long lease(long given) throws Rejection {
        if (given != 0) {
            return given;
        }
        long lease = LeaseService.newNumber();
        write((id, since) -> new Command.GrantLease(id, since, lease, LEASE_SECONDS));
        return lease;
    }

    /// Creates `key` unless it exists. The result's `branch` is true if the key was created.
    KvWrites.Written join(Key key, byte[] value, long lease) throws Rejection {
        return writeIfCreatedAt(key, 0, put(key, value, lease));
    }

    static KvOp put(Key key, byte[] value, long lease) {
        return new KvOp.Put(key, value, lease, false, false, lease == 0);
    }

    static KvOp delete(Key key) {
        return new KvOp.Delete(KeyRange.only(key), false);
    }

    /// Executes `step` if `key` has the create revision `revision`, where 0 means absent.
    KvWrites.Written writeIfCreatedAt(Key key, long revision, KvOp step) throws Rejection {
        return write(ifCreatedAt(key, revision, step));
    }

    static KvWrites.CommandFactory ifCreatedAt(Key key, long revision, KvOp step) {
        var compare =
                new KvCompare(
                        KeyRange.only(key),
                        KvCompare.Target.CREATE,
                        KvCompare.Result.EQUAL,
                        revision,
                        NOTHING);
        return (id, since) ->
                new Command.KvTxn(id, since, List.of(compare), List.of(step), List.of());
    }

    /// Deletes `key`, and waits for the write even if the thread is interrupted.
    KvWrites.Written leave(Key key) throws Rejection {
        return write((id, since) ->
                new Command.KvTxn(id, since, List.of(), List.of(delete(key)), List.of()));
    }

    /// Waits until `own` is the oldest key in `queue`, and returns its current version. Returns
    /// null if `own` was deleted meanwhile, as when its lease ends.
    KvAnswer.@Nullable Found awaitTurn(KeyRange queue, Key own)
            throws Rejection, InterruptedException {
        while (true) {
            var mine = find(own);
            if (mine == null) {
                return null;
            }
            var before = newestBefore(queue, mine);
            if (before == null) {
                return mine;
            }
            changes.awaitDeletion(List.of(before.key(), own), () -> isGone(before) || isGone(mine));
            awaitStrict();
        }
    }

    /// Reads a key from this node's state.
    KvAnswer.@Nullable Found find(Key key) {
        var version = gateway.store().get(key).version();
        return version == null ? null : new KvAnswer.Found(key, version);
    }

    private boolean isGone(KvAnswer.Found found) {
        var now = find(found.key());
        return now == null || now.version().createRevision() != found.version().createRevision();
    }

    private KvAnswer.@Nullable Found newestBefore(KeyRange queue, KvAnswer.Found mine) {
        try (var view = gateway.store().openReadView()) {
            return last(view, queue, mine.version().createRevision());
        }
    }

    private static KvAnswer.@Nullable Found last(ReadView view, KeyRange queue, long below) {
        var best = new KvAnswer.Found[1];
        view.scan(
                queue,
                view.position().revision(),
                false,
                (key, version) -> {
                    long created = version.createRevision();
                    if (created < below
                            && (best[0] == null || created > best[0].version().createRevision())) {
                        best[0] = new KvAnswer.Found(key, version);
                    }
                    return true;
                });
        return best[0];
    }

    /// Returns the winner, which is the oldest key in `queue`, or null.
    static KvAnswer.@Nullable Found first(ReadView view, KeyRange queue) {
        var best = new KvAnswer.Found[1];
        view.scan(
                queue,
                view.position().revision(),
                false,
                (key, version) -> {
                    if (best[0] == null
                            || version.createRevision() < best[0].version().createRevision()) {
                        best[0] = new KvAnswer.Found(key, version);
                    }
                    return true;
                });
        return best[0];
    }

    /// Waits until this node contains everything that was acknowledged before the call.
    void awaitStrict() throws Rejection, InterruptedException {
        var answer = new ArrayBlockingQueue<Readiness>(1);
        gateway.whenStrict(reads.deadline(), answer::add);
        var readiness = answer.take();
        if (!(readiness instanceof Readiness.Ready)) {
            throw new Rejection(EtcdError.of(readiness));
        }
    }

    private sealed interface Answer {

        record Done(KvWrites.Written written) implements Answer {}

        record Refused(EtcdError error) implements Answer {}
    }

    /// Writes and waits for the result even if interrupted, keeping the interrupt for the next
    /// wait. A caller that has put a key must know it, in order to delete the key again.
    private KvWrites.Written write(KvWrites.CommandFactory factory) throws Rejection {
        var answer = new CompletableFuture<Answer>();
        writes.write(
                factory,
                written -> answer.complete(new Answer.Done(written)),
                error -> answer.complete(new Answer.Refused(error)));
        return switch (ThreadOwner.await(answer)) {
            case Answer.Done(var written) -> written;
            case Answer.Refused(var error) -> throw new Rejection(error);
        };
    }
}
