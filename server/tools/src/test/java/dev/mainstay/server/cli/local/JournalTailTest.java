package dev.mainstay.server.cli.local;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTailTest {

    @TempDir private Path folder;

    @Test
    void journals_areMergedByTime_andAStackTraceStaysWithItsEvent() throws IOException {
        var first = "1970-01-01T01:00:01.000+01:00 WARN first";
        var second = "{\"timestamp\":2000}";
        var third = "1970-01-01T00:00:03.000Z INFO third";
        var text = Files.write(folder.resolve("text"), List.of("old", first, "\tat Main", third));
        var json = Files.write(folder.resolve("json"), List.of(second));

        var lines =
                print(
                        new JournalTail("n0", json, 3),
                        new JournalTail("n1", text, 3),
                        new JournalTail("n2", folder.resolve("missing"), 3));

        assertThat(lines)
                .containsExactly("n1 " + first, "n1 \tat Main", "n0 " + second, "n1 " + third);
    }

    @Test
    void aFollowedJournal_givesEachWholeLineOnce_alsoAfterARotation() throws IOException {
        var file = Files.writeString(folder.resolve("journal"), "a line\n".repeat(30_000) + "ha");
        var tail = new JournalTail("n0", file, 20_000);
        assertThat(print(tail)).hasSize(20_000).allMatch("n0 a line"::equals);

        Files.writeString(file, "lf\n", APPEND);
        assertThat(print(tail)).containsExactly("n0 half");

        Files.writeString(file, "rotated\n");
        assertThat(print(tail)).containsExactly("n0 rotated");
    }

    private static List<String> print(JournalTail... tails) throws IOException {
        var lines = new ArrayList<String>();
        JournalTail.print(List.of(tails), lines::add);
        return lines;
    }
}
