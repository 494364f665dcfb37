package dev.mainstay.jepsen.queries;

import dev.mainstay.jepsen.queries.Servers.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// Collects the statements of [PlanRound]s for which Mainstay's plan does far more work than
/// PostgreSQL's. Either planner may be lucky with an estimate, so the opposite cases are counted
/// too.
final class PlanTally {
    /// A plan is costly if it has this many times the other's work, and at least [#ROWS_MIN] more.
    private static final int FACTOR = 10;

    private static final int ROWS_MIN = 1000;

    private record Finding(long seed, String sql, PlanWork theirs, PlanWork ours) {
        String report() {
            return "-- seed %d: %d rows, in PostgreSQL %d\n%s;\n/*\n%s\n\nPostgreSQL:\n%s\n*/\n"
                    .formatted(
                            seed,
                            ours.rows(),
                            theirs.rows(),
                            sql,
                            String.join("\n", ours.plan()),
                            String.join("\n", theirs.plan()));
        }
    }

    private final List<Finding> costly = new ArrayList<>();
    private final List<String> wrongAnswers = new ArrayList<>();
    private final StringBuilder schemas = new StringBuilder();
    private int statements;
    private int costlyInPostgres;

    /// Returns whether neither plan is quadratic.
    boolean add(long seed, String sql, Outcome plans) {
        var theirs = PlanWork.of(plans.expected());
        var ours = PlanWork.of(plans.actual());
        var states = List.of(Servers.state(plans.expected()), Servers.state(plans.actual()));
        if (!states.getFirst().equals(states.getLast()) && !states.contains("57014")) {
            addWrongAnswer(seed, Statement.command(sql), plans);
        }
        statements++;
        if (isCostly(ours, theirs) && theirs.rows() > 0) {
            costly.add(new Finding(seed, sql, theirs, ours));
        }
        costlyInPostgres += isCostly(theirs, ours) ? 1 : 0;
        return Math.max(theirs.rows(), ours.rows()) < PlanWork.QUADRATIC;
    }

    private static boolean isCostly(PlanWork work, PlanWork other) {
        return work.rows() > FACTOR * other.rows() + ROWS_MIN;
    }

    void addWrongAnswer(long seed, Statement query, Outcome outcome) {
        wrongAnswers.add("-- seed %d\n%s\n-- %s\n".formatted(seed, query.script(), outcome));
    }

    void endRound(long seed, List<String> script) {
        schemas.append(
                "-- the tables of seed %d\n%s;\n".formatted(seed, String.join(";\n", script)));
    }

    List<String> wrongAnswers() {
        return wrongAnswers;
    }

    double shareOfCostly() {
        return (double) costly.size() / statements;
    }

    double shareOfQuadratic() {
        return (double) costly.stream().filter(one -> one.ours.rows() >= PlanWork.QUADRATIC).count()
                / statements;
    }

    /// Returns the findings with both plans, the worst first, and then the tables of each round.
    String report() {
        return String.join("", wrongAnswers)
                + costly.stream()
                        .sorted(
                                Comparator.comparingDouble(
                                        one -> (double) one.theirs.rows() / one.ours.rows()))
                        .map(Finding::report)
                        .collect(Collectors.joining())
                + schemas;
    }

    @Override
    public String toString() {
        return "%d statements; far more work in Mainstay: %d, in PostgreSQL: %d"
                .formatted(statements, costly.size(), costlyInPostgres);
    }
}
