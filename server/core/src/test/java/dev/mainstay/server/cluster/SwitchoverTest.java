package dev.mainstay.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SwitchoverTest {

    private static final MemberId N1 = new MemberId("n1", 1);
    private static final MemberId N2 = new MemberId("n2", 2);
    private static final MemberId N3 = new MemberId("n3", 3);
    private static final Duration LONG = Duration.ofMinutes(1);

    private @Nullable MemberId leader = N1;

    /// Who leads after each request; N1 stands for a failure.
    private final Queue<MemberId> elected = new ArrayDeque<>();

    private final Switchover switchover =
            new Switchover(
                    () -> {
                        var at = new LogIndex(1);
                        return new MemberStatus(N3, Role.FOLLOWER, 1, true, leader, at, at, at);
                    },
                    (_, _) -> {
                        leader = elected.remove();
                        if (leader.equals(N1)) {
                            throw new LogOperationException(Kind.TIMED_OUT, "nobody was elected");
                        }
                    });

    @Test
    void anybodyElse_isEnough_whereNobodyIsNamed() throws Exception {
        elected.add(N2);

        assertThat(switchover.run(null, LONG)).isEqualTo(N2);
    }

    @Test
    void itAsksAgain_whenItFails_orAnotherOneIsElected() throws Exception {
        elected.addAll(List.of(N1, N2, N3));

        assertThat(switchover.run(N3, LONG)).isEqualTo(N3);
        assertThat(elected).isEmpty();
    }

    /// The target was elected, and lost the leadership before it was ready.
    @Test
    void aLeaderThatIsElectedAgain_isAskedAgain() throws Exception {
        var term = new AtomicLong(1);
        var at = new LogIndex(1);
        var reelecting =
                new Switchover(
                        () ->
                                new MemberStatus(
                                        N3, Role.FOLLOWER, term.get(), true, leader, at, at, at),
                        (_, _) -> leader = term.addAndGet(2) == 3 ? N1 : N2);

        assertThat(reelecting.run(N2, LONG)).isEqualTo(N2);
    }

    @Test
    void aLeaderThatNeverAnswers_doesNotGetTheWholeTimeout() throws Exception {
        var at = new LogIndex(1);
        var limits = new ArrayList<Duration>();
        var recording =
                new Switchover(
                        () -> new MemberStatus(N3, Role.FOLLOWER, 1, true, leader, at, at, at),
                        (_, timeout) -> {
                            limits.add(timeout);
                            leader = N2;
                        });

        recording.run(N2, LONG);

        assertThat(limits).containsExactly(Duration.ofSeconds(5));
    }

    @Test
    void aTransferThatSucceedsAfterTheTimeout_isReportedAsASuccess() throws Exception {
        var at = new LogIndex(1);
        var late =
                new Switchover(
                        () -> new MemberStatus(N3, Role.FOLLOWER, 1, true, leader, at, at, at),
                        (_, timeout) -> {
                            Thread.sleep(timeout.plusMillis(1));
                            leader = N2;
                        });

        var reported = late.run(N2, Duration.ofMillis(100));

        assertThat(reported).isEqualTo(N2.equals(leader) ? N2 : null);
    }

    @Test
    void whatCannotWork_isAnError_atOnce() {
        var refusing =
                new Switchover(
                        () -> {
                            var at = new LogIndex(1);
                            return new MemberStatus(N3, Role.FOLLOWER, 1, true, N1, at, at, at);
                        },
                        (_, _) -> {
                            throw new LogOperationException(Kind.FAILED, "n2 does not answer");
                        });

        assertThatThrownBy(() -> refusing.run(N2, LONG)).hasMessage("n2 does not answer");
    }
}
