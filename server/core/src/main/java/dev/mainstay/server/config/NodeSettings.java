package dev.mainstay.server.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// All settings of a node: the one list that is loaded, checked and printed.
public final class NodeSettings {

    private static final long KIB = 1024;
    private static final long MIB = 1024 * KIB;
    private static final long GIB = 1024 * MIB;
    private static final long TIB = 1024 * GIB;

    /// The client libraries refuse other host names, such as those with an underscore.
    private static final SettingType HOST =
            new SettingType.Text(
                    "[A-Za-z0-9.-]+|[0-9A-Fa-f:.]+",
                    "a host name of letters, digits, - and ., or an address");

    private static final SettingType PORT = new SettingType.Whole(1, 65_535);

    private static final Map<String, NodeSetting> ALL = index(table());

    private NodeSettings() {}

    /// Returns all settings by key, in the order in which they are documented.
    public static Map<String, NodeSetting> all() {
        return ALL;
    }

    private static Map<String, NodeSetting> index(List<NodeSetting> settings) {
        var index = new LinkedHashMap<String, NodeSetting>();
        for (var setting : settings) {
            index.put(setting.key(), setting);
        }
        return Collections.unmodifiableMap(index);
    }

    private static List<NodeSetting> table() {
        var all = new ArrayList<NodeSetting>();
        all.addAll(node());
        all.addAll(addresses());
        all.addAll(PeerSettings.settings());
        all.addAll(availability());
        all.addAll(disk());
        all.addAll(memory());
        all.addAll(limits());
        all.addAll(security());
        all.add(
                of(
                        "security.tls.sql_optional",
                        SettingType.flag(),
                        "false",
                        "Lets SQL clients on other machines connect without TLS. They still need a"
                                + " password."));
        all.addAll(ArchiveAccess.settings());
        all.addAll(ArchiveAccess.roleSettings());
        return all;
    }

    private static List<NodeSetting> node() {
        return List.of(
                required(
                        "node.name",
                        new SettingType.Text(
                                "[A-Za-z0-9_-]{1,64}", "1 to 64 letters, digits, _ or -"),
                        "Name of this node, unique in the cluster."),
                of(
                        "node.directory",
                        SettingType.path("a folder; relative to the configuration file"),
                        "data",
                        "The data directory. No two nodes may share it."),
                derived(
                        "node.group",
                        new SettingType.Text("[0-9a-f]{16}", "16 hexadecimal digits"),
                        "any",
                        "Id of the cluster that the data must belong to. The node"
                                + " refuses other data."),
                of(
                        "cluster.initial_postgres_version",
                        new SettingType.Text("15|18", "15 or 18"),
                        "18",
                        "Default of ha.postgres_version in a cluster that is created empty. Later,"
                                + " ALTER SYSTEM changes the version."),
                of(
                        "startup.warm_up",
                        SettingType.flag(),
                        "true",
                        "Lets a new process use idle processors to compile the code of SQL"
                                + " transactions before clients need it."),
                derived(
                        "extensions.path",
                        SettingType.path("folders, separated by colons"),
                        "none",
                        "Folders with the control files and scripts of extensions that are written"
                                + " in SQL, separated by colons."));
    }

    private static List<NodeSetting> addresses() {
        return List.of(
                of(
                        "listen.host",
                        HOST,
                        "127.0.0.1",
                        "Address on which all four ports listen; 0.0.0.0 means every"
                                + " interface."),
                of("listen.sql_port", PORT, "7400", "Port for PostgreSQL clients."),
                derived(
                        "listen.grpc_port",
                        PORT,
                        "listen.sql_port + 1",
                        "Port for etcd clients, the SDK, and calls between the nodes."),
                derived(
                        "listen.raft_port",
                        PORT,
                        "listen.sql_port + 2",
                        "Port for Raft between the nodes."),
                derived(
                        "listen.http_port",
                        PORT,
                        "listen.sql_port + 3",
                        "Port for health checks and metrics."),
                derived(
                        "advertise.host",
                        HOST,
                        "listen.host",
                        "Host name under which clients and other nodes reach this node."),
                derived(
                        "advertise.sql_port",
                        PORT,
                        "listen.sql_port",
                        "SQL port as others reach it."),
                derived(
                        "advertise.grpc_port",
                        PORT,
                        "listen.grpc_port",
                        "gRPC port as others reach it."),
                derived(
                        "advertise.raft_port",
                        PORT,
                        "listen.raft_port",
                        "Raft port as others reach it."),
                derived(
                        "advertise.http_port",
                        PORT,
                        "listen.http_port",
                        "HTTP port as others reach it."));
    }

    private static List<NodeSetting> availability() {
        return List.of(
                of(
                        "ha.election_timeout",
                        time(Duration.ofMillis(300), Duration.ofSeconds(50)),
                        "1s",
                        "A follower starts an election when the leader has been silent"
                                + " for 0.6 to 1 times this long. Set it to the same value on all"
                                + " nodes."),
                of(
                        "ha.freshness_interval",
                        time(Duration.ofMillis(10), Duration.ofSeconds(60)),
                        "100ms",
                        "How often a node asks the leader how stale its data is while"
                                + " it serves bounded reads. Otherwise it asks a tenth as often."),
                of(
                        "ha.disk_stall_timeout",
                        time(Duration.ofMillis(500), Duration.ofMinutes(1)),
                        "2s",
                        "How long a write to the Raft log may hang before a leader steps down for"
                                + " faster members. After 15 times as long, the node halts."),
                of(
                        "ha.history_retention",
                        time(Duration.ofSeconds(1), Duration.ofDays(3650)),
                        "24h",
                        "How long old versions of rows and keys stay readable, for AS OF, watches"
                                + " and the change feed. ALTER SYSTEM overrides it."),
                of(
                        "ha.history_retention_bytes",
                        new SettingType.Bytes(MIB, 1024 * TIB),
                        "16 GiB",
                        "When history exceeds this size, old versions are discarded"
                                + " before ha.history_retention is over. Versions from the last"
                                + " 64 MiB of the Raft log are kept."),
                of(
                        "ha.outcome_retention",
                        time(Duration.ofSeconds(1), Duration.ofDays(30)),
                        "1h",
                        "How long the outcome of a transaction is kept. Within this"
                                + " time a client can safely retry the transaction."),
                of(
                        "ha.outcome_retention_records",
                        new SettingType.Whole(1_000, 1_000_000_000),
                        "10000000",
                        "When there are more outcomes than this, the oldest are"
                                + " discarded before ha.outcome_retention is over."),
                of(
                        "ha.snapshot_rate_limit",
                        new SettingType.Bytes(64 * KIB, 100 * GIB),
                        "64 MiB",
                        "Bytes per second that this node sends to a member that fetches"
                                + " a full copy of the data."));
    }

    private static List<NodeSetting> disk() {
        return List.of(
                of(
                        "log.segment_bytes",
                        // The last segment is read into memory at startup.
                        new SettingType.Bytes(64 * KIB, 128 * MIB),
                        "32 MiB",
                        "Size of one file of the Raft log. The log is purged in whole" + " files."),
                of(
                        "log.kept_bytes",
                        new SettingType.Bytes(0, 100 * TIB),
                        "128 MiB",
                        "Raft log that is kept behind the checkpoint, so that a member"
                                + " that was briefly away needs no full copy. On a nearly full"
                                + " disk, at most a thousandth of disk.reserve is kept."),
                of(
                        "log.kept_entries",
                        new SettingType.Whole(0, 100_000_000),
                        "50000",
                        "Most entries of the Raft log that are kept behind the"
                                + " checkpoint; a second limit beside log.kept_bytes."),
                of(
                        "log.checkpoint_bytes",
                        new SettingType.Bytes(64 * KIB, 64 * GIB),
                        "64 MiB",
                        "Bytes of Raft log after which the node flushes its data and"
                                + " purges the log. This bounds the replay at a start."),
                of(
                        "disk.reserve",
                        new SettingType.Bytes(0, 100 * TIB),
                        "1 GiB",
                        "Disk space to leave free. With less, a leader hands over its"
                                + " leadership if it can; otherwise it refuses writes and"
                                + " discards history early. Deletes may use half of the reserve,"
                                + " compactions all but an eighth."),
                of(
                        "disk.write_rate",
                        new SettingType.Bytes(MIB, TIB),
                        MachineLimits.detect().writeRate(),
                        "32 MiB for each processor, at least 64 MiB",
                        "Most bytes per second that RocksDB writes to its files, so"
                                + " that the Raft log does not wait for the disk."),
                of(
                        "disk.background_jobs",
                        new SettingType.Whole(1, 1_000),
                        MachineLimits.detect().backgroundJobs(),
                        "half the processors, at least 2",
                        "Number of RocksDB flushes and compactions that run at one time."));
    }

    private static List<NodeSetting> memory() {
        return List.of(
                derived(
                        "memory.total",
                        new SettingType.Bytes(MemoryPlan.TOTAL_MIN, 64 * TIB),
                        "three quarters of the machine or container; 1 GiB in a local cluster",
                        "Memory that this node may use. The heap, the block cache and the write"
                            + " buffers follow from it. Set it if the node shares its machine."),
                derived(
                        "memory.block_cache",
                        new SettingType.Bytes(MIB, TIB),
                        "what the other parts leave of memory.total, at least 64 MiB",
                        "Memory for caching data that was read from disk. Without memory.total, the"
                                + " default is at least a 64th of the machine."),
                derived(
                        "memory.write_buffer",
                        new SettingType.Bytes(MIB, 64 * GIB),
                        "a 32nd of memory.total, at most 256 MiB",
                        "Memory for writes that are not flushed yet."),
                of(
                        "memory.bypass_caches",
                        SettingType.flag(),
                        "false",
                        "Reads every row through RocksDB, without Mainstay's own caches of rows"
                                + " and its reader of RocksDB's files. The node is slower. Use it"
                                + " to find out whether a cache causes a wrong answer."));
    }

    private static List<NodeSetting> limits() {
        return List.of(
                of(
                        "kv.request_bytes",
                        new SettingType.Bytes(KIB, 10 * MIB),
                        "1.5 MiB",
                        "Largest key-value request. Set it to the same value on all nodes."),
                of(
                        "kv.txn_ops",
                        new SettingType.Whole(1, 100_000),
                        "128",
                        "Most operations in one list of a key-value transaction."),
                of(
                        "kv.request_timeout",
                        time(Duration.ofMillis(100), Duration.ofMinutes(10)),
                        "7s",
                        "How long a write or strict read may wait for a leader."),
                of(
                        "kv.watch_progress_interval",
                        time(Duration.ofMillis(100), Duration.ofHours(24)),
                        "10m",
                        "How often an idle watch with progress_notify gets a progress"
                                + " notification. kine and Kubernetes need 5s."),
                of(
                        "listen.http_connections",
                        new SettingType.Whole(1, 100_000),
                        "200",
                        "Most connections on the HTTP port, capped at a fifth of the"
                                + " file handles. Further connections are closed at once."));
    }

    private static List<NodeSetting> security() {
        var file = SettingType.path("a PEM file; relative to the configuration file");
        return List.of(
                derived(
                        "security.tls.certificate",
                        file,
                        "no TLS",
                        "This node's certificate, followed by the intermediate"
                                + " certificates. The file is reloaded when it changes."),
                derived("security.tls.key", file, "no TLS", "The certificate's private key."),
                derived(
                        "security.tls.client_ca",
                        file,
                        "clients need no certificate",
                        "Authorities that sign client certificates, and node"
                                + " certificates too unless security.tls.member_ca is set."),
                derived(
                        "security.tls.member_ca",
                        file,
                        "security.tls.client_ca",
                        "Authorities that sign node certificates only."),
                derived(
                        "security.tls.revoked",
                        file,
                        "none",
                        "Certificate revocation lists. A client with a revoked"
                                + " certificate is disconnected within a minute."),
                of(
                        "security.tls.http",
                        SettingType.flag(),
                        "false",
                        "Makes the HTTP port speak only TLS. Configure the health"
                                + " checks of load balancers to match."),
                of(
                        "security.insecure",
                        SettingType.flag(),
                        "false",
                        "Lets this node listen beyond loopback without TLS. Anyone who"
                                + " reaches it can then read and write all keys."),
                derived(
                        "security.hba_file",
                        SettingType.path("a file as PostgreSQL's pg_hba.conf"),
                        "passwords; a local node trusts its machine",
                        "A pg_hba.conf: who may log in to SQL, from where, and how. The"
                                + " file is reloaded when it changes."),
                of(
                        "security.tls.required",
                        new SettingType.Text(
                                "true|members|false",
                                "true, members or false",
                                SettingType.Meaning.BOOLEAN),
                        "true",
                        "Requires TLS of other machines once this node has a"
                                + " certificate. To turn on TLS in a running cluster, set false"
                                + " on all nodes, then members (the nodes call each other with"
                                + " TLS), then true."));
    }

    private static SettingType time(Duration min, Duration max) {
        return new SettingType.Time(min, max);
    }

    private static NodeSetting of(
            String key, SettingType kind, String defaultValue, String description) {
        return new NodeSetting(key, kind, defaultValue, defaultValue, description);
    }

    private static NodeSetting of(
            String key, SettingType kind, String defaultValue, String shown, String description) {
        return new NodeSetting(key, kind, defaultValue, shown, description);
    }

    private static NodeSetting derived(
            String key, SettingType kind, String rule, String description) {
        return new NodeSetting(key, kind, null, rule, description);
    }

    private static NodeSetting required(String key, SettingType kind, String description) {
        return new NodeSetting(key, kind, null, "must be set", description);
    }
}
