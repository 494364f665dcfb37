package dev.mainstay.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads a node's configuration file (HOCON) and validates every value. Each error is one line.
public final class ConfigLoader {

    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    private final Config config;
    private final Map<String, Object> values = new HashMap<>();

    private ConfigLoader(Config config) {
        this.config = config;
    }

    public static NodeConfig load(Path file) throws BadConfig {
        var absolute = file.toAbsolutePath().normalize();
        return read(parse(file)).build(absolute.resolveSibling(""), absolute);
    }

    /// Returns the memory of a node that is about to be started with this file.
    ///
    /// @param isAlone whether the node has its machine for itself. Without `memory.total` it then
    ///   takes most of the machine, and otherwise the least that a node needs
    public static MemoryPlan planMemory(Path file, boolean isAlone) throws BadConfig {
        long total = isAlone ? MachineLimits.detect().memoryShare() : MemoryPlan.TOTAL_MIN;
        return read(parse(file)).memory(total, null);
    }

    private static Config parse(Path file) throws BadConfig {
        try {
            // Without this a missing file is an empty configuration.
            var options = ConfigParseOptions.defaults().setAllowMissing(false);
            return ConfigFactory.parseFile(file.toFile(), options);
        } catch (ConfigException.IO e) {
            var why = cause(e);
            var named = why.startsWith(file.toString()) ? why : file + ": " + why;
            throw new BadConfig("cannot read " + named);
        } catch (ConfigException.Parse e) {
            throw new BadConfig(firstLine(e));
        }
    }

    /// @param folder what a relative `node.directory` is relative to
    public static NodeConfig load(Config raw, Path folder) throws BadConfig {
        return read(raw).build(folder, null);
    }

    private static ConfigLoader read(Config raw) throws BadConfig {
        try {
            var loader = new ConfigLoader(PeerSettings.joinList(raw.resolve()));
            loader.readAll();
            return loader;
        } catch (ConfigException.UnresolvedSubstitution e) {
            throw new BadConfig(firstLine(e));
        }
    }

    /// Reads the archive's settings as given on a command line, without the rest of a
    /// configuration.
    public static ArchiveAccess archiveAccess(Map<String, String> settings) throws BadConfig {
        return read(ConfigFactory.parseMap(settings, "--set"))
                .archive(Path.of("").toAbsolutePath());
    }

    /// Checks single settings, as given on a command line, without the rest of a configuration.
    public static void check(Map<String, String> settings) throws BadConfig {
        for (var key : settings.keySet()) {
            var setting = known(key, "");
            setting.kind()
                    .read(ConfigFactory.parseMap(Map.of(key, settings.get(key)), "--set"), key);
        }
    }

    private void readAll() throws BadConfig {
        for (var entry : config.entrySet()) {
            var key = String.join(".", ConfigUtil.splitPath(entry.getKey()));
            known(key, " (" + entry.getValue().origin().description() + ")");
        }
        for (var setting : NodeSettings.all().values()) {
            read(setting);
        }
    }

    private NodeConfig build(Path folder, @Nullable Path file) throws BadConfig {
        var listen = listen();
        return new NodeConfig(
                text("node.name"),
                folder.resolve(text("node.directory")).normalize(),
                file,
                listen,
                advertise(listen),
                raft(),
                retention(),
                limits(),
                storage(),
                new NodeConfig.Http(small("listen.http_connections")),
                security(folder),
                archive(folder),
                cluster(folder),
                has("node.group") ? HexFormat.fromHexDigitsToLong(text("node.group")) : 0);
    }

    private void read(NodeSetting setting) throws BadConfig {
        var key = setting.key();
        if (config.hasPath(key)) {
            values.put(key, setting.kind().read(config, key));
        } else if (setting.defaultValue() != null) {
            var standard = ConfigFactory.parseMap(Map.of(key, setting.defaultValue()), "default");
            values.put(key, setting.kind().read(standard, key));
        }
    }

    private NodeConfig.Listen listen() throws BadConfig {
        int sql = small("listen.sql_port");
        var listen =
                new NodeConfig.Listen(
                        text("listen.host"),
                        sql,
                        port("listen.grpc_port", sql + 1),
                        port("listen.raft_port", sql + 2),
                        port("listen.http_port", sql + 3));
        var ports =
                List.of(listen.sqlPort(), listen.grpcPort(), listen.raftPort(), listen.httpPort());
        if (Set.copyOf(ports).size() < ports.size()) {
            throw new BadConfig("listen: the four ports must differ, but are " + ports);
        }
        return listen;
    }

    private NodeConfig.Advertise advertise(NodeConfig.Listen listen) throws BadConfig {
        var host = has("advertise.host") ? text("advertise.host") : listen.host();
        if (WILDCARDS.contains(host)) {
            throw new BadConfig(
                    "advertise.host must be set to a name that others can reach when listen.host"
                            + " is "
                            + listen.host());
        }
        return new NodeConfig.Advertise(
                host,
                port("advertise.sql_port", listen.sqlPort()),
                port("advertise.grpc_port", listen.grpcPort()),
                port("advertise.raft_port", listen.raftPort()),
                port("advertise.http_port", listen.httpPort()));
    }

    private NodeConfig.Raft raft() throws BadConfig {
        return new NodeConfig.Raft(
                time("ha.election_timeout"),
                time("ha.freshness_interval"),
                time("ha.disk_stall_timeout"),
                number("log.segment_bytes"),
                number("log.kept_bytes"),
                number("log.kept_entries"),
                number("log.checkpoint_bytes"),
                number("disk.reserve"),
                number("ha.snapshot_rate_limit"));
    }

    private NodeConfig.Storage storage() throws BadConfig {
        long heap = Runtime.getRuntime().maxMemory();
        var machine = MachineLimits.detect();
        var memory = memory(MemoryPlan.totalFor(heap, machine.memoryShare()), heap);
        boolean isSized = has("memory.total") || has("memory.block_cache");
        return new NodeConfig.Storage(
                Math.max(memory.blockCacheBytes(), isSized ? 0 : machine.leastBlockCache()),
                memory.writeBufferBytes(),
                number("disk.write_rate"),
                small("disk.background_jobs"));
    }

    private MemoryPlan memory(long defaultTotal, @Nullable Long heap) throws BadConfig {
        return MemoryPlan.of(
                has("memory.total") ? number("memory.total") : defaultTotal,
                heap,
                (Long) values.get("memory.block_cache"),
                (Long) values.get("memory.write_buffer"));
    }

    private NodeConfig.Retention retention() throws BadConfig {
        return new NodeConfig.Retention(
                time("ha.history_retention"),
                number("ha.history_retention_bytes"),
                time("ha.outcome_retention"),
                number("ha.outcome_retention_records"));
    }

    private NodeConfig.Limits limits() throws BadConfig {
        return new NodeConfig.Limits(
                small("kv.request_bytes"),
                small("kv.txn_ops"),
                time("kv.request_timeout"),
                time("kv.watch_progress_interval"));
    }

    private NodeConfig.Security security(Path folder) throws BadConfig {
        return new NodeConfig.Security(
                file(folder, "security.tls.certificate"),
                file(folder, "security.tls.key"),
                file(folder, "security.tls.client_ca"),
                file(folder, "security.tls.member_ca"),
                file(folder, "security.tls.revoked"),
                file(folder, "security.hba_file"),
                text("security.tls.http").equals("true"),
                text("security.insecure").equals("true"),
                text("security.tls.sql_optional").equals("true"),
                text("security.tls.required").equals("true"),
                !text("security.tls.required").equals("false"));
    }

    private PeerSettings cluster(Path folder) throws BadConfig {
        int port = small("cluster.discovery_port");
        return new PeerSettings(
                PeerSettings.parse(has("cluster.peers") ? text("cluster.peers") : "", port),
                port,
                file(folder, "cluster.secret_file"),
                text("cluster.create").equals("true"));
    }

    private ArchiveAccess archive(Path folder) throws BadConfig {
        return new ArchiveAccess(
                file(folder, "archive.key_file"),
                text("archive.trial").equals("true"),
                (String) values.get("archive.s3.endpoint"),
                (String) values.get("archive.s3.region"),
                has("archive.s3.path_style")
                        ? (Boolean) text("archive.s3.path_style").equals("true")
                        : null,
                file(folder, "archive.s3.credentials_file"));
    }

    private @Nullable Path file(Path folder, String key) throws BadConfig {
        return has(key) ? folder.resolve(text(key)).normalize() : null;
    }

    private static NodeSetting known(String key, String origin) throws BadConfig {
        var setting = NodeSettings.all().get(key);
        if (setting == null) {
            throw new BadConfig(
                    "unknown setting %s%s; did you mean %s?"
                            .formatted(
                                    key,
                                    origin,
                                    EditDistance.nearest(key, NodeSettings.all().keySet())
                                            .orElseThrow()));
        }
        return setting;
    }

    private boolean has(String key) {
        return values.containsKey(key);
    }

    private Object value(String key) throws BadConfig {
        var value = values.get(key);
        if (value == null) {
            throw new BadConfig("%s must be set: %s".formatted(key, known(key, "").range()));
        }
        return value;
    }

    private String text(String key) throws BadConfig {
        return (String) value(key);
    }

    private long number(String key) throws BadConfig {
        return (Long) value(key);
    }

    private int small(String key) throws BadConfig {
        return Math.toIntExact(number(key));
    }

    private Duration time(String key) throws BadConfig {
        return (Duration) value(key);
    }

    private int port(String key, int otherwise) throws BadConfig {
        if (!has(key) && otherwise > 65_535) {
            throw new BadConfig(key + " would be " + otherwise + ": lower listen.sql_port");
        }
        return has(key) ? small(key) : otherwise;
    }

    private static String cause(ConfigException e) {
        var cause = e.getCause();
        return cause == null ? firstLine(e) : String.valueOf(cause.getMessage());
    }

    private static String firstLine(ConfigException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    }
}
