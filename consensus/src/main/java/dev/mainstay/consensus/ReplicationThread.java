package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.file.Path;

/// The thread by which a leader sends its log to one follower.
///
/// @param thread its number, as the operating system's tools show it
/// @param startMillis when it began, since 1970
public record ReplicationThread(int thread, long startMillis) {

    private static final Path SELF = Path.of("/proc/thread-self");

    /// The thread that calls this, which begins to send now.
    public static ReplicationThread here() {
        return new ReplicationThread(number(), System.currentTimeMillis());
    }

    /// That of the process where threads have none.
    private static int number() {
        try {
            return Integer.parseInt(SELF.toRealPath().getFileName().toString());
        } catch (IOException | NumberFormatException e) {
            return (int) ProcessHandle.current().pid();
        }
    }
}
