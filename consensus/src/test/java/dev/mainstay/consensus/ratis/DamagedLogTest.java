package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.LogIndex;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Damage to a log that a power loss cannot have caused. The files have the format that Ratis
/// writes.
class DamagedLogTest {

    private static final int ENTRY_BYTES = 100_000;

    @TempDir Path group;
    private Path file = Path.of("");

    @BeforeEach
    void aGroupWithALog() throws IOException {
        file = Files.createDirectory(group.resolve("current")).resolve("log_inprogress_10");
    }

    /// Entries from 10 on, and zeros behind them.
    private void write(int entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        var data = new byte[ENTRY_BYTES];
        Arrays.fill(data, (byte) 'x');
        for (int i = 0; i < entries; i++) {
            var entry = new ByteArrayOutputStream();
            LogEntryProto.newBuilder()
                    .setTerm(3)
                    .setIndex(10 + i)
                    .setStateMachineLogEntry(
                            StateMachineLogEntryProto.newBuilder()
                                    .setLogData(ByteString.copyFrom(data)))
                    .build()
                    .writeDelimitedTo(entry);
            var crc = new CRC32C();
            crc.update(entry.toByteArray());
            bytes.writeBytes(entry.toByteArray());
            bytes.writeBytes(ByteBuffer.allocate(4).putInt((int) crc.getValue()).array());
        }
        bytes.writeBytes(new byte[10_000]);
        Files.write(file, bytes.toByteArray());
    }

    /// Simulates a disk that never wrote a sector, or lost it later.
    private void loseASectorOfTheFirstEntry() throws IOException {
        var bytes = Files.readAllBytes(file);
        Arrays.fill(bytes, 1_024, 1_536, (byte) 0);
        Files.write(file, bytes);
    }

    private void check() throws Exception {
        TornTail.check(group, LogIndex.NONE);
    }

    private long entries() throws IOException {
        return Segment.read(file).last().map(LogEntryProto::getIndex).orElse(9L) - 9;
    }

    @Test
    void aLostSector_beforeWhatCanWaitForASync_endsTheLog() throws Exception {
        write(40);
        loseASectorOfTheFirstEntry();

        check();

        assertThat(entries()).isZero();
    }

    @Test
    void aLostSector_beforeMoreThanCanWaitForASync_keepsTheMemberDown() throws Exception {
        write(60);
        loseASectorOfTheFirstEntry();

        assertThatThrownBy(this::check)
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining(file + " is damaged at byte 8")
                .hasMessageContaining("cluster replace");
    }

    @Test
    void aLogThatIsKnownToHaveBeenLonger_keepsTheMemberDown() throws Exception {
        write(3);
        TornTail.check(group, new LogIndex(12));
        assertThat(entries()).isEqualTo(3);

        assertThatThrownBy(() -> TornTail.check(group, new LogIndex(13)))
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining("damaged at byte " + Segment.read(file).endOfWholeEntries());
    }

    @Test
    void aLostSector_inWhatIsKnownToHaveBeenSynced_keepsTheMemberDown() throws Exception {
        write(3);
        loseASectorOfTheFirstEntry();

        assertThatThrownBy(() -> TornTail.check(group, new LogIndex(10)))
                .isInstanceOf(CannotStartException.class)
                .hasMessageContaining("damaged at byte 8");
    }

    @Test
    void aState_provesTheLog_onlyBeyondTheFirstOneSeen_andBeyondWhatWasAdopted() throws Exception {
        var adopted = AdoptedIndex.in(group);
        assertThat(adopted.syncedBy(new LogIndex(5))).isEqualTo(LogIndex.NONE);
        assertThat(adopted.syncedBy(new LogIndex(5))).isEqualTo(LogIndex.NONE);
        assertThat(adopted.syncedBy(new LogIndex(6))).isEqualTo(new LogIndex(6));

        adopted.raiseTo(new LogIndex(20));
        adopted.raiseTo(new LogIndex(10));

        assertThat(adopted.syncedBy(new LogIndex(20))).isEqualTo(LogIndex.NONE);
        assertThat(adopted.syncedBy(new LogIndex(21))).isEqualTo(new LogIndex(21));
    }
}
