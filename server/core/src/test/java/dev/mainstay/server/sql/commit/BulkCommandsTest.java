package dev.mainstay.server.sql.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.server.gateway.StandingGateway;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BulkCommandsTest {
    private static final MemberId SELF = new MemberId("n1", 1);
    private static final Verdict DONE = new Verdict.Done(1, true);

    private final StandingGateway gateway =
            new StandingGateway(List.of(new Member(SELF, "a:1", "a:2", "a:3", "a:4")), SELF);
    private final Queue<ProposalFailure> failures = new ArrayDeque<>();
    private final List<Long> proposed = new ArrayList<>();
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<Long> paced = new ArrayList<>();
    private final BulkRevisions loads = new BulkRevisions();
    private final BulkCommands bulk;
    private Verdict next = DONE;

    BulkCommandsTest() {
        gateway.answerWrites(this::answer);
        bulk = new BulkCommands(gateway, paced::add, loads, Duration.ofNanos(1));
    }

    private Outcome answer(Command command) {
        proposed.add(command.id().low());
        var failure = failures.poll();
        var result = new CommandResult(command.id(), next, false, List.of());
        return failure == null
                ? new Outcome.Applied(1, new LogIndex(1), result)
                : new Outcome.NotApplied(failure);
    }

    private void send(long id) {
        bulk.send(new Command.Unstage(new TxnId(0, id), 1, 1), 100 * id, verdicts::add);
    }

    @Test
    void commands_arePaced_andPipelinedAfterTheFirstFew() {
        for (int id = 1; id <= 4; id++) {
            send(id);
            assertThat(verdicts).hasSize(id - 1);
        }
        send(5);
        assertThat(verdicts).hasSize(3);
        send(6);
        assertThat(verdicts).hasSize(4);

        bulk.finish();

        assertThat(verdicts).hasSize(6);
        assertThat(paced).containsExactly(100L, 200L, 300L, 400L, 500L, 600L);
    }

    @Test
    void aSlowCommand_isProposedAgainUnderItsId_whileThereIsALeader() {
        gateway.become(Role.LEADER, true, SELF, 9);
        failures.add(new ProposalFailure.Unknown(Reason.TIMED_OUT));
        failures.add(new ProposalFailure.Refused(Reason.QUEUE_FULL, null));

        send(7);
        bulk.finish();

        assertThat(proposed).containsExactly(7L, 7L, 7L);
        assertThat(verdicts).containsExactly(DONE);
    }

    @Test
    void withoutALeader_aLoadFailsAsUnavailable_andNeverAsUnknown() {
        gateway.become(Role.FOLLOWER, false, null, 9);
        failures.add(new ProposalFailure.Unknown(Reason.TIMED_OUT));

        send(7);

        assertThatThrownBy(bulk::finish)
                .isInstanceOfSatisfying(
                        SqlException.class,
                        e -> assertThat(e.state()).isEqualTo(SqlState.CANNOT_CONNECT_NOW));
    }

    @Test
    void thePause_growsSmoothlyWithThePressure_andHasALimit() {
        assertThat(BulkPacing.pauseNanos(0, 1 << 20)).isZero();
        assertThat(BulkPacing.pauseNanos(0.25, 1 << 20))
                .isPositive()
                .isLessThan(BulkPacing.pauseNanos(1, 1 << 20) / 10);
        assertThat(BulkPacing.pauseNanos(50, 1 << 20)).isEqualTo(BulkPacing.pauseNanos(2, 1 << 20));
    }

    @Test
    void aLoad_doesNotYieldToAFewOtherLoads_butToMany() {
        var other = new BulkCommands(gateway, paced::add, loads, Duration.ofNanos(1));
        for (long revision = 2; revision <= 17; revision++) {
            next = new Verdict.Committed(revision, true);
            var sender = revision == 17 || (revision <= 10 && revision % 2 == 0) ? bulk : other;
            sender.send(new Command.Unstage(new TxnId(0, revision), 1, 1), 1, verdicts::add);
            sender.finish();

            assertThat(bulk.isYielding())
                    .as("at " + revision)
                    .isEqualTo(revision < 6 || revision == 17);
        }
    }

    @Test
    void aSingleCommitOfAnotherTransaction_leavesOneCommandInFlight() {
        for (long revision : new long[] {3, 4, 5, 6, 8}) {
            assertThat(bulk.isYielding()).isEqualTo(revision <= 5);
            next = new Verdict.Committed(revision, true);
            send(revision);
            bulk.finish();
        }

        send(9);
        send(10);

        assertThat(bulk.isYielding()).isTrue();
        assertThat(verdicts).hasSize(6);
    }

    @Test
    void aCommand_isNotProposedAgain_ifTheLeaderSendsHeartbeatsButAnswersNoRequest() {
        gateway.become(Role.FOLLOWER, false, new MemberId("n2", 2), 9);
        gateway.cutOff();
        failures.add(new ProposalFailure.Unknown(Reason.TIMED_OUT));

        send(7);

        assertThatThrownBy(bulk::finish).hasMessageContaining("no leader");
    }
}
