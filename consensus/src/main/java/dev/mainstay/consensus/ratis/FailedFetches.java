package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// Counts a member's consecutive failures to fetch a checkpoint. An attempt that got further than
/// all before it resets the count, because the next attempt resumes from there. Thread-safe.
final class FailedFetches {

    private static final int TOLERATED = 2;

    /// Longer than a leader waits for a joining member that makes no progress (`staging.timeout`).
    private static final Duration REMEMBERED = Duration.ofSeconds(90);

    /// The leader asks ten times a second, and each failed attempt logs a warning.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private int count;
    private Deadline rememberedUntil = Deadline.now();
    private long bytesMost;

    /// Records the progress of an interrupted attempt, whose files are in `incoming`.
    void recordProgress(Path incoming) {
        long bytes = bytesIn(incoming);
        synchronized (this) {
            if (bytes > bytesMost) {
                bytesMost = bytes;
                count = 0;
            }
        }
    }

    private static long bytesIn(Path folder) {
        try (var files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException _) {
            return 0;
        }
    }

    synchronized void add() {
        count++;
        rememberedUntil = Deadline.in(REMEMBERED);
    }

    /// Resets the count after a checkpoint was adopted.
    synchronized void reset() {
        count = 0;
        bytesMost = 0;
    }

    /// Returns whether the fetches make no progress, as on a full disk. It becomes false again when
    /// no attempt has failed for a while.
    synchronized boolean isFailing() {
        return count > TOLERATED && !rememberedUntil.hasPassed();
    }

    /// Returns the backoff before the next attempt.
    Duration pause() {
        return isFailing() ? PAUSE : Duration.ZERO;
    }
}
