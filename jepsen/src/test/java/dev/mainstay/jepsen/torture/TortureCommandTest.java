package dev.mainstay.jepsen.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.checker.ProgressChecker;
import dev.mainstay.jepsen.cluster.Capacity;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.history.HistoryWriter;
import dev.mainstay.jepsen.history.OpFailure;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.report.CallTable;
import dev.mainstay.jepsen.report.RunRecord;
import dev.mainstay.jepsen.report.ScopedVerdict;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TortureCommandTest {

    @TempDir private Path home;

    private record Ran(int code, String out, String err) {

        String lastLine() {
            return out.lines().reduce("", (_, line) -> line);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "--workload bakery                     | no workload bakery",
                "--without bakery                      | no workload bakery",
                "--workload set --without set          | leaves no workload",
                "--nemesis meteor                      | no nemesis 'meteor'",
                "--time 0                              | --time is 5 to",
                "--time 999999                         | does not fit into memory to be judged",
                "--time soon                           | Invalid value for option '--time'",
                "--nodes 99                            | --nodes is 1 to 9, not 99",
                "--mode magic                          | --mode is relay or namespace, not magic",
                "--pace slow                           | --pace is one of brisk, calm, rapid, not"
                        + " slow",
                "--mutant gremlin                      | no mutant 'gremlin'",
                "--endpoints here                      | not host:port: here",
                "--endpoints a:1 --nemesis kill        | only transfer is done",
                "--endpoints a:1 --set a=b             | not with --endpoints",
                "--endpoints a:1 --mutant gremlin      | not with --endpoints",
                "--endpoints a:1 --workload archive    | needs a throw-away cluster",
                "--endpoints a:1 --cascading 1         | not with --endpoints",
                "--cascading 4                         | --cascading is 0 to 3, not 4",
                "--latency 51                          | --latency is 0 to 50, not 51",
                "--clock-drift -1                      | --clock-drift is 0 to 100, not -1",
                "--endpoints a:1 --latency 1           | not with --endpoints",
                "--set ha.read_leases=some             | is off, leader or all, not some",
                "--check /nowhere                      | no history.jsonl in /nowhere",
                "--out /etc                            | --out: not empty: /etc",
                "--colour                              | Unknown option: '--colour'",
            })
    void whatCannotBe_isOneClearLine_andExitCode2(String arguments, String message) {
        var ran = run(arguments.split(" ", -1));

        assertThat(ran.err()).startsWith("mainstay: ").contains(message).hasLineCount(1);
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.out()).isEmpty();
    }

    @Test
    void anHour_canBeJudged_inTheHeapThatTheCommandHas() {
        // A part of what -Xmx says is never available at once.
        assertThat(WorkloadChecks.secondsMax(950L << 20)).isBetween(6_000L, 7_200L);
    }

    @Test
    void theList_hasWorkloadsAndNemeses_withWhatStandsInTheirWay() {
        var ran = run("--list", "--nodes", "3");

        assertThat(ran.code()).isZero();
        assertThat(ran.out())
                .contains("workloads:", "  register ", "nemeses:", "  kill/leader ")
                .containsPattern("partition/ring .*not here: ");
    }

    @Test
    void help_isWhatTheCommandPrints_beforeTheSuiteIsBuilt() throws IOException {
        try (var text = Main.class.getResourceAsStream("help.txt")) {
            assertThat(text).hasBinaryContent(run("--help").out().getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aValidHistory_isValid_andNothingIsWrittenToItsFolder() throws Exception {
        write(41, 41);
        var before = files();

        var ran = run("--check", home.toString());

        assertThat(ran.out()).contains("valid    register/");
        assertThat(ran.lastLine()).isEqualTo("VALID: 2 operations, 1 faults, seed unknown");
        assertThat(ran.code()).isZero();
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aReadOfWhatNobodyWrote_isInvalid_andItsTimelineIsInTheReport() throws Exception {
        write(41, 40);
        var shown = home.resolve("shown");

        var ran = run("--check", home.toString(), "--out", shown.toString());

        assertThat(ran.lastLine())
                .isEqualTo(
                        "INVALID: 2 operations, 1 faults, seed unknown (wrong answer:"
                                + " not-linearizable)");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(Files.readString(shown.resolve("report.html"))).contains("read [5 40]");
        assertThat(Files.readString(shown.resolve("results.json"))).contains("\"valid\": false");
        assertThat(shown.resolve("faults.jsonl")).content().contains("kill/leader");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    long-wait     | a client waited 9 s                    | missing progress: long-wait
                    journal-error | n1: ERROR                              | node failure: journal-error
                    fault-failed  | kill/leader left no trace              | not judged: fault-failed
                    fault-failed  | after kill: n1 did not serve within 9  | missing progress: fault-failed
                    fault-failed  | under crash, n1 went back in time      | wrong answer: fault-failed
                    worker-failed | a call never ended: set-1              | missing progress: worker-failed
                    unknown       | the checker failed                     | not judged: run/some
                    """)
    void theLastLine_namesTheKindOfFailure(String anomaly, String explanation, String kind)
            throws Exception {
        write(41, 41);
        Files.writeString(
                home.resolve("results.json"),
                """
                {"valid": false, "checkers": {"run/some": {"valid": false, "outcome": "%s",
                  "anomalies": [{"type": "%s", "ops": [], "explanation": "%s"}]}}}
                """
                        .formatted(
                                anomaly.equals("unknown") ? "unknown" : "invalid",
                                anomaly,
                                explanation));

        var ran = run("--check", home.toString());

        assertThat(ran.lastLine()).endsWith("seed unknown (" + kind + ")");
        assertThat(ran.code()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    false | 41 | 1 |  true | 0 | seed unknown
                    false | 41 | 9 |  true | 1 | (missing progress: long-outage)
                     true | 41 | 1 |  true | 3 | (no wrong answer; waits not judged)
                     true | 41 | 9 |  true | 3 | (no wrong answer; waits not judged)
                     true | 41 | 9 | false | 1 | (missing progress: never-recovered; not judged: run/waits)
                     true | 40 | 1 |  true | 1 | (wrong answer: not-linearizable; not judged: run/waits)
                    """)
    void aSlowMachine_leavesOnlyTheWaitsUnjudged(
            boolean isSlow, long read, int seconds, boolean commits, int code, String end)
            throws Exception {
        try (var writer = new HistoryWriter(home.resolve(HistoryFile.NAME))) {
            var recorder = new Recorder(writer);
            write(recorder, 41, read);
            var update =
                    recorder.invoke(
                            2, "progress", ProgressChecker.OWN_ROW, null, CallMetadata.node("n1"));
            writer.accept(
                    new Event(
                            update.index() + 1,
                            update.nanos() + Duration.ofSeconds(seconds).toNanos(),
                            update.process(),
                            commits ? Event.Type.OK : Event.Type.INFO,
                            update.workload(),
                            update.function(),
                            null,
                            commits ? null : new OpFailure(OpFailure.Kind.TIMEOUT, "planted"),
                            update.about()));
        }
        if (isSlow) {
            var unjudged = new ScopedVerdict("run", UnjudgedWaits.on(new Capacity(59)), 0);
            RunFolder.write(
                    home,
                    new RunRecord(
                            "", Map.of(), "", List.of(unjudged), List.of(), List.of(), Map.of()),
                    new CallTable());
        }

        var ran = run("--check", home.toString());

        assertThat(ran.lastLine()).endsWith(end);
        assertThat(ran.code()).isEqualTo(code);
        assertThat(ran.out().contains("valid    progress/health")).isEqualTo(!isSlow);
    }

    @Test
    void aHistoryThatCannotBeRead_isNotJudged() throws Exception {
        Files.writeString(home.resolve("history.jsonl"), "no event\nnor this\n");

        var ran = run("--check", home.toString());

        assertThat(ran.lastLine()).startsWith("UNKNOWN: ").contains("(not judged: ");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void verdictsOnTheRunAsAWhole_areKept_whenItIsCheckedAgain() throws Exception {
        write(41, 41);
        Files.writeString(
                home.resolve("results.json"),
                """
                {"valid": false, "checkers": {"run/digests": {"valid": false, "outcome": "invalid",
                  "anomalies": [{"type": "diverged", "ops": [], "explanation": "n1 differs"}]}}}
                """);
        Files.writeString(home.resolve("test.json"), "{\"name\": \"x\", \"seed\": 17}");

        var ran = run("--check", home.toString());

        assertThat(ran.out()).contains("diverged", "n1 differs");
        assertThat(ran.lastLine())
                .isEqualTo("INVALID: 2 operations, 1 faults, seed 17 (wrong answer: diverged)");
        assertThat(ran.code()).isEqualTo(1);
    }

    @Test
    void aRunThatWasKilled_isUnknown_howeverGoodItsHistory() throws Exception {
        write(41, 41);
        Files.writeString(home.resolve("test.json"), "{\"name\": \"x\", \"seed\": 17}");

        var ran = run("--check", home.toString());

        assertThat(ran.out()).contains("valid    register/", "did not come to its end");
        assertThat(ran.lastLine())
                .isEqualTo("UNKNOWN: 2 operations, 1 faults, seed 17 (not judged: run/whole)");
        assertThat(ran.code()).isEqualTo(1);
    }

    private List<Path> files() throws IOException {
        try (var files = Files.list(home)) {
            return files.sorted().toList();
        }
    }

    /// A history of one write and one read of key 5, and a fault.
    private void write(long written, long read) throws IOException {
        try (var writer = new HistoryWriter(home.resolve(HistoryFile.NAME))) {
            write(new Recorder(writer), written, read);
        }
    }

    private static void write(Recorder recorder, long written, long read) {
        var fault = recorder.fault("kill/leader", null);
        var about = CallMetadata.node("n1");
        var write = recorder.invoke(0, "register", "write", List.of(5L, written), about);
        recorder.ok(write, write.value(), about.at(11, 1));
        recorder.healed(fault, Map.of("proven", true, "trace", "term 1 -> 2"));
        var asked = about.withMode("strict");
        var reading = recorder.invoke(1, "register", "read", Arrays.asList(5L, null), asked);
        recorder.ok(reading, List.of(5L, read), asked.at(11, 1));
    }

    private static Ran run(String... arguments) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int code =
                Main.run(
                        Arrays.stream(arguments)
                                .filter(word -> !word.isBlank())
                                .toArray(String[]::new),
                        new PrintStream(out, true, StandardCharsets.UTF_8),
                        new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Ran(
                code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
