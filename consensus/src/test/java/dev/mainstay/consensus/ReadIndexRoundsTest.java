package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ReadIndex.NoLeader;
import dev.mainstay.consensus.ReadIndex.Reach;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReadIndexRoundsTest {

    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member D = member("d");
    private static final Member E = member("e");

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ScriptedMember local = new ScriptedMember();
    private final ScriptedPeers peers = new ScriptedPeers();
    private final ReadIndexRounds rounds =
            new ReadIndexRounds(local, peers, stopped(), Duration.ofSeconds(20));
    private final List<ReadIndex> answers = new CopyOnWriteArrayList<>();

    /// Returns a scheduler whose tasks never become due.
    private static ScheduledExecutorService stopped() {
        var never = Executors.newSingleThreadScheduledExecutor();
        never.shutdownNow();
        return never;
    }

    private static Member member(String name) {
        return new Member(new MemberId(name, 1), "", "", "", "");
    }

    private static final class ScriptedMember implements ReadIndexRounds.LocalMember {

        private volatile long term = 5;
        private volatile boolean isReady = true;
        private volatile long committed = 100;
        private volatile Membership membership = new Membership(List.of(A, B, C), List.of());
        private volatile @Nullable Member leader = A;

        @Override
        public MemberId self() {
            return A.id();
        }

        @Override
        public long term() {
            return term;
        }

        @Override
        public boolean isReady() {
            return isReady;
        }

        @Override
        public LogIndex committed() {
            return new LogIndex(committed);
        }

        @Override
        public Membership membership() {
            return membership;
        }

        @Override
        public @Nullable Member leader() {
            return leader;
        }
    }

    private record Question(Member member, LongConsumer answer) {}

    private static final class ScriptedPeers implements Peers {

        private final List<Question> terms = new CopyOnWriteArrayList<>();
        private final List<Consumer<ReadIndex>> reads = new ArrayList<>();

        boolean lacksMemory;

        @Override
        public void term(Member member, LongConsumer answer) {
            if (lacksMemory) {
                throw new OutOfMemoryError();
            }
            terms.add(new Question(member, answer));
        }

        @Override
        public void readIndex(Member leader, Consumer<ReadIndex> done) {
            reads.add(done);
        }

        @Override
        public Optional<Boolean> takesPart(Member leader, MemberId who) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public LogPosition fetchCheckpoint(Member leader, Path into) {
            throw new AssertionError("not asked for here");
        }

        /// Answers the oldest open question to `member`.
        void answer(Member member, long term) {
            for (var question : terms) {
                if (question.member.equals(member)) {
                    terms.remove(question);
                    question.answer.accept(term);
                    return;
                }
            }
            throw new AssertionError(member + " was not asked");
        }
    }

    @AfterEach
    void close() {
        rounds.close();
        timer.shutdownNow();
    }

    private void read() {
        rounds.read(answers::add);
    }

    private static Reach reach(long index) {
        return new Reach(new LogIndex(index));
    }

    @Test
    void aMemberThatKnowsNoVoters_givesNothingOut() {
        local.membership = Membership.NONE;

        read();

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
    }

    @Test
    void theCommittedIndex_isGivenOut_whenAMajoritySaysTheTerm() {
        read();
        assertThat(answers).isEmpty();

        peers.answer(B, 5);

        assertThat(answers).containsExactly(reach(100));
    }

    @Test
    void theIndex_isThatOfBeforeTheQuestions() {
        read();
        local.committed = 200;

        peers.answer(B, 5);

        assertThat(answers).containsExactly(reach(100));
    }

    @Test
    void aHigherTermAtAMajority_provesNothing() {
        read();

        peers.answer(B, 6);
        assertThat(answers).isEmpty();
        peers.answer(C, 6);

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
    }

    @Test
    void oneSilentVoter_doesNotMatter_andTwoDo() {
        read();
        peers.answer(B, Peers.NO_ANSWER);
        peers.answer(C, 5);
        assertThat(answers).containsExactly(reach(100));

        read();
        peers.answer(C, Peers.NO_ANSWER);
        peers.answer(B, Peers.NO_ANSWER);
        assertThat(answers).last().isInstanceOf(NoLeader.class);
    }

    @Test
    void theOwnTerm_isReadAgainAtTheEnd() {
        read();
        local.term = 6;

        peers.answer(B, 5);

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
    }

    /// A restarted leader reads its term from disk, but no longer knows all that it had committed
    /// in that term.
    @Test
    void aLeaderThatWasOpenedAnew_provesNothing() {
        read();
        local.isReady = false;
        peers.answer(B, 5);

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
    }

    @Test
    void aLeaderThatIsNotReady_proves_nothing() {
        local.isReady = false;

        read();

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
        assertThat(peers.terms).isEmpty();
    }

    @Test
    void aRead_joinsOnlyARoundThatWasNotSent() {
        read();
        read();
        read();
        assertThat(peers.terms).hasSize(2);
        local.committed = 150;

        peers.answer(B, 5);

        assertThat(answers).as("the first round serves the first read").containsExactly(reach(100));
        assertThat(peers.terms).as("one old question and a new round").hasSize(2);
        peers.answer(C, 5);
        assertThat(answers).as("an answer to the old round proves nothing now").hasSize(1);
        peers.answer(B, 5);
        assertThat(answers).containsExactly(reach(100), reach(150), reach(150));
        assertThat(rounds.counts()).isEqualTo(new ReadIndexRounds.Counts(2, 3));
    }

    @Test
    void whoMadeTheLastMajority_isAskedFirst_andTheOthersIfItSaysSomethingElse() {
        read();
        peers.answer(C, 5);
        peers.terms.clear();

        read();
        assertThat(peers.terms).extracting(Question::member).containsExactly(C);
        peers.answer(C, 6);
        assertThat(peers.terms).extracting(Question::member).containsExactly(B);
        peers.answer(B, 5);
        assertThat(answers).containsExactly(reach(100), reach(100));

        read();
        assertThat(peers.terms).extracting(Question::member).containsExactly(B);
    }

    @Test
    void theOthersAreAsked_whenAnAnswerTakesLong() throws Exception {
        try (var timed = new ReadIndexRounds(local, peers, timer, Duration.ofSeconds(20))) {
            timed.read(answers::add);
            peers.answer(C, 5);
            peers.terms.clear();

            timed.read(answers::add);
            Await.until("a question to the other one", () -> peers.terms.size() == 2);

            peers.answer(B, 5);
            assertThat(answers).containsExactly(reach(100), reach(100));
        }
    }

    @Test
    void duringAChange_bothConfigurationsMustSayTheTerm() {
        local.membership = new Membership(List.of(A, B, D), List.of(A, B, C));
        read();
        peers.answer(D, 5);
        assertThat(answers).as("the old voters have no majority yet").isEmpty();
        peers.answer(C, 5);
        assertThat(answers).containsExactly(reach(100));
        peers.terms.clear();

        read();
        peers.answer(D, 5);
        peers.answer(C, 6);
        peers.answer(B, 6);
        assertThat(answers).last().isInstanceOf(NoLeader.class);
    }

    @Test
    void aLeaderThatIsGoing_doesNotCountAmongTheNewVoters() {
        local.membership = new Membership(List.of(B, C, D), List.of(A, B, C));
        read();

        peers.answer(B, 5);
        assertThat(answers).as("one of three new voters").isEmpty();
        peers.answer(D, 5);

        assertThat(answers).containsExactly(reach(100));
    }

    @Test
    void aNonVoter_isNotAskedAndDoesNotCount() {
        local.membership = new Membership(List.of(A, B, C, D, E), List.of());
        read();
        peers.answer(B, 5);
        assertThat(answers).as("two of five").isEmpty();
        peers.answer(E, 5);
        assertThat(answers).containsExactly(reach(100));
    }

    @Test
    void followersReads_shareAQuestionToTheLeader_byTheSameRule() {
        local.isReady = false;
        local.leader = B;
        read();
        read();
        read();
        assertThat(peers.reads).hasSize(1);

        peers.reads.get(0).accept(reach(7));

        assertThat(answers).containsExactly(reach(7));
        assertThat(peers.reads).hasSize(2);
        peers.reads.get(1).accept(reach(9));
        assertThat(answers).containsExactly(reach(7), reach(9), reach(9));
    }

    @Test
    void aPeersQuestion_isNeverAskedOn() {
        local.isReady = false;
        local.leader = B;

        rounds.readHere(answers::add);

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
        assertThat(peers.reads).isEmpty();
    }

    @Test
    void withoutALeader_aReadFailsAtOnce() {
        local.isReady = false;
        local.leader = null;

        read();

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
    }

    @Test
    void losingLeadership_endsTheRound_andTheNextOneAsksTheNewLeader() {
        read();
        read();
        local.isReady = false;
        local.leader = C;

        rounds.leadershipLost();

        assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
        assertThat(peers.reads).hasSize(1);
    }

    @Test
    void silence_endsInNoLeader() throws Exception {
        try (var hasty = new ReadIndexRounds(local, peers, timer, Duration.ofMillis(40))) {
            hasty.read(answers::add);

            Await.until("an answer", () -> !answers.isEmpty());

            assertThat(answers).singleElement().isInstanceOf(NoLeader.class);
        }
    }

    /// A lone voter answers itself: a chain of reads must not become a chain of stack frames.
    @Test
    void readsThatFollowEachOther_doNotNest() {
        local.membership = new Membership(List.of(A), List.of());
        int[] left = {100_000};

        rounds.read(
                new Consumer<>() {
                    @Override
                    public void accept(ReadIndex answer) {
                        if (left[0]-- > 0) {
                            rounds.read(this);
                        }
                    }
                });

        assertThat(left[0]).isEqualTo(-1);
    }

    @Test
    void aRoundThatFailsForLackOfMemory_isFollowedByOthers() {
        peers.lacksMemory = true;
        read();
        peers.lacksMemory = false;
        read();
        peers.answer(B, 5);

        assertThat(answers).hasSize(2).endsWith(reach(100));
    }

    @Test
    void aReaderThatThrows_keepsNobodyFromHearing() {
        read();
        rounds.read(answer -> {
            throw new IllegalStateException("not my day");
        });
        read();
        peers.answer(B, 5);
        peers.answer(B, 5);

        assertThat(answers).containsExactly(reach(100), reach(100));
    }

    @Test
    void aLeaderThatAlwaysAnswersTooLate_getsMoreTime() throws Exception {
        local.isReady = false;
        local.leader = B;
        try (var timed = new ReadIndexRounds(local, peers, timer, Duration.ofMillis(10))) {
            for (int i = 0; i < 10 && !answers.contains(reach(7)); i++) {
                timed.read(answers::add);
                // The timer's earlier tasks run first, however long the machine pauses.
                timer.schedule(() -> {}, 50, TimeUnit.MILLISECONDS).get();
                peers.reads.getLast().accept(reach(7));
            }
        }

        assertThat(answers).contains(reach(7));
    }

    @Test
    void aRound_endsWhenAnotherMemberLeads() throws Exception {
        local.isReady = false;
        local.leader = B;
        try (var timed = new ReadIndexRounds(local, peers, timer, Duration.ofHours(1))) {
            timed.read(answers::add);
            local.leader = C;

            Await.until("the round ends", () -> !answers.isEmpty());
        }
        assertThat(answers).containsExactly(new NoLeader("another member leads"));
    }

    @Test
    void closing_answersEveryone() {
        read();
        read();

        rounds.close();

        assertThat(answers).hasSize(2).allMatch(answer -> answer instanceof NoLeader);
        read();
        assertThat(answers).hasSize(3);
    }
}
