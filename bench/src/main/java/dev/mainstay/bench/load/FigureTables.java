package dev.mainstay.bench.load;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Turns the output of a part of `bench/figures` into its tables in `measurements.md`. An output
/// that lacks the expected lines causes an [IllegalArgumentException].
record FigureTables(String output) {

    String markdown(String part) {
        return switch (part) {
            case "failover" -> table().columns(0, 1, 3, 4, 5).text() + opponents();
            case "slow-disks", "full-load" -> table().columns(0, 1, 3, 4, 5, 7).text();
            case "zones", "leases", "sql", "steady" -> table().text();
            case "reports" -> reports();
            case "large" -> large();
            case "connections" -> connections();
            case "vectors" -> vectors();
            case "keys" -> table().columns(0, 1, 2, 3).text().replace("**", "");
            default -> throw new IllegalArgumentException("no such part");
        };
    }

    private MarkdownTable table() {
        return MarkdownTable.in(output);
    }

    private String opponents() {
        return "\nThe opponent ran %s.\n".formatted(lines("patroni \\d.*").getFirst().group());
    }

    private String reports() {
        var rows =
                Stream.of(
                        queries("a million rows, first run", "run 1 of query:"),
                        queries("a million rows, later runs", "query:"),
                        queries("10 million rows, first run", "run 1 of large:"),
                        queries("10 million rows, later runs", "large:"),
                        queries("TPC-H", "TPC-H"));
        var header = "queries|times as fast (geometric mean)|worst to best query";
        var bulk = table().where("bulk: .*").columns(0, 1, 2, 3, 4, 5).text();
        return MarkdownTable.of(header, rows).text()
                + "\n"
                + bulk.replace("load, clients", "statement").replaceAll("bulk: | \\(range\\)", "");
    }

    private String queries(String name, String set) {
        var mean = table().where(set + " geometric.*").rows().getFirst().get(3);
        var ratios = "\\| " + set + " (?!geometric)(?:[^|]*\\|){3} (\\S+).*";
        return String.join("|", name, mean, range(ratios, "%.2f"));
    }

    private String large() {
        var step = "(.+): (\\d+[ /]s)(?:; the other writer waited (.+) at most)?(?:; peak (.+))?";
        var rows = lines(step).stream().map(line -> line.group().replaceAll(step, "$1|$2|$3|$4"));
        var header = "work|result|longest wait of the other writer|peak memory of a node";
        return MarkdownTable.of(header, rows).text();
    }

    private String connections() {
        var idle = lines("with (\\d+) idle .*").getFirst().group(1);
        var rows =
                Stream.of(
                        rates("64", "few"),
                        rates("64, beside %s idle connections".formatted(idle), "beside-idle"),
                        rates("1000", "many"));
        var memory = lines("the leader had at most (.*)").getFirst().group(1);
        return MarkdownTable.of("clients|select of one row|TPC-B", rows).text()
                + "\nThe leader used at most %s.\n".formatted(memory);
    }

    private String rates(String name, String run) {
        var rate = " " + run + " (\\d+) tps.*";
        return "%s|%,.0f/s|%,.0f/s"
                .formatted(
                        name,
                        SqlResult.median(numbers("select-only" + rate)),
                        SqlResult.median(numbers("tpcb-like" + rate)));
    }

    private String vectors() {
        var rows =
                Stream.of(
                        search("the 10 nearest", "nearest"),
                        search("a stored vector", "own"),
                        search("with a threshold", "threshold"),
                        search("with a filter", "filter"),
                        search("through a join", "join"));
        var load = ": loading and indexing took (\\d+) ms.*";
        var header = "search|recall, pgvector|recall, Mainstay|CPU, pgvector|CPU, Mainstay";
        return MarkdownTable.of(header, rows).text()
                + "\nLoading and indexing took %s ms of CPU, and %s ms in pgvector.\n"
                        .formatted(
                                range("  Mainstay" + load, "%,.0f"),
                                range("  pgvector" + load, "%,.0f"));
    }

    private String search(String name, String kind) {
        var line = "  ef_search \\d+, " + kind + " .*";
        return String.join(
                "|",
                name,
                range(line + "pgvector: recall (\\S+),.*", "%.3f"),
                range(line + "Mainstay: recall (\\S+),.*", "%.3f"),
                range(line + "pgvector: recall \\S+ (\\S+).*", "%.1f") + " ms",
                range(line + "Mainstay: recall \\S+ (\\S+).*", "%.1f") + " ms");
    }

    private String range(String pattern, String format) {
        var numbers = numbers(pattern);
        var least = format.formatted(numbers[0]);
        var most = format.formatted(numbers[numbers.length - 1]);
        return least.equals(most) ? least : least + " to " + most;
    }

    /// Returns the first group of each matching line, in ascending order.
    private double[] numbers(String pattern) {
        return lines(pattern).stream()
                .mapToDouble(line -> Double.parseDouble(line.group(1)))
                .sorted()
                .toArray();
    }

    private List<MatchResult> lines(String pattern) {
        var lines = Pattern.compile("(?m)^" + pattern + "$").matcher(output).results().toList();
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("no line matches " + pattern);
        }
        return lines;
    }
}
