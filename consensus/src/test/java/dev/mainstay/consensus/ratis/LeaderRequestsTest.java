package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderRequestsTest {

    @TempDir Path root;

    @Test
    void aPreVote_isNoSignOfTheLeader_andOnlyTheCurrentLeaderCanContradict() throws Exception {
        try (var group = LocalGroup.started(root, 2)) {
            var leader = group.awaitLeader();
            var follower = group.followersOf(leader).getFirst();
            leader.commit("a");
            Await.until("applied", () -> follower.machine().has("a"));
            var server = Objects.requireNonNull(follower.log().current());
            // These observe no request, as if the leader were frozen. The heartbeats restart
            // Ratis' own timer, as pre-votes do.
            var requests = new LeaderRequests(() -> server, AdoptedIndex.in(follower.directory()));
            long term = server.term();
            Thread.sleep(300);
            leader.commit("b");
            requests.heard(term - 1);
            assertThat(Await.value("silent", requests::silentMillis, millis -> millis >= 0))
                    .isGreaterThanOrEqualTo(300);

            long index = follower.machine().applied().index().value();
            requests.refused(append(term, term, index));
            requests.refused(append(term - 1, term - 1, index));
            requests.refused(append(term + 1, term + 1, index + 9));
            assertThat(requests.isContradicted()).isFalse();
            requests.refused(append(term + 1, term + 1, index));
            assertThat(requests.isContradicted()).isTrue();

            AdoptedIndex.in(follower.directory()).raiseTo(follower.machine().applied().index());
            requests.installed();
            requests.refused(append(term + 1, term + 1, index));
            assertThat(requests.isContradicted()).isFalse();
        }
    }

    private static AppendEntriesRequestProto append(long leaderTerm, long term, long index) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(leaderTerm)
                .setPreviousLog(TermIndex.valueOf(term, index).toProto())
                .build();
    }
}
