package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.support.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberRemovalTest {

    private static final MemberId SELF = new MemberId("n1", 1);
    private static final Member OTHER = new Member(new MemberId("n2", 2), "", "", "", "");

    @TempDir private Path directory;

    private final Heard heard = new Heard();

    /// Peers that all give the same answer.
    private record Answer(Optional<Boolean> takesPart) implements Peers {

        @Override
        public void term(Member member, LongConsumer answer) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public void readIndex(Member leader, Consumer<ReadIndex> done) {
            throw new AssertionError("not asked for here");
        }

        @Override
        public Optional<Boolean> takesPart(Member leader, MemberId who) {
            assertThat(who).isEqualTo(SELF);
            return takesPart;
        }

        @Override
        public LogPosition fetchCheckpoint(Member leader, Path into) {
            throw new AssertionError("not asked for here");
        }
    }

    private void check(Optional<Boolean> answer) throws Exception {
        new Bootstrap(SELF, 9, List.of()).write(directory);
        var identity = Identity.claim(directory);
        new MemberRemoval(identity, new Answer(answer), heard, Duration.ofMillis(300))
                .check(List.of(OTHER));
        Await.until("a verdict", () -> heard.isRemoved() || heard.failure().isPresent());
    }

    @Test
    void aLeaderThatDoesNotCountTheMember_endsItForGood() throws Exception {
        check(Optional.of(false));

        assertThat(heard.isRemoved()).isTrue();
        assertThat(Identity.isRemoved(directory)).isTrue();
    }

    @Test
    void aRemovalThatWasNotCommitted_leavesTheData() throws Exception {
        check(Optional.of(true));

        assertThat(heard.failure().orElseThrow()).contains("did not come to pass");
        assertThat(Identity.isRemoved(directory)).isFalse();
    }

    @Test
    void withoutALeader_nothingIsDecided() throws Exception {
        check(Optional.empty());

        assertThat(heard.failure().orElseThrow()).contains("no leader could be asked");
        assertThat(Identity.isRemoved(directory)).isFalse();
    }
}
