package dev.mainstay.server.config;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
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
/// @param primaryPeers the discovery ports of the primary, if the peers begin as its standby
/// @param primaryArchive the URL of the primary's archive, if the peers begin as its standby
public record PeerSettings(
        List<HostAndPort> peers,
        int port,
        @Nullable Path secretFile,
        boolean mayCreate,
        List<HostAndPort> primaryPeers,
        @Nullable String primaryArchive) {

    static final String MEMBER_HOSTS = "security.tls.member_hosts";

    private static final String PEERS = "cluster.peers";
    private static final String STANDBY_OF = "cluster.standby_of";
    private static final String HOSTS = "[A-Za-z0-9.:,\\s\\[\\]-]+";
    private static final String ARCHIVE = "(s3|file):/.+";

    public PeerSettings {
        peers = List.copyOf(peers);
        primaryPeers = List.copyOf(primaryPeers);
    }

    /// @param peers the value of `cluster.peers`, or empty
    /// @param standbyOf the value of `cluster.standby_of`, or empty
    static PeerSettings of(
            String peers, int port, @Nullable Path secretFile, boolean mayCreate, String standbyOf)
            throws BadConfig {
        var own = parse(PEERS, peers, port);
        var archive = standbyOf.matches(ARCHIVE) ? standbyOf : null;
        var primary = parse(STANDBY_OF, archive == null ? standbyOf : "", port);
        if (!standbyOf.isEmpty() && archive == null && primary.isEmpty()) {
            throw new BadConfig("cluster.standby_of names no primary");
        }
        if (!standbyOf.isEmpty() && own.isEmpty()) {
            throw new BadConfig(
                    "cluster.standby_of needs cluster.peers. Without peers, use the option"
                            + " --standby-of");
        }
        if (primary.stream().anyMatch(own::contains)) {
            throw new BadConfig(
                    "cluster.standby_of must name the other site, and names one of cluster.peers");
        }
        return new PeerSettings(own, port, secretFile, mayCreate, primary, archive);
    }

    /// Returns whether empty peers begin as a standby cluster.
    public boolean beginsAsStandby() {
        return primaryArchive != null || !primaryPeers.isEmpty();
    }

    /// Returns `cluster.standby_of` in one spelling; empty if it is not set.
    public String standbyOf() {
        return primaryArchive != null ? primaryArchive : Joiner.on(',').join(primaryPeers);
    }

    /// Parses the value of a setting in which commas or blanks separate the peers.
    private static List<HostAndPort> parse(String key, String text, int defaultPort)
            throws BadConfig {
        var peers = new ArrayList<HostAndPort>();
        for (var entry : Splitter.onPattern("[,\\s]").omitEmptyStrings().split(text)) {
            try {
                var peer =
                        HostAndPort.fromString(entry.toLowerCase(Locale.ROOT))
                                .withDefaultPort(defaultPort);
                if (peers.contains(peer)) {
                    throw new BadConfig(key + " names " + entry + " twice");
                }
                peers.add(peer);
            } catch (IllegalArgumentException _) {
                throw new BadConfig(key + ": " + entry + " is not HOST or HOST:PORT");
            }
        }
        return peers;
    }

    static List<NodeSetting> settings() {
        return List.of(
                new NodeSetting(
                        PEERS,
                        SettingType.list(HOSTS, "HOST or HOST:PORT, separated by commas"),
                        null,
                        "members are added by hand",
                        "The advertise.host of every node, in the same order on all nodes. The"
                                + " nodes then form a cluster by themselves."),
                new NodeSetting(
                        MEMBER_HOSTS,
                        SettingType.list(HOSTS, "hosts, separated by commas"),
                        null,
                        "the present members",
                        "If one authority signs for nodes and clients: the hosts of nodes that may"
                            + " join, or belong to another site. Certificates for other hosts are"
                            + " clients'."),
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
                                + " has no data."),
                new NodeSetting(
                        STANDBY_OF,
                        SettingType.list(
                                HOSTS + "|" + ARCHIVE,
                                "HOST or HOST:PORT, separated by commas, or the URL of an archive"),
                        null,
                        "none",
                        "The cluster.peers of a primary that has the same secret, or the URL of its"
                                + " archive. If no peer has data, the peers become its standby, and"
                                + " never create a new cluster."));
    }
}
