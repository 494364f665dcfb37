package dev.mainstay.server.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CopyWatchTest {
    private final CopyWatch watch = new CopyWatch();

    private List<String> problems(int second, long index, Map<String, Long> applied) {
        long now = Duration.ofSeconds(second).toNanos();
        return CopyWatch.problems(
                watch.measure(now, index, List.of("west", "reports"), List.of("west"), applied));
    }

    @Test
    void aSilentCopy_isAProblem_fromHalfAMinuteOnUntilItAnswers() {
        assertThat(problems(0, 5, Map.of())).isEmpty();
        assertThat(problems(30, 5, Map.of())).isEmpty();
        assertThat(problems(40, 5, Map.of()))
                .containsExactly(
                        "the standby at west has been silent for at least 40 s",
                        "the replica at reports has been silent for at least 40 s");
        assertThat(problems(45, 5, Map.of("west", 5L, "reports", 5L))).isEmpty();
        assertThat(problems(50, 5, Map.of())).isEmpty();
    }

    @Test
    void aStandbyThatIsStuckForADay_isBehindByADay() {
        var stuck = Map.of("west", 5L, "reports", 5L);
        for (int second = 0; second < 86_400; second += 50) {
            var _ = problems(second, 6 + second, stuck);
        }
        assertThat(problems(86_400, 90_000, stuck))
                .containsExactly("the standby at west is behind by at least 86400 s");
    }

    @Test
    void aStandby_isBehindByTheAgeOfTheOldestEntryThatItLacks() {
        var stuck = Map.of("west", 5L, "reports", 5L);
        assertThat(problems(0, 5, stuck)).isEmpty();
        assertThat(problems(600, 6, stuck)).as("after an idle time").isEmpty();
        assertThat(problems(640, 9, stuck))
                .containsExactly("the standby at west is behind by at least 40 s");
        assertThat(problems(645, 20, Map.of("west", 6L, "reports", 5L))).isEmpty();
    }
}
