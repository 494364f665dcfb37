package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.ratis.GroupGuard.Known;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;

class GroupGuardTest {

    private static InstallSnapshotRequestProto asking(long configuration) {
        return InstallSnapshotRequestProto.newBuilder()
                .setLeaderTerm(3)
                .setLastRaftConfigurationLogEntryProto(
                        LogEntryProto.newBuilder()
                                .setIndex(configuration)
                                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance()))
                .build();
    }

    private static InstallSnapshotRequestProto taken(Known known, long configuration) {
        return GroupGuard.withoutOlderConfiguration(known, asking(configuration));
    }

    @Test
    void aDeposedLeader_doesNotBringItsConfigurationBack() {
        var asked = taken(new Known(4, 5, 9), 8);

        assertThat(asked.hasLastRaftConfigurationLogEntryProto()).isFalse();
        assertThat(asked.getLeaderTerm()).isEqualTo(3);
        assertThat(taken(new Known(4, 5, 9), 10).hasLastRaftConfigurationLogEntryProto()).isFalse();
    }

    @Test
    void anOlderConfiguration_doesNotReplaceACommittedOne() {
        assertThat(taken(new Known(3, 9, 9), 8).hasLastRaftConfigurationLogEntryProto()).isFalse();
    }

    @Test
    void aConfigurationThatNeverWasCommitted_givesWay() {
        assertThat(taken(new Known(3, 7, 9), 8)).isEqualTo(asking(8));
    }

    @Test
    void aLeaderThatKnowsMore_bringsItsConfiguration() {
        assertThat(taken(new Known(3, 20, 9), 9)).isEqualTo(asking(9));
        assertThat(taken(new Known(3, 20, 9), 10)).isEqualTo(asking(10));
    }

    @Test
    void whatIsAwaited_isNotAwaitedForEver() throws Exception {
        var looks = new AtomicLong();

        ApplyLag.await(() -> looks.incrementAndGet() == 3, Duration.ofDays(1));
        assertThat(looks).hasValue(3);

        ApplyLag.await(() -> false, Duration.ofNanos(1_000));
    }

    @Test
    void aPreVote_needsNoVoteOnDisk() {
        var vote = RequestVoteRequestProto.newBuilder();

        assertThat(GroupGuard.isBinding(vote.setPreVote(true).build())).isFalse();
        assertThat(GroupGuard.isBinding(vote.setPreVote(false).build())).isTrue();
    }

    @Test
    void ofTwoThatCampaignAtOnce_oneGivesWay() {
        assertThat(GroupGuard.isFirst("n1", TermIndex.valueOf(2, 7), preVote("n2", 7))).isTrue();
        assertThat(GroupGuard.isFirst("n2", TermIndex.valueOf(2, 7), preVote("n1", 7))).isFalse();
        // Comparing the lengths of the logs is left to Ratis.
        assertThat(GroupGuard.isFirst("n1", TermIndex.valueOf(2, 7), preVote("n2", 8))).isFalse();
    }

    @Test
    void aCandidateThatReachesNobody_givesWayInTheEnd() {
        var timeout = TimeDuration.valueOf(1, TimeUnit.SECONDS);
        var candidate = RoleInfoProto.newBuilder();

        assertThat(GroupGuard.canStillWin(candidate.setRoleElapsedTimeMs(900).build(), timeout))
                .isTrue();
        assertThat(GroupGuard.canStillWin(candidate.setRoleElapsedTimeMs(2_000).build(), timeout))
                .isFalse();
    }

    private static RequestVoteRequestProto preVote(String candidate, long last) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(ByteString.copyFromUtf8(candidate)))
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(2).setIndex(last))
                .build();
    }
}
