package dev.mainstay.bench.load;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A table that `bench/figures` reads or writes. It has at least one row below its header.
record MarkdownTable(List<String> header, List<List<String>> rows) {

    MarkdownTable {
        header = List.copyOf(header);
        rows = List.copyOf(rows);
        if (rows.isEmpty()) {
            throw new IllegalArgumentException("no figures for the table " + header);
        }
    }

    /// Makes a table from lines whose cells are separated by `|`.
    static MarkdownTable of(String header, Stream<String> rows) {
        return new MarkdownTable(cells(header), rows.map(MarkdownTable::cells).toList());
    }

    /// Finds the first table of a text.
    static MarkdownTable in(String text) {
        var lines =
                text.lines()
                        .dropWhile(line -> !line.startsWith("|"))
                        .takeWhile(line -> line.startsWith("|"))
                        .map(line -> line.substring(1, line.length() - 1))
                        .toList();
        return of(lines.isEmpty() ? "" : lines.getFirst(), lines.stream().skip(2));
    }

    private static List<String> cells(String line) {
        return Stream.of(line.split("\\|", -1)).map(String::strip).toList();
    }

    MarkdownTable columns(int... kept) {
        return new MarkdownTable(
                pick(header, kept), rows.stream().map(row -> pick(row, kept)).toList());
    }

    private static List<String> pick(List<String> row, int[] columns) {
        return IntStream.of(columns).mapToObj(row::get).toList();
    }

    /// Keeps the rows whose first cells match a regular expression.
    MarkdownTable where(String label) {
        return new MarkdownTable(
                header, rows.stream().filter(row -> row.getFirst().matches(label)).toList());
    }

    /// Finds the row that begins with these cells.
    Optional<List<String>> row(String... first) {
        return rows.stream()
                .filter(row -> row.subList(0, first.length).equals(List.of(first)))
                .findFirst();
    }

    String text() {
        return line(header)
                + "|---".repeat(header.size())
                + "|\n"
                + rows.stream().map(MarkdownTable::line).collect(joining());
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
