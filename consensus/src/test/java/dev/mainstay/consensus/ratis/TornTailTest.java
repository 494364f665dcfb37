package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.LogIndex;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A power loss in the middle of a write must not keep a member down, and nothing else may truncate
/// its log. The tests use files that Ratis wrote.
class TornTailTest {

    private static final String LAST = "z".repeat(3_000);

    @TempDir Path root;
    private LocalGroup group;
    private LocalGroup.Node node;

    @BeforeEach
    void writeALog() throws Exception {
        group = LocalGroup.started(root, 1);
        node = group.awaitLeader();
        node.commit("first");
        node.commit(LAST);
        node.stop();
    }

    private Path segment() throws Exception {
        try (var files = Files.list(LogFixtures.current(node))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    /// Where the text of the last command starts.
    private int lastAt() throws Exception {
        var text = new String(Files.readAllBytes(segment()), StandardCharsets.ISO_8859_1);
        return text.indexOf(LAST);
    }

    private void overwrite(int at, byte[] bytes) throws Exception {
        try (var file = new RandomAccessFile(segment().toFile(), "rw")) {
            file.seek(at);
            file.write(bytes);
        }
    }

    @Test
    void anEntryWithASectorThatWasNeverWritten_isCutOff() throws Exception {
        int sector = (lastAt() / 512 + 2) * 512;
        overwrite(sector, new byte[512]);

        node.start();
        group.awaitLeader();
        node.commit("after");

        assertThat(node.machine().commands()).containsExactly("first", "after");
        group.close();
    }

    /// As after a clean stop, which makes the state durable without a checkpoint.
    @Test
    void aLostSector_ofAnEntryThatTheStateHas_keepsTheMemberDown() throws Exception {
        node.machine().flush();
        overwrite((lastAt() / 512 + 2) * 512, new byte[512]);
        var before = Files.readAllBytes(segment());

        assertThatThrownBy(node::start)
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining("damaged")
                .hasMessageContaining("replace this member");
        assertThat(Arrays.equals(Files.readAllBytes(segment()), before)).isTrue();
        group.close();
    }

    @Test
    void anEntryThatWasWrittenAndChanged_keepsTheMemberDown() throws Exception {
        overwrite(lastAt() + 1_000, "X".getBytes(StandardCharsets.US_ASCII));

        assertThatThrownBy(node::start)
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining("damaged")
                .hasMessageContaining("replace this member");
        group.close();
    }

    /// With a wrong length the entry reaches into unwritten space, and looks like a torn write. The
    /// length is a varint of two bytes.
    @ParameterizedTest
    @ValueSource(ints = {0x40, 0x80})
    void anEntryWhoseLengthHasChanged_keepsTheMemberDown(int changedBit) throws Exception {
        int at = entryAt(lastAt()) + 1;
        overwrite(at, new byte[] {(byte) (Files.readAllBytes(segment())[at] ^ changedBit)});

        assertThatThrownBy(node::start)
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining("damaged");
        group.close();
    }

    private int entryAt(int within) throws Exception {
        var segment = Segment.read(segment());
        int at = Segment.HEADER_BYTES;
        for (int end = segment.endOfEntry(at); end < within; end = segment.endOfEntry(at)) {
            at = end;
        }
        return at;
    }

    /// After a failed sync the kernel treats the pages as clean, so a second sync alone would write
    /// nothing.
    @Test
    void aGoodLog_isWrittenAgain_beforeItIsSynced() throws Exception {
        TornTail.check(LogFixtures.current(node).resolve(".."), LogIndex.NONE);
        var longAgo = FileTime.fromMillis(1_000_000);
        Files.setLastModifiedTime(segment(), longAgo);

        TornTail.check(LogFixtures.current(node).resolve(".."), LogIndex.NONE);

        assertThat(Files.getLastModifiedTime(segment())).isGreaterThan(longAgo);
        group.close();
    }

    @Test
    void aGoodLog_keepsItsBytes() throws Exception {
        var before = Files.readAllBytes(segment());

        TornTail.check(LogFixtures.current(node).resolve(".."), LogIndex.NONE);

        assertThat(Arrays.equals(Files.readAllBytes(segment()), before)).isTrue();
        group.close();
    }
}
