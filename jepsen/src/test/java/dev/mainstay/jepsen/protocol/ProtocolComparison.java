package dev.mainstay.jepsen.protocol;

import static dev.mainstay.jepsen.protocol.Message.SYNC;
import static dev.mainstay.jepsen.protocol.Message.WAIT;
import static dev.mainstay.jepsen.protocol.Message.query;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Sends generated messages to PostgreSQL and to Mainstay, and shrinks each case in which their
/// answers differ.
public final class ProtocolComparison {

    private static final int FINDINGS_MAX = Integer.getInteger("protocol.findings", 10);

    /// Answers the messages of one case.
    interface Server {
        List<Message> answer(List<Message> messages) throws IOException;
    }

    private final Server postgres;
    private final Server mainstay;

    ProtocolComparison(Server postgres, Server mainstay) {
        this.postgres = postgres;
        this.mainstay = mainstay;
    }

    /// Runs a case for each of `count` seeds, and returns the findings.
    public static List<String> run(int postgresPort, int mainstayPort, long first, int count)
            throws IOException {
        try (var postgres = new Conversation(postgresPort);
                var mainstay = new Conversation(mainstayPort)) {
            for (var server : List.of(postgres, mainstay)) {
                assertThat(server.exchange(List.of(query(StepGenerator.SCHEMA), WAIT)))
                        .noneMatch(answer -> answer.isOneOf("E!"));
            }
            return new ProtocolComparison(postgres::exchange, mainstay::exchange)
                    .run(
                            Long.getLong("protocol.seed", first),
                            Integer.getInteger("protocol.cases", count));
        }
    }

    List<String> run(long first, int count) throws IOException {
        var findings = new ArrayList<String>();
        for (long seed = first; seed < first + count && findings.size() < FINDINGS_MAX; seed++) {
            var steps = new StepGenerator(seed).steps();
            var outcome = compare(steps);
            if (outcome.differs()) {
                outcome = shrink(outcome);
                findings.add("seed " + seed + ": " + outcome);
                System.out.println(findings.getLast());
            }
            if (outcome.isBroken()) {
                break;
            }
        }
        return findings;
    }

    /// Leaves out ever shorter runs of steps. A broken connection ends the attempts.
    private Outcome shrink(Outcome found) throws IOException {
        var least = found;
        for (int length : new int[] {16, 8, 4, 3, 2, 1, 1}) {
            for (int end = least.steps.size(); end > 0 && !least.isBroken(); end -= length) {
                var fewer = new ArrayList<>(least.steps);
                fewer.subList(Math.max(0, end - length), end).clear();
                var outcome = compare(fewer);
                least = outcome.differs() ? outcome : least;
            }
        }
        return least;
    }

    private Outcome compare(List<List<Message>> steps) throws IOException {
        var messages = new ArrayList<Message>();
        steps.forEach(messages::addAll);
        messages.addAll(
                List.of(
                        SYNC,
                        query("commit"),
                        query("discard all"),
                        query(StepGenerator.CONTENT + "; delete from wire.t"),
                        WAIT));
        return new Outcome(
                steps, withoutInternals(postgres.answer(messages)), mainstay.answer(messages));
    }

    /// Removes two complaints of PostgreSQL about its own state. It warns of a portal that was
    /// bound in a failed block, and has only an internal error for a FETCH from a portal without
    /// rows.
    private static List<Message> withoutInternals(List<Message> answers) {
        var internal = new Message('E', "SERROR\0CXX000\0Munsupported portal strategy\0\0");
        var proper = new Message('E', "SERROR\0C55000\0Mportal \"p\" cannot be run\0\0");
        return answers.stream()
                .filter(one -> !one.body().contains("\0Mskipping cleanup for portal"))
                .map(one -> one.equals(internal) ? proper : one)
                .toList();
    }

    private record Outcome(
            List<List<Message>> steps, List<Message> expected, List<Message> actual) {

        boolean differs() {
            return !expected.equals(actual) || isBroken();
        }

        /// Returns whether a server has withheld an answer, or has closed the connection.
        boolean isBroken() {
            return expected.getLast().isOneOf("!") || actual.getLast().isOneOf("!");
        }

        @Override
        public String toString() {
            int at = Math.max(0, Arrays.mismatch(expected.toArray(), actual.toArray()) - 1);
            return "%s%n  PostgreSQL: %s%n  Mainstay:   %s"
                    .formatted(
                            steps.stream().flatMap(List::stream).toList(),
                            expected.stream().skip(at).limit(4).toList(),
                            actual.stream().skip(at).limit(4).toList());
        }
    }
}
