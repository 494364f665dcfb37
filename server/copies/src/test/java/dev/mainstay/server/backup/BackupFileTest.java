package dev.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.statemachine.Digest;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.command.TxnId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupFileTest {

    private static final long CLUSTER = 0xabcdef;

    @TempDir private Path folder;
    private Path backup;
    private Digest original;

    @BeforeEach
    void writeBackup() throws IOException {
        backup = folder.resolve("monday.bak");
        var image = folder.resolve("image");
        try (var store = StateImage.open(folder.resolve("state"))) {
            var commands =
                    List.of(
                            new Command.PutSetting(
                                    new TxnId(1, 1), 0, "color", new byte[] {1}, null),
                            new Command.GrantLease(new TxnId(1, 2), 0, 77, 600));
            var bytes = commands.stream().map(CommandCodec::encode).map(ByteBuffer::wrap).toList();
            store.apply(41, 9, 1_000_000, bytes, id -> false);
            original = store.digest();
            store.writeCheckpoint(image);
        }
        try (var out = Files.newOutputStream(backup)) {
            BackupFile.write(StateImage.describe(image, CLUSTER), image, out);
        }
    }

    @Test
    void restored_state_isThatOfTheBackup_andALogCanBeginBehindIt() throws IOException {
        var restored = folder.resolve("restored");

        var header = StateImage.restore(backup, restored);

        assertThat(header.cluster()).isEqualTo(CLUSTER);
        assertThat(header.index()).isEqualTo(41);
        try (var store = StateImage.open(restored)) {
            assertThat(header.digest()).isEqualTo(original.state());
            assertThat(store.recomputeDigest().hashKv()).isEqualTo(original.hashKv());
            assertThat(store.forks().gaps())
                    .singleElement()
                    .matches(gap -> gap.revision() == original.revision());
            assertThat(store.position().index()).isEqualTo(43);
            assertThat(store.position().term()).isEqualTo(1);
        }
    }

    @Test
    void length_isWhatIsWritten() throws IOException {
        assertThat(BackupFile.length(BackupFile.check(backup))).isEqualTo(Files.size(backup));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.001, 0.5, 0.999})
    void aBackup_thatIsCut_isRefusedByName(double part) throws IOException {
        try (var channel = FileChannel.open(backup, StandardOpenOption.WRITE)) {
            channel.truncate((long) (channel.size() * part));
        }
        assertRefused();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.3, 0.6, 0.999})
    void aBackup_withAChangedByte_isRefusedByName(double place) throws IOException {
        var bytes = Files.readAllBytes(backup);
        bytes[(int) (bytes.length * place)] ^= 0x10;
        Files.write(backup, bytes);
        assertRefused();
    }

    @Test
    void anotherFile_isNoBackup() throws IOException {
        Files.writeString(backup, "hello\n".repeat(1000), StandardCharsets.UTF_8);
        assertRefused();
    }

    private void assertRefused() {
        assertThatThrownBy(() -> BackupFile.check(backup))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("monday.bak");
    }
}
