package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.CallMetadata;
import java.util.List;
import org.junit.jupiter.api.Test;

class LargeTransactionCheckerTest {

    /// The anomalies of a look after one rewrite of ten rows and one touch.
    private static List<String> names(String mode, Object seen) {
        var script = new Script().call("rewrite", 10L).call("touch", 1L);
        script.call("look", seen, CallMetadata.node("n1").withMode(mode));
        var verdict = new LargeTransactionChecker(10).check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }

    @Test
    void rowsAndIndex_mustShowOneGeneration() {
        assertThat(names("strict", tree(10L, 1L, 1L, 10L, 1L))).isEmpty();
        assertThat(names("local", tree(9L, 1L, 1L, 10L, 1L))).containsExactly("torn-transaction");
        assertThat(names("local", tree(10L, 0L, 1L, 10L, 1L))).containsExactly("torn-transaction");
        assertThat(names("local", tree(10L, 1L, 1L, 7L, 1L))).containsExactly("torn-transaction");
    }

    @Test
    void onlyALocalLook_mayLackWrites_andNoLookMayShowMore() {
        assertThat(names("local", tree(10L, 0L, 0L, 10L, 0L))).isEmpty();
        assertThat(names("strict", tree(10L, 0L, 0L, 10L, 1L))).containsExactly("lost-write");
        assertThat(names("strict", tree(10L, 1L, 1L, 10L, 0L))).containsExactly("lost-write");
        assertThat(names("local", tree(10L, 2L, 2L, 10L, 1L))).containsExactly("phantom");
    }
}
