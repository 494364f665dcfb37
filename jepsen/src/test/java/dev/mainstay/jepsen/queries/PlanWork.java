package dev.mainstay.jepsen.queries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.compat.SqlClient.Answer;
import java.util.List;
import java.util.regex.Pattern;

/// The work of a plan, from the text of EXPLAIN ANALYZE: the rows that its scans and joins have
/// produced or removed, and one for each time that they were started.
///
/// @param rows [#QUADRATIC] if the statement was cancelled
record PlanWork(long rows, List<String> plan) {
    /// More work than reading all tables ten times.
    static final long QUADRATIC = 250_000;

    private static final Pattern STEP =
            Pattern.compile("(.*)\\(actual rows=([\\d.]+) loops=(\\d+)\\)");
    private static final Pattern COUNTED =
            Pattern.compile("(?<!Bitmap Index|Subquery) Scan|Join|Nested Loop");
    private static final Pattern REMOVED = Pattern.compile("Rows Removed by [\\w ]+: (\\d+)");

    static PlanWork of(Answer explained) {
        if (!explained.error().isEmpty()) {
            // PlanTally reports any other error.
            return new PlanWork(
                    Servers.state(explained).equals("57014") ? QUADRATIC : 0,
                    List.of(explained.error().toString()));
        }
        assertThat(explained.rows()).as("a plan with counts").anyMatch(STEP.asPredicate());
        long rows = 0;
        long loops = 0;
        for (var line : explained.rows()) {
            var step = STEP.matcher(line);
            var removed = REMOVED.matcher(line);
            if (step.find()) {
                loops = Long.parseLong(step.group(3));
                rows +=
                        COUNTED.matcher(step.group(1)).find()
                                ? loops * (1 + Math.round(Double.parseDouble(step.group(2))))
                                : 0;
            } else if (removed.find()) {
                rows += loops * Long.parseLong(removed.group(1));
            }
        }
        return new PlanWork(rows, explained.rows());
    }
}
