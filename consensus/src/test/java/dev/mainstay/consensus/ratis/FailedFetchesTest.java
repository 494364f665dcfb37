package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedFetchesTest {

    private final FailedFetches failures = new FailedFetches();

    @Test
    void fetchesThatGetFurther_areNotFailing_howeverOftenTheyBreakOff(@TempDir Path incoming)
            throws IOException {
        for (int bytes = 1; bytes <= 10; bytes++) {
            breakOff(incoming, bytes);
        }

        assertThat(failures.isFailing()).isFalse();
        assertThat(failures.pause()).isZero();
    }

    @Test
    void fetchesThatGetNowhere_areFailing_untilOneIsAdopted(@TempDir Path incoming)
            throws IOException {
        for (int attempt = 0; attempt < 3; attempt++) {
            breakOff(incoming, 5);
        }

        assertThat(failures.isFailing()).isTrue();
        assertThat(failures.pause()).isPositive();
        failures.reset();
        assertThat(failures.isFailing()).isFalse();
    }

    private void breakOff(Path incoming, int bytes) throws IOException {
        Files.write(incoming.resolve("part"), new byte[bytes]);
        failures.recordProgress(incoming);
        failures.add();
    }
}
