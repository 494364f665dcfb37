package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Leases of two seconds, and a slack of one.
class LeaseCheckerTest {

    private static final CallMetadata STRICT = CallMetadata.node("n1").withMode("strict");

    private final LeaseChecker checker = new LeaseChecker(Duration.ofSeconds(1));

    private List<String> names(Script script) {
        return checker.check(script.history()).anomalies().stream().map(Anomaly::name).toList();
    }

    /// Granted at 0, with its key.
    private static Script granted() {
        return new Script().call("grant", tree(1L, 2L)).call("attach", tree(1L));
    }

    private static Script readKey(Script script, long millis, long found) {
        return script.at(millis).call("look", tree(1L, found), STRICT);
    }

    private static Script keptAlive(Script script, long millis) {
        return script.at(millis).call("keepalive", tree(1L, 2L));
    }

    /// Until then, the leader of a term is seen twice a second.
    private static Script leader(Script script, long term, long fromMillis, long toMillis) {
        for (var millis = fromMillis; millis <= toMillis; millis += 500) {
            script.at(millis).call("term", tree("n0"), CallMetadata.node("n0").at(0, term));
        }
        return script;
    }

    @Test
    void aKey_isThereUntilItsTimeHasPassed() {
        assertThat(names(readKey(granted(), 1_900, 0))).containsExactly("expired-early");
        assertThat(names(readKey(granted(), 2_100, 0))).isEmpty();
        assertThat(names(readKey(granted(), 1_900, 1))).isEmpty();
    }

    @Test
    void aRenewal_countsFromWhenItWasSent() {
        var slow = granted().at(1_000).invoke(1, "keepalive", tree(1L, null));
        slow.at(1_800).ok(1, tree(1L, 2L), 0);

        assertThat(names(readKey(keptAlive(granted(), 1_500), 3_400, 0)))
                .containsExactly("expired-early");
        assertThat(names(readKey(slow, 2_900, 0))).containsExactly("expired-early");
    }

    @Test
    void aRenewalOfUnknownOutcome_makesItNotSurelyLonger_butPerhaps() {
        var unknown = granted().at(1_500).invoke(1, "keepalive", tree(1L, null)).info(1);
        leader(unknown, 1, 1_600, 4_000);

        assertThat(names(readKey(unknown, 4_100, 1))).isEmpty();
        assertThat(names(readKey(unknown, 4_200, 0))).isEmpty();
    }

    @Test
    void aNodeThatDoesNotKnowTheLease_hasExpiredItEarly() {
        var script = granted().at(1_000).call("keepalive", tree(1L, 0L));

        assertThat(names(script)).containsExactly("expired-early");
    }

    @Test
    void aRevokedLease_mayBeGone_andMayNotLive() {
        var revoked = granted().call("revoke", tree(1L));
        var failed = granted().invoke(1, "revoke", tree(1L)).info(1);

        assertThat(names(readKey(revoked, 500, 0))).isEmpty();
        assertThat(names(readKey(failed, 500, 0))).isEmpty();
        assertThat(names(readKey(failed, 600, 1))).isEmpty();
        assertThat(names(readKey(revoked, 600, 1))).containsExactly("outlived");
    }

    @Test
    void aRevokeThatFailed_excusesNothing() {
        var refused = granted().invoke(1, "revoke", tree(1L)).fail(1, OpFailure.Kind.REFUSED);

        assertThat(names(readKey(refused, 500, 0))).containsExactly("expired-early");
    }

    @Test
    void aLeaseThatShouldBeGone_cannotBeRenewed() {
        var late = keptAlive(leader(granted(), 1, 10, 3_500), 3_600);

        assertThat(names(leader(late, 1, 3_700, 4_000))).containsExactly("outlived");
    }

    @Test
    void aGrantOfUnknownOutcome_tellsTheTimeToLive() {
        var unknown = new Script().invoke(1, "grant", tree(1L, 2L)).info(1);
        var alive = readKey(leader(unknown, 1, 10, 2_000), 2_500, 1);

        assertThat(names(leader(alive, 1, 2_600, 3_000))).isEmpty();
    }

    @Test
    void aKey_isGoneSomeTimeAfter_underOneLeader() {
        var inBounds = readKey(leader(granted(), 1, 10, 2_500), 2_900, 1);
        var late = readKey(leader(granted(), 1, 10, 3_500), 3_600, 1);

        assertThat(names(leader(inBounds, 1, 3_000, 3_500))).isEmpty();
        assertThat(names(leader(late, 1, 3_700, 4_000))).containsExactly("outlived");
    }

    @Test
    void aChangeOfLeaders_beginsTheWaitAnew() {
        var changed = leader(leader(granted(), 1, 10, 1_500), 2, 2_000, 3_500);
        var late = leader(leader(granted(), 1, 10, 1_500), 2, 2_000, 5_000);

        assertThat(names(leader(readKey(changed, 3_600, 1), 2, 3_700, 4_000))).isEmpty();
        assertThat(names(leader(readKey(late, 5_200, 1), 2, 5_300, 5_500)))
                .containsExactly("outlived");
    }

    @Test
    void withoutALeaderInSight_nothingIsLate() {
        assertThat(names(readKey(granted(), 60_000, 1))).isEmpty();
        assertThat(names(readKey(leader(granted(), 1, 10, 2_000), 8_000, 1))).isEmpty();
    }
}
