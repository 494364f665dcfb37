package dev.mainstay.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.cli.start.SettingsCommand;
import dev.mainstay.server.config.NodeSettings;
import dev.mainstay.support.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class CliTest {

    private final StringWriter err = new StringWriter();
    private final StringWriter out = new StringWriter();

    @Test
    void everyCommand_explainsItself() {
        explain(Cli.commands(new FakeNode()));
    }

    private static void explain(CommandLine command) {
        assertThat(command.getUsageMessage()).contains("Usage:");
        assertThat(command.getCommandSpec().usageMessage().description())
                .as(command.getCommandName())
                .isNotEmpty();
        command.getSubcommands().values().forEach(CliTest::explain);
    }

    @Test
    void theTableOfSettings_hasEveryKey() {
        for (var setting : NodeSettings.all().values()) {
            assertThat(SettingsCommand.row(setting))
                    .contains(
                            setting.key(),
                            setting.shownDefault(),
                            setting.range(),
                            setting.description());
        }
    }

    @Test
    void aWrongSetting_isOneLine(@TempDir Path folder) {
        assertThat(run("cluster", "start", "--dir", folder.toString(), "--set", "ha.electon=1s"))
                .isEqualTo(1);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("mainstay: unknown setting ha.electon");
    }

    @Test
    void aSettingThatDiffersPerNode_isRefused(@TempDir Path folder) {
        assertThat(run("cluster", "start", "--dir", folder.toString(), "--set", "node.name=x"))
                .isEqualTo(1);
        assertThat(err.toString()).contains("differs from node to node");
    }

    @Test
    void aMissingFile_isOneLine(@TempDir Path folder) {
        assertThat(run("server", "--config", folder.resolve("none.conf").toString())).isEqualTo(1);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .startsWith("mainstay: cannot read");
    }

    /// Otherwise the node would create a new cluster whenever its volume is not mounted.
    @Test
    void initIsForTheFirstStartOnly(@TempDir Path folder) throws IOException {
        var config = folder.resolve("n1.conf");
        Files.writeString(
                config,
                "node.name = n1\nnode.directory = data\nlisten.sql_port = " + FreePorts.block(4));
        Files.createDirectory(folder.resolve("data"));
        Files.writeString(
                folder.resolve("data/identity"),
                "member n1.0000000000000011\ngroup 0000000000000007\ndisk 0000000000000001\n");

        assertThat(run("server", "--config", config.toString(), "--init")).isEqualTo(1);

        assertThat(err.toString()).contains("--init is for the first start");
    }

    @Test
    void aRestore_saysThatItMakesANewAuthority_andKeepsItPrivate(@TempDir Path folder)
            throws IOException {
        var config =
                Files.writeString(
                        folder.resolve("n1.conf"), "node.name = n1\nnode.directory = data\n");
        var backup = Files.writeString(folder.resolve("all.bak"), "anything");
        var printed = new ByteArrayOutputStream();
        var before = System.out;
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            assertThat(run("restore", backup.toString(), "--config", config.toString(), "--tls"))
                    .as("without --copy or --replace")
                    .isOne();
            assertThat(folder.resolve("data")).doesNotExist();
            assertThat(
                            run(
                                    "restore",
                                    backup.toString(),
                                    "--dir",
                                    folder.resolve("local").toString()))
                    .isOne();
            assertThat(folder.resolve("local")).doesNotExist();
            assertThat(
                            run(
                                    "restore",
                                    backup.toString(),
                                    "--copy",
                                    "--config",
                                    config.toString(),
                                    "--tls"))
                    .isZero();
        } finally {
            System.setOut(before);
        }

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("a new certificate authority");
        assertThat(Files.getPosixFilePermissions(folder.resolve("data")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(Files.getPosixFilePermissions(folder.resolve("data/tls/clients.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void anUnknownOption_pointsToTheHelp() {
        assertThat(run("cluster", "start", "--nods", "3")).isEqualTo(2);
        assertThat(err.toString()).contains("see: mainstay cluster start --help");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    clutser start         | there is no command 'clutser'; did you mean cluster?
                    help cluster strat    | there is no command 'strat'; did you mean start?
                    cluster start --nods  | there is no option --nods; did you mean --nodes?
                    settings all          | settings does not take 'all'
                    cluster               | say what to do: add, destroy, heal, help, kill,
                    restore x             | Missing required argument
                    """)
    void whatIsMistyped_isNamed(String line, String answer) {
        assertThat(run(line.split(" ", -1))).isEqualTo(2);
        assertThat(err.toString()).startsWith("mainstay: " + answer);
    }

    @Test
    void help_findsCommandsOfAnyDepth() {
        assertThat(run("help", "cluster", "start")).isZero();
        assertThat(out.toString()).startsWith("Usage: mainstay cluster start");
    }

    @Test
    void aPortWhereNobodyListens_isNamed() throws IOException {
        int port = FreePorts.one();
        assertThat(run("status", "--endpoints", "127.0.0.1:" + port)).isEqualTo(1);
        assertThat(err.toString()).contains("nothing listens on 127.0.0.1:" + port);
    }

    private int run(String... args) {
        return Cli.commands(new FakeNode())
                .setErr(new PrintWriter(err, true))
                .setOut(new PrintWriter(out, true))
                .execute(args);
    }
}
