package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.cluster.Channels;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.report.NodeSample;
import dev.mainstay.jepsen.report.NodeSample.State;
import io.grpc.ManagedChannel;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Polls each node several times a second on its own virtual thread: who leads, how far the node
/// has applied, and whether its process still runs. Writes the changes to a file.
final class NodeMonitor implements AutoCloseable {

    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    // The applied index changes constantly, so a sample with no other change is written only this
    // often.
    private static final long TELL_AT_LEAST_NANOS = Duration.ofSeconds(1).toNanos();
    // The fault families that a process survives. Any other fault may end a process.
    private static final Set<String> SURVIVED =
            Set.of(
                    "pause",
                    "partition",
                    "link",
                    "transfer",
                    "clock",
                    "archive",
                    "setting",
                    "slow",
                    "port");

    private final Arena arena;
    private final Recorder recorder;
    private final Tally tally;
    private final BufferedWriter out;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> exits = new ConcurrentLinkedQueue<>();
    private final Map<Integer, NodeSample> newest = new ConcurrentSkipListMap<>();
    private final LeaderReports leaders = new LeaderReports();

    /// @param file receives the samples
    NodeMonitor(Arena arena, Recorder recorder, Tally tally, Path file) throws IOException {
        this.arena = arena;
        this.recorder = recorder;
        this.tally = tally;
        this.out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
    }

    void start() {
        for (var each = 0; each < arena.size(); each++) {
            int node = each;
            threads.add(Thread.ofVirtual().name("lookout-" + node).start(() -> watch(node)));
        }
    }

    private void watch(int node) {
        Map<String, ManagedChannel> channels = new HashMap<>();
        try {
            boolean wasRunning = arena.isRunning(node);
            // The faults of the previous poll count too, because a process takes a moment to exit.
            Set<String> before = Set.of();
            do {
                Set<String> now = new TreeSet<>(tally.openFaults());
                boolean isRunning = arena.isRunning(node);
                now.addAll(tally.openFaults());
                if (wasRunning && !isRunning && !isLicensed(now) && !isLicensed(before)) {
                    exits.add(
                            "n%d ended by itself at %.1f s"
                                    .formatted(node, recorder.nanos() / 1e9));
                }
                wasRunning = isRunning;
                before = now;
                var channel = channels.computeIfAbsent(arena.endpoint(node), Channels::to);
                see(sample(node, isRunning, channel));
            } while (!stop.await(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            channels.values().forEach(ManagedChannel::shutdownNow);
        }
    }

    private static boolean isLicensed(Set<String> faults) {
        return faults.stream().anyMatch(name -> !SURVIVED.contains(name.replaceFirst("/.*", "")));
    }

    private NodeSample sample(int node, boolean isRunning, ManagedChannel channel) {
        var standing = isRunning ? NodeStatus.of(channel) : java.util.Optional.<NodeStatus>empty();
        leaders.add(node, standing);
        if (standing.isEmpty()) {
            return new NodeSample(recorder.nanos(), node, State.SILENT, 0, 0);
        }
        var seen = standing.get();
        return new NodeSample(
                recorder.nanos(),
                node,
                seen.leads() ? State.LEADS : State.FOLLOWS,
                seen.term(),
                seen.appliedIndex());
    }

    private void see(NodeSample seen) {
        var last = newest.get(seen.node());
        if (last != null
                && last.state() == seen.state()
                && last.term() == seen.term()
                && seen.nanos() - last.nanos() < TELL_AT_LEAST_NANOS) {
            return;
        }
        newest.put(seen.node(), seen);
        try {
            synchronized (out) {
                out.write(RunFileLines.of(seen));
                out.newLine();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Describes the node exits that no active fault explains.
    List<String> exits() {
        return List.copyOf(exits);
    }

    /// Describes the leader as [LeaderReports#leader] does.
    String leader() {
        return leaders.leader(arena.size());
    }

    /// Stops the threads, then closes the file.
    @Override
    public void close() throws IOException {
        stop.countDown();
        try {
            for (var thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        synchronized (out) {
            out.close();
        }
    }
}
