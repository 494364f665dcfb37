package dev.mainstay.jepsen.rehearsal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.mainstay.jepsen.rehearsal.Timeline.Failure;
import dev.mainstay.jepsen.rehearsal.Timeline.Request;
import dev.mainstay.jepsen.rehearsal.Timeline.Step;
import dev.mainstay.jepsen.report.FaultBand;
import dev.mainstay.jepsen.report.SeriesPage;
import dev.mainstay.jepsen.report.SeriesPage.Point;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Writes `report.html`, `errors.tsv` and `waits.tsv` for a rehearsal, and prints the main figures.
final class RehearsalReport {

    private static final int POINTS = 600;
    private static final int WAITS_PRINTED = 5;
    private static final List<String> WAIT_COLUMNS =
            List.of("waited", "due", "request", "pool", "spent in", "steps under way");

    private final Rehearsal.Plan plan;
    private final Timeline timeline;
    private final List<Request> requests;
    private final List<Usage.Sample> samples;
    private final double seconds;

    RehearsalReport(Rehearsal.Plan plan, Timeline timeline, List<Usage.Sample> samples) {
        this.plan = plan;
        this.timeline = timeline;
        this.samples = samples;
        requests = timeline.requests();
        seconds = requests.stream().mapToDouble(Request::due).max().orElse(1);
    }

    void write() throws IOException {
        var bands = timeline.steps().stream().map(RehearsalReport::band).toList();
        var page =
                new SeriesPage(
                        "Rehearsal with seed " + plan.seed(), timeline.result(), seconds, bands);
        var figures = figures();
        page.figures(figures);
        page.table(
                "Verdicts",
                List.of("check", "result", "evidence"),
                timeline.verdicts().stream()
                        .map(v -> List.of(v.name(), timeline.word(v), v.evidence()))
                        .toList());
        page.chart("The longest wait, in seconds", Map.of("requests", longestWaits()));
        page.chart("Resident memory, in MiB", byNode(Usage.Sample::residentMib));
        page.chart("Data directory, in MiB", byNode(Usage.Sample::diskMib));
        var worst = longestOfEachOutage().stream().map(this::row).toList();
        page.table("The longest wait of each outage", WAIT_COLUMNS, worst);
        page.table("Errors", List.of("cause", "SQLSTATE", "message", "count"), errors());
        page.table("Steps", List.of("step", "began", "took", "longest wait"), steps());
        var file = plan.folder().resolve("report.html");
        Files.writeString(file, page.finished());
        Files.write(
                plan.folder().resolve("errors.tsv"),
                timeline.failures().stream().map(this::line).toList());
        var waits =
                Stream.concat(
                        Stream.of(WAIT_COLUMNS), timeline.longWaits().stream().map(this::row));
        Files.write(
                plan.folder().resolve("waits.tsv"),
                waits.map(row -> String.join("\t", row)).toList());
        worst.stream()
                .limit(WAITS_PRINTED)
                .forEach(row -> timeline.say("waited " + String.join(" | ", row)));
        figures.forEach((name, value) -> timeline.say(name + ": " + value));
        timeline.say("the report is " + file);
    }

    private List<Timeline.LongWait> longestOfEachOutage() {
        var longest = new ArrayList<Timeline.LongWait>();
        for (var wait : timeline.longWaits()) {
            if (longest.stream()
                    .allMatch(other -> other.ended() < wait.due() || wait.ended() < other.due())) {
                longest.add(wait);
            }
        }
        return longest;
    }

    private List<String> row(Timeline.LongWait wait) {
        var phases =
                wait.phases().stream()
                        .map(phase ->
                                "%s %.1f s".formatted(phase.what(), phase.ended() - phase.began()));
        var steps =
                timeline.steps().stream()
                        .filter(step -> step.began() <= wait.ended() && wait.due() <= step.ended())
                        .map(step ->
                                "%s (%.1f to %.1f s)"
                                        .formatted(step.name(), step.began(), step.ended()));
        return List.of(
                "%.1f s".formatted(wait.seconds()),
                "%.1f s, %.23s".formatted(wait.due(), timeline.instant(wait.due())),
                wait.request(),
                wait.pool(),
                String.join("; ", phases.toList()),
                String.join("; ", steps.toList()));
    }

    private static FaultBand band(Step step) {
        return new FaultBand(
                (long) (step.began() * 1e9),
                (long) (step.ended() * 1e9),
                step.name(),
                "",
                true,
                "");
    }

    private Map<String, String> figures() {
        var waits = requests.stream().mapToDouble(Request::seconds).sorted().toArray();
        var figures = new LinkedHashMap<String, String>();
        figures.put("capacity", plan.capacity().percent() + " %");
        figures.put("requests", "%,d in %.0f s".formatted(waits.length, seconds));
        if (waits.length > 0) {
            var prompt = requests.stream().filter(request -> request.seconds() <= 1).count();
            figures.put("answered within 1 s", "%.2f %%".formatted(100.0 * prompt / waits.length));
            figures.put("median wait", "%.0f ms".formatted(1000 * waits[waits.length / 2]));
            figures.put("longest wait", "%.1f s".formatted(waits[waits.length - 1]));
        }
        figures.put("errors", "%,d".formatted(timeline.failures().size()));
        return figures;
    }

    private List<Point> longestWaits() {
        var longest = new TreeMap<Long, Double>();
        for (var request : requests) {
            longest.merge(
                    Math.round(request.due() / seconds * POINTS), request.seconds(), Math::max);
        }
        var points = new ArrayList<Point>();
        longest.forEach((slot, wait) -> points.add(new Point(slot * seconds / POINTS, wait)));
        return points;
    }

    private Map<String, List<Point>> byNode(ToDoubleFunction<Usage.Sample> value) {
        var lines = new TreeMap<String, List<Point>>();
        for (var sample : samples) {
            lines.computeIfAbsent(sample.node(), _ -> new ArrayList<>())
                    .add(new Point(sample.at(), value.applyAsDouble(sample)));
        }
        return lines;
    }

    /// Counts the errors that differ in more than their numbers.
    private List<List<String>> errors() {
        var rows = new ArrayList<List<String>>();
        timeline.failures().stream()
                .collect(
                        groupingBy(
                                f ->
                                        List.of(
                                                cause(f),
                                                f.state(),
                                                f.message().replaceAll("\\d+", "N")),
                                LinkedHashMap::new,
                                toList()))
                .forEach((_, same) -> {
                    var first = same.getFirst();
                    rows.add(
                            List.of(
                                    cause(first),
                                    first.state(),
                                    first.message(),
                                    "%,d".formatted(same.size())));
                });
        return rows;
    }

    private List<List<String>> steps() {
        var rows = new ArrayList<List<String>>();
        for (var step :
                timeline.steps().stream()
                        .sorted(Comparator.comparingDouble(Step::began))
                        .toList()) {
            var longest =
                    requests.stream()
                            .filter(request ->
                                    request.due() >= step.began() && request.due() <= step.ended())
                            .mapToDouble(Request::seconds)
                            .max()
                            .orElse(0);
            rows.add(
                    List.of(
                            step.name(),
                            "%.0f s".formatted(step.began()),
                            "%.1f s".formatted(step.ended() - step.began()),
                            "%.2f s".formatted(longest)));
        }
        return rows;
    }

    private String line(Failure failure) {
        return "%.2f\t%.2f\t%s\t%s\t%s\t%s"
                .formatted(
                        failure.began(),
                        failure.at(),
                        cause(failure),
                        failure.work(),
                        failure.state(),
                        failure.message());
    }

    private String cause(Failure failure) {
        return timeline.cause(failure).orElse("UNEXPLAINED");
    }
}
