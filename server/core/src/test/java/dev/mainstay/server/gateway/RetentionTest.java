package dev.mainstay.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.LeaseListener;
import dev.mainstay.statemachine.MvccStore;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.StoreSettings;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.storage.MemoryByteStore;
import dev.mainstay.statemachine.storage.RocksByteStore;
import dev.mainstay.statemachine.storage.RocksSettings;
import dev.mainstay.support.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The size limit of the history and the effect of slots, on a real store in which nothing has aged
/// out.
class RetentionTest {

    private static final long MIB = 1 << 20;
    private static final long NOW_MICROS = 1_800_000_000_000_000L;
    private static final Duration DAY = Duration.ofDays(1);
    private static final TxnIds IDS = new TxnIds();

    private static Store store;

    /// A hundred megabytes: the newest 64 are kept for running transactions, whatever the bound.
    @BeforeAll
    static void overwriteAKey(@TempDir Path directory) {
        var settings = new RocksSettings(32 * MIB, 16 * MIB, 1024 * MIB, 64, 2);
        store =
                MvccStore.open(
                        RocksByteStore.open(directory, settings, () -> {}),
                        new ChangeFeed(1),
                        StoreSettings.DEFAULT,
                        LeaseListener.NONE);
        var value = new byte[(int) MIB];
        new Random(1).nextBytes(value);
        var put = new KvOp.Put(Keyspace.kv(new byte[] {'k'}), value, 0, false, false, false);
        for (int i = 0; i < 100; i++) {
            long since = store.position().revision();
            apply(new Command.KvTxn(IDS.next(), since, List.of(), List.of(put), List.of()));
        }
        store.flush();
    }

    @AfterAll
    static void close() {
        store.close();
    }

    private static void apply(Command command) {
        apply(store, command);
    }

    private static void apply(Store target, Command command) {
        var commands = List.of(ByteBuffer.wrap(CommandCodec.encode(command)));
        var _ = target.apply(target.position().index() + 1, 1, NOW_MICROS, commands, _ -> false);
    }

    @Test
    void droppedRows_getWhatOldVersionsLeave_butAtLeastHalfOfTheLimit() {
        assertThat(droppedRowLimit(1024 * MIB, false)).isEqualTo(1024 * MIB - store.historyBytes());
        assertThat(droppedRowLimit(10 * MIB, false)).isEqualTo(5 * MIB);
        assertThat(droppedRowLimit(1024 * MIB, true)).isZero();
    }

    private static long droppedRowLimit(long historyBytes, boolean isDiskFull) {
        var kept = new GroupGateway.RetentionLimits(DAY, historyBytes, DAY, 1_000_000);
        var retention =
                new Retention(
                        kept,
                        () -> store,
                        NOW_MICROS,
                        () -> isDiskFull,
                        () -> false,
                        IDS,
                        RetentionTest::apply);
        return retention.limitDroppedRows(0).bytes();
    }

    /// Enforces retention until nothing changes, and returns the floor after each run.
    private static List<Long> floorsUnder(long historyBytes, boolean isLeading) {
        var kept = new GroupGateway.RetentionLimits(DAY, historyBytes, DAY, 1_000_000);
        var retention =
                new Retention(
                        kept,
                        () -> store,
                        NOW_MICROS,
                        () -> false,
                        () -> false,
                        IDS,
                        RetentionTest::apply);
        var raised = new ArrayList<Long>();
        while (true) {
            long before = floor();
            retention.enforce(isLeading, NOW_MICROS);
            if (floor() == before) {
                return raised;
            }
            raised.add(floor());
        }
    }

    private static long floor() {
        try (var view = store.openReadView()) {
            return view.historyFloor();
        }
    }

    @Test
    void aSlot_keepsWhatIsTooOld_untilItIsGone() {
        try (var small =
                MvccStore.open(new MemoryByteStore(), new ChangeFeed(1), StoreSettings.DEFAULT)) {
            var slot = Keyspace.SLOTS.from();
            var proposed = new ArrayList<Command>();
            var kept = new GroupGateway.RetentionLimits(Duration.ZERO, 0, DAY, 1_000_000);
            var retention =
                    new Retention(
                            kept,
                            () -> small,
                            NOW_MICROS,
                            () -> false,
                            () -> false,
                            IDS,
                            command -> {
                                proposed.add(command);
                                apply(small, command);
                            });
            for (int i = 0; i < 5; i++) {
                write(small, new Write.Put(slot, ByteBuffer.allocate(8).putLong(3).array()));
            }
            retention.enforce(true, NOW_MICROS);
            retention.enforce(true, NOW_MICROS);
            try (var view = small.openReadView()) {
                assertThat(view.kvFloor()).isEqualTo(3);
                assertThat(HistoryHorizon.of(view, 1)).isEqualTo(3);
            }

            write(small, new Write.Delete(slot));
            retention.enforce(true, NOW_MICROS);

            try (var view = small.openReadView()) {
                assertThat(view.kvFloor()).isGreaterThan(3);
                // The recent bound keeps the rows stored, but not readable.
                assertThat(view.historyFloor()).isZero();
                assertThat(HistoryHorizon.of(view, 1)).isEqualTo(view.position().revision());
            }
            proposed.clear();
            retention.enforce(true, NOW_MICROS);
            assertThat(proposed).as("when idle").noneMatch(Command.PutSetting.class::isInstance);
        }
    }

    @Test
    void aStartWithAClockThatIsAYearAhead_expiresNothing() {
        try (var small =
                MvccStore.open(new MemoryByteStore(), new ChangeFeed(1), StoreSettings.DEFAULT)) {
            for (int i = 0; i < 5; i++) {
                write(small, new Write.Put(Keyspace.kv(new byte[] {'k'}), new byte[1]));
            }
            long ahead = NOW_MICROS + TimeUnit.DAYS.toMicros(365);
            var _ = small.apply(small.position().index() + 1, 1, ahead, List.of(), _ -> false);
            var kept = new GroupGateway.RetentionLimits(DAY, 0, DAY, 1_000_000);
            new Retention(
                            kept,
                            () -> small,
                            ahead,
                            () -> false,
                            () -> false,
                            IDS,
                            command -> apply(small, command))
                    .enforce(true, ahead);
            try (var view = small.openReadView()) {
                assertThat(Math.max(view.kvFloor(), HistoryHorizon.of(view, 1))).isLessThan(2);
            }
        }
    }

    private static void write(Store target, Write write) {
        long now = target.position().revision();
        apply(
                target,
                new Command.Commit(IDS.next(), now, now, List.of(write), List.of(), List.of()));
    }

    @Test
    void theLeader_forgetsATenthAtATimeUntilItFits_butNothingThatTransactionsNeed() {
        // Revision 1 is the empty store.
        assertThat(floorsUnder(0, true)).as("no bound").allMatch(floor -> floor == 1);
        assertThat(floorsUnder(200 * MIB, true)).as("it fits").isEmpty();
        assertThat(floorsUnder(MIB, false)).as("a follower").isEmpty();

        assertThat(floorsUnder(85 * MIB, true)).hasSize(2);
        assertThat(store.historyBytes()).isBetween(75 * MIB, 85 * MIB);

        assertThat(floorsUnder(MIB, true)).endsWith(store.recentBound());
        assertThat(store.historyBytes()).isGreaterThan(60 * MIB);
    }

    @Test
    void aQuietStore_givesBackTheSpaceOfExpiredHistory_andThenRests(@TempDir Path directory) {
        try (var quiet =
                MvccStore.open(
                        RocksByteStore.open(directory, RocksSettings.DEFAULT),
                        new ChangeFeed(1),
                        StoreSettings.DEFAULT)) {
            var value = new byte[(int) MIB];
            new Random(1).nextBytes(value);
            var keys =
                    IntStream.range(0, 6)
                            .mapToObj(i -> Key.copyOf(Keyspace.TABLE, (byte) i))
                            .toList();
            keys.forEach(key -> write(quiet, new Write.Put(key, value)));
            quiet.flush();
            keys.forEach(key -> write(quiet, new Write.Delete(key)));
            quiet.flush();
            var kept = new GroupGateway.RetentionLimits(Duration.ZERO, 0, DAY, 1_000_000);
            var retention =
                    new Retention(
                            kept,
                            () -> quiet,
                            NOW_MICROS,
                            () -> false,
                            () -> false,
                            IDS,
                            command -> apply(quiet, command));

            Await.until(() -> {
                retention.enforce(true, NOW_MICROS);
                quiet.collectGarbage();
                quiet.reclaimSpace();
                return quiet.gauges().getOrDefault("bytes_on_disk", MIB) < MIB;
            });

            long revision = quiet.position().revision();
            retention.enforce(true, NOW_MICROS);
            assertThat(quiet.position().revision()).isEqualTo(revision);
        }
    }

    @Test
    void garbage_getsFurtherEntries_untilAClientWrites() {
        try (var small =
                MvccStore.open(new MemoryByteStore(), new ChangeFeed(1), StoreSettings.DEFAULT)) {
            var put = new Write.Put(Keyspace.kv(new byte[] {'k'}), new byte[1]);
            write(small, put);
            write(small, put);
            var kept = new GroupGateway.RetentionLimits(Duration.ZERO, 0, DAY, 1_000_000);
            var retention =
                    new Retention(
                            kept,
                            () -> small,
                            NOW_MICROS,
                            () -> false,
                            () -> false,
                            IDS,
                            command -> apply(small, command));
            retention.enforce(true, NOW_MICROS);
            retention.enforce(true, NOW_MICROS);
            long index = small.position().index();

            retention.continueCollecting();
            assertThat(small.position().index()).isEqualTo(index + 1);

            write(small, put);
            retention.continueCollecting();
            assertThat(retention.isCollecting()).isFalse();
        }
    }
}
