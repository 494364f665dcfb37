package dev.mainstay.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A `node.conf` and the files that it names, as people write and save them.
class ConfigSpellingsTest {

    @TempDir private Path folder;

    private NodeConfig load(String lines) throws IOException, BadConfig {
        var file = Files.writeString(folder.resolve("node.conf"), "node.name = a\n" + lines + "\n");
        return ConfigLoader.load(file);
    }

    private void assertDirectory(String line, String meant) throws Exception {
        assertThat(load(line).directory()).as(line).isEqualTo(folder.resolve(meant));
    }

    private void assertRefused(String line, String cause) {
        assertThatThrownBy(() -> load(line), line)
                .isInstanceOf(BadConfig.class)
                .hasMessageContainingAll("node.conf: 2", cause);
    }

    @Test
    void strings_areSpelledAsInPostgres() throws Exception {
        assertDirectory("node.directory = '/srv/data'  # it's here", "/srv/data");
        assertDirectory("node.directory '/srv/data'#here", "/srv/data");
        assertDirectory("node.directory = 'o''brien\\'s \\\\ \\101\\t\\q'", "o'brien's \\ A\tq");
        assertDirectory("node.directory = 'a#b, {c} \"d\" ${e}//f'", "a#b, {c} \"d\" ${e}/f");
        assertDirectory("node.directory = \"a\\\"\\u0062'#\"", "a\"b'#");
        assertDirectory("node.directory = x\nnode.directory = null", "data");
        assertDirectory("node.directory = ${PATH}", System.getenv("PATH"));
        assertDirectory("Node.Directory 'X'\nINCLUDE_IF_EXISTS 'none'", "X");
        assertDirectory("NODE { DIRECTORY = Include }", "Include");
        assertDirectory("node.directory = /srv/${node.name}/x\nnode.name = 'b'", "/srv/b/x");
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
        assertDirectory(
                "node.directory = /srv/o'brien/my data # a comment", "/srv/o'brien/my data");
        assertDirectory("node.directory = ${node.name}//data", "a/data");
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
        assertRefused("node.directory = /srv//my data", "with // in quotes");
        assertRefused("node.directory = ${node.directory}/x", "refers to itself");
        assertRefused("node.directory = ~/data", "~ is not expanded");
        assertRefused("node.directory = ''", "a folder");
        assertRefused("node.directory = $HOME/data", "$");
        assertRefused("node.directory =\nlisten.sql_port = 1", "the value is missing");
        assertRefused("advertise.host = # none", "the value is missing");
        assertRefused("node.directory = data listen.sql_port=1", "one name = value on each line");
        assertRefused("node.directory data listen.sql_port 1", "runs into the next setting");
        assertRefused("log.kept_entries = '7d'", "must be a whole number");
        assertRefused("disk.reserve = 'NaN'", "must be a size");
        assertRefused("security.insecure = o", "true or false");
        assertRefused("memory.total = '4 GX'", "memory.total = '4 GX'");
        var latin = Files.writeString(folder.resolve("l"), "node.directory = é", ISO_8859_1);
        assertThatThrownBy(() -> ConfigLoader.load(latin)).hasMessageContaining("in UTF-8");
    }

    @Test
    void unitsAndBooleans_areSpelledAsInPostgres() throws Exception {
        for (var time : List.of("2min", "'2min'", "'2 min'", "120000000us", "'2m'")) {
            assertThat(load("kv.request_timeout = " + time).limits().requestTimeout())
                    .isEqualTo(Duration.ofMinutes(2));
        }
        for (var size :
                List.of("1GB", "\"1 GB\"", "'1GB'", "'1024 MB'", "'1048576kB'", "'1 GiB'")) {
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
    void otherSpellingsOfHocon_areRefusedWithWhatToWrite() {
        assertRefused("// a comment", "begin a comment with #");
        assertRefused("node.directory = /srv // a comment", "begin a comment with #");
        assertRefused("node.directory = /srv// a comment", "begin a comment with #");
        assertRefused("node.directory : /srv", "write name = value");
        assertRefused("cluster.peers += d", "write name = value");
        assertRefused("node { directory = x, name = b }", "one name = value on each line");
        assertRefused("node.directory = x,", "one name = value on each line");
        assertRefused("cluster.peers = [\n a\n]", "a list on one line");
        assertRefused("node.directory = [x]", "must be a folder");
        assertRefused("node.directory = \"\"\"x\"\"\"", "straight quotes at both ends");
        assertRefused("node.directory = \"/srv/\"${node.name}", "in a value without quotes");
        assertRefused("node.directory = x${?SUFFIX}", "as ${NAME}");
        assertRefused("include \"more\"", "write include 'FILE'");
        assertRefused("include file(\"more.conf\")", "write include 'FILE'");
        assertRefused("log.kept_bytes = 1.5M", "such as MB or MiB");
        assertRefused("ha.history_retention = 2 days", "such as ms, s, min or h");
        assertRefused("kv.txn_ops = 010", "without a leading zero");
        assertRefused("kv.txn_ops = 1.5", "whole number");
    }

    @Test
    void aRefusal_namesEveryWrongLine() {
        assertThatThrownBy(() -> load("// one\nkv.txn_op = 1\ndisk.reserve = 1G"))
                .hasMessageContainingAll("node.conf: 2", "node.conf: 3", "node.conf: 4");
    }

    @Test
    void theFileOfALocalCluster_isReadAsEachReleaseWroteIt() throws Exception {
        var settings =
                Map.of(
                        "archive.key_file", "/a b/\"\\#'${x}",
                        "archive.s3.region", "eu-west-1",
                        "listen.sql_port", 9000,
                        "node.name", "n0");
        var released =
                """
                archive {
                    "key_file"="/a b/\\"\\\\#'${x}"
                    s3 {
                        region=eu-west-1
                    }
                }
                listen {
                    "sql_port"=9000
                }
                node {
                    name=n0
                }
                """;
        for (var text : List.of(released, ConfigFile.format(settings))) {
            assertThat(load(text))
                    .usingRecursiveComparison()
                    .ignoringFields("file")
                    .isEqualTo(ConfigLoader.load(settings, folder));
        }
    }

    @Test
    void includedFiles_takeTheSameSpellings() throws Exception {
        SavedAs.CRLF.write(folder.resolve("more.cfg"), "node.directory = '/srv/data'\n");

        assertDirectory("include 'more.cfg'\ninclude_if_exists = 'none.conf'", "/srv/data");
        assertRefused("include 'none.conf'", "No such file");
        assertRefused("include 'node.conf'", "includes itself");
    }

    @Test
    void arguments_takeTheSameSpellings() throws BadConfig {
        var given = Map.of("disk.reserve", "'1kB'", "security.hba_file", "'/a//b'");

        assertThat(ConfigLoader.check(given))
                .isEqualTo(Map.of("disk.reserve", "1kB", "security.hba_file", "/a//b"));
        assertThatThrownBy(() -> ConfigLoader.check(Map.of("security.hba_file", "'/a")))
                .hasMessageContaining("straight quotes");
    }

    @Test
    void howAFileIsSaved_changesNothing_orIsNamedAsTheCause() throws Exception {
        var text = "# Zoë's node\nnode.name = 'a'\nkv.txn_ops 5\nnode.directory = /srv//data\n";
        var file = folder.resolve("node.conf");
        var clean = ConfigLoader.load(SavedAs.PLAIN.write(file, text));
        for (var form : SavedAs.values()) {
            form.write(file, text);
            if (form.isUtf8()) {
                assertThat(ConfigLoader.load(file)).as("%s", form).isEqualTo(clean);
            } else {
                assertThatThrownBy(() -> ConfigLoader.load(file), "%s", form)
                        .hasMessageContaining("save it as text in UTF-8");
            }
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
    void dataAtAPathThatAnOldReleaseMisread_stopsTheNode() throws Exception {
        Files.writeString(folder.resolve("more.conf"), "node.directory = other");
        for (var misread :
                Map.of(
                                "node.directory = '/srv/data'", "'/srv/data'",
                                "node.directory = 'one//two'", "'one",
                                "node.directory = srv//data", "srv",
                                "node.directory = \"four#1\"", "four",
                                "include 'more.conf'", "data")
                        .entrySet()) {
            var used = Files.createDirectories(folder.resolve(misread.getValue()));
            Files.createFile(used.resolve("identity"));
            var advice = "node.directory = \"" + used + "\"";

            assertThatThrownBy(() -> load(misread.getKey()))
                    .hasMessageContaining("Write " + advice);
            assertThat(load(advice).directory()).isEqualTo(used);
        }
    }
}
