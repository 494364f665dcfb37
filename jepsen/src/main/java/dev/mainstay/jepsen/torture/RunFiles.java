package dev.mainstay.jepsen.torture;

import dev.mainstay.jepsen.checker.Anomaly;
import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.HistoryFile;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import dev.mainstay.jepsen.report.CallTable;
import dev.mainstay.jepsen.report.Excerpts;
import dev.mainstay.jepsen.report.FaultBand;
import dev.mainstay.jepsen.report.NodeSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Reads a run's files back for checking and reporting. A history of hours does not fit in memory,
/// but that of one workload does.
final class RunFiles {

    static final String SIGHTINGS = "standings.jsonl";
    static final String FAULTS = "faults.jsonl";

    private final Path folder;
    private final List<Event> faultEvents;
    private final Map<String, Long> eventsByWorkload;
    private final long endNanos;

    private RunFiles(
            Path folder,
            List<Event> faultEvents,
            Map<String, Long> eventsByWorkload,
            long endNanos) {
        this.folder = folder;
        this.faultEvents = faultEvents;
        this.eventsByWorkload = eventsByWorkload;
        this.endNanos = endNanos;
    }

    /// Scans the history in a folder once.
    static RunFiles in(Path folder) throws IOException {
        var faults = new ArrayList<Event>();
        var workloads = new TreeMap<String, Long>();
        var end = new long[1];
        HistoryFile.forEach(
                folder.resolve(HistoryFile.NAME),
                event -> {
                    end[0] = event.nanos();
                    if (event.process() == Event.NEMESIS) {
                        faults.add(event);
                    } else {
                        workloads.merge(event.workload(), 1L, Long::sum);
                    }
                });
        return new RunFiles(folder, faults, workloads, end[0]);
    }

    Set<String> workloads() {
        return eventsByWorkload.keySet();
    }

    /// Returns the number of events of the largest workload.
    long eventsMax() {
        return eventsByWorkload.values().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /// Loads one workload's events together with the faults.
    RunHistory of(String workload) throws IOException {
        var events = new ArrayList<>(faultEvents);
        HistoryFile.forEach(
                source(workload),
                event -> {
                    if (event.workload().equals(workload)) {
                        events.add(event);
                    }
                });
        events.sort(Comparator.comparingLong(Event::index));
        return new RunHistory(events);
    }

    private Path source(String workload) {
        var own = folder.resolve("history-" + workload + ".jsonl");
        var isThere =
                Files.exists(own) || Files.exists(own.resolveSibling(own.getFileName() + ".gz"));
        return isThere ? own : folder.resolve(HistoryFile.NAME);
    }

    List<Op> faults() {
        return new RunHistory(faultEvents).faults();
    }

    List<FaultBand> bands() {
        return faults().stream().map(fault -> RunFileLines.band(fault, endNanos)).toList();
    }

    void writeFaults(Path into) throws IOException {
        Files.write(
                into.resolve(FAULTS),
                faults().stream().map(fault -> RunFileLines.of(fault, endNanos)).toList());
    }

    /// Returns the node samples in time order; empty if the folder has none.
    List<NodeSample> sightings() throws IOException {
        var file = folder.resolve(SIGHTINGS);
        if (!Files.exists(file)) {
            return List.of();
        }
        try (var lines = Files.lines(file)) {
            // A run that was killed leaves half a line at the end.
            return lines.filter(line -> line.endsWith("}"))
                    .map(RunFileLines::sighting)
                    .sorted(Comparator.comparingLong(NodeSample::nanos))
                    .toList();
        }
    }

    /// The data for the report.
    ///
    /// @param calls the calls of all workloads
    /// @param excerpts the events that make up the anomalies
    record Shown(CallTable calls, Excerpts excerpts) {}

    Shown shown(Collection<Anomaly> anomalies) throws IOException {
        var calls = new CallTable();
        var excerpts = new Excerpts(anomalies);
        HistoryFile.forEach(folder.resolve(HistoryFile.NAME), calls.andThen(excerpts));
        calls.finish();
        return new Shown(calls, excerpts);
    }
}
