package dev.mainstay.server.discovery;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// The ids of the clusters that recoveries on this node have replaced, as a file in its data
/// directory. The node tells them to its peers, so that lost members that return do not elect each
/// other.
public final class ReplacedClusters {

    private static final String FILE = "replaced-clusters";

    private ReplacedClusters() {}

    static String text(long cluster) {
        return HexFormat.of().toHexDigits(cluster);
    }

    static List<String> in(Path directory) throws IOException {
        var file = directory.resolve(FILE);
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /// Writes into the new directory `to` that it replaces `cluster`, and all that the old
    /// directory `from` has replaced.
    public static void add(long cluster, Path from, Path to) throws IOException {
        var ids = new ArrayList<>(in(from));
        ids.add(text(cluster));
        DurableFiles.replace(
                to.resolve(FILE), String.join("\n", ids).getBytes(StandardCharsets.UTF_8));
    }
}
