package dev.mainstay.jepsen.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.disk.EmulatedDevices.Names;
import dev.mainstay.support.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Slow, full and failing disks and wrong clocks, as a JVM sees them.
@Timeout(60)
@Needs("cc")
class DiskAndClockTest {

    private static final Duration ROUNDING = Duration.ofMillis(20);

    /// Far less than the large shifts, and far more than a pause of a busy machine.
    private static final Duration NEAR = Duration.ofSeconds(30);

    private @TempDir Path folder;
    private EmulatedDevices emulation;
    private ScribeProcess scribe;

    @BeforeEach
    void start() throws IOException {
        var directory = Files.createDirectory(folder.resolve("data"));
        emulation = EmulatedDevices.in(folder.resolve("disks"), 1, _ -> directory, Names.LOOSE);
        scribe = ScribeProcess.start(emulation, directory);
    }

    @AfterEach
    void stop() {
        scribe.close();
    }

    @Test
    void aSlowDisk_takesItsTimeForEverySync() throws IOException {
        scribe.does("append a one");
        emulation.disks().slow(0, Duration.ofMillis(300));
        var before = System.nanoTime();
        scribe.does("sync a", "datasync a");
        var took = Duration.ofNanos(System.nanoTime() - before);
        emulation.disks().slow(0, Duration.ZERO);
        scribe.does("sync a");

        assertThat(took).isGreaterThanOrEqualTo(Duration.ofMillis(600));
        assertThat(emulation.disks().traces(0).slowed()).isEqualTo(2);
    }

    @Test
    void aFullDisk_refusesWhatNeedsSpace_andNothingElse() throws IOException {
        var page = "x".repeat(8192);
        scribe.does("append a " + page, "sync a");
        emulation.disks().full(0, true);

        assertThat(scribe.say("append a " + page)).contains("No space left on device");
        assertThat(scribe.say("mkdir y")).contains("No space left on device");
        assertThat(scribe.say("copy a b")).contains("No space left on device");
        assertThat(scribe.say("space")).isEqualTo("0");
        scribe.does("put a 0 yyy", "rename a c", "sync c", "remove c");
        assertThat(emulation.disks().traces(0).refused()).isGreaterThanOrEqualTo(4);

        emulation.disks().full(0, false);

        scribe.does("forget", "append a " + page, "mkdir y");
        assertThat(Long.parseLong(scribe.say("space"))).isPositive();
    }

    @Test
    void aFailingSync_isAnError_andCounted() throws IOException {
        scribe.does("append a one");
        emulation.disks().failSyncs(0, true);

        assertThat(scribe.say("sync a")).contains("Input/output error");
        assertThat(scribe.say("datasync a")).contains("Input/output error");
        assertThat(emulation.disks().traces(0).failed()).isEqualTo(2);
        assertThat(emulation.disks().hindered(0)).isEqualTo(2);
    }

    @Test
    void aShiftedClock_movesWhatTheJvmTellsOfTheTime_andNotItsNanoTime() throws IOException {
        for (var offset :
                Stream.of(-300_000, -100, 100, 300_000).map(Duration::ofMillis).toList()) {
            var nanosBefore = clocks()[2];
            emulation.clocks().shift(0, offset);
            var earliest = shifted(offset).minus(ROUNDING);
            var seen = clocks();
            var latest = shifted(offset).plus(ROUNDING);

            assertThat(Duration.ofMillis(seen[0])).isBetween(earliest, latest);
            assertThat(Duration.ofMillis(seen[1])).isBetween(earliest, latest);
            assertThat(Duration.ofNanos(seen[2] - nanosBefore)).isBetween(Duration.ZERO, NEAR);
            assertThat(emulation.clocks().offset(0)).isEqualTo(offset);
        }
        emulation.clocks().shift(0, Duration.ZERO);

        assertThat(Duration.ofMillis(clocks()[0])).isCloseTo(shifted(Duration.ZERO), NEAR);
    }

    @Test
    void aShiftedClock_leavesWaitsAlone() throws IOException {
        for (var offset : Stream.of(-300, 300).map(Duration::ofSeconds).toList()) {
            emulation.clocks().shift(0, offset);

            assertThat(Long.parseLong(scribe.say("park 200"))).isBetween(190L, NEAR.toMillis());
            assertThat(Long.parseLong(scribe.say("parkuntil 200")))
                    .isBetween(190L, NEAR.toMillis());
        }
    }

    @Test
    void aDriftingClock_gainsWithTime_andIsRightAgainWhenHealed() throws IOException {
        long began = System.nanoTime();
        emulation.clocks().drift(0, 100_000);
        scribe.say("park 500");
        var _ = clocks();
        var gained = emulation.clocks().offset(0);
        var tenth = Duration.ofNanos(System.nanoTime() - began).dividedBy(10);
        assertThat(gained).isBetween(Duration.ofMillis(50), tenth.plus(ROUNDING));

        emulation.clocks().drift(0, 0);

        var _ = clocks();
        assertThat(emulation.clocks().offset(0)).isEqualTo(Duration.ZERO);
    }

    @Test
    void aSlowMonotonicClock_losesTime_andItsWaitsLastLonger() throws IOException {
        slowDown();

        long began = System.nanoTime();
        long before = clocks()[2];
        long parkedMillis = Long.parseLong(scribe.say("park 100"));
        long shown = clocks()[2] - before;

        assertThat(parkedMillis).isBetween(95L, NEAR.toMillis());
        assertThat(shown).isLessThanOrEqualTo((System.nanoTime() - began) / 2);
        assertThat(emulation.clocks().slownessPercent()).isEqualTo(100);
    }

    @Test
    void aSlowNodesWallClock_keepsPaceWithItsMonotonicClock_betweenTwoSteps() throws IOException {
        slowDown();
        var least = Long.MAX_VALUE;

        // A step, or a pause between the two readings, spoils an attempt.
        for (var attempt = 0; attempt < 10 && least > ROUNDING.toMillis(); attempt++) {
            var before = clocks();
            scribe.say("park 100");
            var after = clocks();
            long monotonic = Duration.ofNanos(after[2] - before[2]).toMillis();
            least = Math.min(least, Math.abs(after[0] - before[0] - monotonic));
        }

        assertThat(least).isLessThanOrEqualTo(ROUNDING.toMillis());
    }

    /// Restarts the process with clocks that run at half speed.
    private void slowDown() throws IOException {
        scribe.close();
        emulation.clocks().slow(0, 100);
        scribe = ScribeProcess.start(emulation, folder.resolve("data"));
        var _ = clocks();
    }

    private long[] clocks() throws IOException {
        return Stream.of(scribe.say("clocks").split(" ", -1)).mapToLong(Long::parseLong).toArray();
    }

    private static Duration shifted(Duration offset) {
        return Duration.ofMillis(System.currentTimeMillis()).plus(offset);
    }
}
