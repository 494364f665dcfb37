package dev.mainstay.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BallastTest {

    private static final long PIECE = Ballast.PIECE_BYTES;
    private static final long RESERVE = 16 * PIECE;

    @TempDir Path directory;

    @Test
    void space_isKeptWhileThereIsEnough_andGivenUpInPiecesWhenThereIsNone() throws Exception {
        var ballast = new Ballast(directory, RESERVE);
        var file = directory.resolve("ballast");

        ballast.grow(RESERVE, RESERVE);
        assertThat(file).doesNotExist();
        for (int i = 0; i < 100; i++) {
            ballast.grow(10 * RESERVE, RESERVE);
        }
        assertThat(Files.size(file)).isEqualTo(2 * PIECE);

        assertThat(ballast.release(PIECE)).isFalse();
        assertThat(ballast.releaseSpare(0)).isTrue();
        assertThat(ballast.releaseSpare(0)).isFalse();
        assertThat(Files.size(file)).isEqualTo(PIECE);
        assertThat(ballast.release(0)).isTrue();
        assertThat(ballast.release(0)).isFalse();
        assertThat(file).doesNotExist();
    }
}
