package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.Context;
import java.util.concurrent.RejectedExecutionException;

/// Where reads run: at once or after the proof that this node has caught up, on the event loop or,
/// when they may take long, on a storage thread.
final class KvReads {

    private final Gateway gateway;
    private final long timeoutNanos;

    KvReads(Gateway gateway, long timeoutNanos) {
        this.gateway = gateway;
        this.timeoutNanos = timeoutNanos;
    }

    /// Reads a fixed state into the answer of a call.
    interface Reading<T> {
        T read(ReadView view) throws Rejection;
    }

    /// Runs `reading` on the event loop, at once when `isLocal`.
    void onEventLoop(boolean isLocal, UnaryReply<?> reply, Runnable reading) {
        if (isLocal) {
            reading.run();
            return;
        }
        var limit = CallDeadline.ofCall(timeoutNanos);
        gateway.whenStrict(
                limit.deadline(),
                readiness -> {
                    if (readiness instanceof Readiness.Ready) {
                        reading.run();
                    } else {
                        reply.fail(limit.error(readiness));
                    }
                });
    }

    /// Runs `reading` on a storage thread over a view that is opened when the read may run. The
    /// answer leaves from there too: turning a long one into bytes is not the event loop's work.
    <T> void onView(boolean isLocal, UnaryReply<T> reply, Reading<T> reading) {
        onView(isLocal, reply, EtcdError.TOO_MANY_REQUESTS, reading);
    }

    /// @param busy the answer when too many wait already
    <T> void onView(boolean isLocal, UnaryReply<T> reply, EtcdError busy, Reading<T> reading) {
        onEventLoop(isLocal, reply, () -> onStorageThread(reply, busy, reading));
    }

    private <T> void onStorageThread(UnaryReply<T> reply, EtcdError busy, Reading<T> reading) {
        try {
            gateway.storageThreads().execute(() -> read(reply, busy, reading));
        } catch (RejectedExecutionException e) {
            reply.fail(busy);
        }
    }

    /// Says what is wrong with a call.
    interface Check {
        void check(ReadView view) throws Rejection;
    }

    /// Runs `next` on a storage thread, unless `check` objects to the state that this node has now.
    void unlessRejected(UnaryReply<?> reply, Check check, Runnable next) {
        // The call's own deadline is known there too.
        var checking = Context.current().wrap(() -> check(reply, check, next));
        try {
            gateway.storageThreads().execute(checking);
        } catch (RejectedExecutionException e) {
            reply.fail(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    private void check(UnaryReply<?> reply, Check check, Runnable next) {
        // What else comes out of here is a failed disk or a bug, as below.
        EtcdError objection = EtcdError.INTERNAL;
        try (var view = gateway.store().openReadView()) {
            check.check(view);
            objection = null;
        } catch (Rejection e) {
            objection = e.error();
        } finally {
            if (objection != null) {
                reply.fail(objection);
            }
        }
        if (objection == null) {
            next.run();
        }
    }

    private <T> void read(UnaryReply<T> reply, EtcdError busy, Reading<T> reading) {
        boolean isAnswered = false;
        try (var view = gateway.store().openReadView()) {
            var answer = reading.read(view);
            isAnswered = true;
            reply.sendInTurn(answer, () -> onStorageThread(reply, busy, reading));
        } catch (Rejection e) {
            isAnswered = true;
            reply.fail(e.error());
        } finally {
            // What comes out of here is a failed disk or a bug, for the thread's own handler; the
            // client must hear of it all the same.
            if (!isAnswered) {
                reply.fail(EtcdError.INTERNAL);
            }
        }
    }

    long deadline() {
        return CallDeadline.ofCall(timeoutNanos).deadline();
    }
}
