package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bench.load.SqlResult.Sample;
import dev.mainstay.bench.load.SqlSuite.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

class SqlReportTest {

    /// @param rates for each round, the opponent's and then ours
    private static SqlResult result(String label, Kind kind, double... rates) {
        var result = new SqlResult(label, kind, 2);
        for (int i = 0; i < rates.length; i++) {
            result.add(i % 2, new Sample(rates[i], 0.25, 12));
        }
        return result;
    }

    private static SqlReport report(SqlResult... results) {
        return new SqlReport("compare <all>", List.of("Them", "Us"), List.of(results));
    }

    @Test
    void ratio_isTheMedianOfTheRoundsRatios() {
        var result = result("TPC-B, 16", Kind.TRANSACTIONS, 1000, 500, 2000, 4000, 3000, 9000);

        assertThat(report(result).markdown())
                .contains(
                        "| TPC-B, 16 | 2,000/s | 4,000/s | 2.00 (0.50 to 3.00) | 250 µs | 250 µs |"
                                + " 12 ms | 12 ms |");
    }

    @Test
    void failedLoad_hasNoRatio_andIsLeftOutOfTheMean() {
        var failed = result("query: c", Kind.QUERY, 1, 1000);
        failed.fail(1, "wrong | answer");

        var markdown =
                report(
                                result("query: a", Kind.QUERY, 1, 2),
                                result("query: b", Kind.QUERY, 1, 8),
                                failed)
                        .markdown();

        assertThat(markdown)
                .contains("| query: c | 1.0 s | failed: wrong \\| answer |  |")
                .contains("| query: geometric mean of 2 |  |  | 4.00 |");
    }

    @Test
    void page_escapesAllText() {
        var result = result("a <b> & c", Kind.TRANSACTIONS, 1, 2);
        result.fail(0, "<script>");

        assertThat(report(result).html())
                .contains("a &lt;b&gt; &amp; c")
                .doesNotContain("<b>", "<script>", "<all>");
    }

    @Test
    void plot_hasALogarithmicAxis() {
        var rows = List.of(result("a", Kind.BULK, 8, 1), result("b", Kind.BULK, 1, 2));
        var plot = new RatioPlot(List.of("Them"), rows, Sample::perSecond);

        assertThat(plot.x(2) - plot.x(1)).isPositive().isEqualTo(plot.x(0.25) - plot.x(0.125));
    }
}
