package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogRetentionTest {

    private static final long LAST = 59;

    @TempDir Path current;

    @BeforeEach
    void threeClosedFilesAndAnOpenOne() throws IOException {
        write("log_0-9", 1_000);
        write("log_10-39", 1_000);
        write("log_40-49", 1_000);
        write("log_inprogress_50", 4_000);
        write("raft-meta", 100);
    }

    private void write(String name, int bytes) throws IOException {
        Files.write(current.resolve(name), new byte[bytes]);
    }

    private long purgeable(long bytes, long entries) throws IOException {
        return new LogRetention(bytes, entries).purgeable(current, LAST);
    }

    @Test
    void asManyFilesStay_asFitIntoTheBytes() throws IOException {
        assertThat(purgeable(3_000, Long.MAX_VALUE)).isEqualTo(-1);
        assertThat(purgeable(2_999, Long.MAX_VALUE)).isEqualTo(9);
        assertThat(purgeable(1_000, Long.MAX_VALUE)).isEqualTo(39);
        assertThat(purgeable(0, Long.MAX_VALUE)).isEqualTo(49);
    }

    @Test
    void noMoreFilesStay_thanHoldTheEntries() throws IOException {
        assertThat(purgeable(Long.MAX_VALUE, 51)).isEqualTo(-1);
        assertThat(purgeable(Long.MAX_VALUE, 50)).isEqualTo(9);
        assertThat(purgeable(Long.MAX_VALUE, 20)).isEqualTo(39);
        assertThat(purgeable(Long.MAX_VALUE, 0)).isEqualTo(49);
    }
}
