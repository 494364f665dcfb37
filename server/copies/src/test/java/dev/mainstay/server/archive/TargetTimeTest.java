package dev.mainstay.server.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.archive.folder.LogPoint;
import dev.mainstay.server.archive.recovery.ArchiveRestore;
import dev.mainstay.server.archive.recovery.RecoveryPlan;
import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.recovery.RecoveryTarget;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.server.backup.StateImage;
import dev.mainstay.server.config.ArchiveAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores to times, and finds the start of the retention, after the cluster's clock has jumped.
class TargetTimeTest implements RecoveryProgress {

    private static final long SECOND = 1_000_000;
    private static final long HOUR = 3_600 * SECOND;

    @TempDir private Path folder;

    private final AtomicLong clock = new AtomicLong(1_700_000_000_000_000L);
    private ArchiveFiles files;
    private ScriptedCluster cluster;
    private long error;
    private int restores;

    @Override
    public TransferMonitor begin(String phase, long bytes) {
        return TransferMonitor.NONE;
    }

    @Override
    public void say(String line) {}

    @BeforeEach
    void beginArchive() throws IOException {
        files = ArchiveFiles.open("file://" + folder.resolve("archive"), ArchiveAccess.DEFAULT);
        cluster = new ScriptedCluster(files, folder, clock, 7);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void setError(long micros) {
        clock.addAndGet(micros - error);
        error = micros;
    }

    /// Commits a row, archives it, and returns a true time between the two.
    private long commit(char row) throws IOException {
        cluster.commitAndShip(row);
        return clock.get() - error - SECOND / 2;
    }

    private RecoveryPlan plan(long micros) throws IOException {
        return RecoveryPlan.of(files, null, RecoveryTarget.ofTime(LogPoint.timeText(micros)), this);
    }

    private String restore(long micros) throws IOException {
        var image = folder.resolve("restored" + restores++);
        ArchiveRestore.of(plan(micros), this).writeTo(image);
        var rows = new StringBuilder();
        try (var restored = StateImage.openReadOnly(image)) {
            "abcdef"
                    .chars()
                    .filter(row -> restored.record(ScriptedCluster.row(row).bytes()) != null)
                    .forEach(rows::appendCodePoint);
        }
        return rows.toString();
    }

    private void assertRefused(long micros) {
        assertThatThrownBy(() -> restore(micros)).hasMessageContaining("clock has jumped");
    }

    @Test
    void aClockThatWasAhead_spoilsTheTimesUntilItIsCaughtUpWith() throws IOException {
        long before = commit('b');
        commit('-');
        setError(2 * HOUR);
        long during = commit('c');
        for (int i = 0; i < 5; i++) {
            commit('-');
        }
        var end = "and %s are".formatted(LogPoint.timeText(cluster.position().micros() + SECOND));
        setError(0);
        long after = commit('d');
        commit('-');
        assertThat(restore(before)).isEqualTo("ab");
        assertRefused(during);
        assertThatThrownBy(() -> ArchiveRestore.checked(plan(after), this))
                .hasMessageContaining("a state before that is --target-lsn")
                .hasMessageContaining(end);
        assertThatThrownBy(() -> restore(after)).hasMessageContaining(end);
        clock.addAndGet(3 * HOUR);
        long caughtUp = commit('e');
        commit('f');
        assertRefused(during + 2 * HOUR);
        assertThat(restore(caughtUp)).isEqualTo("abcde");
    }

    @Test
    void aJumpOfSeconds_isFound_withinOneSegment() throws IOException {
        setError(4 * SECOND);
        cluster.commit('b');
        setError(0);
        cluster.commit('c');
        long after = clock.get() + 1;
        clock.addAndGet(10 * SECOND);
        commit('d');
        assertRefused(after);
    }

    @Test
    void aClockThatWasYearsBehind_spoilsOnlyThatWhile() throws IOException {
        long before = commit('b');
        commit('-');
        setError(-100_000 * HOUR);
        long during = commit('c');
        commit('d');
        assertThat(restore(before)).isEqualTo("ab");
        setError(0);
        commit('e');
        assertRefused(during);
    }

    @Test
    void theClockOfAPromotedSite_showsThatThePrimarysWasAhead() throws IOException {
        setError(2 * HOUR);
        long during = commit('b');
        try (var standby = cluster.copy()) {
            setError(0);
            standby.promote();
            standby.commitAndShip('c');
        }
        assertRefused(during);
    }

    @Test
    void theRetention_doesNotCountAJump() throws IOException {
        long before = commit('b');
        setError(10_000 * HOUR);
        commit('c');
        var listing = cluster.timeline().list();
        var day = Duration.ofDays(1);
        long now = clock.get();
        assertThat(RetentionPeriod.start(listing, now, SECOND, day, day))
                .isBetween(before - 24 * HOUR, before - 23 * HOUR);
        assertThat(RetentionPeriod.start(listing, now + 25 * HOUR, 25 * HOUR, day, day))
                .isEqualTo(now + HOUR);
        assertThat(RetentionPeriod.start(listing, now + 5 * SECOND, 0, Duration.ofSeconds(2), day))
                .isEqualTo(now + 3 * SECOND);
    }

    @Test
    void aClockThatWasAYearAhead_namesStatesAgain_onceItIsCorrected() throws IOException {
        long before = commit('b');
        commit('-');
        setError(9_000 * HOUR);
        long during = commit('c');
        setError(0);
        long first = commit('d');
        long second = commit('e');
        commit('f');
        assertThat(restore(before)).isEqualTo("ab");
        assertRefused(during);
        assertThat(restore(first)).isEqualTo("abcd");
        assertThat(restore(second)).isEqualTo("abcde");
        long kept = cluster.position().micros();
        clock.addAndGet(HOUR / 2);
        commit('-');
        var listing = cluster.timeline().list();
        assertThat(RetentionPeriod.startByCorrectedClock(listing, Duration.ofMinutes(30)))
                .isEqualTo(kept);
        assertThat(RetentionPeriod.startByCorrectedClock(listing, Duration.ofHours(1)))
                .isNegative();
        clock.set(first);
        commit('-');
        assertRefused(second);
    }
}
