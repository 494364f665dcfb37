package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalRotationTest {

    @Test
    void onlyAFullJournal_isCopiedAndEmptied(@TempDir Path folder) throws IOException {
        var journal = Files.writeString(folder.resolve("journal.log"), "four");
        JournalRotation.rotate(journal, 4);
        assertThat(journal).hasContent("four");
        JournalRotation.rotate(journal, 3);
        assertThat(journal).isEmptyFile();
        assertThat(folder.resolve("journal.log.1")).hasContent("four");
    }
}
