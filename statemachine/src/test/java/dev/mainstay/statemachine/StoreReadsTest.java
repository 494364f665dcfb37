package dev.mainstay.statemachine;

import static dev.mainstay.statemachine.TestGroup.key;
import static dev.mainstay.statemachine.TestGroup.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Reads beside the apply thread. Every revision writes the same key, so a version that was read
/// together with its revision has that number.
class StoreReadsTest {

    private static final int REVISIONS = 5_000;

    @Test
    void reads_seeOneState_inMemory() throws Exception {
        readBesideWrites(Medium.memory());
    }

    @Test
    void reads_seeOneState_onDisk(@TempDir Path directory) throws Exception {
        readBesideWrites(Medium.rocks(directory));
    }

    /// The definitions are right even while another thread changes them, and in a view of the past.
    @Test
    void definitions_areThoseOfEachState() throws Exception {
        var epoch = Key.copyOf(Keyspace.CATALOG, (byte) 'E');
        var table = Key.copyOf(Keyspace.CATALOG, (byte) 'r', (byte) 1);
        var row = Key.copyOf(Keyspace.TABLE, (byte) 1);
        try (var group = new TestGroup();
                var threads = Executors.newFixedThreadPool(1)) {
            var first = group.store().openReadView();
            commit(group, new Write.Put(epoch, new byte[1]), new Write.Put(table, new byte[1]));
            var isOver = new AtomicBoolean();
            var reads =
                    threads.submit(() -> {
                        long last = 0;
                        while (!isOver.get()) {
                            try (var view = group.store().openReadView()) {
                                long at = revision(view.record(epoch.bytes()));
                                assertThat(revision(view.record(table.bytes())))
                                        .isEqualTo(at % 4 == 0 ? 0 : at);
                                assertThat(at).isBetween(last, view.position().revision());
                            }
                            last = revision(group.store().record(epoch.bytes()));
                        }
                        return last;
                    });
            try {
                for (int i = 0; i < REVISIONS; i++) {
                    long next = group.revision() + 1;
                    if (i % 3 == 0) {
                        commit(group, new Write.Put(row, new byte[1]));
                    } else {
                        commit(
                                group,
                                new Write.Put(epoch, new byte[1]),
                                next % 4 == 0
                                        ? new Write.Delete(table)
                                        : new Write.Put(table, new byte[1]));
                        assertThat(revision(group.store().record(epoch.bytes()))).isEqualTo(next);
                    }
                }
            } finally {
                isOver.set(true);
            }
            assertThat(reads.get()).isPositive();
            assertThat(first.record(table.bytes())).isNull();
            first.close();
        }
    }

    private static void commit(TestGroup group, Write... writes) {
        var id = group.id();
        group.apply(new Commit(id, group.revision(), 0, List.of(writes), List.of(), List.of()));
    }

    private static long revision(byte @Nullable [] record) {
        return record == null ? 0 : VersionRecords.modRevision(record);
    }

    @Test
    void views_shareASnapshot_asLongAsNothingChanges(@TempDir Path directory) {
        var bytes = Medium.rocks(directory).bytes();
        try (var group = new TestGroup(bytes)) {
            group.kv(put("a", "0"));
            var first = group.store().openReadView();
            var second = group.store().openReadView();
            assertThat(bytes.gauges()).containsEntry("open_snapshots", 1L);

            group.kv(put("a", "1"));
            first.close();
            first.close();
            assertThat(revision(second.get(key("a")))).isEqualTo(2);
            try (var third = group.store().openReadView()) {
                assertThat(revision(third.get(key("a")))).isEqualTo(3);
            }
            second.close();
            assertThat(bytes.gauges())
                    .as("for the next reader")
                    .containsEntry("open_snapshots", 1L);

            group.kv(put("a", "2"));
            assertThat(bytes.gauges()).containsEntry("open_snapshots", 0L);
        }
    }

    /// Loading new keys leaves no old versions, however long the log grows. The size of old
    /// versions that are still in memory is estimated from samples.
    @Test
    void historyBytes_countsOldVersionsOnly(@TempDir Path directory) {
        var value = "x".repeat(10_000);
        try (var group = new TestGroup(Medium.rocks(directory).bytes())) {
            for (int i = 0; i < 100; i++) {
                group.kv(put("key" + i, value));
            }
            assertThat(group.store().historyBytes()).isZero();
            assertThat(group.store().storedBytes()).isGreaterThan(100_000);

            for (int i = 0; i < 100; i++) {
                group.kv(put("key" + i, "0"));
            }
            assertThat(group.store().historyBytes()).isBetween(100_000L, 10_000_000L);
        }
    }

    private static void readBesideWrites(Medium medium) throws Exception {
        var isOver = new AtomicBoolean();
        try (var group = new TestGroup(medium.bytes());
                var threads = Executors.newFixedThreadPool(3)) {
            group.kv(put("a", "0"));
            Callable<Long> points =
                    () -> {
                        long last = 0;
                        while (!isOver.get()) {
                            var read = group.store().get(key("a"));
                            assertThat(revision(read.version())).isEqualTo(read.revision());
                            assertThat(read.revision()).isGreaterThanOrEqualTo(last);
                            last = read.revision();
                        }
                        return last;
                    };
            Callable<Long> views =
                    () -> {
                        long last = 0;
                        while (!isOver.get()) {
                            try (var view = group.store().openReadView()) {
                                last = view.position().revision();
                                assertThat(revision(view.get(key("a")))).isEqualTo(last);
                            }
                        }
                        return last;
                    };
            var reads = threads.submit(points);
            var opened = threads.submit(views);
            try {
                for (int i = 0; i < REVISIONS; i++) {
                    group.kv(put("a", "" + i));
                    if (i % 100 == 0) {
                        group.store().collectGarbage();
                    }
                }
            } finally {
                isOver.set(true);
            }
            assertThat(reads.get()).isPositive();
            assertThat(opened.get()).isPositive();
        }
    }

    private static long revision(@Nullable Version version) {
        return version == null ? 0 : version.modRevision();
    }
}
