package dev.mainstay.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.Unstage;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Transactions too large for one command: parts first, then the commit.
class StagedCommitTest {

    private static final Key A = Key.copyOf((byte) 't', (byte) 'a');
    private static final Key B = Key.copyOf((byte) 't', (byte) 'b');

    private final Store store =
            MvccStore.open(new MemoryByteStore(), new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
    private long index;

    private Verdict apply(Command command) {
        var encoded = List.of(ByteBuffer.wrap(CommandCodec.encode(command)));
        index++;
        return store.apply(index, 1, index, encoded, _ -> true).getFirst().verdict();
    }

    private static Stage part(int number, Key key, Expect... expects) {
        return new Stage(
                new TxnId(0, 100 + number),
                1,
                7,
                number,
                List.of(new Write.Put(key, new byte[] {1})),
                List.of(expects));
    }

    private static Commit commit(int parts) {
        return new Commit(new TxnId(0, 7), 1, 1, 0, parts, List.of(), List.of(), List.of());
    }

    @Test
    void parts_showWithTheirCommit_allAtOnce() {
        apply(part(0, A));
        apply(part(1, B));
        assertThat(store.record(A.bytes())).isNull();

        assertThat(apply(commit(2))).isEqualTo(new Verdict.Committed(2, true));

        assertThat(store.record(A.bytes())).isNotNull();
        assertThat(store.record(B.bytes())).isNotNull();
        assertThat(store.digest()).isEqualTo(store.recomputeDigest());
    }

    @Test
    void commit_conflicts_whenAnyPartDoes() {
        apply(part(0, A));
        apply(part(1, B, new Expect.Present(A)));

        assertThat(apply(commit(2))).isInstanceOf(Verdict.Conflict.class);
        assertThat(store.record(A.bytes())).isNull();
    }

    @Test
    void commit_isVoid_whenItsLocksWereThoseOfAnotherTerm() {
        var write = List.<Write>of(new Write.Put(A, new byte[] {1}));
        var late = new Commit(new TxnId(0, 7), 1, 1, 2, 0, write, List.of(), List.of());
        var inTime = new Commit(new TxnId(0, 8), 1, 1, 1, 0, write, List.of(), List.of());

        assertThat(apply(late)).isEqualTo(new Verdict.Failed(Verdict.Failure.WRONG_TERM, 1));
        assertThat(apply(inTime)).isEqualTo(new Verdict.Committed(2, true));
    }

    @Test
    void commit_fails_whenItsPartsWereForgotten() {
        apply(part(0, A));
        apply(new Unstage(new TxnId(0, 200), 1, 7));

        assertThat(apply(commit(1)))
                .isEqualTo(new Verdict.Failed(Verdict.Failure.PARTS_MISSING, 1));
    }

    /// These parts can no longer commit, because their transaction is below the floor too.
    @Test
    void parts_belowTheOutcomeFloor_areDeleted() {
        apply(part(0, A));
        var write = List.<Write>of(new Write.Put(B, new byte[] {1}));
        apply(new Commit(new TxnId(0, 8), 1, 1, 0, 0, write, List.of(), List.of()));
        apply(new Stage(new TxnId(0, 300), 2, 9, 0, write, List.of()));
        apply(new Command.RaiseOutcomeFloor(new TxnId(0, 500), 2, 2));
        while (store.collectGarbage()) {
            // Until nothing is left.
        }

        assertThat(apply(last(7))).isEqualTo(new Verdict.Failed(Verdict.Failure.PARTS_MISSING, 2));
        assertThat(apply(last(9))).isInstanceOf(Verdict.Committed.class);
    }

    private static Commit last(long txn) {
        return new Commit(new TxnId(0, txn), 2, 2, 0, 1, List.of(), List.of(), List.of());
    }
}
