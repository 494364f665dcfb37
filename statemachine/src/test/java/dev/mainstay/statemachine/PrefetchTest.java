package dev.mainstay.statemachine;

import static dev.mainstay.statemachine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Intent;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.IngestRows;
import dev.mainstay.statemachine.command.KvCompare;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.Prefetcher;
import dev.mainstay.support.Await;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Apply does not wait for one disk read after another.
class PrefetchTest {

    private static final int COUNT = 200;
    private static final byte[] VALUE = {1};

    private final ColdStore disk = new ColdStore();
    private TestGroup group = new TestGroup(disk);
    private long ids;

    @AfterEach
    void close() {
        group.close();
    }

    /// Returns an id as clients choose them, whose verdict must be looked up.
    private TxnId id() {
        return new TxnId(1, ids++);
    }

    private static Key row(int number) {
        return Key.wrap(TestGroup.bytes("t%08d".formatted(number)));
    }

    private static Write write(int number) {
        return new Write.Put(row(number), VALUE);
    }

    private static <T> List<T> many(int count, IntFunction<T> one) {
        return IntStream.range(0, count).mapToObj(one).toList();
    }

    private Command commit(List<Write> writes, List<Expect> expects) {
        return new Command.Commit(id(), 1, 1, writes, expects, List.of());
    }

    private Command txn(KvOp... ops) {
        return new Command.KvTxn(id(), 1, List.of(), List.of(ops), List.of());
    }

    private void apply(List<Command> entry) {
        for (var result : group.applyEntry(entry.toArray(Command[]::new))) {
            assertThat(result.verdict())
                    .isInstanceOfAny(Verdict.Committed.class, Verdict.Done.class);
        }
    }

    private void restartCold() {
        group.close();
        group = new TestGroup(disk);
        disk.evictAll();
    }

    private void assertPrefetched(List<Command> entry) {
        restartCold();
        apply(entry);
        assertReadInParallel();
    }

    /// The first few reads find out that the disk is slow.
    private void assertReadInParallel() {
        assertThat(disk.ownMisses).hasValueLessThan(COUNT / 10);
        assertThat(disk.otherMisses).hasValueGreaterThan(COUNT / 2);
        assertThat(disk.concurrentMax).hasValueGreaterThan(1);
    }

    @Test
    void insertsUpdatesDeletesAndExpectations_arePrefetched() {
        assertPrefetched(many(COUNT, i -> commit(List.of(write(i)), List.of())));
        assertPrefetched(
                many(
                        COUNT,
                        i ->
                                commit(
                                        List.of(write(i)),
                                        List.of(new Expect.Absent(row(COUNT + i))))));
        assertPrefetched(many(COUNT, i -> commit(List.of(new Write.Delete(row(i))), List.of())));
    }

    @Test
    void anEntryThatExceedsTheCache_readsEachRowOnce() {
        int rows = 4 * ColdStore.CACHED_ROWS;

        assertPrefetched(List.of(commit(many(rows, PrefetchTest::write), List.of())));

        assertThat(disk.otherMisses).hasValueLessThanOrEqualTo(rows);
    }

    @Test
    void intents_arePrefetched_whenTheyAreStagedMetAndFolded() {
        apply(List.of(commit(many(10 * COUNT, PrefetchTest::write), List.of())));
        var intents =
                many(
                        2 * COUNT,
                        i -> new Intent(row(5 * i), write(5 * i), new Expect.Present(row(5 * i))));
        assertPrefetched(List.of(new Command.StageIntents(id(), 1, 7, 0, intents)));
        assertPrefetched(many(COUNT, i -> commit(List.of(write(5 * i + 1)), List.of())));

        var last = new Command.Commit(id(), 1, 1, 0, 1, List.of(), List.of(), List.of());
        apply(List.of(new Command.CommitIntents(last, 7)));

        assertPrefetched(many(COUNT, i -> commit(List.of(write(5 * i)), List.of())));
        assertPrefetched(List.of(new Command.FoldIntents(id(), 1, 7, 2 * COUNT)));
    }

    @Test
    void aLoadedRunBetweenStoredRows_isPrefetched() {
        var marker = Key.wrap(TestGroup.bytes("cmarker"));
        apply(List.of(commit(List.of(new Write.Put(marker, VALUE), write(5)), List.of())));
        var run = new IngestRows.Builder();
        many(COUNT, PrefetchTest::row).forEach(key -> run.add(key.bytes(), VALUE));

        assertPrefetched(List.of(new Command.Ingest(id(), 1, marker, run.take())));
    }

    @Test
    void leasesAndTheirKeys_arePrefetched() {
        assertPrefetched(many(COUNT + 1, i -> new Command.GrantLease(id(), 1, i + 1, 10)));
        assertPrefetched(
                many(COUNT, i -> txn(put("own" + i, "", i + 2), put("shared" + i, "", 1))));
        assertPrefetched(List.of(new Command.RevokeLease(id(), 1, 1)));
        assertPrefetched(
                many(COUNT / 2, i -> new Command.ExpireLease(id(), 1, TestGroup.TERM, i + 2)));
    }

    @Test
    void comparesAndRanges_ofNestedTransactions_arePrefetched() {
        assertPrefetched(many(COUNT, i -> txn(nested(i))));
    }

    private static KvOp nested(int number) {
        var key = TestGroup.key("compared" + number);
        var isAbsent =
                new KvCompare(
                        KeyRange.only(key),
                        KvCompare.Target.VERSION,
                        KvCompare.Result.EQUAL,
                        0,
                        new byte[0]);
        return new KvOp.Txn(
                List.of(isAbsent),
                List.of(TestGroup.delete(TestGroup.prefix(number + "/")), put("last", "")),
                List.of(TestGroup.range(new KeyRange(key, key))));
    }

    @Test
    void aLongScan_readsAhead_andFindsEachRowOnce() {
        var keys = many(10 * COUNT, PrefetchTest::row);
        apply(List.of(commit(many(keys.size() + 1, PrefetchTest::write), List.of())));
        disk.evictAll();

        var found = new ArrayList<Key>();
        try (var reader = new Prefetcher(disk)) {
            new StateReader(reader)
                    .scan(
                            new KeyRange(row(0), row(keys.size())),
                            false,
                            (key, _) -> found.add(key));
        }

        assertThat(found).isEqualTo(keys);
        assertThat(disk.ownMisses).hasValueLessThan(10);
    }

    @Test
    void garbageCollection_prefetchesOldVerdicts() {
        apply(many(COUNT, i -> txn(put("key" + i, ""))));
        apply(List.of(txn(put("later", ""))));
        apply(List.of(new Command.RaiseOutcomeFloor(id(), 1, group.revision())));
        restartCold();

        assertThat(group.store().collectGarbage()).isFalse();

        assertReadInParallel();
    }

    @Test
    void waitingEntries_arePrefetchedOnce_asFarAsTheCacheHoldsThem() throws Exception {
        assertPrefetched(many(COUNT, i -> txn(put("key" + i, ""))));
        var asked = new ArrayList<Long>();
        long malformed = group.store().position().index() + 2;

        for (int i = 0; i < 2; i++) {
            group.store()
                    .prefetch(index -> {
                        asked.add(index);
                        var bytes =
                                CommandCodec.encode(commit(List.of(write((int) index)), List.of()));
                        return List.of(ByteBuffer.wrap(index == malformed ? VALUE : bytes));
                    });
        }

        assertThat(asked).doesNotHaveDuplicates().hasSizeBetween(50, ColdStore.CACHED_ROWS / 2);
        for (long index : asked.subList(1, asked.size())) {
            Await.until(
                    "it is cached",
                    () -> disk.isCached(ColumnFamily.CURRENT, row((int) index).bytes()));
        }
    }

    @Test
    void withoutSlowReads_theLogIsNotReadAhead() {
        group.store()
                .prefetch(index -> {
                    throw new AssertionError("asked for " + index);
                });
    }
}
