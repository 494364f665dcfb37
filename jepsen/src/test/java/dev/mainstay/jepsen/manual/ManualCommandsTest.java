package dev.mainstay.jepsen.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.manual.ManualPage.RunCommand;
import dev.mainstay.jepsen.manual.ManualPage.SaveFile;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs the commands of the manual against real clusters, and compares what they print with the
/// pages. [ManualPage] describes the markup.
@Tag("blackbox")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("manual")
@Needs({"postgres", "etcd", "haproxy", "pgbouncer", "psycopg2", "grpcio", "node", "curl"})
class ManualCommandsTest {

    /// Pages whose commands for the local cluster start further nodes, which takes long.
    private static final List<String> SLOW =
            List.of(
                    "docs/move-in.md",
                    "docs/backup.md",
                    "docs/capture-changes.md",
                    "docs/point-in-time-recovery.md",
                    "docs/reference/subscriptions.md",
                    "docs/replace-a-node.md",
                    "docs/second-site.md",
                    "docs/cascading-replicas.md");

    @Test
    @Tag("long")
    @Tag("release")
    void commandsForTheLocalCluster_workAsShown_andTheReferenceIsComplete() throws IOException {
        var pages = new ArrayList<>(List.of("docs/get-started.md", "docs/connect.md"));
        ManualPage.names().stream()
                .filter(name ->
                        name.startsWith("docs/") && !pages.contains(name) && !SLOW.contains(name))
                .toList()
                .forEach(pages::add);
        try (var shell = new ReaderShell()) {
            follow(shell, pages, String::isEmpty);
            checkSchemaHa(shell);
            checkCommands(shell);
            checkNodeSettings(shell);
            checkMetrics(shell);
            // The README ends by stopping the cluster.
            follow(shell, List.of("README.md"), String::isEmpty);
        }
    }

    @Test
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void commandsThatStartFurtherNodes_workAsShown() throws IOException {
        try (var shell = new ReaderShell()) {
            follow(shell, List.of("docs/get-started.md"), String::isEmpty);
            follow(shell, SLOW, String::isEmpty);
        }
    }

    @Test
    @Tag("long")
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void commandsForThreeHosts_workAsShown() throws IOException {
        // A page may rely on those before it. The restore comes last, as it leaves one node.
        var pages =
                List.of(
                        "docs/production.md",
                        "docs/monitor.md",
                        "docs/upgrade.md",
                        "docs/second-site.md",
                        "docs/replace-a-node.md",
                        "docs/reference/security.md",
                        "docs/backup.md");
        for (var name : ManualPage.names()) {
            if (!pages.contains(name)) {
                assertThat(ManualPage.read(name).steps())
                        .as("commands for hosts in %s, which is not in this test's list", name)
                        .noneMatch(step -> step instanceof RunCommand run && !run.host().isEmpty());
            }
        }
        try (var shell = new ReaderShell()) {
            follow(shell, pages, host -> !host.isEmpty());
        }
    }

    private static void follow(ReaderShell shell, List<String> pages, Predicate<String> isForHost)
            throws IOException {
        for (var name : pages) {
            long began = System.nanoTime();
            for (var step : ManualPage.read(name).steps()) {
                switch (step) {
                    case SaveFile file -> shell.save(file);
                    case RunCommand run -> {
                        if (isForHost.test(run.host())) {
                            shell.check(name, run);
                        }
                    }
                }
            }
            System.out.printf("%s: %.1f s%n", name, (System.nanoTime() - began) / 1e9);
        }
    }

    private static void checkSchemaHa(ReaderShell shell) throws IOException {
        var page = reference("ha.md");
        var relations =
                sql(
                        shell,
                        "SELECT relname FROM pg_class WHERE relnamespace = 'ha'::regnamespace"
                                + " AND relkind IN ('r', 'v')");
        assertThat(relations).allSatisfy(name -> assertNames(page, "`ha." + name + "`"));
        var functions =
                sql(shell, "SELECT proname FROM pg_proc WHERE pronamespace = 'ha'::regnamespace");
        assertThat(functions).allSatisfy(name -> assertNames(page, "`ha." + name + "("));
        var settings = reference("settings.md");
        assertThat(sql(shell, "SELECT name FROM pg_settings WHERE name LIKE 'ha.%'"))
                .allSatisfy(name -> assertNames(settings, "| `" + name + "` |"));
    }

    private static void checkCommands(ReaderShell shell) throws IOException {
        var page = reference("commands.md");
        // The completion script has a function for each command, which lists its options. A
        // function's name lacks the command's hyphens.
        var script = output(shell, "mainstay completion");
        assertThat(matches("(?m)^function _picocli_(mainstay_\\w+)\\(", script))
                .filteredOn(name -> !name.endsWith("_help"))
                .allSatisfy(name -> assertNames(page.replace("-", ""), name.replace('_', ' ')));
        var options = String.join(" ", matches("_opts=\"(.*)\"", script));
        assertThat(matches("(--[a-z-]+)", options + output(shell, "mainstay torture --help")))
                .filteredOn(option -> !option.equals("--version"))
                .allSatisfy(option -> assertNames(page, option));
    }

    private static void checkNodeSettings(ReaderShell shell) throws IOException {
        var page = reference("settings.md").replace("`", "");
        var settings =
                Pattern.compile("(?m)^(\\S+) .* default: (.*)\\n +(.*)")
                        .matcher(output(shell, "mainstay settings"))
                        .results()
                        .map(row ->
                                "| %s | %s | %s |"
                                        .formatted(row.group(1), row.group(2), row.group(3)))
                        .toList();
        assertThat(settings).isNotEmpty().allSatisfy(row -> assertNames(page, row));
    }

    /// Metrics without a HELP text are internal, and the page names only their prefixes.
    private static void checkMetrics(ReaderShell shell) throws IOException {
        var page = reference("metrics.md");
        var prefixes = matches("`(\\w+_)\\*`", page);
        var scrape =
                output(shell, "curl -s 127.0.0.1:{$((BASE_PORT + 3)),$((BASE_PORT + 13))}/metrics");
        assertThat(matches("(?m)^# HELP (\\w+) +(?!Internal:)\\S", scrape))
                .allSatisfy(name -> assertNames(page, "`" + name + "`"));
        assertThat(matches("(?m)^# HELP (\\w+) Internal:", scrape))
                .allMatch(name -> prefixes.stream().anyMatch(name::startsWith));
    }

    private static void assertNames(String page, String text) {
        assertThat(page.contains(text)).as("the reference has %s", text).isTrue();
    }

    private static String reference(String page) throws IOException {
        return ManualPage.read("docs/reference/" + page).text();
    }

    private static List<String> sql(ReaderShell shell, String query) {
        return matches("(.+)", output(shell, "psql -Atc \"" + query + "\""));
    }

    private static String output(ReaderShell shell, String command) {
        var result = shell.run("", command);
        assertThat(result.exit()).as("%s: %s", command, result.output()).isZero();
        return result.output();
    }

    /// Returns the first group of each match. There must be a match, or the check would be empty.
    private static List<String> matches(String regex, String text) {
        var found =
                Pattern.compile(regex)
                        .matcher(text)
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();
        assertThat(found).as("matches of %s", regex).isNotEmpty();
        return found;
    }
}
