package dev.mainstay.jepsen.report;

import dev.mainstay.jepsen.cluster.Capacity.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A page in the style of [Report] for a run that has no history of calls: figures, tables, and
/// lines over time. For one thread.
public final class SeriesPage {

    private static final int[] COLOURS = {
        0x2f6fb3, 0xe08a00, 0x1d7a46, 0xc8342b, 0x7a3fb0, 0x52606d
    };

    public record Point(double seconds, double value) {}

    private final Page page;
    private final Chart.Backdrop backdrop;

    public SeriesPage(String title, Verdict verdict, double seconds, List<FaultBand> bands) {
        page = new Page(title);
        page.banner(title, verdict == Verdict.PASS, verdict.text());
        backdrop = new Chart.Backdrop(seconds, bands, List.of());
    }

    /// @param figures values by their names
    public void figures(Map<String, String> figures) {
        page.cards(
                figures.entrySet().stream()
                        .map(f -> new Page.Card(f.getValue(), f.getKey()))
                        .toList());
    }

    public void table(String heading, List<String> head, List<List<String>> rows) {
        page.heading(heading);
        page.table(cells(head), rows.stream().map(SeriesPage::cells).toList());
    }

    private static List<Page.Cell> cells(List<String> texts) {
        return texts.stream()
                .map(text -> text.length() < 50 ? Page.Cell.key(text) : Page.Cell.text(text))
                .toList();
    }

    public void chart(String title, Map<String, List<Point>> lines) {
        var chart = Chart.of(title, backdrop, List.of(180.0));
        var frame = chart.panel(0);
        var largest =
                lines.values().stream()
                        .flatMap(List::stream)
                        .mapToDouble(Point::value)
                        .max()
                        .orElse(1);
        var scale =
                new Scale.Linear(
                        Scale.Linear.roundUp(largest, 4), frame.bottom() - 1, frame.y() + 6, 4);
        chart.axis(0, scale);
        var legend = new ArrayList<Chart.Entry>();
        lines.forEach((name, points) -> {
            var colour = Colour.of(COLOURS[legend.size() % COLOURS.length]);
            var spots =
                    points.stream()
                            .map(p -> new Drawing.Spot(chart.x(p.seconds()), scale.at(p.value())))
                            .toList();
            chart.drawing().add(new Drawing.Trace(spots, colour, 1.3, false));
            legend.add(new Chart.Entry(name, colour, Glyph.DASH));
        });
        chart.legend(17, legend);
        page.picture(chart.drawing());
    }

    public String finished() {
        return page.finished();
    }
}
