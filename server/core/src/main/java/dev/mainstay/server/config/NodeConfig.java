package dev.mainstay.server.config;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A node's configuration. [ConfigLoader] creates and validates it; the rest of the node trusts it.
///
/// @param name the node's name, unique in the cluster
/// @param directory the data directory, absolute
/// @param file the file that was read, absolute; null if the settings came from elsewhere
/// @param listen where the ports are bound
/// @param advertise how other machines reach this node
/// @param group the group that the data directory must belong to; 0 for any
/// @param initialVersion the major version of PostgreSQL, if this node founds an empty cluster
/// @param warmsUp whether the node runs transactions of its own for the JVM to compile
/// @param extensionFolders the absolute folders of control files
public record NodeConfig(
        String name,
        Path directory,
        @Nullable Path file,
        Listen listen,
        Advertise advertise,
        Raft raft,
        Retention retention,
        Limits limits,
        Storage storage,
        Http http,
        Security security,
        ArchiveAccess archive,
        PeerSettings cluster,
        long group,
        int initialVersion,
        boolean warmsUp,
        List<Path> extensionFolders) {

    /// The unit of `shared_buffers`.
    private static final int PAGE_BYTES = 8192;

    /// Returns whether any other machine could read and write all keys, without
    /// `security.insecure`.
    public boolean isOpenToAll() {
        return isReachable()
                && !security.isInsecure
                && (security.certificate == null || security.clientCa == null);
    }

    /// Returns whether other machines can reach this node. A node on loopback that has a
    /// certificate for another name is taken to stand behind a proxy.
    public boolean isReachable() {
        return !isLoopback(listen.host)
                || (security.certificate != null && !isLoopback(advertise.host));
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException _) {
            return host.equalsIgnoreCase("localhost");
        }
    }

    /// Returns a copy that uses the certificates of the cluster's own authority.
    public NodeConfig with(
            Path certificate, Path key, @Nullable Path clientCa, @Nullable Path memberCa) {
        var own =
                new Security(
                        certificate,
                        key,
                        clientCa,
                        memberCa,
                        security.memberHosts,
                        security.revoked,
                        security.hbaFile,
                        security.isHttpEncrypted,
                        security.isInsecure,
                        security.isSqlTlsOptional,
                        security.isTlsRequired,
                        security.areMembersEncrypted);
        return new NodeConfig(
                name,
                directory,
                file,
                listen,
                advertise,
                raft,
                retention,
                limits,
                storage,
                http,
                own,
                archive,
                cluster,
                group,
                initialVersion,
                warmsUp,
                extensionFolders);
    }

    /// Returns the values that SHOW has for PostgreSQL's settings of the same meaning.
    public Map<String, String> asPostgresSettings() {
        var settings =
                new HashMap<>(
                        Map.of(
                                "config_file", Objects.toString(file, ""),
                                "data_directory", directory.toString(),
                                "hba_file", Objects.toString(security.hbaFile, ""),
                                "listen_addresses", listen.host,
                                "ssl", security.certificate == null ? "off" : "on",
                                "ssl_ca_file", Objects.toString(security.clientCa, ""),
                                "ssl_cert_file", Objects.toString(security.certificate, ""),
                                "ssl_crl_file", Objects.toString(security.revoked, ""),
                                "ssl_key_file", Objects.toString(security.key, "")));
        settings.put("shared_buffers", Long.toString(storage.blockCacheBytes / PAGE_BYTES));
        settings.put("ha.history_retention", Long.toString(retention.history.toSeconds()));
        settings.put("ha.history_retention_bytes", Long.toString(retention.historyBytes >> 20));
        settings.put(
                "extension_control_path",
                String.join(":", extensionFolders.stream().map(Path::toString).toList()));
        return Map.copyOf(settings);
    }

    /// Returns the message that tells an operator how to fix [#isOpenToAll].
    public String exposureMessage() {
        return (isLoopback(listen.host)
                        ? "advertise.host = " + advertise.host
                        : "listen.host = " + listen.host)
                + " lets whoever reaches this node read and change everything: set"
                + " security.tls.certificate, key and client_ca, or use 127.0.0.1, or say"
                + " security.insecure = true";
    }

    /// Host and ports to bind: SQL, gRPC (+1), Raft (+2), HTTP (+3).
    public record Listen(String host, int sqlPort, int grpcPort, int raftPort, int httpPort) {}

    /// Host and ports to tell others; the ports are those of [Listen] unless set.
    public record Advertise(String host, int sqlPort, int grpcPort, int raftPort, int httpPort) {}

    public record Raft(
            Duration electionTimeout,
            Duration freshnessInterval,
            Duration diskStallTimeout,
            long segmentBytesMax,
            long keptBytes,
            long keptEntries,
            long checkpointBytes,
            long diskReserveBytes,
            long checkpointRateBytes) {}

    public record Retention(Duration history, long historyBytes, Duration outcome, long outcomes) {}

    /// @param requestBytesMax etcd's limit on one request, 1.5 MiB by default
    /// @param txnOpsMax etcd's limit on the operations of one transaction list, 128 by default
    /// @param requestTimeout how long a write or strict read may wait for a leader
    /// @param watchProgressInterval how often an idle watch with `progress_notify` is notified
    public record Limits(
            int requestBytesMax,
            int txnOpsMax,
            Duration requestTimeout,
            Duration watchProgressInterval) {}

    /// The resources that RocksDB may use.
    ///
    /// @param blockCacheBytes the cache of uncompressed blocks, for all column families
    /// @param writeBufferBytes the memtables, for all column families
    /// @param writeRateBytes bytes per second that flushes and compactions write
    /// @param backgroundJobs concurrent flushes and compactions
    public record Storage(
            long blockCacheBytes,
            long writeBufferBytes,
            long writeRateBytes,
            int backgroundJobs,
            boolean bypassesCaches) {}

    /// @param certificate null without TLS, like `key`
    /// @param clientCa null if clients need no certificate
    /// @param memberCa null if `clientCa` also signs the members' certificates
    /// @param memberHosts the hosts of nodes that may join or belong to another site
    /// @param revoked a file of certificate revocation lists, or null
    /// @param hbaFile a `pg_hba.conf`, or null
    /// @param isHttpEncrypted whether the HTTP port uses TLS only
    /// @param isInsecure whether the operator has accepted running without protection
    /// @param isSqlTlsOptional whether SQL clients are exempt from `isTlsRequired`
    /// @param isTlsRequired whether other machines must use TLS
    /// @param areMembersEncrypted whether this node connects to other members by TLS
    public record Security(
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Path clientCa,
            @Nullable Path memberCa,
            List<String> memberHosts,
            @Nullable Path revoked,
            @Nullable Path hbaFile,
            boolean isHttpEncrypted,
            boolean isInsecure,
            boolean isSqlTlsOptional,
            boolean isTlsRequired,
            boolean areMembersEncrypted) {

        public Security(
                @Nullable Path certificate,
                @Nullable Path key,
                @Nullable Path clientCa,
                boolean isTlsRequired,
                boolean areMembersEncrypted) {
            this(
                    certificate,
                    key,
                    clientCa,
                    null,
                    List.of(),
                    null,
                    null,
                    false,
                    false,
                    false,
                    isTlsRequired,
                    areMembersEncrypted);
        }

        public @Nullable Path memberAuthority() {
            return memberCa == null ? clientCa : memberCa;
        }

        /// Returns whether a client of the SQL port at this address needs TLS.
        public boolean needsTlsForSql(InetAddress address) {
            return certificate != null
                    && isTlsRequired
                    && !isSqlTlsOptional
                    && !address.isLoopbackAddress();
        }
    }

    /// @param connectionsMax connections accepted on the HTTP port
    public record Http(int connectionsMax) {}
}
