package dev.mainstay.server.peer;

import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.server.gateway.PendingCommand;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.tuning.Thresholds;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Forwards commands to one leader over one stream, batching those that wait into one message.
///
/// The leader responds only about commands that failed; success shows when this node applies them.
/// When the stream breaks, the outcome of all outstanding commands is unknown. Only the event loop
/// touches the fields, unless they say otherwise.
final class ForwardStream implements ClientResponseObserver<ForwardRequest, ForwardResponse> {

    private static final int MESSAGE_COMMANDS_MAX = Thresholds.of(512, 2);
    private static final long MESSAGE_BYTES_MAX = 2L << 20;

    /// Below these sizes, finished commands are not worth sweeping out.
    private static final int OUTSTANDING_MIN = 1_024;

    private static final long OUTSTANDING_BYTES_MIN = 8L << 20;

    private record Sent(PendingCommand call, int attempt) {}

    private final long group;
    private final Member leader;
    private final Executor eventLoop;

    /// Any thread adds, the event loop takes.
    private final ConcurrentLinkedQueue<Sent> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Map<TxnId, Sent> outstanding = new HashMap<>();
    private int outstandingAtSweep = OUTSTANDING_MIN;

    /// The total size of the commands in `outstanding`.
    private long outstandingBytes;

    private long bytesAtSweep = OUTSTANDING_BYTES_MIN;
    private volatile long heldBytes; // volatile: a figure for other threads
    private @Nullable ClientCallStreamObserver<ForwardRequest> requests;
    private volatile boolean isBroken; // volatile: read by senders

    ForwardStream(long group, Member leader, Executor eventLoop) {
        this.group = group;
        this.leader = leader;
        this.eventLoop = eventLoop;
    }

    boolean isTo(Member member) {
        return leader.id().equals(member.id()) && isTo(member.grpcAddress());
    }

    boolean isTo(String address) {
        return leader.grpcAddress().equals(address);
    }

    boolean isBroken() {
        return isBroken;
    }

    /// Returns the size of the commands that this stream still references, finished or not.
    long heldBytes() {
        return heldBytes;
    }

    void open(PeerGrpc.PeerStub stub) {
        eventLoop.execute(() -> stub.forward(this));
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<ForwardRequest> stream) {
        requests = stream;
        stream.setOnReadyHandler(this::drain);
    }

    /// Any thread.
    void send(PendingCommand call, int attempt) {
        waiting.add(new Sent(call, attempt));
        if (isScheduled.compareAndSet(false, true)) {
            eventLoop.execute(this::drain);
        }
    }

    private void drain() {
        isScheduled.set(false);
        if (isBroken) {
            refuseWaiting();
            return;
        }
        while (hasWaiting() && requests != null && requests.isReady()) {
            requests.onNext(nextMessage());
        }
        sweep();
    }

    /// Drops the first commands if they have timed out. They would fill the heap while the stream
    /// stalls, and be carried out long after their clients have given up.
    private boolean hasWaiting() {
        while (!waiting.isEmpty() && waiting.element().call.isOver()) {
            waiting.remove();
        }
        return !waiting.isEmpty();
    }

    private ForwardRequest nextMessage() {
        var message = ForwardRequest.newBuilder().setGroup(group);
        long bytes = 0;
        while (message.getCommandsCount() < MESSAGE_COMMANDS_MAX
                && bytes < MESSAGE_BYTES_MAX
                && hasWaiting()) {
            var sent = waiting.remove();
            var id = sent.call.id();
            outstanding.put(id, sent);
            outstandingBytes += sent.call.command().length;
            bytes += sent.call.command().length;
            message.addCommands(
                    ForwardedCommand.newBuilder()
                            .setIdHigh(id.high())
                            .setIdLow(id.low())
                            .setCommand(UnsafeByteOperations.unsafeWrap(sent.call.command())));
        }
        return message.build();
    }

    /// Drops finished commands, because this stream is never told of a success.
    private void sweep() {
        if (outstanding.size() > outstandingAtSweep || outstandingBytes > bytesAtSweep) {
            outstanding.values().removeIf(sent -> sent.call.isOver());
            outstandingBytes = 0;
            outstanding.values().forEach(sent -> outstandingBytes += sent.call.command().length);
            outstandingAtSweep = Math.max(OUTSTANDING_MIN, 2 * outstanding.size());
            bytesAtSweep = Math.max(OUTSTANDING_BYTES_MIN, 2 * outstandingBytes);
        }
        heldBytes = outstandingBytes;
    }

    @Override
    public void onNext(ForwardResponse response) {
        for (var lost : response.getLostList()) {
            var sent = outstanding.remove(new TxnId(lost.getIdHigh(), lost.getIdLow()));
            if (sent != null) {
                sent.call.attemptFailed(sent.attempt, lost(lost));
            }
        }
    }

    private static ProposalFailure lost(LostCommand lost) {
        // A leader that shuts down is no reason to give up: there will be another one.
        var said = Reason.valueOf(lost.getReason());
        var reason = said == Reason.SHUTTING_DOWN ? Reason.NOT_LEADER : said;
        return lost.getUnknown() ? new Unknown(reason) : new Refused(reason, null);
    }

    @Override
    public void onError(Throwable t) {
        markBroken();
    }

    @Override
    public void onCompleted() {
        markBroken();
    }

    /// Closes the stream, because the leader or the connection has changed. Any thread.
    void close() {
        isBroken = true;
        eventLoop.execute(() -> {
            if (requests != null) {
                requests.cancel("another stream takes over", null);
            }
            markBroken();
        });
    }

    private void markBroken() {
        isBroken = true;
        var lost = new ArrayList<>(outstanding.values());
        outstanding.clear();
        lost.forEach(sent -> sent.call.attemptFailed(sent.attempt, new Unknown(Reason.NOT_LEADER)));
        refuseWaiting();
    }

    private void refuseWaiting() {
        for (var sent = waiting.poll(); sent != null; sent = waiting.poll()) {
            sent.call.attemptFailed(sent.attempt, new Refused(Reason.NOT_LEADER, null));
        }
    }
}
