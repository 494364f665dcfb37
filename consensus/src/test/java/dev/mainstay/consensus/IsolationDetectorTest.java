package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class IsolationDetectorTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long TERM = 3;
    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");

    /// When Raft last heard from each member. A member without an entry is answering now.
    private final Map<MemberId, Long> lastHeard = new HashMap<>();

    /// The term that each member reports. A member without an entry does not answer.
    private final Map<Member, Long> terms = new HashMap<>();

    private final IsolationDetector isolation =
            new IsolationDetector(
                    this::silentMillis, this::ask, TIMEOUT, () -> this.millis * 1_000_000);

    private long millis;
    private int questions;
    private MemberStatus status = standing(Role.LEADER, TERM, A.id());

    private static Member member(String name) {
        return new Member(new MemberId(name, 1), "", "", "", "");
    }

    private static MemberStatus standing(Role role, long term, @Nullable MemberId leader) {
        var none = LogIndex.NONE;
        return new MemberStatus(A.id(), role, term, true, leader, none, none, none);
    }

    private long silentMillis(MemberId member) {
        return millis - lastHeard.getOrDefault(member, millis);
    }

    private void ask(Member member, LongConsumer answer) {
        questions++;
        answer.accept(terms.getOrDefault(member, Peers.NO_ANSWER));
    }

    private void silence(Member... members) {
        for (var member : members) {
            lastHeard.put(member.id(), millis);
        }
    }

    private boolean isCutOffAfter(long more) {
        for (long end = millis + more; millis < end; ) {
            millis += TIMEOUT.toMillis() / IsolationDetector.CHECKS;
            isolation.check(status, new Membership(List.of(A, B, C), List.of()));
        }
        return isolation.isCutOff();
    }

    @Test
    void aLeaderWithAMajority_asksNobody() {
        silence(B);

        assertThat(isCutOffAfter(5_000)).isFalse();
        assertThat(questions).isZero();
    }

    @Test
    void aLeaderThatNobodyAnswers_knowsWithinTheTimeout_untilItHearsOfAnother() {
        assertThat(isCutOffAfter(2_000)).isFalse();
        silence(B, C);

        assertThat(isCutOffAfter(800)).isFalse();
        assertThat(isCutOffAfter(200)).isTrue();
        status = standing(Role.CANDIDATE, TERM, null);
        assertThat(isCutOffAfter(5_000)).isTrue();
        status = standing(Role.FOLLOWER, TERM + 1, B.id());
        assertThat(isCutOffAfter(50)).isFalse();
    }

    @Test
    void followersThatAreOnlySlow_orComeBack_count() {
        silence(B, C);
        assertThat(isCutOffAfter(2_000)).isTrue();
        terms.put(C, TERM);

        assertThat(isCutOffAfter(50)).isTrue();
        for (int look = 0; look < 100; look++) {
            assertThat(isCutOffAfter(50)).isFalse();
        }
    }

    @Test
    void followersOfAnotherLeader_doNotCount() {
        silence(B, C);
        terms.putAll(Map.of(B, TERM + 1, C, TERM + 1));

        assertThat(isCutOffAfter(2_000)).isTrue();
    }

    @Test
    void whoHasStoodStill_asksFirst() {
        assertThat(isCutOffAfter(50)).isFalse();
        silence(B, C);
        millis += 60_000;

        assertThat(isCutOffAfter(400)).isFalse();
        assertThat(isCutOffAfter(50)).isTrue();
    }

    @Test
    void aFollowerWithoutALeader_waitsForTheElection() {
        status = standing(Role.FOLLOWER, TERM, null);
        silence(B, C);

        assertThat(isCutOffAfter(5_000)).isFalse();
    }
}
