package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Runs the committed transactions of a run on PostgreSQL one after the other, in each order, until
/// an order gives the SERIALIZABLE ones their recorded answers.
record SerialOrder(SqlNodes postgres, RecordedRun run) {
    boolean exists() throws IOException {
        var committed =
                run.transactions().stream()
                        .filter(one ->
                                one.hasCommitted()
                                        && !one.first().step().equals(ScheduleStep.SWITCHOVER))
                        .filter(one ->
                                !one.first().matches("commit|(fetch|move|close) .*|.*advisory.*"))
                        .toList();
        return canComplete(List.of(), committed);
    }

    private boolean canComplete(List<RecordedTransaction> order, List<RecordedTransaction> left)
            throws IOException {
        if (!givesSameAnswers(order)) {
            return false;
        }
        var sessions = new HashSet<Character>();
        for (int next = 0; next < left.size(); next++) {
            var longer = new ArrayList<>(order);
            var rest = new ArrayList<>(left);
            longer.add(rest.remove(next));
            // The transactions of one session keep their order.
            if (sessions.add(longer.getLast().first().session()) && canComplete(longer, rest)) {
                return true;
            }
        }
        return left.isEmpty() && postgres.contents().equals(run.contents());
    }

    private boolean givesSameAnswers(List<RecordedTransaction> order) throws IOException {
        postgres.reset(run.schedule().hasDdl());
        for (var transaction : order) {
            try (var session = postgres.connect(0)) {
                for (var step : transaction.steps()) {
                    if (!repeat(step, session) && transaction.isSerializable()) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /// Returns false if the step gets another answer, and locks cannot be the reason.
    private static boolean repeat(RecordedStep step, WireSession session) {
        if (step.answer().isError()) {
            // The error may come from a lock. Only its effect on the savepoint is repeated.
            return session.run("select 1 / 0").isError();
        }
        return step.matches(".*advisory.*")
                || session.run(step.text()).agreesWith(step.answer())
                || step.matches(".*skip locked.*");
    }
}
