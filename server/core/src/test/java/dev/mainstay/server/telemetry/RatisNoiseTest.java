package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;
import org.junit.jupiter.api.Test;

class RatisNoiseTest {

    private final RatisNoise noise = new RatisNoise();

    private FilterReply decide(String logger, String message, Object... arguments) {
        var context = new LoggerContext();
        return noise.decide(
                new LoggingEvent(
                        "", context.getLogger(logger), Level.INFO, message, null, arguments));
    }

    private FilterReply division(String message, Object... arguments) {
        return decide("org.apache.ratis.server.RaftServer$Division", message, arguments);
    }

    @Test
    void refusalsWhileACheckpointIsFetched_areNoise() {
        assertThat(
                        division(
                                "{}: Failed appendEntries as snapshot ({}) installation is in"
                                        + " progress",
                                "n1",
                                7))
                .isEqualTo(FilterReply.DENY);
        assertThat(division("{}: appendEntries* reply {}", "n1", "x")).isEqualTo(FilterReply.DENY);
    }

    @Test
    void aNodeThatStops_andTakesNoEntries_isNoise_andOneThatFailsOtherwise_isNot()
            throws ReflectiveOperationException {
        var form = "{}: Failed appendEntries* {}";
        // The filter knows the exception by its name, because the server does not import Ratis.
        var notReady =
                Class.forName("org.apache.ratis.protocol.exceptions.ServerNotReadyException")
                        .getConstructor(String.class)
                        .newInstance("is closing");
        assertThat(division(form, "n1", "x", notReady)).isEqualTo(FilterReply.DENY);
        var closed = new IllegalStateException("the log is expected to be opened but it is CLOSED");
        assertThat(division(form, "n1", "x", closed)).isEqualTo(FilterReply.DENY);
        assertThat(division(form, "n1", "x", new IllegalStateException()))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void aConfiguration_isSaidOnce() {
        var form = "{}: set configuration {}";
        assertThat(division(form, "n1", "a")).isEqualTo(FilterReply.NEUTRAL);
        assertThat(division(form, "n1", "a")).isEqualTo(FilterReply.DENY);
        assertThat(division(form, "n1", "b")).isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void anAppliedEntryWithoutAnAnswer_isNoise_andAStateMachineThatStops_isNot() {
        var updater = "org.apache.ratis.server.impl.StateMachineUpdater";

        assertThat(decide(updater, "Exception while {}: applying txn index={}, nextLog={}"))
                .isEqualTo(FilterReply.DENY);
        assertThat(decide(updater, "n1: the StateMachineUpdater hits Throwable"))
                .isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void aFailedElection_isNoise_butForItsReasonNowAndThen() {
        var election = "org.apache.ratis.server.impl.LeaderElection";
        var failure = "{} got exception when requesting votes: {}";
        var role = "{}: changes role from {} to {} at term {} for {}";
        var reply = "{} replies to {} vote request: {}. Peer's state: {}";

        assertThat(decide(election, failure, "n1", "refused")).isEqualTo(FilterReply.NEUTRAL);
        assertThat(decide(election, failure, "n1", "refused")).isEqualTo(FilterReply.DENY);
        assertThat(decide(election, "{} {} round {}: result {}")).isEqualTo(FilterReply.DENY);
        assertThat(division(role, "n1", " FOLLOWER", "CANDIDATE", 1, "x"))
                .isEqualTo(FilterReply.DENY);
        assertThat(division(role, "n1", "CANDIDATE", "LEADER", 1, "x"))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(division(reply, "n1", "PRE_VOTE", "x", "y")).isEqualTo(FilterReply.DENY);
        assertThat(division(reply, "n1", "ELECTION", "x", "y")).isEqualTo(FilterReply.NEUTRAL);
    }

    @Test
    void everythingElse_isSaid() {
        assertThat(division("{}: changes role", "n1")).isEqualTo(FilterReply.NEUTRAL);
        assertThat(decide("dev.mainstay.Other", "{}: appendEntries* reply {}", "n1", "x"))
                .isEqualTo(FilterReply.NEUTRAL);
        assertThat(division("")).isEqualTo(FilterReply.NEUTRAL);
    }
}
