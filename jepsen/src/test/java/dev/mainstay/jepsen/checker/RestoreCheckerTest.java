package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.OpFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreCheckerTest {

    /// The rows of a group after its transaction number `step`.
    private static Object after(long step) {
        return tree(tree(0L, 0L, step, step), tree(0L, 1L, 10 + step, step));
    }

    /// Transaction 1 comes before the restore point, 2 overlaps it, and 3 comes after it.
    private static Script run(long windows) {
        var script = new Script().call("change", after(1)).call("look", tree("0/10", after(1)));
        script.invoke(1, "change", after(2)).call("point", "p").ok(1, after(2), 0);
        return script.call("change", after(3)).call("window", windows);
    }

    private static List<String> anomalies(Script script) {
        var verdict = new RestoreChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }

    private static List<String> restoring(String target, Object rows) {
        return anomalies(run(1).call("verify", null).call("restore", tree(target, rows)));
    }

    @Test
    void aRestorePoint_hasWhatCameBefore_andNothingThatCameAfter() {
        assertThat(restoring("p", after(1))).isEmpty();
        assertThat(restoring("p", after(2))).isEmpty();
        assertThat(restoring("p", tree(tree(0L, 0L, 0L, 0L)))).containsExactly("lost-write");
        assertThat(restoring("p", tree())).containsExactly("lost-write");
        assertThat(restoring("p", after(3))).containsExactly("beyond-target");
    }

    @Test
    void anLsn_givesExactlyWhatAClientReadThere() {
        assertThat(restoring("0/10", after(1))).isEmpty();
        assertThat(restoring("0/10", after(2))).containsExactly("restore-differs");
        assertThat(anomalies(run(1).call("look", tree("0/10", after(2)))))
                .containsExactly("ambiguous-lsn");
    }

    @Test
    void theNewestState_hasEverything() {
        assertThat(restoring("", after(3))).isEmpty();
        assertThat(restoring("", after(2))).containsExactly("lost-write");
    }

    @Test
    void aState_isOneThatATransactionLeft() {
        assertThat(restoring("p", tree(tree(0L, 0L, 2L, 2L), tree(0L, 1L, 11L, 1L))))
                .containsExactly("torn-transaction");
        assertThat(restoring("p", after(4))).containsExactly("phantom");
    }

    @Test
    void aGap_orACommandThatFails_isFound() {
        var script = run(2).invoke(1, "verify", null).fail(1, OpFailure.Kind.REFUSED);
        script.invoke(1, "restore", tree("p", null)).fail(1, OpFailure.Kind.REFUSED);
        assertThat(anomalies(script))
                .containsExactly("archive-gap", "not-verified", "not-restored");
    }

    @Test
    void withoutARestore_nothingIsProven() {
        assertThat(anomalies(run(1).call("verify", null))).containsExactly("unknown");
    }
}
