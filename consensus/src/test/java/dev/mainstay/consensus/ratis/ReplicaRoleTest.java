package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// On a real log; the test plays the two voters of the group.
class ReplicaRoleTest {

    @TempDir Path root;

    @Test
    void aReplica_votes_fromTheFirstEntryOfItsPromotionOn() throws Exception {
        try (var member = new SlowFollower(root)) {
            member.diskIsReady();
            var replica =
                    RaftConfigurationProto.newBuilder()
                            .addAllPeers(member.peers(1, 2))
                            .addAllListeners(member.peers(0))
                            .build();
            var promotion =
                    RaftConfigurationProto.newBuilder()
                            .addAllPeers(member.peers(0, 1, 2))
                            .addAllOldPeers(member.peers(1, 2))
                            .addAllOldListeners(member.peers(0))
                            .build();

            append(member, 1, 3, 0, replica);
            assertThat(member.role()).isEqualTo(RaftPeerRole.LISTENER);
            append(member, 1, 3, 1, promotion);
            assertThat(member.role()).isEqualTo(RaftPeerRole.FOLLOWER);
            assertThat(isVotedFor(member, 4, 1)).isTrue();

            member.restart();
            assertThat(isVotedFor(member, 5, 0)).as("lacks an entry").isFalse();
            assertThat(isVotedFor(member, 6, 1)).isTrue();

            // The new leader's log does not have the promotion.
            append(member, 2, 7, 0, replica);
            assertThat(member.role()).isEqualTo(RaftPeerRole.LISTENER);
        }
    }

    /// The replica is in both the old and the new configuration. The member under test is number 0.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void whoeverIsElectedInTheMiddleOfAPromotion_completesIt(int replica) throws Exception {
        try (var member = new SlowFollower(root, Duration.ofMillis(600))) {
            member.diskIsReady();
            var promotion =
                    RaftConfigurationProto.newBuilder()
                            .addAllPeers(member.peers(0, 1))
                            .addAllOldPeers(member.peers(1 - replica))
                            .addAllOldListeners(member.peers(replica))
                            .build();
            append(member, 1, 3, 0, promotion);
            member.startOther(1);

            member.restart();

            Await.until("it leads", member::isReady);
            assertThat(member.membership().replicas()).isEmpty();
            assertThat(member.membership().voters()).hasSize(2);
        }
    }

    private static void append(
            SlowFollower member, int leader, long term, long index, RaftConfigurationProto members)
            throws Exception {
        var request = member.configuration(leader, term, index, members);
        assertThat(member.asked(true).append(request).get().getResult())
                .isEqualTo(AppendResult.SUCCESS);
    }

    /// Whether the member votes for a candidate whose log ends at the entry `last` of term 3.
    private static boolean isVotedFor(SlowFollower member, long term, long last) throws Exception {
        return member.asked(true).vote(member.vote(1, term, 3, last)).getServerReply().getSuccess();
    }
}
