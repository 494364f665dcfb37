package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Role;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CatchUpCheckTest {

    private static final MemberId SELF = new MemberId("n1", 1);

    private long committed;
    private long applied;
    private boolean isProven;
    private long nanoTime;
    private Membership membership = Membership.NONE;
    private final CatchUpCheck catchUp =
            new CatchUpCheck(this::status, () -> membership, () -> isProven, () -> nanoTime);

    private MemberStatus status() {
        var last = new LogIndex(committed);
        return new MemberStatus(
                SELF, Role.FOLLOWER, 1, false, null, last, new LogIndex(applied), last);
    }

    private void join() {
        membership =
                new Membership(
                        List.of(new Member(SELF, "n1:1", "n1:2", "n1:3", "n1:4")), List.of());
    }

    @Test
    void aNodeThatStartsWithAllOthers_waitsForAProof_butNotForEver() {
        join();
        assertThat(catchUp.isCaughtUp()).isFalse();

        nanoTime = TimeUnit.SECONDS.toNanos(15);
        assertThat(catchUp.isCaughtUp()).isTrue();
    }

    @Test
    void aNewNode_hasArrived_onceItIsAMember_andHasWhatWasCommittedThen() {
        committed = 10;
        applied = 10;
        assertThat(catchUp.isCaughtUp()).isFalse();

        join();
        committed = 20;
        isProven = true;
        assertThat(catchUp.isCaughtUp()).isFalse();

        committed = 30;
        applied = 20;
        assertThat(catchUp.isCaughtUp()).isTrue();
    }
}
