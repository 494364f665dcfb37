package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class SpareFollowersTest {

    private static final RaftPeerId A = RaftPeerId.valueOf("a");
    private static final RaftPeerId B = RaftPeerId.valueOf("b");

    private final SpareFollowers spares = new SpareFollowers();

    @Test
    void aMajority_isNeverSpare() {
        assertThat(spares.acknowledged(A, true, 2)).isFalse();
        assertThat(spares.acknowledged(A, true, 3)).isTrue();
        assertThat(spares.acknowledged(B, true, 3)).isFalse();
        assertThat(spares.acknowledged(B, true, 4)).isFalse();
        assertThat(spares.acknowledged(B, true, 5)).isTrue();
    }

    @Test
    void aFollowerThatACommitWaitedFor_changesPlacesWithTheSlowerOne() {
        spares.acknowledged(A, true, 3);

        assertThat(spares.acknowledged(A, false, 3)).isFalse();
        assertThat(spares.acknowledged(B, true, 3)).isTrue();
    }

    @Test
    void aSpareFollower_competesAgainAfterAWhile() {
        for (int batch = 0; batch < SpareFollowers.BATCHES_MAX; batch++) {
            assertThat(spares.acknowledged(A, true, 3)).isTrue();
        }

        assertThat(spares.acknowledged(A, true, 3)).isFalse();
    }
}
