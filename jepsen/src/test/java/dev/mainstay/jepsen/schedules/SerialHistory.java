package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/// The SERIALIZABLE transactions of one schedule with Mainstay's answers. PostgreSQL runs the
/// committed ones one after the other, in each order, until an order gives the same answers.
final class SerialHistory {
    /// Statements that are not serializable in PostgreSQL either: the catalog is read outside the
    /// snapshot, SKIP LOCKED depends on locks, and a held cursor outlives its transaction.
    private static final Pattern NOT_SERIALIZABLE =
            Pattern.compile("^(create|alter|drop|truncate|reindex) |skip locked|with hold");

    private record Answered(String statement, StepOutcome outcome) {}

    private final Map<Character, String> latestStatements = new HashMap<>();
    private final Map<Character, List<Answered>> open = new HashMap<>();
    private final Set<Character> inAnyTransaction = new HashSet<>();
    private final Set<Character> overlappingCommit = new HashSet<>();
    private final List<List<Answered>> committed = new ArrayList<>();

    /// Whether the schedule must have a serial order: only if all of it is SERIALIZABLE.
    static boolean canCheck(SqlSchedule schedule) {
        var inTransaction = new HashSet<Character>();
        for (var step : schedule.steps()) {
            if (step.beginsSerializable()) {
                inTransaction.add(step.session());
            }
            var isInside =
                    inTransaction.contains(step.session()) || step.equals(ScheduleStep.SWITCHOVER);
            if (!isInside || NOT_SERIALIZABLE.matcher(step.text()).find()) {
                return false;
            }
            if (step.endsTransaction()) {
                inTransaction.remove(step.session());
            }
        }
        return true;
    }

    void started(ScheduleStep step) {
        latestStatements.put(step.session(), step.text());
        if (step.text().startsWith("begin")) {
            if (inAnyTransaction.add(step.session())) {
                overlappingCommit.remove(step.session());
            }
        } else if (step.endsTransaction()) {
            inAnyTransaction.remove(step.session());
        }
        if (step.beginsSerializable()) {
            open.putIfAbsent(step.session(), new ArrayList<>());
        }
    }

    /// Notes which transactions overlap with a commit, by the outcomes of one step.
    void noteCommits(Map<Character, StepOutcome> outcomes) {
        outcomes.forEach((session, outcome) -> {
            var hasFailed = outcome.isError() || outcome.status().equals("ROLLBACK");
            if (!inAnyTransaction.contains(session) && !hasFailed && !outcome.isWaiting()) {
                overlappingCommit.addAll(inAnyTransaction);
            }
        });
    }

    void answered(char session, StepOutcome outcome) {
        var transaction = open.get(session);
        if (transaction == null || outcome.isWaiting()) {
            return;
        }
        var statement = Objects.requireNonNull(latestStatements.get(session));
        transaction.add(new Answered(statement, outcome));
        if (ScheduleStep.of(session, statement).endsTransaction()) {
            open.remove(session);
            if (outcome.status().equals("COMMIT")) {
                committed.add(transaction);
            }
        }
    }

    /// Whether another session has committed during the session's latest transaction.
    boolean overlapsCommit(char session) {
        return overlappingCommit.contains(session);
    }

    /// Whether the session is in a SERIALIZABLE transaction during which another has committed.
    boolean mayFailSerialization(char session) {
        return open.containsKey(session) && overlappingCommit.contains(session);
    }

    /// @param contents what the transactions have left on Mainstay
    boolean hasSerialOrder(SqlNodes postgres, List<String> contents) throws IOException {
        return canComplete(List.of(), committed, postgres, contents);
    }

    private static boolean canComplete(
            List<List<Answered>> order,
            List<List<Answered>> left,
            SqlNodes postgres,
            List<String> contents)
            throws IOException {
        if (!givesSameAnswers(order, postgres)) {
            return false;
        }
        for (int next = 0; next < left.size(); next++) {
            var longer = new ArrayList<>(order);
            var rest = new ArrayList<>(left);
            longer.add(rest.remove(next));
            if (canComplete(longer, rest, postgres, contents)) {
                return true;
            }
        }
        return left.isEmpty() && postgres.contents().equals(contents);
    }

    private static boolean givesSameAnswers(List<List<Answered>> order, SqlNodes postgres)
            throws IOException {
        postgres.reset(false);
        try (var session = postgres.connect(0)) {
            for (var step : order.stream().flatMap(List::stream).toList()) {
                if (step.outcome().isError()) {
                    // The error may come from a lock. Only its effect on the savepoint is repeated.
                    var _ = session.run("select 1 / 0");
                } else if (!step.statement().contains("advisory")
                        && !session.run(step.statement()).agreesWith(step.outcome())) {
                    return false;
                }
            }
        }
        return true;
    }
}
