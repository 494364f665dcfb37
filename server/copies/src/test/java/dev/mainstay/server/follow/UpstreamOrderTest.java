package dev.mainstay.server.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UpstreamOrderTest {

    private static Member member(String name) {
        return new Member(new MemberId(name, 1), "", name, "", "");
    }

    private static List<Member> members(String... names) {
        return Stream.of(names).map(UpstreamOrderTest::member).toList();
    }

    private static List<String> order(Following following, String self, String leader) {
        return UpstreamOrder.of(following, member(self).id(), member(leader).id()).stream()
                .map(candidate -> candidate.member().grpcAddress())
                .toList();
    }

    private static Membership cascade(String ofA, String ofB, String ofC) {
        return new Membership(
                members("n0", "n1", "n2"),
                List.of(),
                members("a", "b", "c"),
                Map.of(member("a").id(), ofA, member("b").id(), ofB, member("c").id(), ofC));
    }

    @Test
    void aReplica_prefersItsAncestors_neverItsDescendants_andTheLeaderLast() {
        var members = cascade("n2", "a", "b");
        assertThat(order(Following.cascading("a", members), "b", "n0"))
                .containsExactly("a", "n2", "n1", "n0");
        assertThat(order(Following.cascading("a", members), "b", "n2"))
                .containsExactly("a", "n0", "n1", "n2");
    }

    @Test
    void namesThatFormACycle_areIgnored() {
        assertThat(order(Following.cascading("b", cascade("b", "a", "a")), "a", "n0"))
                .containsExactly("n1", "n2", "n0");
    }

    @Test
    void aStandbyNode_prefersTheNodesBeforeIt_toThePrimary() {
        var following =
                Following.standby(
                                List.of("n0", "tunnel"),
                                new Membership(members("s2", "s1", "s0"), List.of()))
                        .withPrimary(new Membership(members("n0", "n1"), List.of()));
        assertThat(order(following, "s0", "n0")).containsExactly("tunnel", "n1", "n0");
        assertThat(order(following, "s2", "n0")).containsExactly("s0", "s1", "tunnel", "n1", "n0");
        assertThat(Following.parse(following.text())).isEqualTo(following);
    }
}
