package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The steps of some sessions, in the order in which they are sent. While a session waits for a
/// lock, its steps are put off and those of the other sessions go first.
///
/// @param nodes the node of each session: 0 is the leader at the start, 1 is the follower that the
///   first switchover promotes, 2 is the other follower
record SqlSchedule(List<Integer> nodes, List<ScheduleStep> steps) {
    SqlSchedule {
        nodes = List.copyOf(nodes);
        steps = List.copyOf(steps);
    }

    /// Reads what [#toString] prints, or the transcript of a finding, whose outcomes are left out.
    static SqlSchedule parse(String text) {
        var lines = text.lines().filter(line -> line.matches("(nodes|[ABC*]) .*")).toList();
        return new SqlSchedule(
                Stream.of(lines.getFirst().split(" ")).skip(1).map(Integer::valueOf).toList(),
                lines.stream()
                        .skip(1)
                        .map(line -> ScheduleStep.of(line.charAt(0), line.substring(2)))
                        .toList());
    }

    /// Reads the schedules of a file by their titles, which follow `==`.
    static Map<String, String> readTexts(Path file) throws IOException {
        var texts = new LinkedHashMap<String, String>();
        for (var section : Files.readString(file).split("(?m)^== ", -1)) {
            var titleAndText = section.split("\n", 2);
            if (titleAndText.length > 1 && titleAndText[1].startsWith("nodes ")) {
                texts.put(titleAndText[0], titleAndText[1]);
            }
        }
        return texts;
    }

    List<Character> sessions() {
        return steps.stream()
                .filter(step -> !step.equals(ScheduleStep.SWITCHOVER))
                .map(ScheduleStep::session)
                .distinct()
                .sorted()
                .toList();
    }

    boolean hasDdl() {
        return steps.stream()
                .anyMatch(step -> step.text().matches("(create|alter|drop|truncate|reindex) .*"));
    }

    int nodeOf(char session) {
        return nodes.get(session - 'A');
    }

    /// The steps, followed by those that release all locks, so that every session comes to its end.
    List<ScheduleStep> stepsToTheEnd() {
        var all = new ArrayList<>(steps);
        for (char session : sessions()) {
            var own = steps.stream().filter(step -> step.session() == session).toList();
            var isOpen = false;
            for (var step : own) {
                isOpen = step.text().startsWith("begin") || (isOpen && !step.endsTransaction());
            }
            if (isOpen) {
                all.add(ScheduleStep.of(session, "commit"));
            }
            if (own.stream().anyMatch(step -> step.text().contains("advisory_lock"))) {
                all.add(ScheduleStep.of(session, "select pg_advisory_unlock_all()"));
            }
        }
        return all;
    }

    @Override
    public String toString() {
        return nodes.stream().map(String::valueOf).collect(Collectors.joining(" ", "nodes ", "\n"))
                + steps.stream().map(step -> step + "\n").collect(Collectors.joining());
    }
}
