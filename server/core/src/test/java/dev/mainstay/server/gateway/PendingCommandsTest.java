package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.server.gateway.Outcome.Applied;
import dev.mainstay.server.gateway.Outcome.NotApplied;
import dev.mainstay.server.peer.ForwardRequest;
import dev.mainstay.server.peer.ForwardResponse;
import dev.mainstay.server.peer.PeerGrpc;
import dev.mainstay.server.peer.PeerLinks;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.KvAnswer;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.support.Deadline;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The outcome that a command's client gets, for each way in which attempts can end.
class PendingCommandsTest {

    private static final LogPosition AT = new LogPosition(2, new LogIndex(10));
    private static final Verdict COMMITTED = new Verdict.Committed(7, true);
    private static final Deadline LATER = Deadline.in(Duration.ofHours(1));

    private record Sent(PendingCommand call, int attempt) {

        void lost(ProposalFailure how) {
            call.attemptFailed(attempt, how);
        }
    }

    /// What the event loop has not run yet.
    private final List<Runnable> loop = new ArrayList<>();

    private final List<Sent> sent = new ArrayList<>();
    private final List<Outcome> told = new ArrayList<>();
    private final Watched watched = new Watched();
    private final PendingCommands pending = new PendingCommands(loop::add, watched);

    private static final class Watched implements PendingCommands.Timers {

        private int parked;
        private int waiting;

        @Override
        public void parked() {
            parked++;
        }

        @Override
        public void waiting() {
            waiting++;
        }
    }

    @BeforeEach
    void route() {
        pending.routeBy((call, attempt) -> sent.add(new Sent(call, attempt)));
    }

    private void runLoop() {
        var due = List.copyOf(loop);
        loop.clear();
        due.forEach(Runnable::run);
    }

    private static Command.KvTxn put(long number, int bytes) {
        var key = Keyspace.kv(new byte[] {1});
        var step = new KvOp.Put(key, new byte[bytes], 0, false, false, false);
        return new Command.KvTxn(id(number), 1, List.of(), List.of(step), List.of());
    }

    private static TxnId id(long number) {
        return new TxnId(9, number);
    }

    private static CommandResult result(long number, Verdict verdict, boolean isRepeated) {
        var answers =
                verdict.equals(COMMITTED) && !isRepeated
                        ? List.<KvAnswer>of(new KvAnswer.Put(null))
                        : List.<KvAnswer>of();
        return new CommandResult(id(number), verdict, isRepeated, answers);
    }

    private void apply(CommandResult... results) {
        pending.applied(AT, List.of(results), List.of());
        runLoop();
    }

    @Test
    void anAttemptOfUnknownFate_isMadeAgainUnderTheSameId() {
        pending.start(put(1, 1), LATER, told::add);
        sent.getFirst().lost(new Unknown(Reason.NOT_LEADER));
        pending.retry();

        assertThat(sent).hasSize(2);
        assertThat(sent.getLast().call.id()).isEqualTo(id(1));
        apply(result(1, COMMITTED, true));
        assertThat(told).containsExactly(new Applied(2, AT.index(), result(1, COMMITTED, true)));
        assertThat(pending.size()).isZero();
    }

    @Test
    void aCommandThatEndsWhileTheLeaderTakesNothing_isNeverForwarded() throws IOException {
        var leader = new StalledLeader();
        var name = InProcessServerBuilder.generateName();
        var server =
                InProcessServerBuilder.forName(name).directExecutor().addService(leader).build();
        var channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        var links = new PeerLinks(1, _ -> channel, Runnable::run, Duration.ofSeconds(1), 0);
        var member = new Member(new MemberId("n0", 1), "", name, "", "");
        pending.routeBy((call, attempt) -> {
            links.forward(member, call, attempt);
            return true;
        });
        server.start();
        try {
            pending.start(put(1, 1), LATER, told::add);
            apply(result(1, COMMITTED, true));
            pending.start(put(2, 1), LATER, told::add);
            assertThat(told).hasSize(1);

            leader.calls.getFirst().request(10);

            assertThat(leader.received).containsExactly(2L);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static final class StalledLeader extends PeerGrpc.PeerImplBase
            implements StreamObserver<ForwardRequest> {

        private final List<ServerCallStreamObserver<?>> calls = new ArrayList<>();
        private final List<Long> received = new ArrayList<>();

        @Override
        public StreamObserver<ForwardRequest> forward(StreamObserver<ForwardResponse> responses) {
            calls.add((ServerCallStreamObserver<?>) responses);
            calls.getLast().disableAutoRequest();
            return this;
        }

        @Override
        public void onNext(ForwardRequest request) {
            request.getCommandsList().forEach(command -> received.add(command.getIdLow()));
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void whoWatches_isToldThatACallWaits_andThatOneNeedsAnotherAttempt() {
        pending.start(put(1, 1), LATER, told::add);
        assertThat(watched.waiting).isEqualTo(1);
        assertThat(watched.parked).isZero();

        sent.getFirst().lost(new Refused(Reason.NOT_LEADER, null));
        assertThat(watched.parked).isEqualTo(1);
        assertThat(pending.hasParked()).isTrue();
    }

    @Test
    void aFullDisk_isARefusal_ofACallThatCannotHaveBeenCarriedOut() {
        pending.start(put(1, 1), LATER, told::add);
        sent.getFirst().lost(new Refused(Reason.NOT_LEADER, null));
        pending.retry();
        sent.getLast().lost(new Refused(Reason.DISK_FULL, null));
        runLoop();

        assertThat(told).containsExactly(new NotApplied(new Refused(Reason.DISK_FULL, null)));
    }

    @Test
    void aFullDisk_afterAnAttemptOfUnknownFate_leavesTheFateUnknown() {
        pending.start(put(1, 1), LATER, told::add);
        sent.getFirst().lost(new Unknown(Reason.NOT_LEADER));
        pending.retry();
        sent.getLast().lost(new Refused(Reason.DISK_FULL, null));
        runLoop();

        assertThat(told).containsExactly(new NotApplied(new Unknown(Reason.DISK_FULL)));
    }

    @Test
    void anExpiredFirstAttempt_saysSo() {
        pending.start(put(1, 1), LATER, told::add);
        apply(result(1, new Verdict.Expired(5), false));

        assertThat(told)
                .containsExactly(
                        new Applied(2, AT.index(), result(1, new Verdict.Expired(5), false)));
    }

    @Test
    void anAttemptThatExpired_afterOneOfUnknownFate_leavesTheFateUnknown() {
        pending.start(put(1, 1), LATER, told::add);
        sent.getFirst().lost(new Unknown(Reason.NOT_LEADER));
        pending.retry();
        apply(result(1, new Verdict.Expired(5), false));

        assertThat(told).containsExactly(new NotApplied(new Unknown(Reason.TIMED_OUT)));
    }

    @Test
    void atItsDeadline_aCallThatWasOnlyRefused_isRefused_andOneUnderWay_isUnknown() {
        var deadline = Deadline.now();
        pending.start(put(1, 1), deadline, told::add);
        pending.start(put(2, 1), deadline, told::add);
        sent.getFirst().lost(new Refused(Reason.NOT_LEADER, null));
        pending.expire(deadline.nanoTime() + 1);
        runLoop();

        assertThat(told)
                .containsExactlyInAnyOrder(
                        new NotApplied(new Refused(Reason.NOT_LEADER, null)),
                        new NotApplied(new Unknown(Reason.TIMED_OUT)));
    }

    @Test
    void aReportAboutAnEarlierAttempt_changesNothing() {
        pending.start(put(1, 1), LATER, told::add);
        var first = sent.getFirst();
        first.lost(new Unknown(Reason.NOT_LEADER));
        pending.retry();
        first.lost(new Refused(Reason.DISK_FULL, null));
        runLoop();

        assertThat(told).isEmpty();
        assertThat(pending.hasParked()).isFalse();
    }

    @Test
    void afterAnInstall_whatWaitedIsAskedForAgain() {
        pending.start(put(1, 1), LATER, told::add);
        pending.installed();
        pending.retry();

        assertThat(sent).hasSize(2);
        apply(result(1, COMMITTED, true));
        assertThat(told).hasSize(1);
    }

    @Test
    void commandsThatWait_areBoundedInBytes_andTheRestIsRefusedOnTheEventLoop() {
        for (int i = 0; i < 63; i++) {
            pending.start(put(i, 1 << 20), LATER, told::add);
        }
        pending.start(put(63, 2 << 20), LATER, told::add);
        assertThat(told).isEmpty();
        runLoop();
        assertThat(told).containsExactly(new NotApplied(new Refused(Reason.QUEUE_FULL, null)));

        pending.isAwaited(id(0));
        apply(result(0, COMMITTED, false));
        pending.start(put(64, 1 << 20), LATER, told::add);
        runLoop();

        assertThat(pending.size()).isEqualTo(63);
        assertThat(told).hasSize(2);
    }

    @Test
    void aNewBoundInBytes_holdsForTheNextCommand() {
        pending.start(put(1, 1_000), LATER, told::add);
        pending.limitBytes(1_500);

        pending.start(put(2, 1_000), LATER, told::add);
        runLoop();

        assertThat(told).containsExactly(new NotApplied(new Refused(Reason.QUEUE_FULL, null)));
        assertThat(pending.bytes()).isBetween(1_000L, 1_500L);
    }

    @Test
    void atItsDeadline_aCallLeaves_andMakesRoom_alsoWhileThereIsNoLeader() {
        pending.routeBy((_, _) -> false);
        var soon = Deadline.now();
        pending.start(put(1, 33 << 20), soon, told::add);
        pending.expire(soon.nanoTime() + 1);
        pending.start(put(2, 33 << 20), LATER, told::add);
        runLoop();

        assertThat(told).containsExactly(new NotApplied(new Refused(Reason.NOT_LEADER, null)));
        assertThat(pending.size()).isEqualTo(1);
        pending.expire(LATER.nanoTime() + 1);
        pending.retry();
        assertThat(pending.size()).isZero();
        assertThat(pending.hasParked()).isFalse();
    }

    /// The event loop may be busy, so time passes between the verdict and its delivery.
    @Test
    void aCallThatIsToBeRefused_isAttemptedNoMore() {
        var soon = Deadline.now();
        pending.start(put(1, 1), soon, told::add);
        sent.getFirst().lost(new Refused(Reason.NOT_LEADER, null));
        pending.expire(soon.nanoTime() + 1);
        pending.retry();
        runLoop();

        assertThat(sent).hasSize(1);
        assertThat(told).containsExactly(new NotApplied(new Refused(Reason.NOT_LEADER, null)));
    }

    @Test
    void whoJoinsACall_isToldTheSame_andWaitsUntilItsOwnDeadline() {
        var soon = Deadline.now();
        pending.start(put(1, 1), soon, told::add);
        pending.start(put(1, 1), LATER, told::add);
        pending.expire(soon.nanoTime() + 1);
        runLoop();
        assertThat(told).isEmpty();

        pending.isAwaited(id(1));
        apply(result(1, COMMITTED, false));

        assertThat(sent).hasSize(1);
        assertThat(told).hasSize(2).allMatch(told.getFirst()::equals);
    }

    @Test
    void whatWasPostponed_isSentAgain_andNobodyHearsOfIt() {
        pending.start(put(1, 1), LATER, told::add);
        pending.isAwaited(id(1));
        apply(result(1, new Verdict.Postponed(5), false));
        assertThat(told).isEmpty();

        pending.retry();
        assertThat(sent).hasSize(2);
        apply(result(1, COMMITTED, false));

        assertThat(told).hasSize(1);
    }

    @Test
    void whoJoinsACallThatAppliedWithoutKeepingAnswers_getsThemAsARepetition() {
        pending.start(new Command.VoidTxn(id(1), 1), LATER, told::add);
        pending.start(put(1, 1), LATER, told::add);
        // The command was applied before either client registered, so no responses were kept.
        apply(new CommandResult(id(1), COMMITTED, false, List.of()));
        assertThat(told).isEmpty();

        pending.retry();
        apply(result(1, COMMITTED, true));
        assertThat(told).hasSize(2);
    }

    @Test
    void aListenerThatFails_takesNobodysAnswerWithIt() {
        var reads = new AtomicInteger();
        pending.start(
                put(1, 1),
                LATER,
                outcome -> {
                    throw new IllegalStateException("the client is gone");
                });
        pending.start(put(2, 1), LATER, told::add);
        pending.isAwaited(id(1));
        pending.isAwaited(id(2));
        pending.applied(
                AT,
                List.of(result(1, COMMITTED, false), result(2, COMMITTED, false)),
                List.of(
                        () -> {
                            throw new IllegalStateException("no storage thread is free");
                        },
                        reads::incrementAndGet));
        runLoop();

        assertThat(told).hasSize(1);
        assertThat(reads).hasValue(1);
    }

    @Test
    void theSameTransaction_isAwaitedByAFewOnly_andOneThatFailsSilencesNobody() {
        pending.start(put(1, 1), LATER, told::add);
        pending.start(
                put(1, 1),
                LATER,
                _ -> {
                    throw new StackOverflowError();
                });
        for (int i = 0; i < 200; i++) {
            pending.start(put(1, 1), LATER, told::add);
        }
        runLoop();
        assertThat(told)
                .hasSize(102)
                .containsOnly(new NotApplied(new Refused(Reason.QUEUE_FULL, null)));
        told.clear();

        apply(result(1, COMMITTED, true));

        assertThat(told).hasSize(99).hasOnlyElementsOfType(Applied.class);
    }
}
