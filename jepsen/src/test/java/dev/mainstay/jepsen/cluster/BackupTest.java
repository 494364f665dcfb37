package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Everything comes back from a backup that was taken while clients wrote.
@Tag("blackbox")
@Tag("long")
@Tag("recovery")
@Tag("release")
class BackupTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir private Path folder;

    @Test
    void aBackupUnderWrites_isOneMomentsState_andComesBack_whenAllElseIsGone() throws Exception {
        var busy = folder.resolve("busy.bak");
        var quiet = folder.resolve("quiet.bak");
        int acknowledgedBefore;
        int sentAfter;
        try (var cluster = MainstayCluster.startCalm(1)) {
            var writer = new Writer(cluster);
            var thread = Thread.ofPlatform().start(writer);
            Await.until(
                    "some writes", SOON, () -> writer.acknowledged.get() > 50 || writer.failed());
            acknowledgedBefore = writer.acknowledged.get();
            backUpAtAKnownIndex(cluster, writer, busy);
            sentAfter = writer.acknowledged.get() + 1;
            writer.isOver.set(true);
            thread.join();
            assertThat(writer.failure.get()).isNull();

            // A restore refuses a state of which this is not the digest.
            assertThat(digestIn(busy)).isEqualTo(writer.digests.get(indexIn(busy)));
            cluster.backUp(0, quiet);
            var digest = MemberDigests.atOneIndex(cluster, SOON).getFirst();
            assertThat(digestIn(quiet)).isEqualTo(digest.getState());
        }
        try (var restored = MainstayCluster.restore(busy, 3);
                var keys = new KeyValues(restored.endpoint(0))) {
            int rows = rows(restored);
            assertThat(rows).isBetween(acknowledgedBefore, sentAfter);
            // Each row is written before its key, by one client: no other difference is a moment's.
            assertThat(keys.prefix("k")).hasSizeBetween(rows - 1, rows);
            keys.put("new", "1");
            assertThat(MemberDigests.areEqual(MemberDigests.atOneIndex(restored, SOON))).isTrue();
        }
    }

    /// The node writes entries of its own too, after which nobody has asked it for its digest.
    private static void backUpAtAKnownIndex(MainstayCluster cluster, Writer writer, Path file)
            throws IOException {
        do {
            Files.deleteIfExists(file);
            cluster.backUp(0, file);
            long index = indexIn(file);
            Await.until(
                    "a later write",
                    SOON,
                    () -> writer.failed() || writer.digests.ceilingKey(index) != null);
        } while (!writer.failed() && !writer.digests.containsKey(indexIn(file)));
    }

    private static long digestIn(Path backup) throws IOException {
        return HexFormat.fromHexDigitsToLong(said(backup, "digest "));
    }

    private static long indexIn(Path backup) throws IOException {
        return Long.parseLong(said(backup, "index "));
    }

    private static String said(Path backup, String word) throws IOException {
        // The header is text, what follows is not.
        try (var lines = Files.lines(backup, StandardCharsets.ISO_8859_1)) {
            return lines.filter(l -> l.startsWith(word))
                    .findFirst()
                    .orElseThrow()
                    .substring(word.length());
        }
    }

    /// The numbers of the rows have no gap.
    private static int rows(MainstayCluster cluster) throws SQLException {
        try (var connection = connect(cluster);
                var statement = connection.createStatement();
                var found = statement.executeQuery("SELECT count(*), max(id) FROM written")) {
            assertThat(found.next()).isTrue();
            assertThat(found.getInt(1)).isEqualTo(found.getInt(2));
            return found.getInt(1);
        }
    }

    private static Connection connect(MainstayCluster cluster) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres"
                        .formatted(cluster.sqlPort(0)));
    }

    /// Writes row after row, and a key for each.
    private static final class Writer implements Runnable {
        private final MainstayCluster cluster;
        private final AtomicInteger acknowledged = new AtomicInteger();
        private final AtomicBoolean isOver = new AtomicBoolean();
        private final AtomicReference<Exception> failure = new AtomicReference<>();

        /// The member's own, after each write, by log index.
        private final NavigableMap<Long, Long> digests = new ConcurrentSkipListMap<>();

        Writer(MainstayCluster cluster) {
            this.cluster = cluster;
        }

        boolean failed() {
            return failure.get() != null;
        }

        private void noteDigest() {
            var now = MemberDigests.atOneIndex(cluster, SOON).getFirst();
            digests.put(now.getIndex(), now.getState());
        }

        @Override
        public void run() {
            try (var connection = connect(cluster);
                    var statement = connection.createStatement();
                    var keys = new KeyValues(cluster.endpoint(0))) {
                statement.execute("CREATE TABLE written (id int PRIMARY KEY)");
                while (!isOver.get()) {
                    int next = acknowledged.get() + 1;
                    statement.execute("INSERT INTO written VALUES (" + next + ")");
                    noteDigest();
                    keys.put("k" + next, "");
                    noteDigest();
                    acknowledged.set(next);
                }
            } catch (SQLException | RuntimeException e) {
                failure.set(e);
            }
        }
    }
}
