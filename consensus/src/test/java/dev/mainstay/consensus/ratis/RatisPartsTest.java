package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the internals of Ratis that we rely on, and whose change no other test would show.
class RatisPartsTest {

    private static final String INNER = "org.apache.ratis.server.impl.";

    /// Otherwise each proposal would pass through a thread pool.
    @Test
    void aGroupTakesProposalsItself() throws ClassNotFoundException {
        var group = Class.forName(INNER + "RaftServerImpl");

        assertThat(RaftServer.Division.class).isAssignableFrom(group);
        assertThat(RaftClientAsynchronousProtocol.class).isAssignableFrom(group);
    }

    /// `GroupChanges` recognizes by this text a failed transfer of leadership that Ratis never
    /// cleans up.
    @Test
    void anOfferOfLeadershipThatFailed_isCalledSo() throws IOException {
        var name = "/" + INNER.replace('.', '/') + "TransferLeadership.class";
        try (var code = Objects.requireNonNull(RaftServer.class.getResourceAsStream(name))) {
            assertThat(new String(code.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .contains(GroupChanges.OFFER_FAILED);
        }
    }

    /// See [AdoptedIndex].
    @Test
    void aFollower_commitsNothing_thatItHasNotSynced(@TempDir Path directory) throws Exception {
        try (var follower = new SlowFollower(directory)) {
            var ratis = follower.asked(false);
            var written = ratis.append(follower.entry(1, 1, 0));
            Await.until("it is in memory", () -> follower.hasEntry(0));
            var commit =
                    follower.entry(1, 1, 1).toBuilder().clearEntries().setLeaderCommit(0).build();

            assertThat(ratis.append(commit).get().getResult()).isEqualTo(AppendResult.SUCCESS);
            assertThat(follower.committed()).isEqualTo(-1);

            follower.diskIsReady();
            var _ = written.get();
            var _ = ratis.append(commit).get();
            assertThat(follower.committed()).isZero();
        }
    }
}
