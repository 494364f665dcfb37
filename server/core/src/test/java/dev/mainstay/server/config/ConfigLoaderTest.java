package dev.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigLoaderTest {

    @TempDir private Path folder;

    @Test
    void aNameIsEnough_theRestHasDefaults() throws Exception {
        var config = load("node.name = n1");

        assertThat(config.name()).isEqualTo("n1");
        assertThat(config.directory()).isEqualTo(folder.resolve("data"));
        assertThat(config.listen())
                .isEqualTo(new NodeConfig.Listen("127.0.0.1", 7400, 7401, 7402, 7403));
        assertThat(config.advertise())
                .isEqualTo(new NodeConfig.Advertise("127.0.0.1", 7400, 7401, 7402, 7403));
        assertThat(config.raft().electionTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.raft().diskReserveBytes()).isEqualTo(1 << 30);
        assertThat(config.retention().history()).isEqualTo(Duration.ofHours(24));
        assertThat(config.retention().outcome()).isEqualTo(Duration.ofHours(1));
        assertThat(config.limits().requestBytesMax()).isEqualTo(1_572_864);
        assertThat(config.limits().txnOpsMax()).isEqualTo(128);
        assertThat(config.group()).isZero();
    }

    @Test
    void portsFollowTheSqlPort_unlessSet() throws Exception {
        var config = load("node.name = n1\nlisten.sql_port = 9000\nlisten.raft_port = 1234");

        assertThat(config.listen())
                .isEqualTo(new NodeConfig.Listen("127.0.0.1", 9000, 9001, 1234, 9003));
    }

    @Test
    void listenAndAdvertise_areSeparate() throws Exception {
        var config =
                load(
                        """
                        node.name = n1
                        listen.host = 0.0.0.0
                        advertise.host = db1.example.org
                        advertise.grpc_port = 443
                        """);

        assertThat(config.listen().host()).isEqualTo("0.0.0.0");
        assertThat(config.advertise())
                .isEqualTo(new NodeConfig.Advertise("db1.example.org", 7400, 443, 7402, 7403));
    }

    @Test
    void listeningEverywhere_needsAName() {
        assertRefused("node.name = n1\nlisten.host = 0.0.0.0")
                .hasMessageContaining("advertise.host must be set");
    }

    @Test
    void anUnknownKey_namesTheNearest() {
        assertRefused("node.name = n1\nha.election_timout = 2s")
                .hasMessageContaining("unknown setting ha.election_timout")
                .hasMessageContaining("2")
                .hasMessageContaining("did you mean ha.election_timeout?");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    data_directory    | use node.directory
                    Port              | use listen.sql_port
                    shared_buffers    | use memory.total
                    archive_command   | use ALTER SYSTEM SET ha.archive
                    statement_timeout | set this parameter in SQL, with ALTER SYSTEM
                    archive_timeout   | set this parameter in SQL, with ALTER SYSTEM
                    ha.route          | set this parameter in SQL, with ALTER SYSTEM
                    max_connections   | set this parameter in SQL, with ALTER SYSTEM
                    huge_pages        | this parameter of PostgreSQL cannot be set in Mainstay
                    include_dir       | mainstay settings lists all settings
                    """)
    void anUnknownKey_thatIsNoTypingError_saysWhatToDo(String key, String advice) {
        assertRefused("node.name = n1\n" + key + " = 1")
                .hasMessageStartingWith("unknown setting " + key.toLowerCase(Locale.ROOT))
                .hasMessageEndingWith("; " + advice);
    }

    @Test
    void aValueOutOfRange_namesKeyValueAndRange() {
        assertRefused("node.name = n1\nha.election_timeout = 10ms")
                .hasMessageContaining("ha.election_timeout = 10ms")
                .hasMessageContaining("min or h, 300ms to 50s");
        assertRefused("node.name = n1\nkv.txn_ops = 0")
                .hasMessageContaining("kv.txn_ops = 0")
                .hasMessageContaining("leading zero, 1 to 100000");
        assertRefused("node.name = n1\nkv.request_bytes = 1 GB")
                .hasMessageContaining("kv.request_bytes")
                .hasMessageContaining("MiB, 1 KiB to 10 MiB");
        assertRefused("node.name = \"n 1\"")
                .hasMessageContaining("must be 1 to 64 letters, digits");
    }

    @Test
    void aValueOfAnotherType_isRefused() {
        assertRefused("node.name = n1\nha.election_timeout = soon")
                .hasMessageContaining("ha.election_timeout = soon");
        assertRefused("node.name = n1\nkv.txn_ops = [1]").hasMessageContaining("kv.txn_ops");
        assertRefused("node.name = n1\ndisk.reserve = \"1 GX\"")
                .hasMessageContaining("disk.reserve");
        assertRefused("node.name = n1\nnode.group = xyz").hasMessageContaining("hexadecimal");
    }

    @Test
    void theNameMustBeSet() {
        assertRefused("").hasMessageContaining("node.name must be set");
    }

    @Test
    void equalPorts_areRefused() {
        assertRefused("node.name = n1\nlisten.grpc_port = 7400").hasMessageContaining("differ");
    }

    @Test
    void portsAbove65535_areRefused() {
        assertRefused("node.name = n1\nlisten.sql_port = 65535")
                .hasMessageContaining("listen.grpc_port would be 65536");
    }

    @Test
    void anUnresolvedSubstitution_isOneLine() {
        assertRefused("node.name = ${nobody.set.this}").hasMessageContaining("nobody.set.this");
    }

    @Test
    void aMissingFile_aFolderAndBadSyntax_areOneLineEach() throws IOException {
        var broken = folder.resolve("node.conf");
        Files.writeString(broken, "node {\n name = a");

        assertThatThrownBy(() -> ConfigLoader.load(folder.resolve("none.conf")))
                .isInstanceOf(BadConfig.class)
                .hasMessageContaining("cannot read");
        assertThatThrownBy(() -> ConfigLoader.load(folder)).isInstanceOf(BadConfig.class);
        assertThatThrownBy(() -> ConfigLoader.load(broken))
                .isInstanceOf(BadConfig.class)
                .hasMessageContaining("node.conf");
    }

    @Test
    void theDirectory_isRelativeToTheFile() throws IOException, BadConfig {
        var file = folder.resolve("node.conf");
        Files.writeString(file, "node.name = n1\nnode.directory = ../elsewhere");

        assertThat(ConfigLoader.load(file).directory())
                .isEqualTo(folder.resolveSibling("elsewhere"));
    }

    @Test
    void singleSettings_areCheckedWithoutTheRest() throws Exception {
        ConfigLoader.check(Map.of("ha.election_timeout", "2s", "kv.txn_ops", "256"));

        assertThatThrownBy(() -> ConfigLoader.check(Map.of("kv.txn_ops", "many")))
                .isInstanceOf(BadConfig.class)
                .hasMessageContaining("kv.txn_ops");
        assertThatThrownBy(() -> ConfigLoader.check(Map.of("kv.txn_op", "1")))
                .hasMessageContaining("did you mean kv.txn_ops?");
    }

    private NodeConfig load(String text) throws BadConfig, IOException {
        return ConfigLoader.load(Files.writeString(folder.resolve("node.conf"), text));
    }

    private org.assertj.core.api.AbstractThrowableAssert<?, ?> assertRefused(String text) {
        return assertThatThrownBy(() -> load(text))
                .isInstanceOf(BadConfig.class)
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("\n"));
    }
}
