package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import dev.mainstay.jepsen.cluster.KvCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Samples one node's memory, file handles and disk use. Confined to the thread of [Soak].
final class Sampler {

    private static final Duration JCMD = Duration.ofSeconds(20);
    // The last line of the histogram: how many objects, how many bytes.
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)");

    private final KvCluster cluster;
    private final int node;
    private final boolean isJava;
    private final Series heap;
    private final Series resident;
    private final Series files;
    private final Series disk;

    Sampler(KvCluster cluster, int node) {
        this.cluster = cluster;
        this.node = node;
        isJava = cluster.product().equals("mainstay");
        heap = new Series("node %d, heap after collection, bytes".formatted(node), 0.10);
        resident = new Series("node %d, resident memory, bytes".formatted(node), 0.10);
        files = new Series("node %d, open files".formatted(node), 0.10);
        // Disk use is a sawtooth, because files are compacted and logs are purged in steps.
        disk = new Series("node %d, disk, bytes".formatted(node), 0.25);
    }

    void sample() throws IOException {
        var process = cluster.process(node);
        if (isJava) {
            heap.add(liveBytes(process.pid()));
        }
        resident.add((double) process.residentBytes());
        files.add(process.openFiles());
        disk.add((double) Directories.bytes(cluster.directory(node)));
    }

    List<Series> series() {
        return isJava ? List.of(heap, resident, files, disk) : List.of(resident, files, disk);
    }

    String newest() {
        return "node %d: heap %,.0f MB, resident %,.0f MB, %,.0f files, disk %,.1f MB"
                .formatted(
                        node,
                        isJava ? heap.newest() / 1e6 : 0,
                        resident.newest() / 1e6,
                        files.newest(),
                        disk.newest() / 1e6);
    }

    /// Returns the live heap size. One command both collects and counts, because under load the
    /// garbage allocated between two commands would exceed the live data.
    private static double liveBytes(long pid) throws IOException {
        var matcher = TOTAL.matcher(jcmd(pid, "GC.class_histogram"));
        if (!matcher.find()) {
            throw new IOException("jcmd told no heap size");
        }
        return Double.parseDouble(matcher.group(1));
    }

    private static String jcmd(long pid, String command) throws IOException {
        var program = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var ran = ExternalCommand.run(List.of(program, Long.toString(pid), command), JCMD);
        if (!ran.succeeded()) {
            throw new IOException("jcmd: " + ran.out() + ran.err());
        }
        return ran.out();
    }
}
