package dev.mainstay.server.transport;

import dev.mainstay.server.telemetry.Journal;
import org.jspecify.annotations.Nullable;

/// Ends a process that must not serve any more, with one clear log line and no cleanup that could
/// make things worse. Any thread.
public final class Halt {

    /// `EX_IOERR` of `sysexits.h`.
    private static final int CODE = 74;

    private Halt() {}

    public static void now(String reason) {
        now(reason, null);
    }

    public static void now(String reason, @Nullable Throwable cause) {
        Journal.fatal(CODE, reason, cause);
    }
}
