package dev.mainstay.sql.script;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Runs the statements of a script, and returns its lines with the answers that a server gave.
public final class Player {

    private final Supplier<Server> servers;
    private final boolean keepsDifferences;

    private Player(Supplier<Server> servers, boolean keepsDifferences) {
        this.servers = servers;
        this.keepsDifferences = keepsDifferences;
    }

    /// Returns a player that reports every answer.
    public static Player testing(Supplier<Server> servers) {
        return new Player(servers, false);
    }

    /// Returns a player that keeps the script's own answers where they are marked as differences.
    static Player recording(Supplier<Server> servers) {
        return new Player(servers, true);
    }

    /// Plays the lines before the first title in one session, and each scenario in several. Each of
    /// these parts gets an empty database.
    public List<String> play(Script script) {
        var found = new ArrayList<String>();
        for (var part : script.parts()) {
            boolean isScenario = part.getFirst().startsWith(Script.TITLE);
            // A server that waits at other steps could never finish a scenario that differs.
            if (part.stream().allMatch(Script::isRemark)
                    || (isScenario && part.stream().anyMatch(this::isKept))) {
                found.addAll(part);
                continue;
            }
            try (var server = servers.get()) {
                found.addAll(isScenario ? Scenario.play(server, part) : playAlone(server, part));
            }
        }
        return found;
    }

    private List<String> playAlone(Server server, List<String> lines) {
        var found = new ArrayList<String>();
        boolean isMarked = false;
        boolean keepsAnswer = false;
        try (var session = server.connect()) {
            for (var line : lines) {
                if (Script.isRemark(line)) {
                    found.add(line);
                    isMarked |= isKept(line);
                } else if (!line.startsWith(Script.INDENT)) {
                    found.add(line);
                    var answer = session.ask(line);
                    keepsAnswer = isMarked;
                    isMarked = false;
                    if (!keepsAnswer) {
                        answer.lines().forEach(row -> found.add(Script.INDENT + row));
                    }
                } else if (keepsAnswer) {
                    found.add(line);
                }
            }
        }
        return found;
    }

    private boolean isKept(String line) {
        return keepsDifferences && line.startsWith(Script.DIFFERS);
    }
}
