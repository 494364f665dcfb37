package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.CallMetadata;
import dev.mainstay.jepsen.history.OpFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

class RulesCheckerTest {

    private static final CallMetadata LOCAL = CallMetadata.node("n1").withMode("local");
    private static final Object FIRST = tree(1L, 11L, 100L);

    private static List<String> names(Script script) {
        var verdict = new RulesChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }

    private static Script looked(long names, long numbers, long orphans, long onDuty) {
        return new Script().call("look", tree(names, numbers, orphans, onDuty), LOCAL);
    }

    @Test
    void noNodeMayShowABrokenRule() {
        assertThat(names(looked(0, 0, 0, 1))).isEmpty();
        assertThat(names(looked(1, 0, 0, 1))).containsExactly("duplicate-name");
        assertThat(names(looked(0, 1, 0, 1))).containsExactly("repeated-number");
        assertThat(names(looked(0, 0, 1, 1))).containsExactly("orphan");
        assertThat(names(looked(0, 0, 0, 0))).containsExactly("write-skew");
    }

    @Test
    void aNameAndANumber_areGivenOnce() {
        var name = new Script().call("take", FIRST).call("take", tree(1L, 12L, 101L));
        var number = new Script().call("take", FIRST).call("take", tree(2L, 12L, 100L));

        assertThat(names(name)).containsExactly("duplicate-name");
        assertThat(names(number)).containsExactly("repeated-number");
    }

    @Test
    void atTheEnd_thereIsWhatWasAcknowledged_andNothingElse() {
        assertThat(names(ending(FIRST))).isEmpty();
        assertThat(names(ending())).containsExactly("lost-write");
        assertThat(names(ending(FIRST, tree(2L, 12L, 101L)))).containsExactly("phantom");
        assertThat(names(ending(tree(1L, 11L, 102L)))).containsExactly("diverged");
    }

    private static Script ending(Object... rows) {
        return new Script()
                .call("take", FIRST)
                .invoke(1, "take", tree(2L, 12L, null))
                .fail(1, OpFailure.Kind.REFUSED)
                .call("names", tree(rows), LOCAL);
    }
}
