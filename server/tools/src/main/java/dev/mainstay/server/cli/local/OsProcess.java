package dev.mainstay.server.cli.local;

import dev.mainstay.server.cli.terminal.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/// A process of the operating system. Its start time distinguishes it from a later process with the
/// same id.
///
/// @param birth a text that no other process with this id has
record OsProcess(long pid, String birth) {

    private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

    enum State {
        RUNNING,
        PAUSED,
        GONE
    }

    static Optional<OsProcess> find(long pid) {
        return birth(pid).map(birth -> new OsProcess(pid, birth));
    }

    static Optional<OsProcess> read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        var words = Files.readString(file).strip().split(" ", 2);
        return words.length == 2 && words[0].matches("\\d{1,10}")
                ? Optional.of(new OsProcess(Long.parseLong(words[0]), words[1]))
                : Optional.empty();
    }

    void write(Path file) throws IOException {
        Files.writeString(file, pid + " " + birth + "\n");
    }

    State state() {
        if (!birth(pid).equals(Optional.of(birth))) {
            return State.GONE;
        }
        return switch (field(pid, 3).orElse("R")) {
            case "Z", "X" -> isLastThread() ? State.GONE : State.RUNNING;
            case "T", "t" -> State.PAUSED;
            default -> State.RUNNING;
        };
    }

    /// Returns whether a zombie has no other threads. The main thread of a dying process can be a
    /// zombie while other threads are still ending, and its ports stay bound until they have.
    private boolean isLastThread() {
        return field(pid, 20).map(threads -> Integer.parseInt(threads) <= 1).orElse(true);
    }

    boolean isAlive() {
        return state() != State.GONE;
    }

    /// Sends a signal, unless the process is gone.
    void signal(String name) throws CommandFailure, IOException, InterruptedException {
        if (!isAlive()) {
            return;
        }
        var kill =
                new ProcessBuilder("/bin/sh", "-c", "kill -" + name + " " + pid)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        if (kill.waitFor() != 0 && isAlive()) {
            throw new CommandFailure("cannot send SIG" + name + " to process " + pid);
        }
    }

    /// Returns the start time in clock ticks since boot, with the boot's id: unlike wall-clock
    /// times, these do not change when the clock is set. Falls back to the wall-clock start time
    /// outside Linux.
    private static Optional<String> birth(long pid) {
        var ticks = field(pid, 22);
        if (ticks.isPresent()) {
            return ticks.map(t -> t + " " + boot());
        }
        return Files.exists(BOOT)
                ? Optional.empty()
                : ProcessHandle.of(pid)
                        .flatMap(p -> p.info().startInstant())
                        .map(Instant::toString);
    }

    private static String boot() {
        try {
            return Files.readString(BOOT).strip();
        } catch (IOException _) {
            return "";
        }
    }

    /// Returns a field of `/proc/pid/stat`, numbered as in proc(5); only fields 3 and later.
    private static Optional<String> field(long pid, int number) {
        try {
            var stat = Files.readString(Path.of("/proc", String.valueOf(pid), "stat"));
            // The second field is the command in brackets and may hold anything.
            var rest = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Optional.of(rest[number - 3]);
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
