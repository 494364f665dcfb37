package dev.mainstay.sql.session.load;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a node knows of one statement besides its totals: its calls and waits over time, and the
/// plans that it has run. Times are microseconds since 2000, and durations are milliseconds. Not
/// thread-safe.
public final class StatementProfile {

    private static final int PLANS_MAX = 4;

    /// A call that takes this long, and twice as long as the call that gave its plan a text,
    /// replaces that text. The estimates of a slow call explain more.
    private static final double SLOW_MILLIS = 10;

    /// Upper bounds of what the parts take on the heap.
    private static final int EMPTY_BYTES = 400;

    private static final int STEP_BYTES = 64;
    private static final int WAIT_BYTES = 56;

    /// A wait event of `pg_stat_activity`. Both parts are null while a statement is working.
    public record Wait(@Nullable String type, @Nullable String event) {}

    private final Series minutes = new Series("minute", 60, 120);
    private final Series hours = new Series("hour", 3_600, 7 * 24);
    private final List<UsedPlan> plans = new ArrayList<>(1);
    private int bytes = EMPTY_BYTES;

    private static class Calls {
        long calls;
        double total;
        double max;

        final void count(double millis) {
            calls++;
            total += millis;
            max = Math.max(max, millis);
        }

        final Map<String, @Nullable Object> row() {
            var row = new HashMap<String, @Nullable Object>();
            row.put("calls", calls);
            row.put("total_exec_time", total);
            row.put("max_exec_time", max);
            return row;
        }
    }

    private static final class Step extends Calls {
        private final long start;
        private long rows;

        /// A linked list, because most steps have no sample, and none has many kinds.
        private @Nullable Waited waits;

        private Step(long start) {
            this.start = start;
        }
    }

    private static final class Waited {
        private final Wait wait;
        private final @Nullable Waited next;
        private double millis;

        private Waited(Wait wait, @Nullable Waited next) {
            this.wait = wait;
            this.next = next;
        }
    }

    private static final class UsedPlan extends Calls {
        private final long shape;
        private final long first;
        private long last;
        private @Nullable String text;
        private double textMillis;

        private UsedPlan(long shape, long first) {
            this.shape = shape;
            this.first = first;
        }

        private int textBytes() {
            return text == null ? 0 : 2 * text.length();
        }
    }

    /// The steps of one length in which the statement has run, in ascending order.
    private final class Series {
        private final String name;
        private final long stepMicros;
        private final int stepsMax;
        private final List<Step> steps = new ArrayList<>(1);

        private Series(String name, int seconds, int stepsMax) {
            this.name = name;
            this.stepMicros = seconds * 1_000_000L;
            this.stepsMax = stepsMax;
        }

        private Step at(long micros) {
            int place = steps.size();
            while (place > 0 && steps.get(place - 1).start > micros) {
                place--;
            }
            if (place > 0 && micros - steps.get(place - 1).start < stepMicros) {
                return steps.get(place - 1);
            }
            var step = new Step(micros - Math.floorMod(micros, stepMicros));
            steps.add(place, step);
            bytes += STEP_BYTES;
            while (hasExpired(steps.getFirst(), micros)) {
                forget(steps.removeFirst());
            }
            if (steps.size() > stepsMax) {
                // The clock was set back, and the last step lies in the future.
                forget(steps.removeLast());
            }
            return step;
        }

        private boolean hasExpired(Step step, long now) {
            return now - step.start >= stepsMax * stepMicros;
        }

        private void forget(Step step) {
            bytes -= STEP_BYTES;
            for (var waited = step.waits; waited != null; waited = waited.next) {
                bytes -= WAIT_BYTES;
            }
        }

        private void addCall(long micros, double millis, long rows) {
            var step = at(micros);
            step.count(millis);
            step.rows += rows;
        }

        private void addWait(long micros, Wait wait, double millis) {
            var step = at(micros);
            var waited = step.waits;
            while (waited != null && !waited.wait.equals(wait)) {
                waited = waited.next;
            }
            if (waited == null) {
                waited = new Waited(wait, step.waits);
                step.waits = waited;
                bytes += WAIT_BYTES;
            }
            waited.millis += millis;
        }

        private List<Step> current(long now) {
            return steps.stream().filter(step -> !hasExpired(step, now)).toList();
        }

        private Map<String, @Nullable Object> placed(Map<String, @Nullable Object> row, Step step) {
            row.put("step", name);
            row.put("at", step.start);
            return row;
        }
    }

    public int bytes() {
        return bytes;
    }

    /// Counts a call that has ended at this time.
    public void addCall(long micros, double millis, long rows) {
        minutes.addCall(micros, millis, rows);
        hours.addCall(micros, millis, rows);
    }

    /// Counts a sample of a running call, which stands for this duration.
    public void addWait(long micros, Wait wait, double millis) {
        minutes.addWait(micros, wait, millis);
        hours.addWait(micros, wait, millis);
    }

    /// Counts a call for its plan. Returns whether the call should give the plan its text.
    public boolean addPlanCall(long shape, long micros, double millis) {
        var plan = plan(shape);
        if (plan == null) {
            if (plans.size() == PLANS_MAX) {
                plans.sort(Comparator.comparingLong(each -> each.last));
                bytes -= plans.removeFirst().textBytes();
            }
            plan = new UsedPlan(shape, micros);
            plans.add(plan);
        }
        plan.count(millis);
        plan.last = Math.max(plan.last, micros);
        return plan.text == null || millis > Math.max(SLOW_MILLIS, 2 * plan.textMillis);
    }

    /// @param millis the duration of the call that the text describes
    public void setPlanText(long shape, String text, double millis) {
        var plan = plan(shape);
        if (plan != null) {
            bytes -= plan.textBytes();
            plan.text = text;
            plan.textMillis = millis;
            bytes += plan.textBytes();
        }
    }

    private @Nullable UsedPlan plan(long shape) {
        for (int i = 0; i < plans.size(); i++) {
            if (plans.get(i).shape == shape) {
                return plans.get(i);
            }
        }
        return null;
    }

    /// Produces the rows of `ha.statement_history`, without the columns that name the statement.
    public void historyRows(long now, Consumer<Map<String, @Nullable Object>> rows) {
        for (var series : List.of(minutes, hours)) {
            for (var step : series.current(now)) {
                if (step.calls > 0) {
                    var row = series.placed(step.row(), step);
                    row.put("rows", step.rows);
                    rows.accept(row);
                }
            }
        }
    }

    /// Produces the rows of `ha.statement_waits`, in the same way.
    public void waitRows(long now, Consumer<Map<String, @Nullable Object>> rows) {
        for (var series : List.of(minutes, hours)) {
            for (var step : series.current(now)) {
                for (var waited = step.waits; waited != null; waited = waited.next) {
                    var row = series.placed(new HashMap<>(), step);
                    row.put("wait_event_type", waited.wait.type);
                    row.put("wait_event", waited.wait.event);
                    row.put("sampled_time", waited.millis);
                    rows.accept(row);
                }
            }
        }
    }

    /// Produces the rows of `ha.statement_plans`, in the same way.
    public void planRows(Consumer<Map<String, @Nullable Object>> rows) {
        for (var plan : plans) {
            var row = plan.row();
            row.put("planid", plan.shape);
            row.put("plan", plan.text);
            row.put("first_call", plan.first);
            row.put("last_call", plan.last);
            rows.accept(row);
        }
    }
}
