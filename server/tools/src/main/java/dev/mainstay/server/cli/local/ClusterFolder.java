package dev.mainstay.server.cli.local;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.cli.start.DirectoryLock;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigFile;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.config.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The folder of a local cluster: `cluster.json`, and `n0`, `n1`, … with `node.conf`, `data/`,
/// `journal.log` and `pid`.
public record ClusterFolder(Path path) {

    private static final String DESCRIPTION = "cluster.json";
    private static final Gson JSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    /// A [Description] as it is stored. A damaged file may lack any part.
    private record Stored(
            @Nullable String group,
            int nodes,
            @SerializedName("base_port") int basePort,
            @Nullable Map<String, String> settings) {}

    /// The contents of `cluster.json`.
    ///
    /// @param settings those given by `--set`, for all nodes
    record Description(long group, int nodes, int basePort, Map<String, String> settings) {

        Description {
            settings = new TreeMap<>(settings);
        }

        Description with(Map<String, String> more) {
            var merged = new TreeMap<>(settings);
            merged.putAll(more);
            return new Description(group, nodes, basePort, merged);
        }

        Description withBasePort(int other) {
            return new Description(group, nodes, other, settings);
        }
    }

    /// Returns whether a cluster may be created here.
    public boolean isFree() throws IOException {
        if (!Files.exists(path)) {
            return true;
        }
        try (var files = Files.list(path)) {
            return files.allMatch(f -> f.endsWith(DirectoryLock.FILE));
        }
    }

    Description read() throws CommandFailure {
        var file = path.resolve(DESCRIPTION);
        if (!Files.exists(file)) {
            throw new CommandFailure(
                    Files.exists(path)
                            ? path + " is not a cluster's folder: it has no " + DESCRIPTION
                            : "there is no cluster in " + path + ": run cluster start");
        }
        try {
            if (JSON.fromJson(TextFile.read(file), Stored.class)
                            instanceof Stored(String group, int nodes, int port, var settings)
                    && group != null
                    && nodes > 0
                    && port > 0
                    && settings != null
                    && !settings.containsValue(null)) {
                return new Description(HexFormat.fromHexDigitsToLong(group), nodes, port, settings);
            }
            throw new CommandFailure(
                    file + " is damaged: it needs group, nodes, base_port and settings");
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + file + ": " + TextFile.reason(e));
        } catch (JsonParseException | IllegalArgumentException e) {
            throw new CommandFailure(
                    file
                            + " is damaged: "
                            + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    void write(Description description) throws IOException {
        var group = HexFormat.of().toHexDigits(description.group());
        var stored =
                new Stored(
                        group, description.nodes(), description.basePort(), description.settings());
        var temporary = path.resolve(DESCRIPTION + ".new");
        Files.writeString(temporary, JSON.toJson(stored) + "\n");
        Files.move(temporary, path.resolve(DESCRIPTION), StandardCopyOption.ATOMIC_MOVE);
    }

    /// Writes the configuration files of all nodes.
    void configure(Description description) throws IOException {
        for (int k = 0; k < description.nodes(); k++) {
            Files.createDirectories(node(k));
            Files.writeString(
                    node(k).resolve("node.conf"), ConfigFile.format(config(description, k)));
        }
    }

    NodeConfig nodeConfig(Description description, int k) throws BadConfig {
        return ConfigLoader.load(config(description, k), node(k));
    }

    private static Map<String, Object> config(Description description, int k) {
        var values = new TreeMap<String, Object>(description.settings());
        values.put("node.name", "n" + k);
        values.put("node.directory", "data");
        values.put("node.group", HexFormat.of().toHexDigits(description.group()));
        values.put("listen.sql_port", description.basePort() + 10 * k);
        return values;
    }

    PartitionFile partition() {
        return new PartitionFile(path.resolve(PartitionFile.NAME));
    }

    private Path node(int k) {
        return path.resolve("n" + k);
    }

    public List<ClusterNode> nodes(@Nullable LaunchCommand launch)
            throws CommandFailure, BadConfig {
        var nodes = new ArrayList<ClusterNode>();
        for (int k = 0; k < read().nodes(); k++) {
            nodes.add(new ClusterNode(node(k), launch));
        }
        return nodes;
    }

    void delete() throws IOException {
        DurableFiles.deleteTree(path);
    }
}
