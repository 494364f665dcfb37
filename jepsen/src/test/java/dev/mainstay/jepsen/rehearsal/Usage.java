package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// Watches the nodes' memory and disks. Thread-safe.
final class Usage {

    /// The size of a segment of the nodes' Raft logs.
    static final int SEGMENT_MIB = 4;

    private static final double MIB = 1 << 20;
    // The manual says that a node with `memory.total = 1GiB` grows to a tenth more.
    private static final double RESIDENT_MIB_MAX = 1024 * 1.15;
    // The index of the Raft log may still be filling: it takes about 16 MiB at `log.kept_entries`.
    private static final double OBJECTS_GROWTH_MIB_MAX = 16;
    // The limit for objects and byte arrays together. Ratis caches up to three segments of its log.
    private static final double HEAP_GROWTH_MIB_MAX = 24;
    private static final int FILES_GROWTH_MAX = 100;
    private static final Pattern LIVE_BYTES = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
    private static final Pattern ARRAY_BYTES = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +\\[B ");
    private static final Pattern ROW_CACHE_BYTES =
            Pattern.compile("(?m)^mainstay_store_row_cache_bytes\\S* (\\S+)");

    record Sample(double at, String node, double residentMib, double diskMib) {}

    /// What a node holds after a full collection.
    ///
    /// @param objectsMib all but the byte arrays
    /// @param arraysMib the byte arrays, less the row cache, which grows with the data up to its
    ///   limit
    record Holdings(double objectsMib, double arraysMib, int files) {

        boolean isLevelWith(Holdings earlier) {
            var objects = objectsMib - earlier.objectsMib;
            var arrays = arraysMib - earlier.arraysMib;
            return objects <= OBJECTS_GROWTH_MIB_MAX
                    && Math.max(0, objects) + arrays <= HEAP_GROWTH_MIB_MAX
                    && files - earlier.files <= FILES_GROWTH_MAX;
        }
    }

    private final Sites sites;
    private final Timeline timeline;
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();

    Usage(Sites sites, Timeline timeline) {
        this.sites = sites;
        this.timeline = timeline;
    }

    void sample(BooleanSupplier isOver) throws InterruptedException {
        while (!isOver.getAsBoolean()) {
            for (var host : sites.all()) {
                host.process().ifPresent(process -> sample(host, process));
            }
            Thread.sleep(5000);
        }
    }

    private void sample(Host host, NodeProcess process) {
        try {
            var disk = Directories.bytes(host.data()) / MIB;
            samples.add(
                    new Sample(timeline.now(), host.name(), process.residentBytes() / MIB, disk));
        } catch (IOException | UncheckedIOException _) {
            // An incident has just ended the process.
        }
    }

    List<Sample> samples() {
        return List.copyOf(samples);
    }

    /// Takes a histogram of each node's heap, which pauses the node, and keeps it in a file.
    List<Holdings> holdings(String file) throws IOException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var holdings = new ArrayList<Holdings>();
        for (var host : sites.all()) {
            var process = host.process().orElseThrow();
            var line = List.of(jcmd, Long.toString(process.pid()), "GC.class_histogram");
            var histogram = ExternalCommand.run(line, Sites.PATIENCE).out();
            Files.writeString(host.file(file), histogram);
            var arrays = number(ARRAY_BYTES, histogram);
            holdings.add(
                    new Holdings(
                            (number(LIVE_BYTES, histogram) - arrays) / MIB,
                            (arrays - number(ROW_CACHE_BYTES, metrics(host))) / MIB,
                            process.openFiles()));
        }
        return holdings;
    }

    private static String metrics(Host host) throws IOException {
        var url = URI.create("http://127.0.0.1:%d/metrics".formatted(host.httpPort())).toURL();
        var request = url.openConnection();
        request.setRequestProperty(
                "mainstay-operator", Files.readString(host.data().resolve("operator.key")));
        try (var page = request.getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static double number(Pattern pattern, String text) throws IOException {
        var found = pattern.matcher(text);
        if (!found.find()) {
            throw new IOException("no line matches " + pattern);
        }
        return Double.parseDouble(found.group(1));
    }

    /// Judges the growth between two [#holdings] of the same processes.
    void judge(List<Holdings> before, List<Holdings> after) {
        var isLevel = true;
        var evidence = new ArrayList<String>();
        for (var node = 0; node < before.size(); node++) {
            var first = before.get(node);
            var last = after.get(node);
            isLevel &= last.isLevelWith(first);
            evidence.add(
                    "n%d: objects %.0f to %.0f MiB, arrays %.0f to %.0f MiB, files %d to %d"
                            .formatted(
                                    node,
                                    first.objectsMib(),
                                    last.objectsMib(),
                                    first.arraysMib(),
                                    last.arraysMib(),
                                    first.files(),
                                    last.files()));
        }
        timeline.judge(
                "the live heap and the open files are level", isLevel, String.join("; ", evidence));
        var peak = samples.stream().mapToDouble(Sample::residentMib).max().orElseThrow();
        timeline.judge(
                "no node outgrows memory.total",
                peak <= RESIDENT_MIB_MAX,
                "at most %.0f MiB resident".formatted(peak));
    }
}
