package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Computes the statistics of one column from a sample, by the rules of PostgreSQL's
/// `compute_scalar_stats`.
final class ColumnSample {

    /// The most common values and histogram buckets that are kept.
    private static final int TARGET = 100;

    /// Longer values are counted, but neither compared nor stored.
    static final int WIDEST = 1024;

    /// A value counts as common if it is this many times as frequent as the average value.
    private static final double COMMON = 1.25;

    private final PgType type;
    private final int sampled;
    private final long rows;

    /// The sampled values; [#statistics] sorts them.
    private final List<Value> values = new ArrayList<>();

    private int nulls;
    private int wide;
    private long width;

    private record Value(Object value, long position) {}

    /// A run of equal values in `values`.
    private record Run(int from, int count) {}

    ColumnSample(PgType type, int column, List<TableSample.Sampled> sample, long rows) {
        this.type = type;
        this.sampled = sample.size();
        this.rows = rows;
        for (var one : sample) {
            var value = one.row()[column];
            if (value == null) {
                nulls++;
                continue;
            }
            int size = width(value);
            width += size;
            if (size > WIDEST) {
                wide++;
            } else {
                values.add(new Value(value, one.position()));
            }
        }
    }

    private int width(Object value) {
        if (value instanceof TableSample.Wide large) {
            return Math.max(WIDEST + 1, large.bytes());
        }
        if (type.length() > 0) {
            return type.length();
        }
        return value instanceof String text
                ? text.length() + 1
                : type.codec().format(value, Formats.DEFAULT).length();
    }

    /// @param textMax the most characters of common values and bounds together. The column gets
    ///   fewer of them, as with a lower statistics target, until they fit
    TableStatistics.Column statistics(int attribute, int textMax) {
        int present = sampled - nulls;
        double nullFraction = (double) nulls / sampled;
        int average = present == 0 ? 0 : (int) (width / present);
        if (values.isEmpty() || !isOrdered()) {
            return new TableStatistics.Column(
                    attribute, nullFraction, average, 0, 0, List.of(), List.of(), List.of());
        }
        values.sort(
                Comparator.<Value, Object>comparing(Value::value, type.codec()::compare)
                        .thenComparingLong(Value::position));
        var runs = runs();
        double distinct = distinct(runs);
        List<Run> common;
        List<String> texts;
        List<String> histogram;
        int target = TARGET;
        do {
            common = common(runs, distinct, target);
            texts = common.stream().map(run -> text(run.from())).toList();
            histogram = histogram(runs, common, target);
            target /= 2;
        } while (length(texts) + length(histogram) > textMax);
        var frequencies = common.stream().map(run -> (double) run.count() / sampled).toList();
        boolean isUsual = distinct > 0.1 * rows;
        return new TableStatistics.Column(
                attribute,
                nullFraction,
                average,
                isUsual ? -distinct / rows : distinct,
                correlation(),
                texts,
                frequencies,
                histogram);
    }

    private static long length(List<String> texts) {
        return texts.stream().mapToLong(String::length).sum();
    }

    private boolean isOrdered() {
        return OperatorFamilies.family(0, type.oid()) != 0
                // These two use the operators of `text` and `inet`.
                || type.oid() == Oids.VARCHAR
                || type.oid() == Oids.CIDR
                || (type.element() != 0
                        && type.length() < 0
                        && OperatorFamilies.family(0, type.element()) != 0)
                || type.kind() == TypeKind.ENUM
                || type.kind() == TypeKind.DOMAIN;
    }

    private String text(int place) {
        return type.codec().format(values.get(place).value(), Formats.DEFAULT);
    }

    private List<Run> runs() {
        var runs = new ArrayList<Run>();
        int from = 0;
        for (int i = 1; i <= values.size(); i++) {
            if (i == values.size()
                    || type.codec().compare(values.get(from).value(), values.get(i).value()) != 0) {
                runs.add(new Run(from, i - from));
                from = i;
            }
        }
        return runs;
    }

    /// Estimates the distinct values of the whole table with the Haas-Stokes estimator, from the
    /// values that occur once in the sample.
    private double distinct(List<Run> runs) {
        long once = runs.stream().filter(run -> run.count() == 1).count() + wide;
        double found = runs.size() + wide;
        double present = (double) rows * (sampled - nulls) / sampled;
        if (once == found) {
            return present;
        }
        if (once == 0) {
            return found;
        }
        double seen = (double) values.size() + wide;
        double estimate = seen * found / (seen - once + once * seen / present);
        return Math.clamp(Math.floor(estimate + 0.5), found, Math.max(found, present));
    }

    /// Returns the most common values, most frequent first; all values if there are few.
    private List<Run> common(List<Run> runs, double distinct, int target) {
        boolean isComplete = runs.size() <= target && wide == 0 && distinct <= runs.size();
        double least =
                isComplete ? 1 : Math.max(2, COMMON * (sampled - nulls) / Math.max(1, distinct));
        return runs.stream()
                .filter(run -> run.count() >= least)
                .sorted(Comparator.comparingInt(Run::count).reversed())
                .limit(target)
                .toList();
    }

    private List<String> histogram(List<Run> runs, List<Run> common, int target) {
        var places = new ArrayList<Integer>();
        int others = 0;
        for (var run : runs) {
            if (!common.contains(run)) {
                others++;
                for (int i = 0; i < run.count(); i++) {
                    places.add(run.from() + i);
                }
            }
        }
        int bounds = Math.min(others, target + 1);
        var histogram = new ArrayList<String>();
        for (int i = 0; bounds >= 2 && i < bounds; i++) {
            histogram.add(text(places.get((int) ((long) i * (places.size() - 1) / (bounds - 1)))));
        }
        return histogram;
    }

    /// Returns the correlation between the values' sort order and their order in the table.
    private double correlation() {
        int count = values.size();
        if (count < 2) {
            return 0;
        }
        double sumX = 0;
        double sumY = 0;
        double sumXy = 0;
        double sumXx = 0;
        double sumYy = 0;
        for (int i = 0; i < count; i++) {
            double y = values.get(i).position();
            sumX += i;
            sumY += y;
            sumXy += i * y;
            sumXx += (double) i * i;
            sumYy += y * y;
        }
        double spread = Math.sqrt((count * sumXx - sumX * sumX) * (count * sumYy - sumY * sumY));
        return spread == 0 ? 0 : Math.clamp((count * sumXy - sumX * sumY) / spread, -1, 1);
    }
}
