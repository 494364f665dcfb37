package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts verdicts, and limits the share of the accepted differences. A fault that looks like one
/// of them, such as a needless 40001, shows in that share.
final class VerdictCounts {
    private static final double MAX_PERCENT_OF_ALL = 8;

    private final Map<AcceptedDifference, Integer> differences = new TreeMap<>();
    private int equal;
    private int adjusted;
    private int findings;

    void add(ScheduleVerdict verdict) {
        switch (verdict) {
            case Finding _ -> findings++;
            case Accepted(var reasons) when reasons.isEmpty() -> equal++;
            case Accepted(var reasons) -> {
                adjusted++;
                reasons.forEach(reason -> differences.merge(reason, 1, Integer::sum));
            }
        }
    }

    /// Names the differences that are more frequent than generated schedules may have them.
    List<String> tooFrequent() {
        var names = new ArrayList<String>();
        differences.forEach((reason, count) -> {
            if (exceeds(count, reason.maxPercent)) {
                names.add(reason.name());
            }
        });
        if (exceeds(adjusted, MAX_PERCENT_OF_ALL)) {
            names.add("all together");
        }
        return names;
    }

    /// Allows two standard deviations and two schedules more, for the chance in a small sample.
    private boolean exceeds(int count, double percent) {
        double allowed = (equal + adjusted + findings) * percent / 100;
        return count > allowed + 2 * Math.sqrt(allowed) + 2;
    }

    @Override
    public String toString() {
        return "%d equal, %d findings, %d with accepted differences %s"
                .formatted(equal, findings, adjusted, differences);
    }
}
