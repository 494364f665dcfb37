package dev.mainstay.jepsen.torture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.checker.CheckerVerdict;
import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.torture.Difference.Held;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members that hold different things: which keys, and which calls made them.
class DifferenceTest {

    @TempDir Path folder;

    @Test
    void theKeysThatWentApartFirst_areNamed_withWhatEachMemberHolds() {
        var whole = Map.of("a", new Held("1", 3), "b", new Held("7", 9), "c", new Held("x", 4));
        var other = Map.of("a", new Held("1", 3), "b", new Held("6", 8));

        var difference = Difference.between(List.of(whole, other, whole));

        assertThat(difference.lines())
                .containsExactly(
                        "c: 'x' of revision 4 on n0, n2; nothing on n1",
                        "b: '7' of revision 9 on n0, n2; '6' of revision 8 on n1");
        assertThat(difference.revisions()).containsExactlyInAnyOrder(4L, 8L, 9L);
    }

    @Test
    void whereAllKeysAreEqual_itSaysSo() {
        var held = Map.of("a", new Held("1", 3));

        var difference = Difference.between(List.of(held, held));

        assertThat(difference.lines())
                .containsExactly("all keys are equal: leases or settings are not");
        assertThat(difference.revisions()).isEmpty();
    }

    @Test
    void theCallsThatMadeThem_areShown_andNoOthers() throws Exception {
        var diverged = new Anomaly("diverged", List.of(), "b differs");
        var verdict = CheckerVerdict.of("digests", List.of(diverged), Map.of());
        var file = folder.resolve(HistoryFile.NAME);
        var recorder = new Recorder(event -> {});
        call(recorder, "write", 8);
        call(recorder, "read", 8);
        call(recorder, "write", 7);
        HistoryFile.write(file, recorder.history());

        var shown = new MemberComparison(verdict, Set.of(8L)).withCalls(file);

        assertThat(shown.anomalies())
                .containsExactly(new Anomaly("diverged", List.of(1L), "b differs"));
    }

    private static void call(Recorder recorder, String function, long revision) {
        var invoke =
                recorder.invoke(0, "register", function, List.of(1L, 2L), CallMetadata.NOTHING);
        recorder.ok(invoke, invoke.value(), CallMetadata.NOTHING.at(revision, 1));
    }
}
