package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryFilesTest {

    /// Two entries fill a segment.
    private static final int SEGMENT_BYTES = 60;

    @TempDir Path directory;

    private static CommittedEntry entry(long index) {
        return new CommittedEntry(
                new LogPosition(3, new LogIndex(index)), ByteBuffer.allocate(8).putLong(0, index));
    }

    private EntryFiles filled(long first, long last) throws IOException {
        var files = new EntryFiles(directory, SEGMENT_BYTES);
        for (long index = first; index <= last; index++) {
            files.append(List.of(entry(index)));
        }
        return files;
    }

    @Test
    void entries_areReadAgainAfterAReopen_upToTheReadersLimits() throws IOException {
        var _ = filled(10, 14);
        var files = new EntryFiles(directory, SEGMENT_BYTES);
        assertThat(files.readAfter(new LogIndex(9), 1_000)).containsExactly(entry(10), entry(11));
        assertThat(files.readAfter(new LogIndex(11), 1)).containsExactly(entry(12));
        assertThat(files.read(new LogIndex(11), new LogIndex(12), 1_000))
                .containsExactly(entry(12));
        assertThat(files.readAfter(new LogIndex(14), 1_000)).isEmpty();
        assertThatThrownBy(() -> files.readAfter(new LogIndex(8), 1))
                .isInstanceOf(EntriesGoneException.class);
    }

    @Test
    void aTornLastEntry_isOverwritten() throws IOException {
        var _ = filled(0, 1);
        var file = directory.resolve("log_0");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 50));
        var files = filled(1, 2);
        assertThat(files.readAfter(LogIndex.NONE, 1_000)).containsExactly(entry(0), entry(1));
    }

    @Test
    void aDamagedEntry_countsAsGone() throws IOException {
        var files = filled(0, 3);
        var file = directory.resolve("log_0");
        var bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1]++;
        Files.write(file, bytes);
        assertThat(files.readAfter(LogIndex.NONE, 1_000)).containsExactly(entry(0));
        assertThatThrownBy(() -> files.readAfter(new LogIndex(0), 1))
                .isInstanceOf(EntriesGoneException.class);
    }

    @Test
    void aPurge_keepsWhatFollowsTheLimit_andTheWantedBytesBeforeIt() throws IOException {
        var files = filled(0, 8);
        files.purge(new LogIndex(6), 64);
        assertThat(files.readAfter(new LogIndex(3), 1)).containsExactly(entry(4));
        assertThatThrownBy(() -> files.readAfter(new LogIndex(2), 1))
                .isInstanceOf(EntriesGoneException.class);
    }
}
