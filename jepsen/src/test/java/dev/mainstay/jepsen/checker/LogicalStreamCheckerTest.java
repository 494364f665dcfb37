package dev.mainstay.jepsen.checker;

import static dev.mainstay.jepsen.checker.Script.tree;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.history.OpFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Transaction 1 inserts two rows into group 0, transaction 2 swaps their values, and transaction 3
/// inserts a row into group 1. Transaction n commits at the LSN 10 n.
class LogicalStreamCheckerTest {

    private static final Object AFTER_1 = tree(row(0, 0, 1, 1), row(0, 1, 5, 1), row(0, 2, 6, 1));
    private static final Object AFTER_2 = tree(row(0, 0, 2, 2), row(0, 1, 6, 2), row(0, 2, 5, 2));
    private static final Object AFTER_3 = tree(row(1, 0, 1, 3), row(1, 1, 5, 3));
    private static final Object TABLE =
            tree(
                    row(0, 0, 2, 2),
                    row(0, 1, 6, 2),
                    row(0, 2, 5, 2),
                    row(1, 0, 1, 3),
                    row(1, 1, 5, 3));

    private static final Object FIRST =
            tree(update(0, 0, 1, 1), insert(0, 1, 5, 1), insert(0, 2, 6, 1));
    private static final Object SECOND =
            tree(update(0, 0, 2, 2), delete(0, 1), update(0, 2, 5, 2), insert(0, 1, 6, 2));
    private static final Object THIRD = tree(update(1, 0, 1, 3), insert(1, 1, 5, 3));

    private final Script script = new Script().call("change", AFTER_1);

    private static Object row(long group, long id, long value, long transaction) {
        return tree(group, id, value, transaction);
    }

    private static Object insert(long group, long id, long value, long transaction) {
        return tree(null, row(group, id, value, transaction));
    }

    private static Object update(long group, long id, long value, long transaction) {
        return tree(tree(group, id), row(group, id, value, transaction));
    }

    private static Object delete(long group, long id) {
        return tree(tree(group, id), null);
    }

    private LogicalStreamCheckerTest committed() {
        script.call("change", AFTER_2).call("change", AFTER_3);
        return this;
    }

    private LogicalStreamCheckerTest receive(long lsn, Object changes) {
        return receive(1, 0, lsn, changes);
    }

    private LogicalStreamCheckerTest receive(long stream, long start, long lsn, Object changes) {
        script.call("receive", tree(stream, start, lsn, changes));
        return this;
    }

    private List<String> anomalies(Object table) {
        script.call("table", table);
        return anomalies();
    }

    private List<String> anomalies() {
        var verdict = new LogicalStreamChecker().check(script.history());
        return verdict.anomalies().stream().map(Anomaly::name).toList();
    }

    @Test
    void aLaterStream_mayRepeat_atOrAboveItsStart() {
        committed().receive(10, FIRST).receive(20, SECOND);
        receive(2, 20, 20, SECOND).receive(2, 20, 30, THIRD);
        assertThat(anomalies(TABLE)).isEmpty();
    }

    @Test
    void aRepeatBelowTheStart_isFound() {
        committed().receive(10, FIRST).receive(20, SECOND);
        receive(2, 21, 20, SECOND).receive(2, 21, 30, THIRD);
        assertThat(anomalies(TABLE)).containsExactly("below-start");
    }

    @Test
    void aRepeatInOneStream_orAtAnotherLsn_isFound() {
        committed().receive(10, FIRST).receive(10, FIRST).receive(20, SECOND);
        receive(2, 0, 25, SECOND).receive(2, 0, 30, THIRD);
        assertThat(anomalies(TABLE))
                .containsExactly("repeated-transaction", "repeated-transaction");
    }

    @Test
    void aMissedTransaction_isFound_evenIfALaterOneOverwritesItsRows() {
        committed().receive(20, SECOND).receive(30, THIRD);
        assertThat(anomalies(TABLE)).containsExactly("missed-transaction");
    }

    @Test
    void anUnknownCommit_mustCome_ifTheTableHasIt() {
        script.invoke(1, "change", AFTER_2).info(1).call("change", AFTER_3);
        receive(10, FIRST).receive(30, THIRD);
        var without =
                tree(
                        row(0, 0, 1, 1),
                        row(0, 1, 5, 1),
                        row(0, 2, 6, 1),
                        row(1, 0, 1, 3),
                        row(1, 1, 5, 3));
        assertThat(anomalies(without)).isEmpty();
        assertThat(anomalies(TABLE)).containsExactly("replica-differs");
    }

    @Test
    void aPartOfATransaction_isTorn() {
        committed().receive(10, tree(update(0, 0, 1, 1), insert(0, 1, 5, 1)));
        receive(20, SECOND).receive(30, THIRD).receive(40, tree(insert(0, 3, 7, 1)));
        assertThat(anomalies(TABLE)).containsExactly("torn-transaction", "torn-transaction");
    }

    @Test
    void aSwapByTwoUpdates_breaksTheSubscribersUniqueIndex() {
        committed().receive(10, FIRST);
        receive(20, tree(update(0, 0, 2, 2), update(0, 1, 6, 2), update(0, 2, 5, 2)));
        assertThat(receive(30, THIRD).anomalies(TABLE)).containsExactly("inapplicable-change");
    }

    @Test
    void transactionsOfOneGroup_comeInTheOrderOfTheirSteps() {
        committed().receive(10, SECOND).receive(20, FIRST).receive(30, THIRD);
        assertThat(anomalies(TABLE)).containsExactly("reordered-transaction");
    }

    @Test
    void transactionsOfTwoGroups_comeInTheOrderOfTime() {
        committed().receive(10, FIRST).receive(20, THIRD).receive(30, SECOND);
        assertThat(anomalies(TABLE)).containsExactly("reordered-transaction");
    }

    @Test
    void aTransactionThatFailed_isAPhantom() {
        script.invoke(1, "change", AFTER_3).fail(1, OpFailure.Kind.CONFLICT);
        receive(10, FIRST).receive(30, THIRD);
        assertThat(anomalies(AFTER_1)).containsExactly("phantom");
    }

    @Test
    void aStream_goesOnExactlyWhereTheCopyEnds() {
        committed().script.call("copy", AFTER_1);
        assertThat(receive(20, SECOND).receive(30, THIRD).anomalies(TABLE)).isEmpty();
        assertThat(receive(40, FIRST).anomalies()).containsExactly("reordered-transaction");
    }

    @Test
    void aTransactionBetweenTheCopyAndTheStream_isMissed() {
        committed().script.call("copy", AFTER_1);
        assertThat(receive(30, THIRD).anomalies(TABLE))
                .containsExactly("missed-transaction", "replica-differs");
    }

    @Test
    void onlyAFullDisk_excusesALostSlot() {
        committed().receive(10, FIRST);
        script.fault("disk/full", null).call("lost", "gone").call("copy", TABLE);
        assertThat(anomalies(TABLE)).isEmpty();
        script.fault("kill/leader", null).call("lost", "gone").call("copy", TABLE);
        assertThat(anomalies()).containsExactly("lost-slot");
    }

    @Test
    void withoutTheFinalTable_nothingIsProven() {
        assertThat(receive(10, FIRST).anomalies()).containsExactly("unknown");
    }

    @Test
    void aCopyWithoutAStream_provesNothing() {
        committed().script.call("copy", TABLE);

        assertThat(anomalies(TABLE)).containsExactly("unknown");
    }
}
