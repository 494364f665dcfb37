package dev.mainstay.jepsen.workload;

import dev.mainstay.client.CompactedException;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.workload.RecordingClient.Invocation;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One watcher, which opens a stream, records its events, closes it after a while, and opens
/// another. The next stream usually resumes where the last ended, but sometimes starts earlier,
/// later, or at the current revision. Used by one thread.
final class WatchWorker {

    static final int ANY_NODE = -1;

    private static final int STEPS_PER_STREAM = 12;
    private static final int PAUSES_AFTER_FAILURE = 3;
    private static final long BACK = 60;
    private static final long AHEAD = 15;
    private static final Duration LAST_LOOK = Duration.ofMillis(500);
    private static final Duration CATCHING_UP = Duration.ofSeconds(15);
    private static final Duration LOOK = Duration.ofMillis(100);

    private final WorkloadScope scope;
    private final RecordingClient client;
    private final RandomGenerator random;
    private final String name;
    private final int node;

    /// The first stream's start revision; 0 means the current revision.
    private final long first;

    private @Nullable WatchSource source;

    /// The number of steps to skip, as a backoff while the node is down.
    private int pauses;

    /// The first revision not yet received; 0 before any was received.
    private long next;

    /// @param node the node to watch, or [#ANY_NODE]
    /// @param first the start revision; 0 means the current revision
    WatchWorker(WorkloadScope scope, int who, String name, int node, long first) {
        this.scope = scope;
        this.client = scope.client();
        this.random = scope.random(who);
        this.name = name;
        this.node = node;
        this.first = first;
    }

    void step() throws InterruptedException {
        var current = source;
        if (pauses > 0) {
            pauses--;
        } else if (current == null) {
            source = open(start());
            pauses = source == null ? PAUSES_AFTER_FAILURE : 0;
        } else if (random.nextInt(STEPS_PER_STREAM) == 0) {
            recordUntilProgress(current);
            close();
        } else {
            var _ = recordSignals(current, Duration.ZERO);
        }
    }

    private long start() {
        if (next == 0) {
            return first;
        }
        return switch (random.nextInt(10)) {
            case 0 -> 0;
            case 1 -> next + AHEAD;
            case 2, 3 -> Math.max(1, next - BACK);
            default -> next;
        };
    }

    void close() {
        var current = source;
        source = null;
        if (current != null) {
            current.close();
        }
    }

    private CallMetadata about() {
        return node == ANY_NODE
                ? CallMetadata.NOTHING.withMode("watch")
                : WorkloadScope.at(node, "watch");
    }

    private @Nullable WatchSource open(long start) throws InterruptedException {
        var opened =
                client.read(
                        new Invocation("open", ReplyEvents.tree(name, start, null), about()),
                        () -> newSource(start),
                        fresh -> ReplyEvents.ok(ReplyEvents.tree(name, start, fresh.created()), 0));
        if (opened.isPresent() && start == 0) {
            next = Math.max(next, opened.get().created() + 1);
        }
        return opened.orElse(null);
    }

    private WatchSource newSource(long start) throws InterruptedException {
        try {
            if (node >= scope.site().voters()) {
                return new SdkWatch(scope, scope.pinned(node), start);
            }
            return node == ANY_NODE
                    ? new SdkWatch(scope, scope.site().database(), start)
                    : new RawWatch(scope, node, start, first == 0);
        } catch (CompactedException e) {
            next = e.compactRevision();
            throw e;
        }
    }

    /// Records the received messages, and closes the stream if it has ended. Returns true if a
    /// progress notification arrived.
    private boolean recordSignals(WatchSource current, Duration atMost)
            throws InterruptedException {
        List<Object> answers = new ArrayList<>();
        var last = 0L;
        var hasProgress = false;
        for (var signal : current.drain(atMost)) {
            switch (signal) {
                case WatchSource.Answer(var revision, var tree) -> {
                    answers.add(tree);
                    last = Math.max(last, revision);
                }
                case WatchSource.Progress(var revision) -> {
                    saw(answers, last);
                    client.saw(
                            new Invocation("progress", ReplyEvents.tree(name, revision), about()),
                            0);
                    next = Math.max(next, revision + 1);
                    hasProgress = true;
                }
                case WatchSource.Compacted(var revision) -> {
                    saw(answers, last);
                    client.saw(
                            new Invocation("compacted", ReplyEvents.tree(name, revision), about()),
                            0);
                    next = revision;
                    close();
                }
                case WatchSource.Broken _ -> {
                    saw(answers, last);
                    close();
                }
            }
        }
        saw(answers, last);
        return hasProgress;
    }

    private void saw(List<Object> answers, long last) {
        if (!answers.isEmpty()) {
            var tree = ReplyEvents.tree(name, List.copyOf(answers));
            client.saw(new Invocation("events", tree, about()), last);
            next = Math.max(next, last + 1);
            answers.clear();
        }
    }

    /// Requests a progress notification and records up to it, so that any undelivered event is
    /// provably missing.
    private void recordUntilProgress(WatchSource current) throws InterruptedException {
        var deadline = Deadline.in(LAST_LOOK);
        current.requestProgress();
        while (source != null && !deadline.hasPassed() && !recordSignals(current, LOOK)) {
            // No progress notification has arrived yet.
        }
    }

    /// Resumes the watch until it has reached `revision`.
    void catchUp(long revision) throws InterruptedException {
        var deadline = Deadline.in(CATCHING_UP);
        close();
        while (next <= revision && !deadline.hasPassed()) {
            var current = source;
            if (current == null) {
                source = open(next);
                if (source == null) {
                    // Backs off, because a call to a stopped node fails at once.
                    Thread.sleep(LOOK);
                }
            } else {
                current.requestProgress();
                var _ = recordSignals(current, LOOK);
            }
        }
        close();
    }
}
