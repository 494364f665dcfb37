package dev.mainstay.support;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.FileInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The partition that `mainstay cluster partition` has made, as one node sees it. Each node drops
/// the traffic of its own connections to the other sides, which needs no privileges and no relay.
///
/// A file has a line with the ports of each side that is cut off. The last line that has a port
/// counts, and all other ports form one more side. Only the nodes of a local cluster are told of
/// such a file. Thread-safe.
public final class NetworkPartition {

    /// The system property that names the file.
    public static final String FILE = "mainstay.partition.file";

    /// The system property with one of this node's own ports.
    public static final String OWN_PORT = "mainstay.partition.port";

    /// A change of the file is in effect on all nodes after this time.
    public static final Duration DELAY = Duration.ofMillis(100);

    /// Null unless this process is a node of a local cluster.
    public static final @Nullable NetworkPartition OF_THIS_NODE =
            System.getProperty(FILE) == null
                    ? null
                    : new NetworkPartition(
                            Path.of(System.getProperty(FILE)), Integer.getInteger(OWN_PORT, 0));

    private record Sides(List<List<String>> ports, Deadline expiry) {

        int sideOf(int port) {
            int side = ports.size() - 1;
            while (side >= 0 && !ports.get(side).contains(Integer.toString(port))) {
                side--;
            }
            return side;
        }
    }

    private final Path file;
    private final int ownPort;

    /// Written by any thread that finds the value expired.
    private volatile Sides sides = new Sides(List.of(), Deadline.now());

    public NetworkPartition(Path file, int ownPort) {
        this.file = file;
        this.ownPort = ownPort;
    }

    /// Creates a socket for a connection to another member.
    public static Socket newSocket() {
        return OF_THIS_NODE == null ? new Socket() : new PartitionedSocket(OF_THIS_NODE);
    }

    /// Returns whether `port` is on another side than this node.
    public boolean blocks(int port) {
        var known = sides;
        if (known.expiry().hasPassed()) {
            var expiry = Deadline.in(DELAY);
            known = new Sides(read(), expiry);
            sides = known;
        }
        return known.sideOf(port) != known.sideOf(ownPort);
    }

    private List<List<String>> read() {
        if (!file.toFile().exists()) {
            return List.of();
        }
        try (var in = new FileInputStream(file.toFile())) {
            var text = new String(in.readAllBytes(), US_ASCII);
            return text.lines().map(line -> List.of(line.split(" ", -1))).toList();
        } catch (IOException e) {
            // The partition has just been healed.
            return List.of();
        }
    }
}
