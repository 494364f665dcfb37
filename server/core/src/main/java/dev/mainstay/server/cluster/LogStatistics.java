package dev.mainstay.server.cluster;

import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.server.sql.commit.CommitTimes;
import dev.mainstay.sql.service.Cluster.LogFile;
import dev.mainstay.sql.service.Cluster.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Reports the latency of each step of a commit, and the log's files. Any thread.
///
/// @param gauges the log's metrics, with times in seconds
/// @param files the directory of the log's segments
/// @param commits the total latency of this node's commits, including the steps on other nodes
public record LogStatistics(Supplier<Map<String, Double>> gauges, Path files, CommitTimes commits) {

    private static final long EPOCH_MICROS = 946_684_800_000_000L;
    private static final double MICROS = 1e6;

    /// The gauge of each step, in the order of a commit. `queue`, `write` and `sync` are this
    /// node's own part of `quorum`; `commit` spans all steps before it.
    private static final Map<String, String> STEPS = steps();

    private static Map<String, String> steps() {
        var steps = new LinkedHashMap<String, String>();
        steps.put("append", "proposals.append");
        steps.put("queue", "ratis.log_worker.queueingDelay");
        steps.put("write", "ratis.log_worker.writelogExecutionTime");
        steps.put("sync", "ratis.log_worker.syncTime");
        steps.put("quorum", "proposals.quorum");
        steps.put("apply", "apply");
        steps.put("commit", "commit");
        steps.put("extra_sync", "extra_sync");
        return steps;
    }

    List<Step> commitSteps(RecentTimes apply) {
        var now = new HashMap<>(gauges.get());
        apply.collect("apply", now);
        commits.commit.collect("commit", now);
        commits.extraSync.collect("extra_sync", now);
        var found = new ArrayList<Step>();
        STEPS.forEach((name, gauge) -> {
            var count = now.get(gauge + ".count");
            if (count != null && count > 0) {
                found.add(
                        new Step(
                                name,
                                count.longValue(),
                                micros(now, gauge + ".mean"),
                                micros(now, gauge + ".p99"),
                                micros(now, gauge + ".max")));
            }
        });
        return found;
    }

    private static long micros(Map<String, Double> gauges, String name) {
        return Math.round(gauges.getOrDefault(name, 0.0) * MICROS);
    }

    List<LogFile> logFiles() {
        var found = new ArrayList<LogFile>();
        try (var all = Files.list(files)) {
            for (var file : all.toList()) {
                if (file.getFileName().toString().startsWith("log_")) {
                    long millis = Files.getLastModifiedTime(file).toMillis();
                    found.add(
                            new LogFile(
                                    file.getFileName().toString(),
                                    Files.size(file),
                                    millis * 1_000 - EPOCH_MICROS));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }
}
