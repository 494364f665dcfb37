package dev.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NeededVotersTest {

    @Test
    void duringAJoin_theMajorityOfThePreviousVotersCanBeMissing() {
        var all =
                IntStream.of(1, 2, 3)
                        .mapToObj(n -> new Member(new MemberId("n" + n, n), "", "", "", ""))
                        .toList();
        var joint = new Membership(all, all.subList(0, 2));

        assertThat(MissingMajority.neededVoters(joint, List.of("n1"))).containsExactly("n1", "n2");
        assertThat(MissingMajority.neededVoters(joint, List.of("n3"))).hasSize(3);
    }
}
