package dev.mainstay.bench.load;

import static dev.mainstay.bench.load.RatioPlot.escape;
import static dev.mainstay.bench.load.SqlResult.decimal;
import static java.util.stream.Collectors.joining;

import dev.mainstay.bench.load.SqlResult.Sample;
import dev.mainstay.bench.load.SqlSuite.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The results of `bench/compare sql` as Markdown tables, as a plot, and as an HTML page that needs
/// no other file. There is one table for each opponent.
///
/// @param systems the names of the opponents, and last that of our build
record SqlReport(String command, List<String> systems, List<SqlResult> results) {

    SqlReport {
        systems = List.copyOf(systems);
        results = List.copyOf(results);
    }

    void write(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("index.html"), html());
        Files.writeString(folder.resolve("ratios.svg"), speedPlot());
        Files.writeString(folder.resolve("tables.md"), markdown());
    }

    String markdown() {
        var text = new StringBuilder();
        for (int opponent = 0; opponent < systems.size() - 1; opponent++) {
            var rows = table(opponent);
            rows.add(1, rows.getFirst().stream().map(_ -> "---").toList());
            text.append('\n');
            for (var row : rows) {
                var cells = row.stream().map(cell -> cell.replace("|", "\\|"));
                text.append(cells.collect(joining(" | ", "| ", " |\n")));
            }
        }
        return text.toString();
    }

    String html() {
        var body = new StringBuilder(speedPlot());
        var timed = results.stream().filter(result -> result.kind() == Kind.TRANSACTIONS).toList();
        body.append(
                plot("The opponent's CPU time over Mainstay's", results, s -> 1 / s.cpuMillis()));
        if (!timed.isEmpty()) {
            body.append(plot("The opponent's p99 over Mainstay's", timed, s -> 1 / s.p99Millis()));
        }
        for (int opponent = 0; opponent < systems.size() - 1; opponent++) {
            body.append("<table>\n");
            var cell = "<th>%s</th>";
            for (var row : table(opponent)) {
                body.append("<tr>");
                for (var text : row) {
                    body.append(cell.replace("%s", escape(text)));
                }
                body.append("</tr>\n");
                cell = "<td>%s</td>";
            }
            body.append("</table>\n");
        }
        return """
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><title>Mainstay: SQL speed</title><style>
        body { font: 14px sans-serif; margin: 2em; }
        svg { display: block; margin-bottom: 2em; }
        table { border-collapse: collapse; margin-bottom: 2em; }
        th, td { border-bottom: 1px solid #ddd; padding: 2px 10px; text-align: right; }
        th:first-child, td:first-child { text-align: left; }
        </style></head><body><h1>Mainstay: SQL speed</h1>
        <p><code>%s</code>, on %d processors.</p>
        <p>A dot is the median of the rounds, and its line their range. Right of 1, Mainstay is
        better. CPU is the processor time of all three servers for one operation. The loads named
        TPC are derived from the TPC's specifications; they are not audited results, and cannot be
        compared with published ones.</p>
        %s</body></html>
        """
                .formatted(escape(command), Runtime.getRuntime().availableProcessors(), body);
    }

    private String speedPlot() {
        return plot("How many times as fast Mainstay is", results, Sample::perSecond);
    }

    private String plot(String title, List<SqlResult> rows, ToDoubleFunction<Sample> merit) {
        return new RatioPlot(systems.subList(0, systems.size() - 1), rows, merit).svg(title);
    }

    /// Returns the header, a row for each load, and the means of the sets of queries.
    private List<List<String>> table(int opponent) {
        var them = systems.get(opponent);
        var us = systems.getLast();
        var rows = new ArrayList<List<String>>();
        rows.add(
                row(
                        "load, clients",
                        "times as fast (range)",
                        List.of(them, "CPU, " + them, "p99, " + them),
                        List.of(us, "CPU, " + us, "p99, " + us)));
        for (var result : results) {
            var ratio = result.ratio(opponent, Sample::perSecond).map(SqlReport::text).orElse("");
            var ours = result.cells(systems.size() - 1);
            rows.add(row(result.label(), ratio, result.cells(opponent), ours));
        }
        var blank = List.of("", "", "");
        for (var set : List.of("run 1 of query:", "query:", "run 1 of large:", "large:", "TPC-H")) {
            var logs =
                    results.stream()
                            .filter(result -> result.label().startsWith(set))
                            .flatMap(result -> result.ratio(opponent, Sample::perSecond).stream())
                            .mapToDouble(ratio -> Math.log(ratio.median()))
                            .summaryStatistics();
            if (logs.getCount() > 1) {
                var label = "%s geometric mean of %d".formatted(set, logs.getCount());
                rows.add(row(label, decimal(Math.exp(logs.getAverage())), blank, blank));
            }
        }
        return rows;
    }

    private static List<String> row(String label, String ratio, List<String> a, List<String> b) {
        return List.of(label, a.get(0), b.get(0), ratio, a.get(1), b.get(1), a.get(2), b.get(2));
    }

    private static String text(SqlResult.Ratio ratio) {
        var range = " (%s to %s)".formatted(decimal(ratio.least()), decimal(ratio.most()));
        return decimal(ratio.median()) + (ratio.least() < ratio.most() ? range : "");
    }
}
