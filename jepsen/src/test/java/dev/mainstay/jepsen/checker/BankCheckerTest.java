package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Three accounts with 10 each.
class BankCheckerTest {

    private static final CallMetadata STRICT = CallMetadata.NOTHING.withMode("strict");
    private static final CallMetadata LOCAL = CallMetadata.node("n1").withMode("local");

    /// From account 0 to 1, then from 1 to 2.
    private static final Object FIRST = tree(1L, 0L, 1L, 3L, 1L, 1L);

    private static final Object SECOND = tree(2L, 1L, 2L, 4L, 2L, 1L);

    private static List<String> names(Script script) {
        var verdict = new BankChecker(3, 10).check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }

    private static Script transferred() {
        return new Script().call("transfer", FIRST).call("transfer", SECOND);
    }

    private static Script ledger(Script script, Object... transfers) {
        return script.call("ledger", tree(transfers), LOCAL);
    }

    private static Object state(long a, long b, long c, long va, long vb, long vc) {
        return tree(tree(a, b, c), tree(va, vb, vc));
    }

    @Test
    void everyStateThatTheBankHad_mayBeReadLocally() {
        var script =
                transferred()
                        .call("read", state(10, 10, 10, 0, 0, 0), LOCAL)
                        .call("read", state(7, 13, 10, 1, 1, 0), LOCAL)
                        .call("read", state(7, 9, 14, 1, 2, 1), STRICT);

        assertThat(names(ledger(script, FIRST, SECOND))).isEmpty();
    }

    @Test
    void halfATransfer_isTorn_alsoIfTheTotalIsRight() {
        var half = transferred().call("read", state(7, 10, 10, 1, 0, 0), LOCAL);
        var mixed = transferred().call("read", state(10, 9, 11, 0, 2, 1), LOCAL);

        assertThat(names(ledger(half, FIRST, SECOND))).containsExactly("wrong-total", "torn-read");
        assertThat(names(ledger(mixed, FIRST, SECOND))).containsExactly("torn-read");
    }

    @Test
    void theFirstTransferWithoutTheSecond_isAState_butNotTheOtherWayRound() {
        var script = transferred().call("read", state(10, 6, 14, 0, 2, 1), LOCAL);

        assertThat(names(ledger(script, FIRST, SECOND))).containsExactly("torn-read");
    }

    @Test
    void aStrictRead_showsWhatWasAcknowledged_andNobodyGoesBack() {
        var stale = transferred().call("read", state(7, 13, 10, 1, 1, 0), STRICT);
        var back =
                transferred()
                        .call("read", state(7, 9, 14, 1, 2, 1), LOCAL)
                        .call("read", state(7, 13, 10, 1, 1, 0), LOCAL);

        assertThat(names(ledger(stale, FIRST, SECOND))).containsExactly("stale-read");
        assertThat(names(ledger(back, FIRST, SECOND))).containsExactly("went-back");
    }

    @Test
    void anAcknowledgedTransfer_isInTheLedger_andAFailedOneIsNot() {
        var failed = new Script().invoke(1, "transfer", FIRST).fail(1, OpFailure.Kind.CONFLICT);

        assertThat(names(ledger(transferred(), FIRST))).containsExactly("lost-write");
        assertThat(names(ledger(failed, FIRST))).containsExactly("phantom");
    }

    @Test
    void anUnknownTransfer_mayBeThereOrNot() {
        var there = new Script().invoke(1, "transfer", FIRST).info(1);
        var missing = new Script().invoke(1, "transfer", FIRST).info(1);

        assertThat(names(ledger(there, FIRST))).isEmpty();
        assertThat(names(ledger(missing))).isEmpty();
    }

    @Test
    void twoTransfersThatMadeTheSameVersion_lostAnUpdate() {
        var other = tree(2L, 0L, 2L, 4L, 1L, 1L);
        var script = new Script().invoke(1, "transfer", FIRST).invoke(2, "transfer", other);

        assertThat(names(ledger(script.ok(1, FIRST, 0).ok(2, other, 0), FIRST, other)))
                .containsExactly("lost-update");
    }

    @Test
    void aVersionThatNoTransferHasMade_isTorn() {
        assertThat(names(ledger(new Script().call("transfer", SECOND), SECOND)))
                .containsExactly("torn-transfer");
    }
}
