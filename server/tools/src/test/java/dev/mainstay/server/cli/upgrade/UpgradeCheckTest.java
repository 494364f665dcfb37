package dev.mainstay.server.cli.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.cli.CommandOutput;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `mainstay upgrade-check` against a node.
class UpgradeCheckTest {
    private static final Path CHECKOUT = Path.of("../..");

    @TempDir static Path folder;
    private static InProcessNode node;
    private static Node running;

    @BeforeAll
    static void start() throws Exception {
        node = InProcessNode.configure(folder, "a");
        running = InProcessNode.found(node).getFirst();
        node.awaitSql("SELECT newest_format = cluster_format FROM ha.upgrade_status", "t");
    }

    @AfterAll
    static void stop() throws Exception {
        running.close();
    }

    @BeforeEach
    void createDatabase() throws SQLException {
        node.sql("CREATE DATABASE shop");
    }

    @AfterEach
    void dropDatabase() throws SQLException {
        node.sql("DROP DATABASE shop WITH (FORCE)");
        node.sql("DROP ROLE IF EXISTS role_maker, reader; ALTER ROLE ALL RESET ALL");
    }

    @Test
    void eachCondition_listsItsObjects_andOtherwiseHidesItsItem() throws Exception {
        set("ha.read_leases", "leader");
        execute("shop", resource("/upgrade-check/unaffected.sql"));
        var unaffected = check(0, "--from", "0.1");
        assertThat(unaffected)
                .contains("- Take a new backup", "- [check yourself] Repeat each REVOKE")
                .doesNotContain("    in ", "old timelines", "read leases", "indisready");

        var script = resource("/upgrade-check/affected.sql");
        execute("shop", script);
        set("ha.read_leases", "off");
        set("ha.archive", "file://" + folder.resolve("archive"));
        var affected = check(0, "--from", "0.1");

        var cases = matches("-- (.*) -> (.*)", script);
        for (var each : cases) {
            assertThat(unaffected).doesNotContain(each.group(1));
            assertThat(
                            matches(
                                    "    in (?:database shop|the cluster): (.*)",
                                    item(affected, each.group(1))))
                    .as(each.group(1))
                    .map(found -> found.group(1).replace("public.", ""))
                    .containsExactly(each.group(2).split(", "));
        }
        assertThat(item(affected, "old timelines")).contains("in the cluster: ha.archive is set");
        assertThat(item(affected, "read leases")).contains("in the cluster: read leases are off");
        assertThat(items(run(0, "--from", "0.1", "--all")))
                .as(
                        "every condition has a case: the script's, two settings, the empty index,"
                                + " and seven of 0.5")
                .hasSize(items(unaffected).size() + cases.size() + 10);
    }

    /// Only 0.3 can create such an index, so the query reads a substitute for the catalog.
    @Test
    void anIndexWithoutEntries_isFound() throws Exception {
        var query = matches("SELECT .*indisready", resource("from-0.3.txt")).getFirst();
        var catalog =
                "WITH pg_index (indexrelid, indisvalid, indisready) AS (VALUES"
                        + " (1, true, true), (2, false, false), (3, true, false)) ";
        assertThat(node.sql(catalog + query.group())).isEqualTo("3");
    }

    /// A test's node is local, and this build stores no key as a setting. So the queries read
    /// substitutes.
    @ParameterizedTest
    @CsvSource({
        "Give a password to each role, off, postgres",
        "Give each client of the gRPC port, on, the cluster has TLS",
        "If one authority, on, /etc/ca.crt",
        "Set security.insecure, off, 0.0.0.0",
        "remove each -c parameter, on, the node runs in a container",
        "Check these rules, off, line 1",
        "Remove ha.idempotency_key, off, a database"
    })
    void aBreakOfANodesConfiguration_isFound(String title, String ssl, String found)
            throws Exception {
        var items = resource("from-0.5.txt");
        var query =
                matches("(?s)" + title + ".*?\n {4}(SELECT.*?)\n\n", items)
                        .getFirst()
                        .group(1)
                        .replace("current_setting('ssl')", "'" + ssl + "'")
                        .replace("current_setting('listen_addresses')", "'0.0.0.0'")
                        .replace("current_setting('config_file')", "'/tmp/node.conf'")
                        .replace("current_setting('ssl_ca_file')", "'/etc/ca.crt'");
        var catalog =
                """
                WITH pg_hba_file_rules (line_number, address, database, user_name) AS (
                    VALUES (1, 'all', '{all}'::text[], '{/^x}'::text[])),
                pg_db_role_setting (setrole, setconfig) AS (
                    VALUES (0::oid, '{ha.idempotency_key=k}'::text[]))
                """;
        assertThat(node.sql(catalog + query)).contains(found);
    }

    @Test
    void aClosedDatabase_marksItsItems() throws Exception {
        node.sql("ALTER DATABASE shop ALLOW_CONNECTIONS false");
        assertThat(item(check(3, "--from", "0.4"), "cast to json"))
                .startsWith("[check failed]")
                .contains("cannot check database shop", "not currently accepting connections");
    }

    @Test
    void aFailedQuery_marksOnlyItsItem() throws Exception {
        execute("shop", "CREATE ROLE reader LOGIN; REVOKE SELECT ON pg_cast FROM PUBLIC");
        var output = check(3, "user=reader", "--from", "0.4");
        assertThat(item(output, "cast to json"))
                .startsWith("[check failed]")
                .contains("cannot check database shop", "permission denied");
        assertThat(output).doesNotContain("stemmer_version = 'both'");
    }

    @Test
    void namesStayText() throws Exception {
        var name = "a'b; ?x=%s/$1\n\033";
        node.sql("CREATE DATABASE \"" + name + "\"");
        try {
            execute(name, "CREATE TABLE \"" + name + "\" (v tsvector)");
            var shown = "a'b; ?x=%s/$1<U+000A><U+001B>";
            assertThat(check(0, "--from", "0.4"))
                    .contains("in database " + shown + ": public.\"" + shown + "\".v");
        } finally {
            node.sql("DROP DATABASE \"" + name + "\" WITH (FORCE)");
        }
    }

    @Test
    void anUpgradedCluster_needsFrom_whichKnowsEveryRelease() throws IOException {
        assertThat(check(1)).contains("already newer", "--from");
        assertThat(check(2, "--from", "0.1.0-SNAPSHOT")).contains("must be one of 0.1, 0.2");
        var releases = Files.readString(CHECKOUT.resolve("bench/releases"));
        for (var release : matches("(?m)^[\\d.]+", releases)) {
            assertThat(run(0, "--from", release.group(), "--all"))
                    .contains("Upgrade from " + release.group());
        }
    }

    @Test
    void withoutACluster_onlyAllWorks() {
        var nobody = "postgresql://127.0.0.1:" + FreePorts.one();
        assertThat(run(1, nobody, "--from", "0.4")).contains("--all needs no cluster");
        assertThat(run(0, nobody, "--from", "0.4.0", "--all"))
                .containsSubsequence("Before the upgrade", "After the upgrade", "Changed results")
                .contains("cast to json")
                .doesNotContain("[check", "TRUNCATE ONLY");
        assertThat(check(1, "password=top secret")).doesNotContain("secret");
    }

    @Test
    void theItems_referToHeadingsOfTheManual() throws IOException {
        for (var link : matches("(docs/\\S+\\.md)(#\\S+)?", run(0, "--from", "0.1", "--all"))) {
            var page = Files.readString(CHECKOUT.resolve(link.group(1))).toLowerCase(Locale.ROOT);
            if (link.group(2) != null) {
                assertThat(matches("(?m)^#+ (.*)", page))
                        .as(link.group())
                        .map(head -> head.group(1).replace(' ', '-').replaceAll("[^\\w-]", ""))
                        .contains(link.group(2).substring(1));
            }
        }
    }

    private static void set(String name, String value) throws SQLException {
        node.sql("ALTER SYSTEM SET %s = '%s'".formatted(name, value));
        node.awaitSql("SHOW " + name, value);
    }

    private static void execute(String database, String sql) throws SQLException {
        var url =
                "jdbc:postgresql://127.0.0.1:%d/%s?user=postgres"
                        .formatted(
                                node.config().listen().sqlPort(),
                                URLEncoder.encode(database, UTF_8));
        try (var session = DriverManager.getConnection(url);
                var statement = session.createStatement()) {
            statement.execute(sql);
        }
    }

    private static String resource(String name) throws IOException {
        try (var in = UpgradeCheckTest.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static List<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private static List<String> items(String output) {
        return Stream.of(output.split("\n- ")).skip(1).toList();
    }

    private static String item(String output, String text) {
        var found = items(output).stream().filter(item -> item.contains(text)).toList();
        assertThat(found).as(text).hasSize(1);
        return found.getFirst();
    }

    private static String check(int exitCode, String... arguments) {
        return run(exitCode, prepend("--config=" + node.file(), arguments));
    }

    private static String[] prepend(String first, String... rest) {
        return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
    }

    private static String run(int exitCode, String... arguments) {
        return CommandOutput.of(exitCode, prepend("upgrade-check", arguments));
    }
}
