package dev.mainstay.client.internal;

import dev.mainstay.client.internal.RpcMethod.Route;
import dev.mainstay.client.proto.Event;
import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.client.proto.WatchProgressRequest;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One logical watch over a series of gRPC streams. When a stream breaks, the next one resumes
/// where it ended, on another node if necessary.
///
/// Invariants:
///
/// - The sink has received every event below revision `next`, and none at or above it.
/// - At most [#ANSWERS_AHEAD] responses are requested and not yet drained.
///
/// gRPC callbacks and timers run on the event loop. The other methods may run on any thread.
public final class ResumingWatch {

    /// Receives the watch's events, in order, on the event loop.
    public interface Sink {

        /// Called once, when a node starts watching after `revision`, which may lie in the future.
        void created(long revision);

        /// Delivers the events of one whole revision. The sink calls [#drained] once it has
        /// consumed the last revision of a response.
        void changes(long revision, List<Event> events, boolean isLastOfAnswer);

        /// Reports that all events up to `revision` have been delivered.
        void progress(long revision);

        /// Reports that the watch's next revision has been compacted.
        void compacted(long compactRevision, String reason);

        /// Reports that the watch has failed for good.
        void failed(CallFailure fault);
    }

    private static final int ANSWERS_AHEAD = 8;
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PAUSE_DOUBLINGS_MAX = 6;

    /// After this many consecutive refusals by nodes of another cluster, which takes about 3 s, the
    /// watch fails.
    private static final int FOREIGN_MAX = 12;

    private static final Metadata.Key<String> NEEDS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final ClusterConnection cluster;
    private final WatchCreateRequest template;
    private final @Nullable NodeConnection pin;
    private final Sink sink;

    /// Guards all fields below.
    private final Object lock = new Object();

    private long next;

    /// The newest revision that the client had seen when it started the watch. A lagging node would
    /// start earlier.
    private final long seen;

    private boolean isCreated;
    private boolean isOver;
    private int undrained;
    private int failures;

    /// The number of consecutive refusals by nodes of another cluster.
    private int foreign;

    private @Nullable NodeConnection last;
    private @Nullable WatchStream stream;

    /// @param template the request without its start revision
    /// @param start the first revision to deliver; 0 starts after the current one
    public ResumingWatch(
            ClusterConnection cluster,
            WatchCreateRequest template,
            long start,
            @Nullable NodeConnection pin,
            Sink sink) {
        this.cluster = cluster;
        this.template = template;
        this.next = start;
        this.seen = cluster.revisions().newest();
        this.pin = pin;
        this.sink = sink;
    }

    public void start() {
        synchronized (lock) {
            if (isOver) {
                return;
            }
            var node = pin == null ? cluster.router().choose(Route.HOME, last) : pin;
            last = node;
            var started = new WatchStream(node);
            stream = started;
            // One extra response confirms that the watch was created.
            started.open(next, ANSWERS_AHEAD - undrained + 1);
            cluster.schedule(started::giveUpUnlessCreated, cluster.attemptTimeoutNanos(), () -> {});
        }
    }

    /// Requests another response, after the sink has consumed one.
    public void drained() {
        synchronized (lock) {
            undrained--;
            if (stream != null) {
                stream.call.request(1);
            }
        }
    }

    public void requestProgress() {
        synchronized (lock) {
            if (!isOver && stream != null && stream.isStreamCreated) {
                stream.call.sendMessage(
                        WatchRequest.newBuilder()
                                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                                .build());
            }
        }
    }

    public void cancel() {
        synchronized (lock) {
            isOver = true;
            if (stream != null) {
                stream.call.cancel("cancelled", null);
            }
        }
    }

    /// One gRPC stream.
    private final class WatchStream extends ClientCall.Listener<WatchResponse> {

        private final NodeConnection node;
        private final ClientCall<WatchRequest, WatchResponse> call;
        private final Runnable stopProbing;
        private boolean isStreamCreated;

        WatchStream(NodeConnection node) {
            this.node = node;
            call = node.streams().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            stopProbing = pin == null ? node.whenSilent(this::leave) : () -> {};
        }

        private void leave() {
            synchronized (lock) {
                isStreamCreated = false;
                call.cancel("the node does not answer", null);
            }
        }

        void open(long start, int answers) {
            var headers = cluster.router().headers();
            if (pin == null) {
                // With this header a node that loses its leader ends the stream, and we try another
                // node.
                headers.put(NEEDS_LEADER, "true");
            }
            call.start(this, headers);
            call.request(answers);
            call.sendMessage(
                    WatchRequest.newBuilder()
                            .setCreateRequest(template.toBuilder().setStartRevision(start))
                            .build());
        }

        @Override
        public void onMessage(WatchResponse answer) {
            node.liveness().heard();
            synchronized (lock) {
                if (isOver || stream != this) {
                    return;
                }
                if (answer.getCreated() && !answer.getCanceled()) {
                    created(answer.getHeader().getRevision());
                } else if (answer.getCanceled()) {
                    cancelled(answer);
                } else if (answer.getEventsCount() == 0) {
                    progressed(answer.getHeader().getRevision());
                    call.request(1);
                } else {
                    changed(answer.getEventsList());
                }
            }
        }

        private void created(long revision) {
            isStreamCreated = true;
            failures = 0;
            cluster.revisions().observe(revision);
            node.succeeded();
            if (next == 0) {
                // Fixes the start revision, so that the next stream begins here if this one breaks.
                next = Math.max(revision, seen) + 1;
            }
            if (!isCreated) {
                isCreated = true;
                sink.created(next - 1);
            }
        }

        private void progressed(long revision) {
            if (revision >= next) {
                next = revision + 1;
                sink.progress(revision);
            }
        }

        private void changed(List<Event> events) {
            int from = 0;
            // After a resumption a node may begin before what was asked for.
            while (from < events.size() && revisionOf(events.get(from)) < next) {
                from++;
            }
            if (from == events.size()) {
                call.request(1);
                return;
            }
            undrained++;
            while (from < events.size()) {
                long revision = revisionOf(events.get(from));
                int to = from + 1;
                while (to < events.size() && revisionOf(events.get(to)) == revision) {
                    to++;
                }
                next = revision + 1;
                sink.changes(revision, events.subList(from, to), to == events.size());
                from = to;
            }
        }

        private static long revisionOf(Event event) {
            return event.getKv().getModRevision();
        }

        private void cancelled(WatchResponse answer) {
            var reason = answer.getCancelReason();
            long compact = answer.getCompactRevision();
            // A lagging node that installs a snapshot cancels its watches, although the revision
            // still exists elsewhere.
            boolean isBehind = compact != 0 && next >= compact;
            if (!isBehind && (compact != 0 || reason.contains("compacted"))) {
                end();
                sink.compacted(compact, reason);
            } else if (isBehind
                    || reason.isEmpty()
                    || reason.contains("no leader")
                    || reason.endsWith("invalid auth token")) {
                // The request was not at fault. Ending this stream starts the next one, and a
                // discovery round, which replaces a rejected token.
                isStreamCreated = false;
                call.cancel("cancelled by the node", null);
            } else {
                end();
                sink.failed(
                        fault(
                                Status.INVALID_ARGUMENT.withDescription(reason),
                                AttemptOutcome.FINAL));
            }
        }

        private void end() {
            isOver = true;
            call.cancel("over", null);
        }

        private CallFailure fault(Status status, AttemptOutcome outcome) {
            return new CallFailure(
                    status,
                    outcome == AttemptOutcome.FINAL,
                    false,
                    outcome == AttemptOutcome.LEADERLESS,
                    failures + 1,
                    node);
        }

        void giveUpUnlessCreated() {
            synchronized (lock) {
                if (stream == this && !isStreamCreated) {
                    call.cancel("not created in time", null);
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            stopProbing.run();
            synchronized (lock) {
                if (isOver || stream != this) {
                    return;
                }
                stream = null;
                boolean sent = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) != null;
                var outcome = AttemptOutcome.of(status, sent);
                foreign = AttemptOutcome.isOfAnotherCluster(status) ? foreign + 1 : 0;
                boolean isFinal = outcome == AttemptOutcome.FINAL && !status.isOk();
                if (isFinal || foreign == FOREIGN_MAX) {
                    isOver = true;
                    sink.failed(fault(status, AttemptOutcome.FINAL));
                    return;
                }
                if (outcome != AttemptOutcome.LEADERLESS) {
                    node.failed();
                    cluster.router().failed(node);
                } else {
                    cluster.router().leaderless();
                }
                failures++;
                long bound = PAUSE_MIN_NANOS << Math.min(failures, PAUSE_DOUBLINGS_MAX);
                long pause = ThreadLocalRandom.current().nextLong(bound / 2, bound + 1);
                cluster.schedule(
                        ResumingWatch.this::start, pause, () -> closed(fault(status, outcome)));
            }
        }
    }

    private void closed(CallFailure fault) {
        synchronized (lock) {
            if (!isOver) {
                isOver = true;
                sink.failed(fault);
            }
        }
    }
}
