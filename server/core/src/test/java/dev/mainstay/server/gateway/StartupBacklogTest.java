package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StartupBacklogTest {

    private static final MemberId SELF = new MemberId("n1", 1);

    private long nanoTime;
    private Role role = Role.FOLLOWER;
    private @Nullable MemberId leader = new MemberId("n2", 2);
    private final StartupBacklog backlog = new StartupBacklog(() -> nanoTime);

    private boolean isPendingAt(long millis, long applied, long committed) {
        nanoTime = Duration.ofMillis(millis).toNanos();
        var last = new LogIndex(committed);
        var status =
                new MemberStatus(SELF, role, 1, false, leader, last, new LogIndex(applied), last);
        backlog.update(status);
        return backlog.isPending(status);
    }

    @Test
    void aFollower_catchesUpInRounds_untilOneIsShort() {
        assertThat(isPendingAt(0, 10, 1_000)).isTrue();
        assertThat(isPendingAt(8_000, 1_000, 1_400)).isTrue();
        assertThat(isPendingAt(8_100, 1_050, 1_405)).isTrue();
        assertThat(isPendingAt(10_000, 1_400, 1_450)).isTrue();

        assertThat(isPendingAt(10_200, 1_450, 1_460)).isFalse();
        assertThat(isPendingAt(20_000, 1_450, 9_000)).as("a later lag").isFalse();
    }

    @Test
    void aFollowerThatHasMissedNothing_hasNoBacklog() {
        assertThat(isPendingAt(0, 10, 10)).isFalse();
    }

    @Test
    void theBacklog_countsOnlyWhileThereIsALeader() {
        var known = leader;
        leader = null;
        assertThat(isPendingAt(0, 10, 10)).isFalse();

        leader = known;
        assertThat(isPendingAt(60_000, 10, 1_000)).isTrue();

        leader = null;
        assertThat(isPendingAt(61_000, 20, 1_000)).isFalse();
    }

    @Test
    void aFollowerThatCannotKeepUp_servesAtLast() {
        assertThat(isPendingAt(0, 10, 1_000)).isTrue();
        assertThat(isPendingAt(29_000, 10, 1_000)).isTrue();
        assertThat(isPendingAt(30_000, 10, 1_000)).isFalse();
    }

    @Test
    void aNewMember_staysReachable_whileItJoins() {
        role = Role.JOINING;
        assertThat(isPendingAt(0, 0, 0)).isFalse();

        role = Role.FOLLOWER;
        assertThat(isPendingAt(100, 0, 1_000)).isFalse();
    }
}
