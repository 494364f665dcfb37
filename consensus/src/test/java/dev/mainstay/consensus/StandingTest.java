package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Standing.Grade;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StandingTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # what decides           | first: name, grade, priority, warm-up, backlog | second
                    a grade before priority  | b GOOD     0 cold 900 | a DEGRADED 9 warm   0
                    the lesser fault         | b DEGRADED 0 cold 900 | a UNUSABLE 9 warm   0
                    priority before warm-up  | b GOOD     1 cold 900 | a GOOD     0 warm   0
                    priority among the worst | b UNUSABLE 1 warm   0 | a UNUSABLE 0 warm   0
                    warm-up before backlog   | b GOOD     0 warm 900 | a GOOD     0 cold   0
                    the shorter backlog      | b GOOD     0 warm 200 | a GOOD     0 warm 300
                    the name, if both are up | a GOOD     0 warm  90 | b GOOD     0 warm   0
                    """)
    void rank_putsTheBetterLeaderFirst(String rule, String first, String second) {
        var better = parse(first);
        var worse = parse(second);

        assertThat(Standing.rank(List.of(better, worse))).as(rule).containsExactly(better, worse);
        assertThat(Standing.rank(List.of(worse, better))).as(rule).containsExactly(better, worse);
    }

    private static Standing parse(String row) {
        var words = row.split(" +", -1);
        return new Standing(
                        new MemberId(words[0], 1),
                        Grade.GOOD,
                        "",
                        Integer.parseInt(words[2]),
                        words[3].equals("warm"),
                        Long.parseLong(words[4]))
                .withFault(Grade.valueOf(words[1]), "a fault");
    }
}
