package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /// Only a change of members uses these.
    @ParameterizedTest
    @ValueSource(strings = {"startAsPeer", "setRole", "catchUp", "followerInfoMap"})
    void aRatisThatLacksAMember_isRefusedBeforeItsUse(String member) {
        var loader = new RenamingLoader(member);

        assertThatThrownBy(() -> Class.forName(RatisInternals.class.getName(), true, loader))
                .isInstanceOf(LinkageError.class)
                .hasMessageMatching("this version of Ratis lacks \\w+\\." + member + ", .*");
    }

    /// Loads [RatisInternals] beside a Ratis in which one member has another name.
    private static final class RenamingLoader extends ClassLoader {
        private final String member;

        RenamingLoader(String member) {
            super(RatisPartsTest.class.getClassLoader());
            this.member = member;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isRatis = name.startsWith(INNER);
            if (!isRatis && !name.startsWith(RatisInternals.class.getName())) {
                return super.loadClass(name, resolve);
            }
            var file = name.replace('.', '/') + ".class";
            try (var in = Objects.requireNonNull(getResourceAsStream(file))) {
                var code = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
                var renamed = isRatis ? code.replace(member, "x".repeat(member.length())) : code;
                return defineClass(
                        name, renamed.getBytes(StandardCharsets.ISO_8859_1), 0, code.length());
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
