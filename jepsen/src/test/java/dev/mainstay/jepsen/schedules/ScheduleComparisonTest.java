package dev.mainstay.jepsen.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Accepted;
import dev.mainstay.jepsen.schedules.ScheduleVerdict.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Does the comparison convict a server that is wrong? The wrong server is a second database of
/// PostgreSQL, in which a plain BEGIN means REPEATABLE READ.
@Tag("blackbox")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ScheduleComparisonTest {
    private static final String ONE_IF_WRONG =
            "case current_database() when 'wrong' then 1 else 2 end";

    private PostgresServers server;
    private SqlNodes reference;
    private SqlNodes wrong;

    @BeforeAll
    void start() throws IOException {
        server = PostgresServers.start(0, "fsync=off");
        reference = new SqlNodes(List.of(server.port(0)), "postgres");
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
    void aLockThatALaterArrivalWouldNotHoldYet_isNoFinding() throws IOException {
        var search = new ScheduleSearch(reference, wrong, Duration.ZERO);
        search.check(
                "planted",
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A select pg_advisory_lock(1)
                        B select pg_advisory_xact_lock(%s), pg_advisory_xact_lock(1)
                        A select pg_try_advisory_xact_lock(2)
                        """
                                .formatted(ONE_IF_WRONG)));

        assertThat(search.counts()).containsOnlyKeys("OTHER_TIMING");
    }

    @Test
    void aNeedlessWait_isAFindingInEveryTiming() throws IOException {
        var schedule =
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A select pg_advisory_lock(1)
                        B select pg_advisory_xact_lock(%s)
                        """
                                .formatted(ONE_IF_WRONG));

        assertThat(
                        ScheduleComparison.compare(
                                reference, wrong, schedule, Pace.QUICK, StepTiming.LOCKSTEP))
                .isInstanceOfSatisfying(
                        Finding.class, finding -> assertThat(finding.stoppedSteps()).isEmpty());
    }

    @Test
    void aTruncate_excusesOnlyTheRowsOfTheSnapshot() throws IOException {
        assertThat(verdictAfterTruncate("values (10), (20)"))
                .isEqualTo(Accepted.SNAPSHOT_BEFORE_TRUNCATE);
        assertThat(verdictAfterTruncate("values (10)")).isInstanceOf(Finding.class);
        assertThat(verdictAfterTruncate("values (10), (20), (30)")).isInstanceOf(Finding.class);
    }

    /// @param wrongRows what the wrong server shows of a table that had the values 10 and 20
    private ScheduleVerdict verdictAfterTruncate(String wrongRows) throws IOException {
        var schedule =
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A begin isolation level repeatable read
                        A select 1
                        B truncate w
                        B insert into w values (3, 30)
                        A select v from w union all select * from (%s) wrong where %s = 1
                        """
                                .formatted(wrongRows, ONE_IF_WRONG));
        return ScheduleComparison.compare(
                reference, wrong, schedule, Pace.QUICK, StepTiming.LOCKSTEP);
    }

    @Test
    void aDeadlock_isNoFinding() throws IOException {
        var schedule =
                SqlSchedule.parse(
                        """
                        nodes 0 0
                        A select pg_advisory_lock(1)
                        B select pg_advisory_lock(2)
                        A select pg_advisory_lock(2)
                        B select pg_advisory_lock(1)
                        """);

        assertThat(
                        ScheduleComparison.compare(
                                reference, wrong, schedule, Pace.QUICK, StepTiming.LOCKSTEP))
                .isIn(Accepted.EQUAL, Accepted.OTHER_DEADLOCK_VICTIM);
    }

    @Test
    void writeSkew_hasNoSerialOrder() throws IOException {
        assertThat(hasSerialOrder("10", "10")).isFalse();
    }

    @Test
    void aSerialOrder_needNotBeThatOfTheCommits() throws IOException {
        assertThat(hasSerialOrder("0", "10")).isTrue();
    }

    /// A reads `t` and sets `w` to 0, B does the opposite, and A commits first.
    private boolean hasSerialOrder(String readByA, String readByB) throws IOException {
        var history = new SerialHistory();
        addTransaction(history, 'A', "t", readByA, "w");
        addTransaction(history, 'B', "w", readByB, "t");
        reference.reset(false);
        var _ =
                reference
                        .monitor(0)
                        .rows("update t set v = 0 where id = 1; update w set v = 0 where id = 1");
        return history.hasSerialOrder(reference, reference.contents());
    }

    private static void addTransaction(
            SerialHistory history, char session, String read, String value, String written) {
        var statements =
                List.of(
                        "begin isolation level serializable",
                        "select v from %s where id = 1".formatted(read),
                        "update %s set v = 0 where id = 1".formatted(written),
                        "commit");
        var tags = List.of("BEGIN", "SELECT 1", "UPDATE 1", "COMMIT");
        for (int i = 0; i < statements.size(); i++) {
            history.started(ScheduleStep.of(session, statements.get(i)));
            history.answered(
                    session, StepOutcome.success(tags.get(i), i == 1 ? List.of(value) : List.of()));
        }
    }
}
