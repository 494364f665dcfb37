package dev.mainstay.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AvailabilityTest {

    private static final CallMetadata STRICT = CallMetadata.node("n1").withMode("strict");

    private final Availability checker = new Availability(30, 100, Duration.ofSeconds(60));

    private static Script calls(int ok, int failed, OpFailure.Kind kind) {
        var script = new Script();
        for (var i = 0; i < ok; i++) {
            script.call("read", null, STRICT);
        }
        for (var i = 0; i < failed; i++) {
            script.invoke(1, "read", null, STRICT).fail(1, kind);
        }
        return script;
    }

    @Test
    void tooFewAnswers_areNotEnough() {
        var enough = checker.check(calls(30, 70, OpFailure.Kind.TIMEOUT).history());
        var tooFew = checker.check(calls(29, 71, OpFailure.Kind.TIMEOUT).history());

        assertThat(enough.isValid()).isTrue();
        assertThat(tooFew.anomalies()).extracting(Anomaly::name).containsExactly("unavailable");
        assertThat(checker.check(calls(0, 100, OpFailure.Kind.TIMEOUT).history()).anomalies())
                .extracting(Anomaly::name)
                .containsExactly("never-answered");
    }

    @Test
    void theStoresOwnNo_isAnAnswer() {
        var verdict = checker.check(calls(1, 100, OpFailure.Kind.PRECONDITION).history());

        assertThat(verdict.isValid()).isTrue();
    }

    @Test
    void whoIsRefusedAtOnce_andTriesAgainAtOnce_countsOnce() {
        var patient = new Availability(30, 10, Duration.ofSeconds(60), Duration.ofSeconds(1));

        var verdict = patient.check(calls(12, 200, OpFailure.Kind.DISCONNECTED).history());

        assertThat(verdict.isValid()).isTrue();
    }

    /// Lets `copy` fail once a second.
    private static Script failingCopies(int seconds, boolean areReadsAnswered) {
        var script = new Script();
        for (var second = 0; second < seconds; second++) {
            script.at(second * 1_000L).invoke(1, "copy", null).fail(1, OpFailure.Kind.NOT_SENT);
            if (areReadsAnswered) {
                script.call("read", null);
            }
        }
        return script;
    }

    private static boolean isValid(Script script) {
        return Availability.ofCalls().check(script.history()).isValid();
    }

    @Test
    void aRestartOfAllNodes_doesNotOutweighARareFunction() {
        assertThat(isValid(failingCopies(30, false).call("copy", null))).isTrue();
    }

    @Test
    void aFunctionThatFailsAlone_orAlways_orForMinutes_isUnavailable() {
        assertThat(isValid(failingCopies(30, true).call("copy", null))).isFalse();
        assertThat(isValid(failingCopies(30, false))).isFalse();
        assertThat(isValid(failingCopies(120, false).call("copy", null))).isFalse();
    }

    @Test
    void aFewCalls_sayNothing() {
        assertThat(checker.check(calls(0, 19, OpFailure.Kind.TIMEOUT).history()).isValid())
                .isTrue();
    }

    @Test
    void eachNode_givesSomeReads_ifTheRunIsLongEnough() {
        var isShort = calls(9, 0, OpFailure.Kind.TIMEOUT).at(50_000).call("read", null);
        var isLong = calls(9, 0, OpFailure.Kind.TIMEOUT).at(70_000).call("read", null);
        var isEnough = calls(10, 0, OpFailure.Kind.TIMEOUT).at(70_000).call("read", null);

        assertThat(checker.check(isShort.history()).isValid()).isTrue();
        assertThat(checker.check(isLong.history()).isValid()).isFalse();
        assertThat(checker.check(isEnough.history()).isValid()).isTrue();
    }

    @Test
    void aNodeThatWasAwayMostOfTheTime_owesFewerReads() {
        var away = calls(2, 0, OpFailure.Kind.TIMEOUT).faultUntil(60_000, "pause/one", 1);
        var other = calls(2, 0, OpFailure.Kind.TIMEOUT).faultUntil(60_000, "pause/one", 2);

        assertThat(checker.check(away.at(70_000).call("read", null).history()).isValid()).isTrue();
        assertThat(checker.check(other.at(70_000).call("read", null).history()).isValid())
                .isFalse();
    }

    @Test
    void aFunctionThatIsAlwaysRefused_provesNothing() {
        var verdict = checker.check(calls(0, 100, OpFailure.Kind.CONFLICT).history());

        assertThat(verdict.anomalies()).extracting(Anomaly::name).containsExactly("always-refused");
    }

    @Test
    void aNodeWithoutAFault_owesAHundredReadsAMinute() {
        var script = calls(99, 200, OpFailure.Kind.TIMEOUT).at(70_000).call("read", null);

        assertThat(Availability.ofReaders().check(script.history()).isValid()).isFalse();
    }
}
