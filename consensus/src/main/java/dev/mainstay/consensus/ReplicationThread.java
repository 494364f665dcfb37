package dev.mainstay.consensus;

import java.io.IOException;
import java.nio.file.Path;

/// The thread that sends a leader's log to one follower, the counterpart of PostgreSQL's WAL
/// sender.
///
/// @param thread the operating system's thread id
/// @param startMillis when it started, in milliseconds since 1970
public record ReplicationThread(int thread, long startMillis) {

    private static final Path SELF = Path.of("/proc/thread-self");

    /// Describes the calling thread, as starting now.
    public static ReplicationThread here() {
        return new ReplicationThread(number(), System.currentTimeMillis());
    }

    /// Returns the calling thread's id, or the process id on systems without thread ids.
    private static int number() {
        try {
            return Integer.parseInt(SELF.toRealPath().getFileName().toString());
        } catch (IOException | NumberFormatException e) {
            return (int) ProcessHandle.current().pid();
        }
    }
}
