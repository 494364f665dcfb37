package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A `node.conf` and the files that it names, as people write and save them.
class ConfigSpellingsTest {

    @TempDir private Path folder;
    private final List<String> warnings = new ArrayList<>();

    private NodeConfig load(String lines) throws IOException, BadConfig {
        warnings.clear();
        var file = Files.writeString(folder.resolve("node.conf"), "node.name = a\n" + lines + "\n");
        return ConfigLoader.load(file, warnings::add);
    }

    private void assertDirectory(String line, String meant) throws Exception {
        assertThat(load(line).directory()).as(line).isEqualTo(folder.resolve(meant));
        assertThat(warnings).as(line).isEmpty();
    }

    private void assertRefused(String line, String cause) {
        assertThatThrownBy(() -> load(line), line)
                .isInstanceOf(BadConfig.class)
                .hasMessageContainingAll("node.conf: ", cause);
    }

    @Test
    void strings_areSpelledAsInPostgres() throws Exception {
        assertDirectory("node.directory = '/srv/data'  # it's here", "/srv/data");
        assertDirectory("node.directory '/srv/data'#here", "/srv/data");
        assertDirectory("node.directory = 'o''brien\\'s \\\\ \\101\\t\\q'", "o'brien's \\ A\tq");
        assertDirectory("node.directory = 'a#b, {c} \"d\" ${e}//f'", "a#b, {c} \"d\" ${e}/f");
        assertDirectory("node { directory = 'x', name = 'b' }", "x");
        assertDirectory("node.directory =\n  'x'", "x");
        assertDirectory("Node.Directory 'X'\nINCLUDE_IF_EXISTS 'none'", "X");
        assertDirectory("NODE { DIRECTORY = Include }", "Include");
        assertDirectory("node.name = 'b'\nnode.directory = /srv/${node.name}/x", "/srv/b/x");
        assertThat(load("cluster.peers = ['a:1', b:2]").cluster().peers())
                .hasToString("[a:1, b:2]");
        assertThat(load("cluster.peers = 'a, b:2'").cluster().peers()).hasToString("[a:7404, b:2]");
    }

    @Test
    void thePrimaryOfAStandby_isOtherPeers_orAnArchive() throws Exception {
        var standby = "cluster.peers = [a]\ncluster.standby_of = ";
        assertThat(load(standby + "[B, c:1]").cluster().primaryPeers())
                .hasToString("[b:7404, c:1]");
        assertThat(load(standby + "s3://bucket/db").cluster().primaryArchive())
                .isEqualTo("s3://bucket/db");
        assertThatThrownBy(() -> load(standby + "[b, a]"))
                .hasMessageContaining("must name the other site");
        assertThatThrownBy(() -> load(standby + "','")).hasMessageContaining("names no primary");
        assertThatThrownBy(() -> load(standby + "[]")).isInstanceOf(BadConfig.class);
        assertThatThrownBy(() -> load(standby + "https://b/c")).isInstanceOf(BadConfig.class);
        assertThatThrownBy(() -> load("cluster.standby_of = b"))
                .hasMessageContaining("needs cluster.peers");
    }

    @Test
    void unquotedValues_meanWhatTheySay() throws Exception {
        assertDirectory("node.directory = /srv//data", "/srv/data");
        assertDirectory("node.directory = /srv//data  // a comment", "/srv/data");
        assertDirectory("node.directory = /srv/data// a comment", "/srv/data");
        assertDirectory("node.directory = //srv/data", "/srv/data");
        assertDirectory("node.directory = ${node.name}//data", "a/data");
        assertDirectory("node { directory = /srv//data, name = b }", "/srv/data");
        assertDirectory("node { directory = /srv//data }", "/srv/data");
        assertDirectory("node.directory = /srv/db@1:a+b=c", "/srv/db@1:a+b=c");
        assertThat(load("archive.s3.endpoint = http://127.0.0.1:9000 # ours").archive().endpoint())
                .isEqualTo("http://127.0.0.1:9000");
        assertThat(load("listen.host = ::1").listen().host()).isEqualTo("::1");
    }

    @Test
    void doubtfulValues_areRefusedWithLineAndCause() throws IOException {
        assertRefused("node.directory = '/srv/data", ": 2): a string needs straight quotes");
        assertRefused("node.directory = '/srv/o'brien'", "straight quotes");
        assertRefused("node.directory = ‘/srv/data’", "straight quotes");
        assertRefused("node.directory = /srv/data#1", "a blank before the comment");
        assertRefused("node.directory = /srv//my data", "put the value in quotes");
        assertRefused("node.directory = /srv//${node.name}", "put the value in quotes");
        assertRefused("node.directory = ~/data", "~ is not expanded");
        assertRefused("node.directory = ''", "a folder");
        assertRefused("node.directory = $HOME/data", "$");
        assertRefused("node.directory =\nlisten.sql_port = 1", "node.directory = \"\"");
        assertRefused("advertise.host = # none\n\nlisten.sql_port=1", ": 2): must be");
        assertRefused("ha.election_timeout =", "ha.election_timeout = \"\"");
        assertRefused("node.directory = # none\nlisten.sql_port 1", "the value is missing");
        assertRefused("node.directory =\ninclude 'more.conf'", "the value is missing");
        assertRefused("node.directory data listen.sql_port 1", "runs into the next setting");
        assertRefused("log.kept_entries = '7d'", "must be a number");
        assertRefused("disk.reserve = 'NaN'", "must be a size");
        assertRefused("security.insecure = o", "true or false");
        assertRefused("memory.total = '4 GX'", "memory.total = '4 GX'");
        var latin = Files.writeString(folder.resolve("l"), "node.directory = é", ISO_8859_1);
        assertThatThrownBy(() -> ConfigLoader.load(latin)).hasMessageContaining("as UTF-8");
    }

    @Test
    void unitsAndBooleans_areSpelledAsInPostgres() throws Exception {
        for (var time : List.of("2min", "'2min'", "'2 min'", "120000000us", "'2m'")) {
            assertThat(load("kv.request_timeout = " + time).limits().requestTimeout())
                    .isEqualTo(Duration.ofMinutes(2));
        }
        for (var size : List.of("'1GB'", "'1024 MB'", "'1048576kB'", "'1 GiB'")) {
            assertThat(load("disk.reserve = " + size).raft().diskReserveBytes()).isEqualTo(1 << 30);
        }
        for (var yes : List.of("on", "'on'", "YES", "1", "t", "True")) {
            assertThat(load("security.insecure = " + yes).security().isInsecure()).isTrue();
        }
        for (var no : List.of("off", "'false'", "no", "0")) {
            assertThat(load("security.tls.required = " + no).security().isTlsRequired()).isFalse();
        }
    }

    @Test
    void aSizeOrDurationWithoutAUnit_isRefused() throws Exception {
        for (var setting : NodeSettings.all().values()) {
            if (setting.type().matches("bytes|duration")) {
                for (var number :
                        List.of(
                                "1000",
                                "86400",
                                "'86400'",
                                "2e6",
                                "0x200000",
                                "2000000000",
                                "2000.5")) {
                    assertRefused(setting.key() + " = " + number, "with a unit");
                }
            }
        }
        assertThat(load("disk.reserve = 0").raft().diskReserveBytes()).isZero();
    }

    @Test
    void anUnquotedMegabyte_staysDecimal_unlessOnlyPostgresReadingIsInRange() throws Exception {
        assertThat(load("disk.reserve = 64MB").raft().diskReserveBytes()).isEqualTo(64_000_000);
        assertThat(warnings).singleElement().asString().contains("64000000 bytes", "'64MB'");
        assertThat(load("log.segment_bytes = 64kB").raft().segmentBytesMax()).isEqualTo(65_536);
        assertThat(warnings).isEmpty();
    }

    @Test
    void hocon_keepsItsMeaning() throws Exception {
        Files.writeString(folder.resolve("more.conf"), "kv.txn_ops = 7 // it's seven");
        Files.writeString(folder.resolve("other.json"), "{\"kv\": {\"txn_ops\": 8}}");
        for (var lines :
                List.of(
                        "listen { sql_port: 9000, raft_port = 1234 } // it's a comment",
                        "listen.sql_port = 9000//the port, \"mine\"\nkv.txn_ops = 010#ten",
                        "listen\n{\n sql_port = // why\n 9000\n}\ndisk.reserve =\n 64 MiB",
                        "\"node\" { \"directory\" : \"/srv//'a' # b\" }",
                        "node.directory = \"\"\"/srv/\"a\"//b\"\"\"",
                        "node.directory = /srv/o'brien/my data",
                        "node.directory = \"/srv/\"${node.name}-1${?NOBODY_SET_THIS}",
                        "node.directory = \"/srv\"//a comment",
                        "node.directory = ${PATH}",
                        "node { name = b }//a comment",
                        "node.name = b//a comment",
                        "node.directory = null",
                        "cluster.peers = [\n a//first\n \"b:1\", c # it's last\n]",
                        "cluster.peers = [a]\ncluster.peers += d",
                        "disk.reserve = 1 GB\nlog.kept_bytes = 1.5M\nha.history_retention = 2 days",
                        "kv.request_timeout = 1500ms\nlog.kept_entries = 1e+3",
                        "include \"more\"\ninclude \"missing.conf\"",
                        "include required( \"more.conf\" )",
                        "include \"other\"",
                        "include file(\"" + folder + "/other.json\")")) {
            var config = load(lines);
            var plain = ConfigFactory.parseFile(folder.resolve("node.conf").toFile());

            assertThat(config)
                    .as(lines)
                    .usingRecursiveComparison()
                    .ignoringFields("file")
                    .isEqualTo(ConfigLoader.load(plain, folder));
        }
    }

    @Test
    void includedFiles_takeTheSameSpellings() throws Exception {
        SavedAs.POWERSHELL.write(folder.resolve("more.conf"), "node.directory = '/srv/data'\n");

        assertDirectory("include \"more\"", "/srv/data");
        assertDirectory("include file(\"" + folder + "/more.conf\")", "/srv/data");
        assertDirectory("include 'more.conf'\ninclude_if_exists = 'none.conf'", "/srv/data");
        assertThatThrownBy(() -> load("include 'none.conf'")).hasMessageContaining("none.conf");
        assertThatThrownBy(() -> load("include 'node.conf'")).isInstanceOf(BadConfig.class);
    }

    @Test
    void aFileThatHoconWouldSkip_isRefused() throws Exception {
        Files.writeString(folder.resolve("more.cfg"), "node.directory = /srv/data");

        assertRefused("include \"more.cfg\"", "write include '");
        assertDirectory("include_if_exists 'more.cfg'", "/srv/data");
    }

    @Test
    void argumentsAndVariables_takeTheSameSpellings() throws BadConfig {
        var given = Map.of("disk.reserve", "'1kB'", "security.hba_file", "'/a//b'");
        var environment =
                ConfigFactory.parseMap(
                        Map.of("D", "'/srv/data'"),
                        ConfigFactory.systemEnvironment().origin().description());
        var file =
                ConfigFactory.parseString("node { name = a, directory = ${D} }")
                        .resolveWith(environment, ConfigResolveOptions.noSystem());

        assertThat(ConfigLoader.check(given))
                .isEqualTo(Map.of("disk.reserve", "1 KiB", "security.hba_file", "/a//b"));
        assertThat(ConfigLoader.load(file, folder).directory()).isEqualTo(Path.of("/srv/data"));
    }

    @Test
    void howAFileIsSaved_changesNothing() throws Exception {
        var text = "# Zoë's node\nnode.name = 'a'\nkv.txn_ops 5\nnode.directory = /srv//data\n";
        var file = folder.resolve("node.conf");
        var clean = ConfigLoader.load(SavedAs.PLAIN.write(file, text));
        for (var form : SavedAs.values()) {
            assertThat(ConfigLoader.load(form.write(file, text))).as("%s", form).isEqualTo(clean);
            assertThat(SecretFile.read(form.write(file, "0123456789\n"), 10).secret())
                    .asString(ISO_8859_1)
                    .isEqualTo("0123456789");
        }
    }

    @Test
    void aBinarySecret_keepsItsBytes() throws IOException {
        byte[] secret = {-1, -2, '\r', '\n', -128, 7, '\r', 'x'};

        assertThat(SecretFile.read(Files.write(folder.resolve("key"), secret), 8).secret())
                .isEqualTo(secret);
    }

    @Test
    void dataAtAMisreadPath_staysInUse_withAWarning() throws Exception {
        for (var value :
                List.of(
                        "'/srv/data'",
                        "'one//two'",
                        "'${node.name}/data'",
                        "srv//data",
                        "three//my data, all of it",
                        "four#1",
                        "'five",
                        "'six' x",
                        "~/data")) {
            var line = "node.directory = " + value;
            var misread = ConfigFactory.parseString("node.name = a\n" + line).resolve();
            var used = Files.createDirectories(folder.resolve(misread.getString("node.directory")));
            Files.createFile(used.resolve("identity"));

            // The second line is one that plain HOCON refuses.
            assertThat(load(line + "\nlisten.host = ::1").directory()).isEqualTo(used);
            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("node.conf: 2", "Write node.directory = \"" + used + "\"");
        }
    }

    @Test
    void dataBesideASettingThatHoconSkipped_staysInUse_withAWarning() throws Exception {
        var used = Files.createDirectories(folder.resolve("data"));
        Files.createFile(used.resolve("identity"));
        var more = Files.writeString(folder.resolve("more.conf"), "node.directory = other");
        // HOCON finds no included file beside a `node.conf` whose name has no folder.
        var bare = Files.createTempFile(Path.of(""), "node", ".conf");
        try {
            Files.writeString(
                    bare,
                    "node.name = a\ninclude \"%s\""
                            .formatted(Path.of("").toAbsolutePath().relativize(more)));

            assertThat(ConfigFile.parse(bare).hasPath("node.directory")).isTrue();
            assertThat(ConfigFile.parsePlain(bare))
                    .isEqualTo(ConfigFactory.parseString("node.name = a"));
        } finally {
            Files.delete(bare);
        }
        assertThat(load("# old\rnode.directory = other").directory()).isEqualTo(used);
        assertThat(warnings).singleElement().asString().contains(used + " stays in use");
        assertDirectory("include \"more.conf\"", "other");
        assertDirectory("include_if_exists = 'more.conf'", "other");
    }

    @Test
    void aKeyAtAMisreadPath_staysInUse_andItsByteOrderMarkIsReported() throws Exception {
        var used = SavedAs.BYTE_ORDER_MARK.write(folder.resolve("'key'"), "k".repeat(32));

        assertThat(load("archive.key_file = 'key'").archive().keyFile()).isEqualTo(used);
        assertThat(warnings).hasSize(2).last().asString().contains("byte order mark");
    }
}
