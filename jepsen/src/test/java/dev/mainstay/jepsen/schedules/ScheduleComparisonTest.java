package dev.mainstay.jepsen.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Does the comparison convict a server that is wrong? Most wrong answers are planted in the runs
/// of `differences.txt`. The wrong server is a second database of PostgreSQL, in which a plain
/// BEGIN means REPEATABLE READ.
@Tag("schedules")
@Tag("blackbox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Needs("postgres")
class ScheduleComparisonTest {
    private static final String ONE_IF_WRONG =
            "case current_database() when 'wrong' then 1 else 2 end";

    private PostgresServers server;
    private SqlNodes reference;
    private SqlNodes wrong;

    @BeforeAll
    void start() throws IOException {
        server = PostgresServers.start(0, "fsync=off");
        reference = SqlNodes.ofOwnPostgres(server.port(0));
        var _ = reference.monitor(0).rows("create database wrong");
        var setting = "alter database wrong set default_transaction_isolation = 'repeatable read'";
        var _ = reference.monitor(0).rows(setting);
        wrong = new SqlNodes(List.of(server.port(0)), "wrong");
    }

    @AfterAll
    void stop() throws IOException {
        wrong.close();
        reference.close();
        server.close();
    }

    @Test
    void aFalseSerializationFailure_isFoundAndShrunk() throws IOException {
        var search = new ScheduleSearch(reference, wrong, Duration.ofMinutes(1));
        search.check(
                "planted",
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A begin
                        A select * from w
                        A update t set v = 1 where id = 1
                        B update t set v = 2 where id = 1
                        """));

        assertThat(search.reports())
                .singleElement()
                .asString()
                .contains("ERROR 40001 instead of UPDATE 1", "B: waits")
                .doesNotContain("select * from w");
    }

    @Test
    void aNeedlessWait_isAFinding_ifItRecurs() throws IOException {
        var schedule =
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A select pg_advisory_lock(1)
                        B select pg_advisory_xact_lock(%s)
                        """
                                .formatted(ONE_IF_WRONG));

        assertThat(judgeWithRetry(RecordedRun.on(wrong, schedule))).isInstanceOf(Finding.class);
    }

    @Test
    void aSecondRun_excusesAWait_butNoAnswer() throws IOException {
        assertThat(judgeWithRetry(afterNeedlessWait(1)))
                .isEqualTo(new Accepted(Set.of(AcceptedDifference.TRANSIENT_WAIT)));
        assertThat(judgeWithRetry(afterNeedlessWait(1000))).isInstanceOf(Finding.class);
    }

    @Test
    void aSecondRun_excusesNeitherWrongTablesNorADamagedIndex() throws IOException {
        var run = afterNeedlessWait(1);
        var damage = StepOutcome.error("XX002", "a row has no entry");

        assertThat(judgeWithRetry(withWrongTables(run))).isInstanceOf(Finding.class);
        assertThat(
                        judgeWithRetry(
                                new RecordedRun(
                                        run.schedule(), run.steps(), run.contents(), damage)))
                .isInstanceOf(Finding.class);
    }

    @Test
    void anAcceptedDifference_mayNotBecomeFrequent() {
        var counts = new VerdictCounts();
        var stricter = new Accepted(Set.of(AcceptedDifference.STRICTER_SERIALIZABLE));
        Collections.nCopies(100, new Accepted(Set.of())).forEach(counts::add);
        Collections.nCopies(3, stricter).forEach(counts::add);
        assertThat(counts.tooFrequent()).isEmpty();

        Collections.nCopies(20, stricter).forEach(counts::add);
        assertThat(counts.tooFrequent()).containsExactly("STRICTER_SERIALIZABLE", "all together");
    }

    @Test
    void everyAdjustedDifference_hasAPlantedAnswer() throws IOException {
        var missing = EnumSet.complementOf(EnumSet.of(AcceptedDifference.TRANSIENT_WAIT));
        writtenRuns()
                .forEach((title, text) -> {
                    if (!WrittenRun.parse(text).wrongSteps().isEmpty()) {
                        missing.remove(differenceOf(title));
                    }
                });
        assertThat(missing).isEmpty();
    }

    @TestFactory
    @Tag("long")
    @Tag("release")
    Stream<DynamicTest> aPlantedAnswer_isAFinding() throws IOException {
        return writtenRuns().entrySet().stream()
                .map(run ->
                        DynamicTest.dynamicTest(
                                run.getKey(),
                                () ->
                                        checkAnswers(
                                                run.getKey(), WrittenRun.parse(run.getValue()))));
    }

    @Test
    @Tag("long")
    @Tag("release")
    void wrongTables_areAFinding_behindEveryDifference() throws IOException {
        for (var entry : writtenRuns().entrySet()) {
            assertFinding(
                    entry.getKey(),
                    withWrongTables(WrittenRun.parse(entry.getValue()).toRecord(reference)));
        }
    }

    private void checkAnswers(String title, WrittenRun written) throws IOException {
        var run = written.toRecord(reference);
        if (title.startsWith("FINDING")) {
            assertFinding(title, run);
            return;
        }
        // PostgreSQL's version and its own races decide whether a replay needs these two.
        var optional = Set.of(AcceptedDifference.OTHER_TIMING, AcceptedDifference.NO_WAIT_AS_IN_15);
        var verdict = ScheduleComparison.judge(reference, run);
        assertThat(verdict).as(title).isInstanceOf(Accepted.class);
        if (!optional.contains(differenceOf(title))) {
            assertThat(((Accepted) verdict).differences()).contains(differenceOf(title));
        }
        for (var wrongStep : written.wrongSteps()) {
            var steps = new ArrayList<>(run.steps());
            steps.set(wrongStep.start(), wrongStep);
            assertFinding(
                    title,
                    new RecordedRun(run.schedule(), steps, run.contents(), run.indexCheck()));
        }
    }

    private void assertFinding(String title, RecordedRun run) throws IOException {
        assertThat(ScheduleComparison.judge(reference, run)).as(title).isInstanceOf(Finding.class);
    }

    private ScheduleVerdict judgeWithRetry(RecordedRun first) throws IOException {
        return new ScheduleSearch(reference, wrong, Duration.ZERO).judge(first);
    }

    private RecordedRun afterNeedlessWait(int answer) throws IOException {
        var text =
                """
                nodes 0 0
                A begin
                B select 1
                  waits for A
                  SELECT 1 [%d]
                A commit
                """
                        .formatted(answer);
        return WrittenRun.parse(text).toRecord(reference);
    }

    private static RecordedRun withWrongTables(RecordedRun run) {
        var contents =
                run.contents().stream().map(fact -> fact.replace("3|30|3", "3|31|3")).toList();
        return new RecordedRun(run.schedule(), run.steps(), contents, run.indexCheck());
    }

    private static AcceptedDifference differenceOf(String title) {
        return AcceptedDifference.valueOf(title.substring(0, title.indexOf(':')));
    }

    private static Map<String, String> writtenRuns() throws IOException {
        return SqlSchedule.readTexts(StatementGrammar.FOLDER.resolve("differences.txt"));
    }
}
