package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.mainstay.bench.load.SqlSuite.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqlSuitesTest {

    private static List<String> labels(String... arguments) {
        var suites = new SqlSuites(CompareSql.options(arguments)).selected();
        return suites.stream().flatMap(suite -> suite.loads().stream()).map(Load::label).toList();
    }

    @Test
    void loads_haveDistinctLabels_andIncludeAllQueries() {
        assertThat(labels()).doesNotHaveDuplicates();
        assertThat(labels("--loads", "query,-run 1")).hasSize(10);
        assertThat(labels("--loads", "run 1 of")).hasSize(13);
        assertThat(labels("--loads", "TPC-H")).hasSize(22);
    }

    @Test
    void loads_areSelectedAndExcludedByPartsOfTheirNames() {
        assertThat(labels("--loads", "TPC-B,queue,-first,-simple", "--clients", "4"))
                .containsExactly("TPC-B, 4", "job queue, 4");
        assertThat(labels("--loads", "-TPC")).contains("job queue, 8").doesNotContain("TPC-C, 16");
    }

    @Test
    void zones_haveFourLoads_besideTheLeaderAndInAnotherZone() {
        assertThat(labels("--zones", "1500")).hasSize(8).doesNotHaveDuplicates();
        assertThat(labels("--zones", "1500", "--loads", "another"))
                .containsExactly(
                        "select in another zone, 1",
                        "ten selects and an update in another zone, 1",
                        "TPC-B in another zone, 1",
                        "TPC-B in another zone, 16");
    }

    @Test
    void answer_isWrong_whenItLacksARowOfTheFirstRun() throws IOException {
        var queries = new ReportQueries(Duration.ZERO);
        var query = new ReportQueries.Query("two rows", "VALUES (1), (2)");
        queries.check(query, List.of("1", "2"));

        assertThatIOException()
                .isThrownBy(() -> queries.check(query, List.of("1")))
                .withMessageContaining("row 2 is no row, but was 2");
    }

    @Test
    void latencies_comeFromTheLogsOfAllThreads(@TempDir Path logs) throws IOException {
        Files.writeString(logs.resolve("log.7"), "0 1 100 0 1700000000 5\n".repeat(98));
        Files.writeString(logs.resolve("log.7.1"), "1 1 900 0 1700000000 5\n".repeat(2));

        assertThat(SqlLoads.latencies(logs).getValueAtPercentile(99)).isEqualTo(900);
    }

    @Test
    void processorTime_includesExitedChildren() {
        var stat = "7 (a) b) S 1 7 7 0 -1 4194560 100 200 0 0 11 22 300 400 20 0 1 0";

        assertThat(ProcessTree.Ticks.parse(stat)).isEqualTo(new ProcessTree.Ticks(33, 700));
    }
}
