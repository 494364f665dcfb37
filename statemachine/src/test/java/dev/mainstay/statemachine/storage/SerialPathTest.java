package dev.mainstay.statemachine.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.support.Deadline;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;

/// What the apply thread reads from RocksDB and writes to it for transactions like TPC-B's: each
/// updates an account, takes a teller and a branch early from its predecessor, and inserts a row.
final class SerialPathTest {
    private static final int PER_ENTRY = 4;
    private static final int ENTRIES = 2_000;
    private static final int MEASURED = 500;
    private static final byte[] VALUE = new byte[30];

    @TempDir Path directory;
    private RocksByteStore bytes;
    private MvccStore store;
    private long index;
    private int commits;

    @BeforeEach
    void open() {
        bytes = RocksByteStore.open(directory, RocksSettings.DEFAULT);
        store = MvccStore.open(bytes, new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
        var rows = new ArrayList<Write>(List.of(put("tbran", 0), put("ttell", 0)));
        for (int account = 1; account <= ENTRIES * PER_ENTRY; account++) {
            rows.add(put("tacco", account));
        }
        apply(List.of(commit(rows, List.of())));
        // The accounts must not be cached from their insert.
        store.close();
        bytes = RocksByteStore.open(directory, RocksSettings.DEFAULT);
        store = MvccStore.open(bytes, new ChangeFeed(1 << 20), StoreSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static Write put(String table, int number) {
        return new Write.Put(Key.wrap(Bytes.bytes(table + (1_000_000 + number))), VALUE);
    }

    private static TxnId id(int number) {
        return new TxnId(0, (1L << TxnId.COUNTER_BITS) + number);
    }

    private ByteBuffer commit(List<Write> writes, List<Expect> expects) {
        return ByteBuffer.wrap(
                CommandCodec.encode(
                        new Command.Commit(id(commits++), 1, 1, writes, expects, List.of())));
    }

    private ByteBuffer transaction() {
        var account = put("tacco", commits);
        var branch = put("tbran", 0);
        var teller = put("ttell", 0);
        // The keys of neighbouring transactions overtake each other.
        var history = put("thist", commits ^ 7);
        return commit(
                List.of(account, branch, history, teller),
                List.of(
                        new Expect.AtRevision(account.key(), 2),
                        new Expect.WrittenBy(branch.key(), id(commits - 1)),
                        new Expect.Absent(history.key()),
                        new Expect.WrittenBy(teller.key(), id(commits - 1))));
    }

    private List<ByteBuffer> entry() {
        return Stream.generate(this::transaction).limit(PER_ENTRY).toList();
    }

    private void apply(List<ByteBuffer> entry) {
        assertThat(store.apply(++index, 1, index, entry, _ -> false))
                .allMatch(result -> result.verdict() instanceof Verdict.Committed);
    }

    /// Returns how many reads by key and how many seeks reach RocksDB from this thread.
    private long readsOf(Runnable work) {
        var rocks = bytes.database().rocks;
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            var counts = rocks.getPerfContext();
            counts.reset();
            work.run();
            return counts.getFromMemtableCount() + counts.getSeekOnMemtableCount();
        } finally {
            rocks.setPerfLevel(PerfLevel.DISABLE);
        }
    }

    /// Takes the median, because two keys may share a slot of a cache or a bit of a filter.
    private long readsOfAnEntry(Consumer<List<ByteBuffer>> before) {
        var reads = new long[MEASURED];
        for (int i = 0; i < ENTRIES; i++) {
            var entry = entry();
            before.accept(entry);
            reads[i % MEASURED] = readsOf(() -> apply(entry));
        }
        Arrays.sort(reads);
        return reads[MEASURED / 2];
    }

    /// Preloading pauses after a slow read, so this repeats it until it has passed all keys.
    private void preload(List<ByteBuffer> entry) {
        var _ =
                Deadline.in(Duration.ofMillis(100))
                        .awaitUninterruptibly(
                                Duration.ofMillis(1),
                                () -> {
                                    var keys = new AtomicInteger();
                                    store.preload(entry, () -> keys.incrementAndGet() > 0);
                                    return keys.get() == 4 * PER_ENTRY;
                                });
    }

    @Test
    void aTransaction_readsOnlyItsAccount() {
        assertThat(readsOfAnEntry(_ -> {})).isEqualTo(PER_ENTRY);
    }

    @Test
    void aPreloadedTransaction_readsNothing() {
        assertThat(readsOfAnEntry(this::preload)).isZero();
    }

    @Test
    void aPreloadWithoutTime_orOfDamagedBytes_readsNothing() {
        apply(entry());
        assertThat(readsOf(() -> store.preload(entry(), () -> false))).isZero();
        assertThat(
                        readsOf(() ->
                                store.preload(
                                        List.of(transaction().limit(30), transaction().limit(1)),
                                        () -> true)))
                .isZero();
    }

    @Test
    void theVerdictsOfTheLastCommitAndOfTheNext_needNoRead() {
        apply(entry());
        assertThat(
                        readsOf(() -> {
                            assertThat(store.verdict(id(commits - 1)))
                                    .isInstanceOf(Verdict.Committed.class);
                            assertThat(store.verdict(id(commits))).isNull();
                        }))
                .isZero();
    }

    @Test
    void anEntry_writesItsSharedRecordsOnce() {
        long before = bytes.database().rocks.getLatestSequenceNumber();
        long first = store.position().revision() + 1;
        apply(entry());

        long indexed =
                LongStream.range(first, first + PER_ENTRY)
                        .filter(revision -> VersionRecords.isIndexed(revision, false))
                        .count();
        // The branch, the teller, the changes, the verdicts, their age, and the metadata.
        int shared = 6;
        // The account, the inserted row, and three old versions.
        int own = 5;
        assertThat(bytes.database().rocks.getLatestSequenceNumber() - before)
                .isEqualTo(shared + own * PER_ENTRY + 3 * indexed);
    }

    @Test
    void oldVerdicts_areCollectedWithoutAReadForEach() {
        for (int i = 0; i < 500; i++) {
            apply(entry());
        }
        long floor = store.position().revision();
        var raise = CommandCodec.encode(new Command.RaiseOutcomeFloor(id(commits), floor, floor));
        var _ = store.apply(++index, 1, index, List.of(ByteBuffer.wrap(raise)), _ -> false);

        long reads = 0;
        while (store.isGarbageLeft()) {
            reads += readsOf(store::collectGarbage);
        }

        assertThat(reads).isLessThan(50);
        assertThat(bytes.count(ColumnFamily.OUTCOME, new byte[0], null)).isEqualTo(2);
    }
}
