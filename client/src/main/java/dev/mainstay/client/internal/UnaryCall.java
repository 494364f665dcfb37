package dev.mainstay.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Sends one request and retries it until it succeeds, fails for good, or reaches its deadline.
///
/// Only one attempt runs at a time, with this object as its listener, and the next starts after the
/// previous one has closed. The fields therefore need no lock. Only [#cancel] is called from other
/// threads.
public final class UnaryCall<Q, A> extends ClientCall.Listener<A> {

    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /// No retry starts with less time left than this, because an attempt that the deadline cuts off
    /// leaves a write with an unknown outcome.
    private static final long REPETITION_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int DOUBLINGS_MAX = 10;

    private final ClusterConnection cluster;
    private final RpcMethod<Q, A> method;
    private final long deadline;
    private final @Nullable NodeConnection pin;
    private final Receiver<? super A> receiver;

    private Q message;
    private int attempts;

    /// The number of attempts that timed out.
    private int slowAttempts;

    private @Nullable NodeConnection node;
    private @Nullable A answer;
    private boolean maybeExecuted;
    private boolean leaderMissing;
    private boolean isAnswered;
    private Status lastStatus = Status.DEADLINE_EXCEEDED;

    private @Nullable ClientCall<Q, A> attempt;
    private Runnable stopProbing = () -> {};

    // Written by the sending thread and read by [#cancel]. An attempt can be cancelled only after
    // it was sent.
    private volatile @Nullable ClientCall<Q, A> cancellable;
    private volatile boolean isCancelled;

    /// @param deadline a value of [System#nanoTime]
    /// @param pin the only node to ask, or null to let the router choose
    UnaryCall(
            ClusterConnection cluster,
            RpcMethod<Q, A> method,
            Q message,
            long deadline,
            @Nullable NodeConnection pin,
            Receiver<? super A> receiver) {
        this.cluster = cluster;
        this.method = method;
        this.message = message;
        this.deadline = deadline;
        this.pin = pin;
        this.receiver = receiver;
    }

    void attempt() {
        try {
            send();
        } catch (RuntimeException e) {
            stopProbing.run();
            // For example an invalid address. Another node may have a valid one.
            var status = Status.UNAVAILABLE.withDescription("cannot be sent: " + e).withCause(e);
            handleFailure(status, false, begun(node));
        }
    }

    private void send() {
        long remaining = deadline - System.nanoTime();
        if (isCancelled
                || cluster.isClosed()
                || remaining <= (attempts == 0 ? 0 : REPETITION_MIN_NANOS)) {
            giveUp();
            return;
        }
        var target = pin == null ? cluster.router().choose(method.route(), node) : pin;
        node = target;
        attempts++;
        long patience = staysWithNode() ? remaining : Math.min(remaining, attemptTimeoutNanos());
        var options = CallOptions.DEFAULT.withDeadlineAfter(patience, TimeUnit.NANOSECONDS);
        var call = target.calls().newCall(method.descriptor(), options);
        attempt = call;
        stopProbing = target.whenSilent(() -> leave(target, call));
        call.start(this, cluster.router().headers());
        call.request(2);
        call.sendMessage(message);
        if (isUnary()) {
            call.halfClose();
        }
        cancellable = call;
        if (isCancelled) {
            call.cancel("cancelled", null);
        }
    }

    private boolean staysWithNode() {
        return pin != null || method.isPatient();
    }

    /// Ends an attempt at a silent node, so that the next attempt goes to another node.
    private void leave(NodeConnection silent, ClientCall<Q, A> call) {
        if (!staysWithNode()
                && call.equals(cancellable)
                && cluster.router().hasAlternativeTo(silent)) {
            call.cancel("the node does not answer", null);
        }
    }

    /// Returns the attempt's timeout. It doubles after repeated timeouts, because some responses do
    /// take long.
    private long attemptTimeoutNanos() {
        long usual = cluster.attemptTimeoutNanos();
        int doublings = (int) Math.max(0, Math.min(slowAttempts - 2L, DOUBLINGS_MAX));
        return usual > Long.MAX_VALUE >> doublings ? Long.MAX_VALUE : usual << doublings;
    }

    private static <T> T begun(@Nullable T part) {
        if (part == null) {
            throw new AssertionError("an end without a beginning");
        }
        return part;
    }

    private boolean isUnary() {
        return method.descriptor().getType() == MethodType.UNARY;
    }

    @Override
    public void onMessage(A received) {
        if (isUnary()) {
            answer = received;
            return;
        }
        // This stream carries one exchange. It is half-closed only now, because a node may end a
        // half-closed stream without responding.
        var call = begun(attempt);
        var from = begun(node);
        if (!isAnswered) {
            isAnswered = true;
            call.halfClose();
            from.succeeded();
            receiver.answered(received, from);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        stopProbing.run();
        var call = begun(attempt);
        var target = begun(node);
        if (isAnswered) {
            return;
        }
        var received = answer;
        if (received != null && status.isOk()) {
            target.succeeded();
            receiver.answered(received, target);
            return;
        }
        answer = null;
        boolean sent = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
        handleFailure(
                status.isOk() ? Status.INTERNAL.withDescription("no answer") : status,
                sent,
                target);
    }

    private void handleFailure(Status status, boolean sent, NodeConnection target) {
        var outcome = AttemptOutcome.of(status, sent);
        slowAttempts += status.getCode() == Status.Code.DEADLINE_EXCEEDED ? 1 : 0;
        // An attempt that the call's deadline cut off is less informative than the previous one,
        // whose status is kept.
        boolean isCutOff = deadline - System.nanoTime() <= 0 && attempts > 1;
        if (!isCutOff || status.getCode() != Status.Code.DEADLINE_EXCEEDED) {
            lastStatus = status;
            leaderMissing = outcome == AttemptOutcome.LEADERLESS;
        }
        switch (outcome) {
            case FINAL -> target.succeeded();
            case LEADERLESS -> cluster.router().leaderless();
            case REFUSED, UNKNOWN -> {
                if (!isCancelled) {
                    target.failed();
                    cluster.router().failed(target);
                }
            }
        }
        if (outcome == AttemptOutcome.UNKNOWN && !maybeExecuted) {
            maybeExecuted = true;
            message = method.repeated().apply(message);
        }
        if (mayRepeat(outcome)) {
            pauseAndRepeat();
        } else {
            receiver.failed(fault(outcome == AttemptOutcome.FINAL));
        }
    }

    private boolean mayRepeat(AttemptOutcome outcome) {
        if (outcome == AttemptOutcome.FINAL || isCancelled) {
            return false;
        }
        return switch (method.repeat()) {
            case ALWAYS -> true;
            case IF_REFUSED -> outcome != AttemptOutcome.UNKNOWN;
            case NEVER -> false;
        };
    }

    private void pauseAndRepeat() {
        long bound = PAUSE_MIN_NANOS << Math.min(attempts - 1, PAUSE_DOUBLINGS_MAX);
        long pause = ThreadLocalRandom.current().nextLong(bound / 2, bound + 1);
        if (deadline - System.nanoTime() <= pause) {
            giveUp();
        } else {
            cluster.schedule(this::attempt, pause, this::giveUp);
        }
    }

    private void giveUp() {
        receiver.failed(fault(false));
    }

    private CallFailure fault(boolean isFinal) {
        if (!isFinal && cluster.isClosed()) {
            return new CallFailure(CallFailure.CLOSED, false, maybeExecuted, false, attempts, node);
        }
        return new CallFailure(lastStatus, isFinal, maybeExecuted, leaderMissing, attempts, node);
    }

    /// Ends the call early. Its receiver is still notified.
    public void cancel() {
        isCancelled = true;
        var call = cancellable;
        if (call != null) {
            call.cancel("cancelled", null);
        }
    }
}
