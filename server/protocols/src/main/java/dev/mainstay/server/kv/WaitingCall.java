package dev.mainstay.server.kv;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.support.Threads;
import io.grpc.stub.StreamObserver;

/// Runs a blocking unary call on its own virtual thread, which is interrupted if the client
/// cancels.
final class WaitingCall<T> {

    private final Work<T> work;
    private final Thread thread;
    private final UnaryReply<T> reply;

    /// Computes the response, and may block.
    interface Work<T> {
        T run() throws Rejection, LogOperationException, InterruptedException;
    }

    private WaitingCall(StreamObserver<T> observer, Work<T> work) {
        this.work = work;
        this.thread = Threads.virtual("waiting-call").unstarted(this::run);
        this.reply = UnaryReply.to(observer, thread::interrupt);
    }

    /// Must be called before the service's method returns.
    static <T> void start(StreamObserver<T> observer, Work<T> work) {
        new WaitingCall<>(observer, work).thread.start();
    }

    private void run() {
        boolean isAnswered = false;
        try {
            var answer = work.run();
            isAnswered = true;
            reply.send(answer);
        } catch (Rejection e) {
            isAnswered = true;
            reply.fail(e.error());
        } catch (LogOperationException e) {
            isAnswered = true;
            reply.fail(EtcdError.of(e));
        } catch (InterruptedException e) {
            isAnswered = true;
            reply.fail(EtcdError.STOPPED);
        } finally {
            // Any other exception is a bug, and goes to the thread's handler. The client still
            // needs a response.
            if (!isAnswered) {
                reply.fail(EtcdError.INTERNAL);
            }
        }
    }
}
