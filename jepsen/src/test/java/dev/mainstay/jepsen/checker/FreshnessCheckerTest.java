package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FreshnessCheckerTest {

    private static final List<Long> WRITE = List.of(1L, 7L);

    @ParameterizedTest
    @ValueSource(strings = {"leader", "routed", "follower"})
    void aRead_isStale_withoutAWriteThatWasAcknowledgedBeforeItBegan(String session) {
        var script = new Script().invoke(1, "write", WRITE).ok(1, WRITE, 0);

        assertThat(anomalies(read(script, session, 7))).isEmpty();
        assertThat(anomalies(read(script, session, 6))).containsExactly("stale-read");
    }

    @Test
    void aRead_mayLackAConcurrentWrite_andOneWithAnUnknownOutcome() {
        var concurrent = new Script().invoke(2, "read", null).invoke(1, "write", WRITE);
        concurrent.ok(1, WRITE, 0).ok(2, List.of("leader", List.of(0L, 6L)), 0);
        var unknown = new Script().invoke(1, "write", WRITE).info(1);

        assertThat(anomalies(concurrent)).isEmpty();
        assertThat(anomalies(read(unknown, "leader", 6))).isEmpty();
    }

    @Test
    void aLocalRead_mayBeStale_butLaterReadsMustHaveWhatItShowed() {
        var script = read(new Script().invoke(1, "write", WRITE), "local", 7);

        assertThat(anomalies(read(script, "local", 6))).isEmpty();
        assertThat(anomalies(read(script, "follower", 6))).containsExactly("stale-read");
    }

    @Test
    void aNumberThatNobodyWrote_isAPhantom() {
        assertThat(anomalies(read(new Script().call("write", WRITE), "leader", 1006)))
                .containsExactly("phantom");
    }

    @Test
    void aMissingRow_isLost() {
        var script = new Script().call("write", WRITE).call("read", List.of("leader", List.of(0L)));

        assertThat(anomalies(script)).containsExactly("lost-write");
    }

    private static Script read(Script script, String session, long inRow1) {
        return script.invoke(2, "read", null).ok(2, List.of(session, List.of(0L, inRow1)), 0);
    }

    private static List<String> anomalies(Script script) {
        var verdict = new FreshnessChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }
}
