package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A member's attempts to fetch a checkpoint that have failed in a row. One that broke off with
/// more than any before it begins a new row: the next goes on where it was. Any thread.
final class FailedFetches {

    private static final int TOLERATED = 2;

    /// Longer than a leader waits for a new member that gets nowhere (`staging.timeout`).
    private static final Duration REMEMBERED = Duration.ofSeconds(90);

    /// The leader asks ten times a second, and each attempt writes to the journal.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private int count;
    private long lastNanos;
    private long bytesMost;

    /// An attempt has left what is in `incoming`.
    void brokeOff(Path incoming) {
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
        lastNanos = System.nanoTime();
    }

    /// A checkpoint was adopted.
    synchronized void forget() {
        count = 0;
        bytesMost = 0;
    }

    /// Whether they get nowhere, as without room on the disk. An attempt that lasts ends this after
    /// a while.
    synchronized boolean isFailing() {
        return count > TOLERATED && System.nanoTime() - lastNanos < REMEMBERED.toNanos();
    }

    /// Before the next attempt.
    Duration pause() {
        return isFailing() ? PAUSE : Duration.ZERO;
    }
}
