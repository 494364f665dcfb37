package dev.mainstay.server.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Which standby nodes a primary asks, round by round.
class StandbyRotationTest {

    private final AtomicLong nanos = new AtomicLong();
    private final StandbyRotation rotation = new StandbyRotation(nanos::get);
    private final List<String> standbys = new ArrayList<>(List.of("a", "b", "c"));
    private final Set<String> streaming = new HashSet<>(standbys);

    /// Runs some rounds, and returns the nodes that each has asked.
    private List<String> rounds(int count) {
        var rounds = new ArrayList<String>();
        for (int round = 0; round < count; round++) {
            nanos.addAndGet(Duration.ofMillis(500).toNanos());
            var asked = rotation.due(standbys);
            rotation.note(asked, streaming);
            rounds.add(String.join("", asked));
        }
        return rounds;
    }

    @Test
    void streamingNodes_areAskedInTurn() {
        assertThat(rounds(6)).containsExactly("abc", "a", "b", "c", "a", "b");
    }

    @Test
    void aPausedSite_isAskedAsAWhole_untilItStreamsAgain() {
        var _ = rounds(2);
        streaming.clear();
        assertThat(rounds(3)).containsExactly("b", "abc", "abc");
        assertThat(standbys).noneMatch(rotation::isStreaming);

        streaming.addAll(standbys);
        assertThat(rounds(2)).containsExactly("abc", "a");
    }

    @Test
    void aSilentNode_isAskedInEveryRound_besideOneOfTheOthers() {
        streaming.remove("c");

        assertThat(rounds(4)).containsExactly("abc", "ac", "bc", "ac");
    }

    @Test
    void ofManyNodes_noneIsLeftOutForMoreThanTwoRounds() {
        standbys.addAll(List.of("d", "e", "f", "g"));
        streaming.addAll(standbys);

        var rounds = rounds(20);

        for (int round = 3; round <= rounds.size(); round++) {
            assertThat(String.join("", rounds.subList(round - 3, round))).contains(standbys);
        }
    }

    @Test
    void aForgottenNode_doesNotKeepTheTurn() {
        var _ = rounds(1);
        standbys.remove("a");

        assertThat(rounds(2)).containsExactly("b", "c");
    }

    @Test
    void afterAPauseOfThePrimary_allNodesAreAsked() {
        var _ = rounds(2);
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        assertThat(rounds(1)).containsExactly("abc");
    }
}
