package dev.mainstay.server.site;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a primary learns from its standby nodes while one of them is silent.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StandbyProbesTest {
    private static final List<String> NODES = List.of("slow", "quick");
    private static final Optional<String> ANSWER = Optional.of("promoted");

    private final CompletableFuture<Optional<String>> slow = new CompletableFuture<>();
    private final List<String> asked = new ArrayList<>();
    private final StandbyProbes<String> probes =
            new StandbyProbes<>(address -> {
                asked.add(address);
                return address.equals("slow") ? slow : CompletableFuture.completedFuture(ANSWER);
            });

    @Test
    void aSilentNode_holdsNoRoundUp_andItsLateAnswerCounts() {
        assertThat(probes.round(NODES)).containsOnlyKeys("quick");
        assertThat(probes.round(NODES)).containsOnlyKeys("quick");
        assertThat(asked).containsExactly("slow", "quick", "quick");

        slow.complete(ANSWER);
        assertThat(probes.round(List.of())).containsOnlyKeys("slow");
    }

    @Test
    void aNodeWhoseProbeHasTimedOut_isAskedAgain() {
        var _ = probes.round(List.of("slow"));
        slow.complete(Optional.empty());

        assertThat(probes.round(List.of("slow"))).isEmpty();
        assertThat(probes.round(List.of("slow"))).isEmpty();
        assertThat(asked).containsExactly("slow", "slow");
    }
}
