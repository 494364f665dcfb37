package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import dev.mainstay.support.Await;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupCommitTest {

    private final ScriptedAppender appender = new ScriptedAppender();
    private final GroupCommit commit = new GroupCommit("proposer", appender, _ -> 5);
    private final LinkedBlockingQueue<ProposalFailure> lost = new LinkedBlockingQueue<>();

    private record Appended(List<ByteBuffer> commands, GroupCommit.EntryCallback fate) {

        List<Integer> sizes() {
            return commands.stream().map(ByteBuffer::remaining).toList();
        }
    }

    private static final class ScriptedAppender implements GroupCommit.Appender {

        private final LinkedBlockingQueue<Appended> entries = new LinkedBlockingQueue<>();
        private volatile @Nullable Refused refusal;
        private volatile long term = 1;

        /// While this is set, the log accepts no entry.
        private volatile boolean isFull;

        @Override
        public @Nullable Refused refusal(Footprint footprint) {
            return refusal;
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public void append(byte[] entry, GroupCommit.EntryCallback callback) {
            var decoded = EntryCodec.decode(LogPosition.NONE, ByteBuffer.wrap(entry));
            if (!isFull) {
                callback.placed();
            }
            entries.add(new Appended(decoded.commands(), callback));
        }

        Appended next() throws InterruptedException {
            var next = entries.poll(60, TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("no entry came");
            }
            return next;
        }
    }

    @BeforeEach
    void start() {
        commit.start();
    }

    @AfterEach
    void close() {
        commit.close();
    }

    private void propose(int bytes) {
        commit.propose(new byte[bytes], Footprint.GROWS, lost::add);
    }

    @Test
    void theClocksEmptyEntries_comeBeforeTheCommands() throws Exception {
        EntryClock jumping =
                emptyEntry -> {
                    emptyEntry.accept(4);
                    return 5;
                };
        try (var other = new GroupCommit("proposer", appender, jumping)) {
            other.start();
            other.propose(new byte[3], Footprint.GROWS, _ -> {});
            assertThat(appender.next().sizes()).isEmpty();
            assertThat(appender.next().sizes()).containsExactly(3);
        }
    }

    @Test
    void anEntryIsTimed_forTheStepsThatItHasPassed() throws Exception {
        propose(1);
        appender.next().fate().lost(new Refused(Reason.NOT_LEADER, null));
        propose(1);
        appender.next().fate().committed();

        var times = new HashMap<String, Double>();
        commit.collectGauges(times);

        assertThat(times)
                .containsEntry("proposals.append.count", 2.0)
                .containsEntry("proposals.quorum.count", 1.0);
    }

    @Test
    void whoeverWaitsForAPlaceOnly_comesFirst_andHearsOfIt() throws Exception {
        appender.isFull = true;
        var placed = new LinkedBlockingQueue<Integer>();
        commit.proposeEarly(new byte[1], Footprint.GROWS, () -> placed.add(1), lost::add);
        appender.next().fate().lost(new Refused(Reason.NOT_LEADER, null));
        appender.isFull = false;
        var flying = fillWindow();
        propose(2);
        commit.proposeEarly(new byte[3], Footprint.GROWS, () -> placed.add(3), lost::add);
        commit.proposeEarly(new byte[4], Footprint.GROWS, () -> placed.add(4), lost::add);

        flying.getFirst().fate().applied();

        assertThat(appender.next().sizes()).containsExactly(3, 4, 2);
        assertThat(placed.poll(60, TimeUnit.SECONDS)).isEqualTo(3);
        assertThat(placed.poll(60, TimeUnit.SECONDS)).isEqualTo(4);
    }

    private List<Appended> fillWindow() throws InterruptedException {
        var flying = new ArrayList<Appended>();
        for (int i = 0; i < GroupCommit.WINDOW; i++) {
            propose(1);
            flying.add(appender.next());
        }
        return flying;
    }

    @Test
    void aLoneCommand_waitsForNobody() throws Exception {
        propose(3);

        assertThat(appender.next().sizes()).containsExactly(3);
    }

    @Test
    void whatGathersWhileTheWindowIsFull_travelsTogether_inOrder() throws Exception {
        var flying = fillWindow();
        for (int i = 1; i <= 300; i++) {
            propose(i);
        }
        assertThat(appender.entries).isEmpty();

        flying.get(1).fate().applied();

        assertThat(appender.next().sizes()).hasSize(GroupCommit.COMMANDS_MAX).startsWith(1, 2, 3);
        flying.get(0).fate().applied();
        assertThat(appender.next().sizes()).hasSize(300 - GroupCommit.COMMANDS_MAX).endsWith(300);
    }

    @Test
    void aBatch_staysBelowItsBytes_andALargeCommandGoesAlone() throws Exception {
        var flying = fillWindow();
        int part = GroupCommit.BATCH_BYTES_MAX / 4 - 1;
        List.of(part, part, part, part, 4, 1, part + 1, 2, GroupCommit.BATCH_BYTES_MAX + 1, 2)
                .forEach(this::propose);

        flying.forEach(entry -> entry.fate().applied());

        assertThat(nextApplied()).containsExactly(part, part, part, part, 4);
        assertThat(nextApplied()).containsExactly(1);
        assertThat(nextApplied()).containsExactly(part + 1);
        assertThat(nextApplied()).containsExactly(2);
        assertThat(nextApplied()).containsExactly(GroupCommit.BATCH_BYTES_MAX + 1);
        assertThat(nextApplied()).containsExactly(2);
    }

    private List<Integer> nextApplied() throws InterruptedException {
        var entry = appender.next();
        entry.fate().applied();
        return entry.sizes();
    }

    @Test
    void fewerThanAnEntryInFlightCarries_areSentAllTheSame_soonEnough() throws Exception {
        var flying = fillWindow();
        for (int i = 0; i < 20; i++) {
            propose(1);
        }
        flying.get(0).fate().applied();
        assertThat(appender.next().sizes()).hasSize(20);

        propose(7);
        flying.get(1).fate().applied();

        assertThat(appender.next().sizes()).containsExactly(7);
    }

    @Test
    void everyCommandOfALostEntry_hears() throws Exception {
        var flying = fillWindow();
        propose(1);
        propose(1);
        flying.getFirst().fate().applied();
        var entry = appender.next();

        entry.fate().lost(new Unknown(Reason.NOT_LEADER));
        entry.fate().lost(new Unknown(Reason.TIMED_OUT));

        assertThat(lost)
                .containsExactly(new Unknown(Reason.NOT_LEADER), new Unknown(Reason.NOT_LEADER));
    }

    @Test
    void aCommandOfAnotherTerm_isRefused_alsoWhenTheTermChangesWhileItWaits() throws Exception {
        commit.proposeIn(2, new byte[1], Footprint.DELETES, lost::add);
        assertThat(lost.poll()).isEqualTo(new Refused(Reason.NOT_LEADER, null));
        var flying = fillWindow();
        commit.proposeIn(1, new byte[1], Footprint.DELETES, lost::add);
        propose(7);

        appender.term = 2;
        flying.getFirst().fate().applied();

        assertThat(appender.next().sizes()).containsExactly(7);
        assertThat(lost).containsExactly(new Refused(Reason.NOT_LEADER, null));
    }

    @Test
    void aFullQueue_refuses_andNobodyBlocks() throws Exception {
        fillWindow();
        propose(GroupCommit.COMMAND_BYTES_MAX);
        for (int i = 0; i < 30; i++) {
            propose(GroupCommit.COMMAND_BYTES_MAX);
        }

        assertThat(lost).contains(new Refused(Reason.QUEUE_FULL, null));
    }

    @Test
    void aCommandThatFitsNoEntry_isRefusedForGood() {
        propose(GroupCommit.COMMAND_BYTES_MAX + 1);

        assertThat(lost).containsExactly(new Refused(Reason.TOO_LARGE, null));
    }

    @Test
    void aProposerThatThrows_harmsNobodyElse() throws Exception {
        fillWindow();
        appender.refusal = new Refused(Reason.DISK_FULL, null);
        commit.propose(
                new byte[1],
                Footprint.GROWS,
                lost -> {
                    throw new IllegalStateException("not my day");
                });
        appender.refusal = null;
        commit.propose(
                new byte[1],
                Footprint.GROWS,
                lost -> {
                    throw new IllegalStateException("not my day");
                });
        propose(1);

        commit.abandon(Reason.NOT_LEADER);
        appender.next().fate().lost(new Unknown(Reason.TIMED_OUT));

        // The last proposal is reported as lost, whether it was appended before or after its group
        // was abandoned.
        Await.until("all are told", () -> lost.size() == GroupCommit.WINDOW + 1);
        assertThat(lost).allMatch(Unknown.class::isInstance);
        propose(9);
        assertThat(appender.next().sizes()).containsExactly(9);
    }

    @Test
    void closing_refusesWhatWaits_andDoesNotKnowAboutWhatFlies() throws Exception {
        fillWindow();
        propose(1);

        commit.close();

        assertThat(lost.poll()).isEqualTo(new Refused(Reason.SHUTTING_DOWN, null));
        assertThat(lost)
                .hasSize(GroupCommit.WINDOW)
                .containsOnly(new Unknown(Reason.SHUTTING_DOWN));
        propose(1);
        assertThat(lost).contains(new Refused(Reason.SHUTTING_DOWN, null));
    }
}
