package dev.mainstay.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bench.load.PacedWriter.Commit;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverResultTest {

    private static final long SECOND = 1_000_000_000;

    /// The fault strikes in second 10, and the successor's first commit is in second 40.
    private static final List<Commit> TIMED =
            List.of(commit(0, 8, 9), commit(1, 11, 12), commit(2, 39, 40), commit(3, 41, 42));

    @Test
    void of_takesTheLongestGapBetweenAcknowledgements() {
        assertThat(result(List.of(), 0, 1, 2, 3).seconds()).isEqualTo(28);
    }

    @Test
    void of_countsNoSplitBrain_whenTheOldLeaderStoppedBeforeItsSuccessorBegan() {
        var result = result(List.of(commit(4, 20, 21)), 0, 2, 3);

        assertThat(result.lost()).isEqualTo(2);
        assertThat(result.splitBrain()).isZero();
    }

    @Test
    void of_countsASplitBrain_whenALostCommitFollowsOneOfTheSuccessor() {
        var result = result(List.of(commit(4, 11, 45), commit(5, 46, 47)), 0, 2, 3);

        assertThat(result.lost()).isEqualTo(3);
        assertThat(result.splitBrain()).isEqualTo(2);
    }

    @Test
    void row_hasTheMedianTheWorstAndTheSums() {
        var repeats =
                Stream.of(9.0, 1.0, 2.0, 3.0)
                        .map(seconds ->
                                new FailoverResult(
                                        HostFault.SLOW_LEADER, seconds, 2, 1, 4 * seconds))
                        .toList();

        assertThat(FailoverResult.row("a", repeats))
                .isEqualTo("| a | slow-leader | 4 | 2.5 | 9.0 | 8 | 4 | 15.0 |");
    }

    private static FailoverResult result(List<Commit> others, int... storedRows) {
        var stored = new BitSet();
        IntStream.of(storedRows).forEach(stored::set);
        var all = Stream.concat(TIMED.stream(), others.stream()).toList();
        return FailoverResult.of(HostFault.CUT, 10 * SECOND, TIMED, all, stored, 0);
    }

    private static Commit commit(int row, int sentSecond, int acknowledgedSecond) {
        return new Commit(row, sentSecond * SECOND, acknowledgedSecond * SECOND);
    }
}
