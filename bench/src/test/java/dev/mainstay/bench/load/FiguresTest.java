package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.mainstay.bench.load.SqlResult.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes the benchmarks' output, with made-up numbers, into copies of the real pages.
class FiguresTest {

    private static final Path CHECKOUT = Path.of("..");

    @TempDir Path copy;

    @BeforeEach
    void copyPages() throws IOException {
        Files.createDirectories(copy.resolve("docs/reference"));
        for (var name : List.of(Figures.PAGE, Figures.README)) {
            Files.copy(CHECKOUT.resolve(name), copy.resolve(name));
        }
    }

    private String read(String name) throws IOException {
        return Files.readString(copy.resolve(name));
    }

    private String write(String part, String output) throws IOException {
        Figures.write(copy, part, "Nine cores.\nVersion 9, commit abc: `run`.\n" + output);
        return new Figures(read(Figures.PAGE)).section(part);
    }

    /// Returns the report on the loads that the part's real command line selects.
    private static String sqlOutput(String part) throws IOException {
        var script = Files.readString(CHECKOUT.resolve("bench/figures")).replace("\\\n", "");
        var line = script.lines().filter(l -> l.startsWith("part " + part)).toList().getFirst();
        var arguments = line.replaceAll(".*compare sql | \"\\$cold\"", "").split(" +", -1);
        var results = new ArrayList<SqlResult>();
        for (var suite : new SqlSuites(CompareSql.options(arguments)).selected()) {
            for (var load : suite.loads()) {
                var result = new SqlResult(load.label(), load.kind(), 2);
                for (int rate : List.of(10, 30)) {
                    result.add(0, new Sample(load.label().equals("large: groups") ? 80 : 10, 1, 2));
                    result.add(1, new Sample(rate, 3, 4));
                }
                results.add(result);
            }
        }
        return new SqlReport("", List.of("PostgreSQL 15", "Mainstay"), results).markdown();
    }

    @Test
    void theReadme_hasTheFiguresOfThePage() throws IOException {
        var readme = read(Figures.README);
        assertThat(new Figures(read(Figures.PAGE)).copyInto(readme)).isEqualTo(readme);
    }

    @Test
    void anOutputThatLacksFigures_changesNothing() {
        for (var part : List.of("zones", "reports", "large", "connections", "vectors")) {
            assertThatIllegalArgumentException().isThrownBy(() -> write(part, "PASS\n"));
            assertThatIllegalArgumentException().isThrownBy(() -> write(part, sqlOutput("leases")));
        }
        assertThat(copy.resolve(Figures.PAGE))
                .hasSameBinaryContentAs(CHECKOUT.resolve(Figures.PAGE));
    }

    @Test
    void failovers_reachTheReadme_withTheirBuildAndHardware() throws IOException {
        var output =
                new StringBuilder(
                        "patroni 3.0.2, etcd Version: 3.4.23\n\n" + FailoverResult.HEADER);
        for (var fault : HostFault.values()) {
            var trials =
                    List.of(
                            new FailoverResult(fault, 1, 0, 0, 7),
                            new FailoverResult(fault, 3, 0, 0, 7));
            output.append('\n').append(FailoverResult.row("patroni", trials));
        }
        for (var part : List.of("failover", "slow-disks", "full-load")) {
            assertThat(write(part, output + "\n\nPASS\n"))
                    .startsWith("Version 9, commit abc: `run`.\n\n| system")
                    .contains("| patroni | kill | 2.0 | 3.0 | 0 |");
        }
        assertThat(read(Figures.README))
                .contains("uncached data | not measured | 2.0 s (3.0) |")
                .contains("slow disk | not measured | 2.0 s (3.0), 7.0 commits/s |")
                .contains("from version 9, commit abc;", "Nine cores.");
    }

    @Test
    void sqlParts_selectTheLoadsThatThePagesShow() throws IOException {
        for (var part : List.of("zones", "leases", "sql")) {
            assertThat(write(part, sqlOutput(part))).contains("16 | 10/s | 20/s | 2.00");
        }
        assertThat(read(Figures.README)).contains("with read leases | 20/s | 10/s |");
        assertThat(write("reports", sqlOutput("reports")))
                .contains("| 10 million rows, later runs | 1.00 | 0.25 to 2.00 |")
                .contains("| TPC-H | 2.00 | 2.00 |", "| COPY TO | 100 ms | 50 ms |");
    }

    @Test
    void keys_keepRatesAndRatios() throws IOException {
        var report = new ComparisonReport("etcd", "mainstay");
        var second = Duration.ofSeconds(1);
        for (var phase : Phase.ALL) {
            report.add(
                    phase, 0, new Measured(10, second, new Histogram(3), Map.of(), second, second));
            report.add(
                    phase, 1, new Measured(30, second, new Histogram(3), Map.of(), second, second));
        }
        assertThat(write("keys", report.markdown())).contains("flight | 10 | 30 | 3.00 |\n");
    }

    @Test
    void aSteadyLoad_keepsItsEmptyCells() throws IOException {
        var output =
                """
                |  | PostgreSQL 15 | Mainstay |
                | --- | --- | --- |
                | the thread that writes the log |  | 1 µs |
                | p99 beside copying, indexing and updating all accounts | 2 ms for 3 s | 4 ms for 5 s |
                """;
        assertThat(write("steady", output)).endsWith(output.replace(" --- ", "---"));
    }

    @Test
    void largeTables_getARowForEachStep() throws IOException {
        var output =
                """
                pgbench -i -s 1: 2 s; the other writer waited 3000 ms at most; peak 4 MiB
                missed: the other writer waited for a second
                tpcb-like: 5/s; peak 6 MiB
                restore of 7 MiB: 8 s
                """;
        assertThat(write("large", output))
                .endsWith(
                        """
                        | pgbench -i -s 1 | 2 s | 3000 ms | 4 MiB |
                        | tpcb-like | 5/s |  | 6 MiB |
                        | restore of 7 MiB | 8 s |  |  |
                        """);
    }

    @Test
    void connections_getTheMedianOfTheirRuns() throws IOException {
        var output =
                new StringBuilder(
                        "with 5000 idle connections the leader has 1 threads and 2 MiB\n");
        for (var run : List.of("warm-up 1", "few 10", "many 5", "beside-idle 7", "few 30")) {
            output.append("select-only " + run + "00 tps, 1.0 us of the leader for each\n");
            output.append("tpcb-like " + run + " tps, 1.0 us of the leader for each\n");
        }
        assertThat(write("connections", output + "the leader had at most 3 MiB\n"))
                .contains("| 64 | 2,000/s | 20/s |", "| 1000 | 500/s | 5/s |", "at most 3 MiB.");
    }

    @Test
    void vectors_getTheRangeOfTheirSetsOfData() throws IOException {
        var lines =
                """
                  Mainstay: loading and indexing took 600 ms of processor time
                  pgvector: loading and indexing took 100 ms of processor time
                  ef_search 40, KIND | Mainstay: recall 1.000, 2.00 ms of processor time, 7.00 ms elapsed \
                | pgvector: recall 0.900, 0.50 ms of processor time, 3.00 ms elapsed
                """;
        var output = new StringBuilder();
        for (var kind : List.of("nearest", "own", "threshold", "filter", "join")) {
            output.append((lines + lines.replace("2.00", "10.00")).replace("KIND", kind));
        }
        assertThat(write("vectors", output.toString()))
                .contains("| with a filter | 0.900 | 1.000 | 0.5 ms | 2.0 to 10.0 ms |");
    }
}
