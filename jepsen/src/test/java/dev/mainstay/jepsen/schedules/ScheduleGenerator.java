package dev.mainstay.jepsen.schedules;

import static dev.mainstay.jepsen.schedules.StatementGrammar.pick;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Makes the schedule of a seed. A schedule keeps to a few topics, so that its sessions meet.
final class ScheduleGenerator {
    /// Where the sessions of a schedule connect.
    enum Placement {
        LEADER,
        /// At least one session is routed through a follower.
        FOLLOWER,
        /// Sessions are on any node, and the leader changes between two steps.
        SWITCHOVER
    }

    private static final String SERIALIZABLE = "serializable";
    private static final List<String> LEVELS =
            List.of("read committed", "read committed", "read committed", "repeatable read");

    private final StatementGrammar grammar;
    private final SplittableRandom random;
    private final List<String> topics;
    private final boolean isAllSerializable;

    private ScheduleGenerator(StatementGrammar grammar, List<String> allowedTopics, long seed) {
        this.grammar = grammar;
        random = new SplittableRandom(seed);
        topics =
                Stream.generate(() -> pick(allowedTopics, random))
                        .limit(random.nextInt(1, 4))
                        .toList();
        isAllSerializable = random.nextInt(6) == 0;
    }

    /// The statements depend on the seed and the topics only, so a seed can be tried in each
    /// placement.
    static SqlSchedule generate(
            StatementGrammar grammar, List<String> topics, long seed, List<Placement> placements) {
        var generator = new ScheduleGenerator(grammar, topics, seed);
        int sessions = generator.random.nextInt(3) == 0 ? 3 : 2;
        var steps = generator.interleavedSteps(sessions);
        return generator.placed(steps, sessions, pick(placements, generator.random));
    }

    private SqlSchedule placed(List<ScheduleStep> steps, int sessions, Placement placement) {
        var nodes = new ArrayList<Integer>();
        for (int i = 0; i < sessions; i++) {
            nodes.add(placement == Placement.LEADER ? 0 : random.nextInt(3));
        }
        if (placement == Placement.FOLLOWER) {
            nodes.set(random.nextInt(sessions), random.nextInt(1, 3));
        } else if (placement == Placement.SWITCHOVER) {
            steps.add(random.nextInt(steps.size() / 3, steps.size()), ScheduleStep.SWITCHOVER);
        }
        return new SqlSchedule(nodes, steps);
    }

    private List<ScheduleStep> interleavedSteps(int sessions) {
        var scripts = new ArrayList<Queue<ScheduleStep>>();
        for (char session = 'A'; session < 'A' + sessions; session++) {
            var script = new ArrayDeque<ScheduleStep>();
            for (int left = random.nextInt(1, 3); left > 0; left--) {
                for (var statement : transaction()) {
                    script.add(ScheduleStep.of(session, statement));
                }
            }
            scripts.add(script);
        }
        var steps = new ArrayList<ScheduleStep>();
        while (!scripts.isEmpty()) {
            var script = pick(scripts, random);
            if (script.element().endsTransaction() && random.nextBoolean()) {
                // Transactions that stay open for longer meet more often.
                continue;
            }
            steps.add(script.remove());
            scripts.removeIf(Queue::isEmpty);
        }
        return steps;
    }

    private List<String> transaction() {
        if (!isAllSerializable && random.nextInt(5) == 0) {
            return statements();
        }
        var isSerializable = isAllSerializable || random.nextInt(12) == 0;
        var all = new ArrayList<String>();
        all.add("begin isolation level " + (isSerializable ? SERIALIZABLE : pick(LEVELS, random)));
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            all.addAll(random.nextInt(5) == 0 ? subtransaction() : statements());
        }
        all.add(random.nextInt(6) == 0 ? "rollback" : "commit");
        return all;
    }

    private List<String> subtransaction() {
        var all = new ArrayList<>(List.of("savepoint s"));
        for (int left = random.nextInt(1, 3); left > 0; left--) {
            all.addAll(statements());
        }
        all.add(random.nextInt(4) == 0 ? "release s" : "rollback to s");
        return all;
    }

    private List<String> statements() {
        return grammar.statements(pick(topics, random), random);
    }
}
