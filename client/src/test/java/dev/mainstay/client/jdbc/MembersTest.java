package dev.mainstay.client.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class MembersTest {

    private static final List<String> PRIMARY =
            List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3");
    private static final List<String> STANDBY =
            List.of("127.0.0.1:4", "127.0.0.1:5", "127.0.0.1:6");

    @Test
    void candidates_beginWithTheFollowers_whenTheLeaderIsLostAndASecondSiteIsKnown()
            throws SQLException {
        var url =
                "jdbc:mainstay://%s,%s/shop"
                        .formatted(String.join(",", PRIMARY), String.join(",", STANDBY));
        var members = Members.of(Options.parse(url, new Properties()));
        learn(members, "primary", PRIMARY, false);
        learn(members, "standby", STANDBY, true);

        members.failed(PRIMARY.get(0));

        // Equal candidates come in a random order.
        for (int round = 0; round < 50; round++) {
            assertThat(members.candidates(false).subList(0, 2))
                    .containsExactlyInAnyOrderElementsOf(PRIMARY.subList(1, 3));
        }
    }

    private static void learn(
            Members members, String cluster, List<String> site, boolean isReadOnly) {
        for (var address : site) {
            members.learn(
                    address,
                    new Members.Report(cluster, 1, address, site.get(0), isReadOnly, site),
                    true);
        }
    }
}
