package dev.mainstay.server.config;

import dev.mainstay.sql.setting.SettingList;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a node's configuration file and validates every value. A refusal names all wrong lines.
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
        return read(file).build(file.toAbsolutePath().normalize());
    }

    /// Returns the memory of a node that is about to be started with this file.
    ///
    /// @param isAlone whether the node has its machine for itself. Without `memory.total` it then
    ///   takes most of the machine, and otherwise the least that a node needs
    public static MemoryPlan planMemory(Path file, boolean isAlone) throws BadConfig {
        long total = isAlone ? MachineLimits.detect().memoryShare() : MemoryPlan.TOTAL_MIN;
        return read(file).memory(total, null);
    }

    /// @param folder what a relative `node.directory` is relative to
    public static NodeConfig load(Map<String, ?> settings, Path folder) throws BadConfig {
        return read(ConfigFile.of(settings, "--set"), folder).build(null);
    }

    /// Reads the archive's settings as given on a command line, without the rest of a
    /// configuration.
    public static ArchiveAccess archiveAccess(Map<String, String> settings) throws BadConfig {
        return read(ConfigFile.of(check(settings), "--set"), Path.of("").toAbsolutePath())
                .archive();
    }

    /// Checks single settings, as given on a command line, without the rest of a configuration.
    /// Returns them without quotes.
    public static Map<String, String> check(Map<String, String> settings) throws BadConfig {
        var checked = new TreeMap<String, String>();
        for (var setting : settings.entrySet()) {
            if (ConfigFile.isBrokenString(setting.getValue())) {
                throw new BadConfig(setting + ": a string needs straight quotes at both ends");
            }
            checked.put(setting.getKey(), ConfigFile.unquote(setting.getValue()));
        }
        var _ = read(ConfigFile.of(checked, "--set"), Path.of("").toAbsolutePath());
        return checked;
    }

    private static ConfigLoader read(Path file) throws BadConfig {
        return read(ConfigFile.read(file), file.toAbsolutePath().normalize().resolveSibling(""));
    }

    private static ConfigLoader read(ConfigFile file, Path folder) throws BadConfig {
        var loader = new ConfigLoader(folder);
        for (var setting : NodeSettings.all().values()) {
            if (setting.defaultValue() != null) {
                var value = setting.kind().read(setting.defaultValue());
                loader.values.put(setting.key(), Objects.requireNonNull(value));
            }
        }
        var refusals = new ArrayList<>(file.malformed());
        for (var assignment : file.assignments()) {
            try {
                loader.set(assignment, file);
            } catch (BadConfig e) {
                refusals.add(e.getMessage());
            }
        }
        if (!refusals.isEmpty()) {
            throw new BadConfig(String.join("\n", refusals));
        }
        return loader;
    }

    private void set(ConfigFile.Assignment assignment, ConfigFile file) throws BadConfig {
        var kind = known(assignment.name(), " (" + assignment.origin() + ")").kind();
        var text = file.text(assignment);
        if (text == null) {
            return;
        }
        var value = kind.read(text);
        if (value == null || (assignment.isList() && !kind.means(SettingType.Meaning.LIST))) {
            throw assignment.refusal(kind.requirement());
        }
        if (kind.means(SettingType.Meaning.PATH)) {
            if (text.startsWith("~/")) {
                throw assignment.refusal(
                        "~ is not expanded, so this is %s: write the whole path"
                                .formatted(folder.resolve(text)));
            }
            if (Stream.of(text.split("\\h")).skip(1).anyMatch(NodeSettings.all()::containsKey)) {
                throw assignment.refusal("the value runs into the next setting");
            }
        }
        if (assignment.name().equals("node.directory")) {
            requireNoDataElsewhere(assignment, text);
        }
        values.put(assignment.name(), value);
    }

    /// Refuses a data directory if the node's data is where releases up to 0.3 put it. They took
    /// single quotes for letters, ended a path at `//` or `#`, and could skip an included file. An
    /// empty node in the intended folder would look like the loss of all data.
    private void requireNoDataElsewhere(ConfigFile.Assignment assignment, String text)
            throws BadConfig {
        var meant = folder.resolve(text).normalize();
        var others = new ArrayList<>(List.of(text, "'" + text + "'"));
        if (assignment.isIncluded() && !hasData(meant)) {
            others.add(text("node.directory"));
        }
        for (var other : others) {
            var used = folder.resolve(other.split("//|#", 2)[0]).normalize();
            if (!used.equals(meant) && hasData(used)) {
                throw assignment.refusal(
                        ("a node's data is in %s, where release 0.3 took this line to point. Write"
                             + " node.directory = \"%1$s\", or stop the node and move the data to"
                             + " %s")
                                .formatted(used, meant));
            }
        }
    }

    private static boolean hasData(Path directory) {
        return Stream.of("identity", "bootstrap", "removed")
                .anyMatch(file -> Files.isRegularFile(directory.resolve(file)));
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
                Integer.parseInt(text("cluster.initial_postgres_version")),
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
}
