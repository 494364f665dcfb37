package dev.mainstay.server.config;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The settings with which nodes form a cluster by themselves.
///
/// @param peers the discovery ports of all nodes; empty if the members are added by hand
/// @param port this node's discovery port
/// @param mayCreate whether the first peer may create a cluster when all peers are empty
public record PeerSettings(
        List<HostAndPort> peers, int port, @Nullable Path secretFile, boolean mayCreate) {

    public PeerSettings {
        peers = List.copyOf(peers);
    }

    /// Turns `cluster.peers = [a, b]` into the text `"a,b"`.
    static Config joinList(Config config) {
        var key = "cluster.peers";
        return config.hasPath(key) && config.getAnyRef(key) instanceof List<?> peers
                ? config.withValue(
                        key,
                        ConfigValueFactory.fromAnyRef(
                                Joiner.on(',').skipNulls().join(peers),
                                config.getValue(key).origin().description()))
                : config;
    }

    /// Parses the value of `cluster.peers`, in which commas or blanks separate the peers.
    static List<HostAndPort> parse(String text, int defaultPort) throws BadConfig {
        var peers = new ArrayList<HostAndPort>();
        for (var entry : Splitter.onPattern("[,\\s]").omitEmptyStrings().split(text)) {
            try {
                var peer =
                        HostAndPort.fromString(entry.toLowerCase(Locale.ROOT))
                                .withDefaultPort(defaultPort);
                if (peers.contains(peer)) {
                    throw new BadConfig("cluster.peers names " + entry + " twice");
                }
                peers.add(peer);
            } catch (IllegalArgumentException _) {
                throw new BadConfig("cluster.peers: " + entry + " is not HOST or HOST:PORT");
            }
        }
        return peers;
    }

    static List<NodeSetting> settings() {
        return List.of(
                new NodeSetting(
                        "cluster.peers",
                        new SettingType.Text(
                                "[A-Za-z0-9.:,\\s\\[\\]-]+",
                                "HOST or HOST:PORT, separated by commas"),
                        null,
                        "members are added by hand",
                        "The advertise.host of every node, in the same order on all nodes. The"
                                + " nodes then form a cluster by themselves."),
                new NodeSetting(
                        "cluster.secret_file",
                        SettingType.path("a file"),
                        null,
                        "none",
                        "A secret of at least 16 characters that all peers share. Whoever has it"
                                + " can become a member."),
                new NodeSetting(
                        "cluster.discovery_port",
                        new SettingType.Whole(1, 65_535),
                        "7404",
                        "7404",
                        "Port on which the peers find each other. It is open only if cluster.peers"
                                + " is set."),
                new NodeSetting(
                        "cluster.create",
                        SettingType.flag(),
                        "true",
                        "true",
                        "Lets the first peer create a new cluster when every peer answers that it"
                                + " has no data."));
    }
}
