package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.nemesis.Arena;
import dev.mainstay.jepsen.workload.WorkloadTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Saves the nodes' logs with the run, and searches them for messages that should never appear.
public final class Journals {

    private static final int LINES_MAX = 5;
    private static final int BEFORE_LAST_WORD = 4;
    private static final int MESSAGE_MAX = 1 << 16;
    // Matches messages that should never appear. The last alternative is the exit message of a node
    // that could not join.
    private static final Pattern BAD =
            Pattern.compile(
                    "^\\S+ (?:ERROR|FATAL) |AssertionError|OutOfMemoryError|^# A fatal error"
                            + "|^mainstay: (?!building)",
                    Pattern.MULTILINE);
    // Matches the start of a message. A line without a timestamp continues the previous message.
    private static final Pattern BEGIN = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT");

    // Matches a line about a client's statement, which says nothing about the node.
    private static final Pattern OF_CLIENT = Pattern.compile("^\\S+ INFO +(?:sql|slow) ");

    private static final Pattern LAST_WORD = Pattern.compile("^\\S+ FATAL ");

    // Matches the error of a stopping node that receives one more request from its leader.
    static final Pattern STOPPING =
            Pattern.compile(
                    "RaftServer\\$Division .* Failed appendEntries.*\n"
                            + ".*ServerNotReadyException: .*current state is CLOS");

    /// Tolerates no error that a fault of the disk would cause.
    public static final Journals STRICT = new Journals(List.of(STOPPING), List.of());

    private final List<Pattern> allowed;
    private final List<Pattern> allowedLastWords;

    /// @param allowed patterns of tolerated errors, matched against a message and its stack traces
    /// @param allowedLastWords patterns of tolerated fatal exits, matched against the FATAL line
    ///   and the few messages before it, because the cause is logged earlier and other threads log
    ///   in between
    Journals(List<Pattern> allowed, List<Pattern> allowedLastWords) {
        this.allowed = List.copyOf(allowed);
        this.allowedLastWords = List.copyOf(allowedLastWords);
    }

    /// Copies all logs and configurations into `nodes/` in the run's folder. Returns the copied
    /// logs by node name.
    static Map<String, Path> keep(Arena arena, Path folder) throws IOException {
        var kept = new TreeMap<String, Path>();
        for (var node = 0; node < arena.size(); node++) {
            var journal = arena.journal(node);
            if (Files.exists(journal)) {
                var name = WorkloadTarget.nodeName(node);
                var into = Files.createDirectories(folder.resolve("nodes").resolve(name));
                kept.put(name, Files.copy(journal, into.resolve("journal.log")));
                var configuration = journal.resolveSibling("node.conf");
                if (Files.exists(configuration)) {
                    Files.copy(configuration, into.resolve("node.conf"));
                }
            }
        }
        return kept;
    }

    /// Returns the first few forbidden messages, each prefixed with the node's name.
    public List<String> complaints(String node, Path journal) throws IOException {
        var found = new ArrayList<String>();
        // Latin-1 accepts any bytes that a crash may have left.
        try (var lines = Files.newBufferedReader(journal, StandardCharsets.ISO_8859_1)) {
            var before = new ArrayDeque<String>();
            var message = new StringBuilder();
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                if (OF_CLIENT.matcher(line).find()) {
                    continue;
                }
                if (BEGIN.matcher(line).find()) {
                    judge(node, before, message.toString(), found);
                    remember(message.toString(), before);
                    message.setLength(0);
                }
                if (message.length() < MESSAGE_MAX) {
                    message.append(line).append('\n');
                }
            }
            judge(node, before, message.toString(), found);
        }
        return found;
    }

    private static void remember(String message, Deque<String> before) {
        if (LAST_WORD.matcher(message).find()) {
            // The following messages come from a new process.
            before.clear();
            return;
        }
        before.add(message);
        if (before.size() > BEFORE_LAST_WORD) {
            before.remove();
        }
    }

    private void judge(String node, Collection<String> before, String message, List<String> found) {
        var bad = BAD.matcher(message);
        if (found.size() < LINES_MAX && bad.find() && !isAllowed(before, message)) {
            var line = message.lastIndexOf('\n', bad.start()) + 1;
            // The next lines of a message are its exception and the place that threw it.
            var shown =
                    message.substring(line)
                            .lines()
                            .limit(3)
                            .map(String::strip)
                            .map(Journals::shortened);
            found.add(node + ": " + shown.collect(Collectors.joining(" | ")));
        }
    }

    private boolean isAllowed(Collection<String> before, String message) {
        var isLastWord = LAST_WORD.matcher(message).find();
        var text = isLastWord ? String.join("", before) + message : message;
        return (isLastWord ? allowedLastWords : allowed)
                .stream().anyMatch(pattern -> pattern.matcher(text).find());
    }

    private static String shortened(String line) {
        return line.length() <= 400 ? line : line.substring(0, 400) + "…";
    }
}
