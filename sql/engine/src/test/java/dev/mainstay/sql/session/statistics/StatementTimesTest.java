package dev.mainstay.sql.session.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.service.MemberRequest.StatementDetails;
import dev.mainstay.sql.service.MemberRequest.StatementDetails.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The limits of the statistics of statements.
class StatementTimesTest {

    private static final long MINUTE = 60_000_000;
    private static final long WEEK = 7 * 24 * 60 * MINUTE;

    private final StatementTimes times = new StatementTimes();

    private static StatementTimes.Key key(long id) {
        return new StatementTimes.Key(5, 10, id);
    }

    private boolean call(long id, long shape, long micros, double millis) {
        return times.add(key(id), "text", shape, micros, millis, 1);
    }

    private List<Map<String, @Nullable Object>> rows(Kind kind, long id, long now) {
        return times.page(new StatementDetails(kind, 5, id, 0), now);
    }

    @Test
    void theHistory_hasTwoHoursOfMinutes_andAWeekOfHours() {
        for (long at = 0; at < 2 * WEEK; at += MINUTE) {
            call(1, 1, at, 2);
        }

        var rows = rows(Kind.HISTORY, 1, 2 * WEEK - 1);
        assertThat(rows).filteredOn(row -> "minute".equals(row.get("step"))).hasSize(120);
        assertThat(rows)
                .filteredOn(row -> "hour".equals(row.get("step")))
                .hasSize(168)
                .allSatisfy(row ->
                        assertThat(row)
                                .containsEntry("calls", 60L)
                                .containsEntry("total_exec_time", 120.0));
        assertThat(rows(Kind.HISTORY, 1, 3 * WEEK)).isEmpty();

        // The clock is set back.
        call(1, 1, WEEK / 2, 2);
        assertThat(rows(Kind.HISTORY, 1, WEEK / 2))
                .hasSize(120 + 168)
                .filteredOn(row -> Long.valueOf(WEEK / 2).equals(row.get("at")))
                .hasSize(2);
    }

    @Test
    void aPlan_getsAText_fromItsFirstCall_andFromAMuchSlowerOne() {
        assertThat(call(1, 7, 0, 8)).isTrue();
        times.setPlanText(key(1), 7, "first", 8);

        assertThat(call(1, 7, 1, 15)).isFalse();
        assertThat(call(1, 7, 2, 17)).isTrue();
        for (int shape = 8; shape < 12; shape++) {
            assertThat(call(1, shape, shape, 1)).isTrue();
        }
        assertThat(rows(Kind.PLANS, 1, 0))
                .extracting(row -> row.get("planid"))
                .containsExactly(8L, 9L, 10L, 11L);
    }

    @Test
    void aStreamOfNewStatements_getsFewTexts_unlessTheyAreSlow() {
        assertThat(IntStream.range(1, 1_000).filter(id -> call(id, 1, MINUTE, 1))).hasSize(100);
        assertThat(call(1_000, 1, MINUTE, 500)).isTrue();
        assertThat(call(999, 1, 2 * MINUTE, 1)).isTrue();
    }

    @Test
    void withoutRoom_theCheapestStatementsLoseTheirProfiles_butKeepTheirTotals() {
        var plan = "x".repeat(32_000);
        for (int id = 1; id <= 1_000; id++) {
            call(id, 1, 0, id == 1 ? 1_000 : 1);
            times.setPlanText(key(id), 1, plan, 1);
        }

        assertThat(IntStream.rangeClosed(1, 1_000).filter(id -> !rows(Kind.PLANS, id, 0).isEmpty()))
                .hasSizeBetween(200, 262)
                .contains(1);
        assertThat(times.rows()).hasSize(1_000);
    }

    @Test
    void neitherLongNorManyStatements_evictOneThatRunsOften() {
        call(1, 1, 0, 1);
        call(1, 1, 0, 1);
        var text = "x".repeat(200_000);
        for (int id = 2; id < 200; id++) {
            times.add(key(id), text, 1, 0, 1, 1);
        }
        assertThat(times.rows()).hasSizeBetween(30, 43);
        for (int id = 200; id < 12_000; id++) {
            call(id, 1, 0, 1);
        }

        assertThat(times.rows()).hasSizeBetween(4_750, 5_000);
        assertThat(rows(Kind.HISTORY, 1, 0))
                .extracting(row -> row.get("calls"))
                .containsExactly(2L, 2L);
        assertThat(rows(Kind.TEXTS, 200, 0)).isEmpty();
    }
}
