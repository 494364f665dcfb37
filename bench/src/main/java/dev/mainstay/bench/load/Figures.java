package dev.mainstay.bench.load;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Writes the result of one part of `bench/figures` between the marker comments of
/// `measurements.md`. The README's figures are then copied from that page, so both always agree.
///
/// @param page the text of `measurements.md`
public record Figures(String page) {

    static final String PAGE = "docs/reference/measurements.md";
    static final String README = "README.md";

    /// The README's failovers: the name of the row, the part, and the fault.
    private static final String FAILOVERS =
            """
            killed|failover|kill
            frozen|failover|freeze
            cut off from its peers|failover|cut
            switched over|failover|switchover
            killed under full load, with uncached data|full-load|loaded-kill
            on a slow disk|slow-disks|slow-leader
            sound, but a follower's disk is slow|slow-disks|slow-follower
            """;

    /// The README's headline figures: the name of the row, the part, and the row in its table.
    private static final String HEADLINES =
            """
            TPC-B in three zones, 1 client beside the leader|zones|TPC-B beside the leader, 1
            the same with 16 clients|zones|TPC-B beside the leader, 16
            the same with 16 clients in another zone|zones|TPC-B in another zone, 16
            selects of 1 client in another zone, with read leases|leases|select in another zone, 1
            selects on one machine, 16 clients|sql|select of one row, 16
            TPC-C on one machine, 16 clients|sql|TPC-C, 16
            p99 beside bulk work, and how long that work takes|steady|p99 beside copying.*
            puts a second of 64 clients, against etcd|keys|put, 64 in flight
            gets a second of 64 clients, against etcd|keys|get, 64 in flight
            """;

    /// Takes the name of a part and the file of its result, and runs in the checkout.
    public static void main(String[] arguments) throws IOException {
        try {
            write(Path.of(""), arguments[0], Files.readString(Path.of(arguments[1])));
        } catch (IllegalArgumentException e) {
            System.err.printf("bench/figures: %s: %s%n", arguments[1], e.getMessage());
            System.exit(1);
        }
    }

    /// Changes neither file if a figure or a marker is missing.
    ///
    /// @param result a line on the hardware, a line with the caption, and the benchmark's output
    static void write(Path checkout, String part, String result) throws IOException {
        var lines = result.split("\n", 3);
        var page = replace(Files.readString(checkout.resolve(PAGE)), "hardware", lines[0] + "\n");
        page = replace(page, part, lines[1] + "\n\n" + new FigureTables(lines[2]).markdown(part));
        var readme = new Figures(page).copyInto(Files.readString(checkout.resolve(README)));
        Files.writeString(checkout.resolve(PAGE), page);
        Files.writeString(checkout.resolve(README), readme);
    }

    String copyInto(String readme) {
        var faults = MarkdownTable.of("", FAILOVERS.lines()).rows();
        var failovers =
                MarkdownTable.of(
                        "the leader is|Mainstay|Patroni, synchronous|Patroni, shortest timings",
                        faults.stream().map(this::failover));
        var loads = MarkdownTable.of("", HEADLINES.lines()).rows();
        var headlines =
                MarkdownTable.of(
                        "load|Mainstay|PostgreSQL or etcd", loads.stream().map(this::headline));
        var text = replace(readme, "failover", failovers.text() + caption(faults));
        return replace(text, "headlines", headlines.text() + caption(loads));
    }

    private String failover(List<String> source) {
        var table = MarkdownTable.in(section(source.get(1)));
        return Stream.of("mainstay", "patroni", "patroni@20/1/3")
                .map(system -> table.row(system, source.get(2)))
                .map(row -> row.map(Figures::outage).orElse("not measured"))
                .collect(joining("|", source.getFirst() + "|", ""));
    }

    private static String outage(List<String> row) {
        return "%s s (%s)".formatted(row.get(2), row.get(3))
                + (row.get(1).startsWith("slow") ? ", %s commits/s".formatted(row.get(5)) : "");
    }

    private String headline(List<String> source) {
        var row = MarkdownTable.in(section(source.get(1))).where(source.get(2)).rows().getFirst();
        return String.join("|", source.getFirst(), row.get(2), row.get(1));
    }

    /// Names each build that the rows come from, as the captions of their parts do.
    private String caption(List<List<String>> sources) {
        var builds =
                sources.stream()
                        .map(source -> section(source.get(1)).split(":", 2)[0])
                        .map(build -> build.replace("Version", "version"))
                        .distinct()
                        .collect(joining(" and "));
        return "\nThese figures are from %s; `bench/figures` repeats them. %s"
                .formatted(builds, section("hardware"));
    }

    String section(String name) {
        return find(page, name).group(1);
    }

    private static String replace(String text, String name, String content) {
        var old = find(text, name);
        return text.substring(0, old.start(1)) + content + text.substring(old.end(1));
    }

    private static MatchResult find(String text, String name) {
        return Pattern.compile(
                        "(?s)<!-- figures: %1$s -->\n(.*?)\n<!-- end: %1$s -->".formatted(name))
                .matcher(text)
                .results()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no marker comments for " + name));
    }
}
