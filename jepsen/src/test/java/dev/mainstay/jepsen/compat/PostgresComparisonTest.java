package dev.mainstay.jepsen.compat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.protocol.ProtocolComparison;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Does a client see a difference between PostgreSQL and Mainstay? Each file of `resources/sql`
/// runs on both: same columns, types, rows, tags, errors.
///
/// What differs on purpose stands in `accepted.txt`, each with its reason and our answer.
///
/// With `-Dsql.port=N` a server that runs already is compared, with `-Dsql.files=join,json` some
/// files only.
@Tag("blackbox")
@Tag("clients")
@Needs("postgres")
class PostgresComparisonTest {

    private static final Path FILES = Path.of("src", "test", "resources", "sql");

    /// Both servers show values in the same notation, whoever installed them.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "TimeZone",
                    "Europe/Berlin",
                    "DateStyle",
                    "ISO, MDY",
                    "IntervalStyle",
                    "postgres");

    @Test
    void mainstayAnswersSql_asPostgresDoes() throws IOException {
        compare("dump.sql"::equals);
    }

    @Test
    @Tag("long")
    void afterEveryScript_catalogsCanBeRead_andTheDumpRestores() throws IOException {
        compare(_ -> true);
    }

    @Test
    @Tag("long")
    @Tag("release")
    void protocolMessages_ofFixedSeeds_getTheAnswersOfPostgres() throws IOException {
        compareProtocol(101, 1_000);
    }

    @Test
    @Tag("long")
    void protocolMessages_ofRandomSeeds_getTheAnswersOfPostgres() throws IOException {
        compareProtocol(ThreadLocalRandom.current().nextLong(1L << 40), 3_000);
    }

    /// Runs `count` cases on each node of a cluster: a leader and a follower.
    private static void compareProtocol(long seed, int count) throws IOException {
        try (var postgres = PostgresServers.start(0, "fsync=off");
                var mainstay = MainstayCluster.startCalm(2)) {
            for (int node = 0; node < mainstay.size(); node++) {
                assertThat(
                                ProtocolComparison.run(
                                        postgres.port(0), mainstay.sqlPort(node), seed, count))
                        .isEmpty();
            }
        }
    }

    /// @param isChecked whether [CatalogChecks] run after the file of this name
    private static void compare(Predicate<String> isChecked) throws IOException {
        var running = Integer.getInteger("sql.port");
        try (var postgres = PostgresServers.start(0, "fsync=off")) {
            if (running != null) {
                assertThat(differences(postgres.port(0), running, isChecked)).isEmpty();
                return;
            }
            try (var mainstay = MainstayCluster.startCalm(1)) {
                assertThat(differences(postgres.port(0), mainstay.sqlPort(0), isChecked)).isEmpty();
                assertThat(ProtocolComparison.run(postgres.port(0), mainstay.sqlPort(0), 1, 100))
                        .isEmpty();
            }
        }
    }

    private static List<String> differences(int expected, int tested, Predicate<String> isChecked)
            throws IOException {
        var found = new ArrayList<String>();
        var accepted = new AcceptedAnswers(Files.readAllLines(FILES.resolve("accepted.txt")));
        int count = 0;
        for (var file : files()) {
            var statements = SqlScript.statements(file);
            count += statements.size();
            try (var one = new SqlClient(expected, "postgres", SETTINGS);
                    var other = new SqlClient(tested, "postgres", SETTINGS)) {
                for (var client : List.of(one, other)) {
                    client.run("drop schema public cascade");
                    client.run("create schema public");
                }
                // Plans, and with them the order of rows, must not depend on the time.
                other.run("alter system set autovacuum = off");
                for (var statement : statements) {
                    var left = accepted.expected(statement, shown(statement, one.run(statement)));
                    var right = shown(statement, other.run(statement));
                    if (!left.equals(right)) {
                        found.add(
                                "%n%s: %s%n--- expected%n%s--- Mainstay%n%s"
                                        .formatted(file.getFileName(), statement, left, right));
                    }
                }
                if (isChecked.test(file.getFileName().toString())) {
                    var checks = new CatalogChecks(expected, tested);

                    other.run("rollback");
                    other.run("reset session authorization");
                    checks.selectAll(other).forEach(fault -> found.add(file + ": " + fault));
                    other.run("discard all");
                    if (file.endsWith("dump.sql")) {
                        found.addAll(checks.compareSchemas());
                    }
                    checks.dumpAndRestore().forEach(fault -> found.add(file + ": " + fault));
                }
            }
        }
        Files.writeString(Path.of("target", "sql-differences.txt"), String.join("\n", found));
        System.out.printf("%d statements, %d differ%n", count, found.size());
        assertThat(count).as("compared statements").isPositive();
        return found;
    }

    private static List<Path> files() throws IOException {
        var chosen = List.of(System.getProperty("sql.files", "").split(",", -1));
        try (var files = Files.list(FILES)) {
            return files.filter(f -> f.toString().endsWith(".sql"))
                    .filter(f ->
                            chosen.contains("")
                                    || chosen.contains(
                                            f.getFileName().toString().replace(".sql", "")))
                    .sorted()
                    .toList();
        }
    }

    static String shown(String statement, SqlClient.Answer answer) {
        var text = new StringBuilder();
        answer.notices().forEach(notice -> text.append("notice ").append(notice).append('\n'));
        if (!answer.error().isEmpty()) {
            return text.append(answer.error()).append('\n').toString();
        }
        var rows = new ArrayList<>(answer.rows());
        if (!statement.toLowerCase(Locale.ROOT).contains("order by")) {
            rows.sort(null);
        }
        text.append(answer.columns()).append('\n');
        rows.forEach(row -> text.append(row).append('\n'));
        return text.append(answer.tag()).append('\n').toString();
    }
}
