package dev.mainstay.sql.session.load;

import static dev.mainstay.sql.session.load.LoadHistory.Resolution.MINUTES;
import static dev.mainstay.sql.session.load.LoadHistory.Resolution.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadHistoryTest {

    @TempDir private Path folder;

    private final DurationHistogram statements = new DurationHistogram();
    private LoadMeter.KeyValueTotals keys = new LoadMeter.KeyValueTotals(5, 5, 5);
    private long now = Duration.ofDays(9_000).toNanos() / 1_000;

    private LoadHistory start(String member) {
        var meter = new LoadMeter(() -> 0, () -> 0, statements, new DurationHistogram());
        var history = new LoadHistory(meter, () -> now);
        history.open(member, folder.resolve(member));
        sample(history, Duration.ZERO, 1);
        return history;
    }

    private void sample(LoadHistory history, Duration pause, int times) {
        for (int i = 0; i < times; i++) {
            now += pause.toNanos() / 1_000;
            history.sample(new LoadMeter.Resources(0, Double.NaN, 123_456_789_012L), keys);
        }
    }

    @Test
    void aSample_hasThePercentilesOfItsOwnStep() {
        var history = start("a");
        for (int millis = 1; millis <= 1_000; millis++) {
            statements.add(millis * 1_000_000L);
        }
        sample(history, Duration.ofSeconds(2), 2);

        var busy = history.rows(SECONDS).getFirst();
        assertThat((Double) busy.get("statement_p50_ms")).isCloseTo(500, withinPercentage(7));
        assertThat((Double) busy.get("statement_p99_ms")).isCloseTo(990, withinPercentage(7));
        assertThat(busy).containsEntry("disk_free_bytes", 123_456_789_012L);
        assertThat(history.rows(SECONDS).getLast()).doesNotContainKey("statement_p50_ms");
        assertThat(history.rows(MINUTES).getFirst())
                .containsEntry("statement_p99_ms", busy.get("statement_p99_ms"));
    }

    @Test
    void keysLeasesAndWatches_haveTheRatesOfTheirStep_afterARestartToo() {
        var history = start("a");
        keys = new LoadMeter.KeyValueTotals(45, 15, 25);
        sample(history, Duration.ofSeconds(2), 2);

        var rows = start("a").rows(SECONDS);
        double leases =
                (Double) Objects.requireNonNull(rows.getFirst().get("lease_requests_per_second"));
        assertThat(leases).isPositive();
        assertThat(rows.getFirst())
                .containsEntry("key_requests_per_second", 4 * leases)
                .containsEntry("watch_events_per_second", 2 * leases);
        assertThat(rows.getLast()).containsEntry("key_requests_per_second", 0.0);
    }

    @Test
    void aSlotOfRelease04_opensWithItsElevenFigures() throws IOException {
        var slot = ByteBuffer.allocate(128).putLong(now);
        for (int figure = 1; figure <= 14; figure++) {
            slot.putDouble(figure <= 11 ? figure : Double.NaN);
        }
        var checksum = new CRC32C();
        checksum.update(slot.array(), 0, 120);
        Files.createDirectory(folder.resolve("a"));
        Files.write(folder.resolve("a/61.seconds"), slot.putLong(checksum.getValue()).array());

        assertThat(start("a").rows(SECONDS).getFirst())
                .containsEntry("transactions_per_second", 1.0)
                .containsEntry("heap_bytes", 11L)
                .doesNotContainKey("key_requests_per_second");
    }

    @Test
    void copiedSamples_surviveARestart_andExpireWithTheirFiles() {
        var dying = start("a");
        sample(dying, Duration.ofMinutes(1), 1_200);
        var other = start("b");
        for (int calls = 0; calls < 2; calls++) {
            other.add("a", MINUTES, dying.own(MINUTES, other.newest("a", MINUTES)));
        }

        var restarted = start("b");
        assertThat(restarted.rows(MINUTES)).hasSize(1_200).isEqualTo(dying.rows(MINUTES));
        sample(restarted, Duration.ofDays(1), 8);
        assertThat(restarted.rows(MINUTES)).allMatch(row -> "b".equals(row.get("member")));
        assertThat(folder.resolve("b").toFile().list()).allMatch(name -> name.startsWith("62."));
    }

    @Test
    void theFiles_stopGrowing_andADamagedSampleIsLeftOut() throws IOException {
        sample(start("a"), Duration.ofSeconds(2), 700);
        var file = folder.resolve("a/61.seconds");
        var bytes = Files.readAllBytes(file);
        assertThat(bytes).hasSize(300 * 128);

        bytes[20] ^= 1;
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 30));
        assertThat(start("a").rows(SECONDS)).hasSize(298);
    }

    @Test
    void aNodeThatCannotWrite_keepsItsSamplesInMemory() throws IOException {
        Files.createFile(folder.resolve("a"));
        var history = start("a");
        history.add("b", SECONDS, List.of(Map.of("at", now, "commit_ms", 1.5)));
        sample(history, Duration.ofSeconds(2), 1);
        assertThat(history.rows(SECONDS)).hasSize(2);
        assertThat(history.rows(SECONDS).getLast()).containsEntry("commit_ms", 1.5);
    }
}
