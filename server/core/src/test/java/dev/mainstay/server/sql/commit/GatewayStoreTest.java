package dev.mainstay.server.sql.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.StandingGateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlException;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatewayStoreTest {

    private static final MemberId SELF = new MemberId("n1", 1);
    private static final MemberId OTHER = new MemberId("n2", 2);

    @TempDir private Path directory;

    private static StandingGateway starting(MemberId... ids) {
        List<Member> members =
                Stream.of(ids).map(id -> new Member(id, "a:1", "a:2", "a:3", "a:4")).toList();
        var gateway = new StandingGateway(members, SELF);
        gateway.setStarting(true);
        return gateway;
    }

    /// Returns a store whose statements would wait for a day.
    private GatewayStore replica(StandingGateway gateway) throws IOException {
        var link =
                new LeaderLink(
                        1,
                        _ -> {
                            throw new AssertionError("nobody is asked");
                        },
                        GlobalEventExecutor.INSTANCE);
        return new GatewayStore(
                gateway,
                new FormatGate(gateway),
                link,
                new AsyncCommitTracker(gateway, directory),
                Duration.ofDays(1));
    }

    @Test
    void aFollowerThatIsStarting_sendsThoseWhoConnectToTheNextHost() throws IOException {
        var gateway = starting(SELF, OTHER);
        gateway.become(Role.FOLLOWER, false, OTHER, 9);
        var store = replica(gateway);

        assertThatThrownBy(store::admit)
                .isInstanceOf(SqlException.class)
                .hasMessage("the database system is starting up");

        gateway.setStarting(false);
        assertThatCode(store::admit).doesNotThrowAnyException();
    }

    @Test
    void whereNoOtherHostIsBetter_nobodyIsSentAway() throws IOException {
        var leader = starting(SELF, OTHER);
        leader.become(Role.LEADER, false, SELF, 9);

        assertThatCode(replica(leader)::admit).doesNotThrowAnyException();
        assertThatCode(replica(starting(SELF))::admit).doesNotThrowAnyException();
    }

    @Test
    void aStartingNodeWithoutAMajority_admitsClients_untilItHasALeader() throws IOException {
        var gateway = starting(SELF, OTHER);
        gateway.become(Role.FOLLOWER, false, null, 9);
        var store = replica(gateway);

        assertThat(store.admit()).isTrue();

        gateway.become(Role.FOLLOWER, false, OTHER, 9);
        assertThatThrownBy(store::admit).hasMessage("the database system is starting up");
    }
}
