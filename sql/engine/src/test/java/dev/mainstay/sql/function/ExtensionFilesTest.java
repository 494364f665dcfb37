package dev.mainstay.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.ScriptsTest;
import dev.mainstay.sql.extension.ExtensionFolders;
import dev.mainstay.sql.script.Player;
import dev.mainstay.sql.script.Script;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.txn.MemoryReplica;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Extensions that are installed from control files.
class ExtensionFilesTest {

    private static final Path FILES = ScriptsTest.RESOURCES.resolve("extension").toAbsolutePath();

    @TempDir Path folder;

    private static Cluster with(Object path) {
        return new OneNodeCluster()
                .withNodeSettings(Map.of(ExtensionFolders.SETTING, path.toString()));
    }

    private static MemoryServer server(Object path) {
        return MemoryServer.over(MemoryReplica.standalone()).cluster(with(path)).start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answers_areThoseOfPostgres(boolean isRouted) throws IOException {
        var script = Script.read(FILES.resolve("postgres18/script.txt"));

        var found =
                Player.testing(() -> isRouted ? MemoryServer.routed(with(FILES)) : server(FILES))
                        .play(script);

        assertThat(script.firstDifference(found)).isEmpty();
    }

    @Test
    void anInstalledExtension_needsNoFiles() {
        var transactions = MemoryReplica.standalone();
        try (var first = MemoryServer.over(transactions).cluster(with(FILES)).start();
                var session = first.connect()) {
            assertThat(session.ask("create extension report cascade")).contains("CREATE EXTENSION");
        }
        try (var second = new MemoryServer(transactions);
                var session = second.connect()) {
            assertThat(session.ask("select twice(21)")).contains("42");
            assertThat(session.ask("select extcondition from pg_extension where extname = 'shop'"))
                    .contains("where is_own");
            assertThat(session.ask("drop view doubled")).contains("extension shop requires it");
            assertThat(session.ask("alter extension shop set schema \"Reports\""))
                    .contains("other extensions prevent it");
            assertThat(session.ask("alter extension shop update")).contains("is not available");
            assertThat(session.ask("drop extension shop cascade")).contains("DROP EXTENSION");
            assertThat(
                            session.ask(
                                    "select count(*) from pg_depend where deptype = 'e' and objid"
                                            + " >= 16384"))
                    .startsWith("0");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "create extension if not exists shop | create extension if not exists shop | CREATE"
                        + " EXTENSION",
                "create extension shop | create extension shop | 42710",
                "create extension shop version '1.0'; commit; begin; alter extension shop update |"
                        + " alter extension shop update | ALTER EXTENSION",
                "create extension shop; commit; begin; drop extension shop | create extension"
                        + " report | 42704",
            })
    void ofTwoTransactions_theSecondSeesWhatTheFirstDid(
            String first, String second, String answer) {
        try (var server = server(FILES);
                var one = server.connect();
                var other = server.connect()) {
            assertThat(one.ask("begin; " + first)).doesNotContain("!");
            var waiting =
                    CompletableFuture.supplyAsync(
                            () -> other.ask(second), work -> Thread.ofPlatform().start(work));
            Await.until(other::isBlocked);
            one.ask("commit");

            assertThat(waiting.join()).contains(answer);
        }
    }

    @Test
    void theFirstFolderThatHasAnExtension_counts() throws IOException {
        Files.writeString(
                folder.resolve("shop.control"),
                "default_version = '7'\r\ncomment = 'a\\tb\\'s' # remark");
        Files.writeString(folder.resolve("citext.control"), "default_version = 'hidden'");
        try (var server = server(folder.resolve("missing") + ":" + folder + ":" + FILES);
                var session = server.connect()) {
            assertThat(
                            session.ask(
                                    "select name, default_version, comment from"
                                        + " pg_available_extensions where name in ('shop', 'hen',"
                                        + " 'citext')"))
                    .contains("shop|7|a", "b's", "hen|1", "citext|1.6")
                    .doesNotContain("hidden");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "colour = red | 42601 unrecognized parameter \"colour\"",
                "comment = 'open | 42601 syntax error in file",
                "trusted = maybe | 22023 parameter \"trusted\" requires a Boolean value",
                "requires = 'a,,b' | 22023 parameter \"requires\" must be a list",
                "encoding = klingon | 42704 \"klingon\" is not a valid encoding name",
                "schema = s | 42601 parameter \"schema\" cannot be specified",
                "requires = '../x' | 22023 invalid extension name",
                "encoding = utf8 | 22021 invalid byte sequence",
                "encoding = latin1 | 42703 column \"é\" does not exist",
            })
    void aFaultyFile_isReported(String line, String error) throws IOException {
        Files.writeString(
                folder.resolve("x.control"), "default_version = 1\nrelocatable = true\n" + line);
        Files.writeString(
                folder.resolve("x--1.sql"),
                line.startsWith("encoding") ? "select é" : "",
                StandardCharsets.ISO_8859_1);
        try (var server = server(folder);
                var session = server.connect()) {
            assertThat(session.ask("create extension x cascade")).contains(error);
        }
    }
}
