package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlResult.Ratio;
import dev.mainstay.bench.load.SqlResult.Sample;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// An SVG plot with a row for each load and a dot for each opponent, on a logarithmic axis with a
/// line at 1. The last columns repeat the ratios as numbers.
final class RatioPlot {

    /// Colours that readers with a colour vision deficiency can tell apart.
    private static final List<String> COLOURS = List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7");

    private static final int LEFT = 270;
    private static final int AXIS = 440;
    private static final int COLUMN = 46;
    private static final int TOP = 70;
    private static final int ROW = 16;

    private final List<String> opponents;
    private final List<SqlResult> rows;
    private final ToDoubleFunction<Sample> merit;

    /// The ends of the axis, as powers of two.
    private int low = -1;

    private int high = 1;

    /// @param merit a figure of which more is better
    RatioPlot(List<String> opponents, List<SqlResult> rows, ToDoubleFunction<Sample> merit) {
        this.opponents = List.copyOf(opponents);
        this.rows = List.copyOf(rows);
        this.merit = merit;
        for (var row : rows) {
            for (int opponent = 0; opponent < opponents.size(); opponent++) {
                row.ratio(opponent, merit).ifPresent(this::include);
            }
        }
    }

    private void include(Ratio ratio) {
        low = Math.min(low, (int) Math.floor(log2(ratio.least())));
        high = Math.max(high, (int) Math.ceil(log2(ratio.most())));
    }

    String svg(String title) {
        int width = LEFT + AXIS + COLUMN * opponents.size() + 20;
        int bottom = TOP + ROW * rows.size();
        var svg = new StringBuilder();
        svg.append(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d'"
                        .formatted(width, bottom + 24));
        svg.append(" font-family='sans-serif' font-size='12'>\n");
        svg.append("<title>").append(escape(title)).append("</title>\n");
        svg.append(box(0, width, bottom + 24, "white"));
        svg.append(text(10, 20, "start", "black", title));
        for (int row = 0; row < rows.size(); row++) {
            svg.append(row % 2 == 0 ? box(TOP + ROW * row, width, ROW, "#f3f3f3") : "");
            svg.append(text(LEFT - 12, middle(row) + 4, "end", "black", rows.get(row).label()));
        }
        for (int power = low; power <= high; power++) {
            int x = x(Math.pow(2, power));
            var tick = power < 0 ? "1/" + (1L << -power) : "" + (1L << power);
            svg.append(line(x, TOP, x, bottom, power == 0 ? "black" : "#cccccc"));
            svg.append(text(x, TOP - 6, "middle", "black", tick));
            svg.append(text(x, bottom + 15, "middle", "black", tick));
        }
        for (int opponent = 0; opponent < opponents.size(); opponent++) {
            svg.append(series(opponent));
        }
        return svg.append("</svg>\n").toString();
    }

    private String series(int opponent) {
        var colour = COLOURS.get(opponent % COLOURS.size());
        var svg = new StringBuilder(dot(14 + 230 * opponent, 38, colour));
        svg.append(
                text(
                        24 + 230 * opponent,
                        42,
                        "start",
                        colour,
                        "against " + opponents.get(opponent)));
        for (int row = 0; row < rows.size(); row++) {
            var ratio = rows.get(row).ratio(opponent, merit);
            var number = ratio.map(r -> SqlResult.decimal(r.median())).orElse("none");
            int column = LEFT + AXIS + COLUMN * (opponent + 1) + 10;
            svg.append(text(column, middle(row) + 4, "end", colour, number));
            if (ratio.isPresent()) {
                int y = middle(row) + 2 * (2 * opponent + 1 - opponents.size());
                svg.append(line(x(ratio.get().least()), y, x(ratio.get().most()), y, colour));
                svg.append(dot(x(ratio.get().median()), y, colour));
            }
        }
        return svg.toString();
    }

    /// Returns the position of a ratio on the axis.
    int x(double ratio) {
        return LEFT + (int) Math.round(AXIS * (log2(ratio) - low) / (high - low));
    }

    private static int middle(int row) {
        return TOP + ROW * row + ROW / 2;
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }

    private static String box(int y, int width, int height, String colour) {
        return "<rect y='%d' width='%d' height='%d' fill='%s'/>\n"
                .formatted(y, width, height, colour);
    }

    private static String line(int x1, int y1, int x2, int y2, String colour) {
        return "<line x1='%d' y1='%d' x2='%d' y2='%d' stroke='%s'/>\n"
                .formatted(x1, y1, x2, y2, colour);
    }

    private static String dot(int x, int y, String colour) {
        return "<circle cx='%d' cy='%d' r='3.5' fill='%s'/>\n".formatted(x, y, colour);
    }

    private static String text(int x, int y, String anchor, String colour, String text) {
        return "<text x='%d' y='%d' text-anchor='%s' fill='%s'>%s</text>\n"
                .formatted(x, y, anchor, colour, escape(text));
    }

    /// Makes text safe as the content of an element of SVG or HTML.
    static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
