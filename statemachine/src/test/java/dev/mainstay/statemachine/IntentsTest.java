package dev.mainstay.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.DiscardIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.FoldIntents;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.RaiseHistoryFloor;
import dev.mainstay.statemachine.command.Command.StageIntents;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What the model tests cannot show of large transactions: limits, purges, and what stays on disk.
class IntentsTest {
    private static final long TXN = 7;
    private static final KeyRange ALL = new KeyRange(key(0), key(1 << 20));
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2};

    private final TestGroup group = new TestGroup();

    private static Key key(int number) {
        return Key.wrap(ByteBuffer.allocate(5).put(Keyspace.TABLE).putInt(number).array());
    }

    private static List<Intent> puts(int from, int to, byte[] value) {
        return IntStream.range(from, to)
                .mapToObj(i -> new Intent(key(i), new Write.Put(key(i), value), null))
                .toList();
    }

    private static List<Intent> present(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> new Intent(key(i), null, new Expect.Present(key(i))))
                .toList();
    }

    private Commit small(List<Intent> writes) {
        var list = writes.stream().map(Intent::write).filter(Objects::nonNull).toList();
        return new Commit(group.id(), group.revision(), 0, list, List.of(), List.of());
    }

    private StageIntents part(long txn, int part, List<Intent> intents) {
        return new StageIntents(group.id(), group.revision(), txn, part, intents);
    }

    private CommitIntents commit(long txn, int parts) {
        var commit =
                new Commit(
                        group.id(), group.revision(), 0, 0, parts, List.of(), List.of(), List.of());
        return new CommitIntents(commit, txn);
    }

    private void commitLarge(long txn, List<Intent> intents) {
        group.apply(part(txn, 0, intents));
        assertThat(group.verdict(commit(txn, 1))).isInstanceOf(Verdict.Committed.class);
    }

    private int foldAll() {
        int steps = 0;
        for (; !group.store().intentSets().isEmpty(); steps++) {
            long txn = group.store().intentSets().getLast().txn();
            group.apply(new FoldIntents(group.id(), group.revision(), txn, 1_100));
        }
        assertThat(group.store().recomputeDigest()).isEqualTo(group.store().digest());
        return steps;
    }

    private Verdict purge(KeyRange range) {
        return group.verdict(new Purge(group.id(), group.revision(), List.of(), List.of(), range));
    }

    private long rows(ColumnFamily family) {
        return group.bytes().count(family, new byte[0], null);
    }

    /// Moves the recent bound to the newest revision, and the history floor as far as it goes.
    private void dropHistory() {
        for (int i = 0; i < 17; i++) {
            long txn = 100 + group.revision();
            for (int part = 0; part < 16; part++) {
                var key = key(-16 + part);
                group.apply(
                        part(txn, part, List.of(new Intent(key, null, new Expect.Absent(key)))));
            }
            group.apply(commit(txn, 16));
        }
        raiseFloor();
    }

    private void raiseFloor() {
        group.apply(new RaiseHistoryFloor(group.id(), group.revision(), group.revision()));
        while (group.store().collectGarbage()) {
            // Until nothing is left.
        }
    }

    @Test
    void garbageCollection_waitsForTheFold_andThenLeavesOnlyTheRows() {
        group.apply(small(puts(0, 3_000, OLD)));
        commitLarge(
                TXN,
                IntStream.range(1_000, 4_000)
                        .mapToObj(i -> new Intent(key(i), new Write.Delete(key(i)), null))
                        .toList());
        dropHistory();
        try (var view = group.store().openReadView()) {
            assertThat(view.historyFloor()).isEqualTo(2);
            assertThat(view.count(ALL, 2)).isEqualTo(3_000);
            assertThat(view.count(ALL, group.revision())).isEqualTo(1_000);
        }

        foldAll();
        assertThat(rows(ColumnFamily.ENDED)).isEqualTo(2_000);
        raiseFloor();

        assertThat(rows(ColumnFamily.CURRENT)).isEqualTo(1_000);
        assertThat(rows(ColumnFamily.ENDED)).isZero();
        assertThat(rows(ColumnFamily.ENDED_KEY)).isZero();
        assertThat(rows(ColumnFamily.STAGE)).isZero();
    }

    @Test
    void discard_leavesNothing() {
        group.apply(small(puts(0, 10, OLD)));
        long state = group.store().digest().state();
        group.apply(part(TXN, 0, present(0, 10)));
        group.apply(part(TXN, 1, puts(10, 20, NEW)));

        group.apply(new DiscardIntents(group.id(), group.revision(), TXN));

        assertThat(rows(ColumnFamily.STAGE)).isZero();
        assertThat(group.store().digest().state()).isEqualTo(state);
    }

    @Test
    void purge_isRefusedUntilItsRangeIsFolded() {
        commitLarge(TXN, puts(0, 10, NEW));
        assertThat(purge(new KeyRange(key(10), key(20)))).isInstanceOf(Verdict.Done.class);
        assertThat(purge(ALL)).isInstanceOf(Verdict.Conflict.class);

        foldAll();

        var note = List.<Write>of(new Write.Put(key(-1), NEW));
        group.apply(new Purge(group.id(), group.revision(), note, List.of(), ALL));
        assertThat(rows(ColumnFamily.CURRENT)).isOne();
    }

    @Test
    void purge_abortsOnlyTheTransactionsWithIntentsInItsRange() {
        group.apply(small(puts(0, 30, OLD)));
        group.apply(part(1, 0, present(0, 10)));
        group.apply(part(2, 0, puts(10, 20, NEW)));
        group.apply(part(3, 0, puts(20, 30, NEW)));
        commitLarge(4, puts(30, 40, NEW));
        var note = List.<Write>of(new Write.Put(key(-1), NEW));
        var purge = new Purge(group.id(), 1, note, List.of(), new KeyRange(key(0), key(20)));

        var results = group.applyEntry(part(5, 0, present(0, 1)), purge);

        assertThat(results.getFirst().verdict()).isInstanceOf(Verdict.Conflict.class);
        assertThat(group.store().intentSets()).extracting(IntentSet::txn).containsExactly(3L, 4L);
    }

    @Test
    void largeValues_areCheckedAndFoldedAFewAtATime() {
        var large = new byte[3 << 20];
        group.apply(small(puts(0, 8, large)));
        assertThat(group.verdict(part(TXN, 0, present(0, 8))))
                .isEqualTo(new Verdict.Failed(Verdict.Failure.REQUEST_TOO_LARGE, 2));

        commitLarge(TXN, puts(0, 8, NEW));

        assertThat(foldAll()).isEqualTo(3);
    }

    @Test
    void writesOverLargeUnfoldedValues_arePostponed_untilAllAreFolded() {
        group.apply(small(puts(0, 8, new byte[3 << 20])));
        commitLarge(TXN, puts(0, 8, OLD));
        group.apply(part(8, 0, puts(9, 10, NEW)));
        var last =
                new Commit(
                        group.id(),
                        1,
                        0,
                        0,
                        1,
                        small(puts(0, 4, NEW)).writes(),
                        List.of(),
                        List.of());

        for (var command : List.of(new CommitIntents(last, 8), part(9, 0, puts(4, 8, NEW)))) {
            assertThat(group.verdict(command)).isInstanceOf(Verdict.Postponed.class);
            assertThat(group.verdict(command)).isNotInstanceOf(Verdict.Postponed.class);
        }

        group.apply(commit(9, 1));
        foldAll();
        assertThat(group.store().record(key(3).bytes())).endsWith(NEW);
        assertThat(group.store().record(key(7).bytes())).endsWith(NEW);
    }

    @Test
    void aLargeCommit_doesNotFailTheRangesOfOtherTables() {
        for (int part = 0; part < 300; part++) {
            group.apply(part(TXN, part, puts(part, part + 1, NEW)));
        }
        group.apply(commit(TXN, 300));
        var writes = small(puts(-2, -1, NEW)).writes();
        var other = List.of(new KeyRange(key(300), key(400)));
        var same = List.of(new KeyRange(key(299), key(400)));

        assertThat(group.verdict(new Commit(group.id(), 1, 1, writes, List.of(), other)))
                .isInstanceOf(Verdict.Committed.class);
        assertThat(group.verdict(new Commit(group.id(), 1, 1, writes, List.of(), same)))
                .isEqualTo(new Verdict.Conflict(key(299), 2));
    }
}
