package dev.mainstay.server.sql.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderWaitTest {

    private static final MemberId SELF = new MemberId("n1", 1);
    private static final MemberId OTHER = new MemberId("n2", 2);

    private boolean isCutOff;
    private long silentMillis;
    private long nanoTime;
    private long step;

    /// The number of polls so far, and the poll from which there is a leader.
    private int looks;

    private int ledFrom;

    private final LeaderWait leaderWait =
            new LeaderWait(
                    this::status,
                    () -> isCutOff,
                    () -> silentMillis,
                    Duration.ofSeconds(1),
                    () -> nanoTime += step);

    private MemberStatus status() {
        var at = new LogIndex(1);
        var leader = ++looks >= ledFrom ? OTHER : null;
        return new MemberStatus(SELF, Role.FOLLOWER, 1, false, leader, at, at, at);
    }

    @Test
    void whoConnectsDuringAnElection_waitsForTheLeader() {
        leaderWait.poll();
        ledFrom = looks + 3;

        leaderWait.await();

        assertThat(looks).isEqualTo(ledFrom);
    }

    @Test
    void aLeaderThatIsSilent_isNone_butNobodyWaitsForLong() {
        leaderWait.poll();
        silentMillis = 600;
        step = TimeUnit.MILLISECONDS.toNanos(400);

        leaderWait.await();

        assertThat(looks).isEqualTo(4);
    }

    @Test
    void nobodyWaits_atALeaderThatHasLostItsMajority() {
        leaderWait.poll();
        ledFrom = looks + 3;
        isCutOff = true;

        leaderWait.await();

        assertThat(looks).isEqualTo(2);
    }

    @Test
    void nobodyWaits_whereNobodyHasLedForLong() {
        ledFrom = Integer.MAX_VALUE;

        leaderWait.await();

        assertThat(looks).isZero();
    }
}
