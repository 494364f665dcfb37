package dev.mainstay.server.cli.terminal;

import dev.mainstay.server.archive.recovery.RecoveryProgress;
import dev.mainstay.server.archive.store.TransferMonitor;
import dev.mainstay.support.Deadline;
import java.io.Console;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Shows the phases of a long command as bars. A terminal gets one line that is redrawn. Other
/// output gets a line every few seconds, and one at the end of each phase.
public final class ProgressBar implements RecoveryProgress {
    private static final int WIDTH = 30;

    private final boolean isTerminal =
            Optional.ofNullable(System.console()).map(Console::isTerminal).orElse(false);
    private final Duration period = Duration.ofMillis(isTerminal ? 100 : 5_000);

    private @Nullable String phase;
    private long total;
    private long done;
    private Deadline nextDraw = Deadline.now();

    @Override
    public TransferMonitor begin(String name, long bytes) {
        finish();
        phase = name;
        total = bytes;
        done = 0;
        nextDraw = Deadline.in(period);
        return this::advance;
    }

    private void advance(long bytes) {
        done += bytes;
        if (nextDraw.hasPassed()) {
            nextDraw = Deadline.in(period);
            draw((double) done / Math.max(total, done), isTerminal ? "\r" : "\n");
        }
    }

    private void draw(double share, String end) {
        int filled = (int) (share * WIDTH);
        System.out.printf(
                Locale.ROOT,
                "[%s%s] %3d%% of %.1f MB: %s%s",
                "#".repeat(filled),
                ".".repeat(WIDTH - filled),
                (int) (100 * share),
                total / 1e6,
                phase,
                end);
        System.out.flush();
    }

    private void finish() {
        if (phase != null) {
            draw(1, "\n");
            phase = null;
        }
    }

    @Override
    public void say(String line) {
        finish();
        Terminal.print(line);
    }
}
