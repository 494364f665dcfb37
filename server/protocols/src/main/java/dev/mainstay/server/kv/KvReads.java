package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;

/// Schedules reads. A local read starts at once, and a strict read after its read index is reached.
/// Short reads run on the event loop, and possibly slow ones on a storage thread.
final class KvReads {

    private final Gateway gateway;
    private final Duration timeout;

    KvReads(Gateway gateway, Duration timeout) {
        this.gateway = gateway;
        this.timeout = timeout;
    }

    /// Builds a call's response from a read view.
    interface Reading<T> {
        T read(ReadView view) throws Rejection;
    }

    /// Runs `reading` on the event loop, at once when `isLocal`.
    void onEventLoop(boolean isLocal, UnaryReply<?> reply, Runnable reading) {
        if (isLocal) {
            reading.run();
            return;
        }
        var limit = CallDeadline.ofCall(timeout);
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

    /// Runs `reading` on a storage thread, on a view that is opened once the read may run. The
    /// response is sent from there too, so that the event loop does not serialize a large one.
    <T> void onView(boolean isLocal, UnaryReply<T> reply, Reading<T> reading) {
        onView(isLocal, reply, EtcdError.TOO_MANY_REQUESTS, reading);
    }

    /// @param busy the error if the storage threads' queue is full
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

    /// Validates a call against a read view.
    interface Check {
        void check(ReadView view) throws Rejection;
    }

    /// Runs `check` against this node's current state on a storage thread, and then `next` unless
    /// the check throws.
    void unlessRejected(UnaryReply<?> reply, Check check, Runnable next) {
        // Keep the call's context, which holds its deadline.
        var checking = Context.current().wrap(() -> check(reply, check, next));
        try {
            gateway.storageThreads().execute(checking);
        } catch (RejectedExecutionException e) {
            reply.fail(EtcdError.TOO_MANY_REQUESTS);
        }
    }

    private void check(UnaryReply<?> reply, Check check, Runnable next) {
        // Any other exception is a disk failure or a bug, and is reported as INTERNAL.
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
            // Any other exception is a disk failure or a bug, and goes to the thread's handler. The
            // client still needs a response.
            if (!isAnswered) {
                reply.fail(EtcdError.INTERNAL);
            }
        }
    }

    Deadline deadline() {
        return CallDeadline.ofCall(timeout).deadline();
    }
}
