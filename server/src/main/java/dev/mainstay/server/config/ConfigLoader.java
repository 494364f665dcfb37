package dev.mainstay.server.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.mainstay.sql.setting.SettingList;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a node's configuration file and validates every value. Each error is one line.
public final class ConfigLoader {

    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");

    /// The settings that take the place of PostgreSQL's parameters.
    private static final Map<String, String> COUNTERPARTS =
            Map.of(
                    "data_directory", "node.directory",
                    "listen_addresses", "listen.host",
                    "port", "listen.sql_port",
                    "shared_buffers", "memory.total",
                    "hba_file", "security.hba_file",
                    "ssl", "security.tls.certificate",
                    "ssl_cert_file", "security.tls.certificate",
                    "ssl_key_file", "security.tls.key",
                    "ssl_ca_file", "security.tls.client_ca",
                    "ssl_crl_file", "security.tls.revoked");

    private final Path folder;
    private final Map<String, Object> values = new HashMap<>();

    private ConfigLoader(Path folder) {
        this.folder = folder;
    }

    public static NodeConfig load(Path file) throws BadConfig {
        return load(file, ConfigLoader::printWarning);
    }

    /// @param warnings hears of each value that the operator should correct
    public static NodeConfig load(Path file, Consumer<String> warnings) throws BadConfig {
        return read(file, warnings).build(file.toAbsolutePath().normalize());
    }

    /// Returns the memory of a node that is about to be started with this file.
    ///
    /// @param isAlone whether the node has its machine for itself. Without `memory.total` it then
    ///   takes most of the machine, and otherwise the least that a node needs
    public static MemoryPlan planMemory(Path file, boolean isAlone) throws BadConfig {
        long total = isAlone ? MachineLimits.detect().memoryShare() : MemoryPlan.TOTAL_MIN;
        return read(file, _ -> {}).memory(total, null);
    }

    /// @param folder what a relative `node.directory` is relative to
    public static NodeConfig load(Config raw, Path folder) throws BadConfig {
        return read(raw, null, folder, _ -> {}).build(null);
    }

    /// Reads the archive's settings as given on a command line, without the rest of a
    /// configuration.
    public static ArchiveAccess archiveAccess(Map<String, String> settings) throws BadConfig {
        var raw = ConfigFactory.parseMap(settings, "--set");
        return read(raw, null, Path.of("").toAbsolutePath(), ConfigLoader::printWarning).archive();
    }

    /// Checks single settings, as given on a command line, without the rest of a configuration.
    /// Returns them in a spelling that needs no quotes.
    public static Map<String, String> check(Map<String, String> settings) throws BadConfig {
        var checked = new TreeMap<String, String>();
        for (var key : settings.keySet()) {
            var setting = known(key, "");
            var raw = ConfigFactory.parseMap(Map.of(key, settings.get(key)), "--set");
            var value =
                    new SettingReader(raw, null, Path.of("").toAbsolutePath(), _ -> {})
                            .read(setting);
            var written = new WrittenValue(raw, key);
            // Without its quotes, `1GB` would be another number.
            checked.put(
                    key,
                    written.isQuoted() && setting.kind() instanceof SettingType.Bytes
                            ? ConfigUnits.bytes((Long) value)
                            : written.text());
        }
        return checked;
    }

    private static ConfigLoader read(Path file, Consumer<String> warnings) throws BadConfig {
        var folder = file.toAbsolutePath().normalize().resolveSibling("");
        try {
            return read(ConfigFile.parse(file), ConfigFile.parsePlain(file), folder, warnings);
        } catch (ConfigException.IO e) {
            var why = cause(e);
            var named = why.startsWith(file.toString()) ? why : file + ": " + why;
            throw new BadConfig("cannot read " + named);
        } catch (ConfigException e) {
            throw new BadConfig(firstLine(e));
        }
    }

    private static ConfigLoader read(
            Config raw, @Nullable Config plain, Path folder, Consumer<String> warnings)
            throws BadConfig {
        try {
            var loader = new ConfigLoader(folder);
            loader.readAll(PeerSettings.joinLists(raw.resolve()), plain, warnings);
            return loader;
        } catch (ConfigException.UnresolvedSubstitution e) {
            throw new BadConfig(firstLine(e));
        }
    }

    private void readAll(Config config, @Nullable Config plain, Consumer<String> warnings)
            throws BadConfig {
        for (var entry : config.entrySet()) {
            var key = String.join(".", ConfigUtil.splitPath(entry.getKey()));
            known(key, " (" + entry.getValue().origin().description() + ")");
        }
        var reader = new SettingReader(config, plain, folder, warnings);
        for (var setting : NodeSettings.all().values()) {
            if (config.hasPath(setting.key())) {
                values.put(setting.key(), reader.read(setting));
            } else if (setting.defaultValue() != null) {
                var value = setting.kind().read(setting.defaultValue(), false);
                values.put(setting.key(), Objects.requireNonNull(value));
            }
        }
        var keyFile = file("archive.key_file");
        if (keyFile != null && SecretFile.hasEditorBytes(keyFile)) {
            warnings.accept(
                    ("archive.key_file %s has a byte order mark, UTF-16 or carriage returns, which"
                         + " version 0.3 took for a part of the key. When no node runs 0.3, replace"
                         + " the file by a copy in plain UTF-8 that passes mainstay restore"
                         + " --check")
                            .formatted(keyFile));
        }
    }

    private NodeConfig build(@Nullable Path file) throws BadConfig {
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
                security(),
                archive(),
                cluster(),
                has("node.group") ? HexFormat.fromHexDigitsToLong(text("node.group")) : 0,
                text("startup.warm_up").equals("true"),
                extensionFolders());
    }

    private List<Path> extensionFolders() throws BadConfig {
        var path = has("extensions.path") ? text("extensions.path") : "";
        return Arrays.stream(path.split(":", -1))
                .filter(one -> !one.isEmpty())
                .map(one -> folder.resolve(one).normalize())
                .toList();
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
                small("disk.background_jobs"),
                text("memory.bypass_caches").equals("true"));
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

    private NodeConfig.Security security() throws BadConfig {
        return new NodeConfig.Security(
                file("security.tls.certificate"),
                file("security.tls.key"),
                file("security.tls.client_ca"),
                file("security.tls.member_ca"),
                has(PeerSettings.MEMBER_HOSTS)
                        ? List.of(text(PeerSettings.MEMBER_HOSTS).split("[,\\s]+"))
                        : List.of(),
                file("security.tls.revoked"),
                file("security.hba_file"),
                text("security.tls.http").equals("true"),
                text("security.insecure").equals("true"),
                text("security.tls.sql_optional").equals("true"),
                text("security.tls.required").equals("true"),
                !text("security.tls.required").equals("false"));
    }

    private PeerSettings cluster() throws BadConfig {
        return PeerSettings.of(
                has("cluster.peers") ? text("cluster.peers") : "",
                small("cluster.discovery_port"),
                file("cluster.secret_file"),
                text("cluster.create").equals("true"),
                has("cluster.standby_of") ? text("cluster.standby_of") : "");
    }

    private ArchiveAccess archive() throws BadConfig {
        return new ArchiveAccess(
                file("archive.key_file"),
                text("archive.trial").equals("true"),
                (String) values.get("archive.s3.endpoint"),
                (String) values.get("archive.s3.region"),
                has("archive.s3.path_style")
                        ? (Boolean) text("archive.s3.path_style").equals("true")
                        : null,
                file("archive.s3.credentials_file"),
                new ArchiveAccess.Role(
                        ArchiveAccess.CredentialSource.valueOf(
                                text("archive.s3.credentials").toUpperCase(Locale.ROOT)),
                        (String) values.get("archive.s3.credentials_endpoint"),
                        (String) values.get("archive.s3.role_arn"),
                        file("archive.s3.web_identity_token_file")));
    }

    private @Nullable Path file(String key) throws BadConfig {
        return has(key) ? folder.resolve(text(key)).normalize() : null;
    }

    private static NodeSetting known(String key, String origin) throws BadConfig {
        var setting = NodeSettings.all().get(key);
        if (setting == null) {
            throw new BadConfig("unknown setting " + key + origin + advice(key));
        }
        return setting;
    }

    /// Says what to do about an unknown name, which is often one of `postgresql.conf`.
    private static String advice(String key) {
        var parameter = SettingList.find(key);
        if (parameter == null) {
            return EditDistance.hint(key, NodeSettings.all().keySet())
                    .orElse("; mainstay settings lists all settings");
        } else if (COUNTERPARTS.containsKey(parameter.name())) {
            return "; use " + COUNTERPARTS.get(parameter.name());
        } else if (parameter.name().matches("archive_(mode|command|library)")) {
            return "; use ALTER SYSTEM SET ha.archive";
        }
        return parameter.isSetByAlterSystem()
                ? "; set this parameter in SQL, with ALTER SYSTEM"
                : "; this parameter of PostgreSQL cannot be set in Mainstay";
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

    /// Prints to the standard error, because a script may read a command's standard output.
    @SuppressWarnings("SystemOut")
    private static void printWarning(String warning) {
        System.err.println("warning: " + warning);
    }

    private static String cause(ConfigException e) {
        var cause = e.getCause();
        return cause == null ? firstLine(e) : String.valueOf(cause.getMessage());
    }

    private static String firstLine(ConfigException e) {
        return String.valueOf(e.getMessage()).lines().findFirst().orElse("").replace("\\u0000", "");
    }
}
