package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The threads of a system through which all transactions pass. Of PostgreSQL, these are only the
/// standbys' startup processes, which apply the log.
///
/// @param jobs the job of each thread, by its id in the kernel
record SerialThreads(Map<Long, Job> jobs) {
    enum Job {
        APPLY("StateMachineUpdater", "applies the log"),
        RECEIVE("raft-in", "receives entries and preloads their rows"),
        WRITE("SegmentedRaftLogWorker", "writes the log"),
        PROPOSE("proposer", "forms entries"),
        EVENT_LOOP("event-loop", "serves gRPC");

        private final Pattern inDump;
        final String description;

        Job(String threadName, String description) {
            this.inDump = Pattern.compile(threadName + ".* nid=([0-9]+)");
            this.description = description;
        }
    }

    static SerialThreads of(SqlSystem system) throws IOException {
        var jobs = new HashMap<Long, Job>();
        for (var server : system.servers()) {
            if (system.isJava()) {
                // The kernel keeps too little of a thread's name.
                var dump =
                        run(
                                System.getProperty("java.home") + "/bin/jcmd",
                                "" + server.pid(),
                                "Thread.print");
                for (var job : Job.values()) {
                    job.inDump
                            .matcher(dump)
                            .results()
                            .forEach(found -> jobs.put(Long.valueOf(found.group(1)), job));
                }
            } else {
                run("pgrep", "-P", "" + server.pid(), "-f", "startup")
                        .lines()
                        .forEach(pid -> jobs.put(Long.valueOf(pid), Job.APPLY));
            }
        }
        if (!jobs.containsValue(Job.APPLY)) {
            throw new IOException(system.name() + " has no apply thread");
        }
        return new SerialThreads(jobs);
    }

    private static String run(String... line) throws IOException {
        return ExternalCommand.run(List.of(line), Duration.ofMinutes(1)).out();
    }

    /// Runs a load, and returns the microseconds of processor time for one of its transactions, on
    /// the busiest thread of each job.
    Map<Job, Double> measure(SqlSuite.Trial load, SqlLoads side, int seconds) throws IOException {
        var before = nanos();
        long transactions = load.run(side, seconds).operations();
        var after = nanos();
        var micros = new EnumMap<Job, Double>(Job.class);
        jobs.forEach((thread, job) ->
                micros.merge(
                        job,
                        (after.getOrDefault(thread, 0L) - before.getOrDefault(thread, 0L))
                                / 1e3
                                / transactions,
                        Math::max));
        return micros;
    }

    private Map<Long, Long> nanos() throws IOException {
        var nanos = new HashMap<Long, Long>();
        for (long thread : jobs.keySet()) {
            try {
                nanos.put(
                        thread,
                        Long.valueOf(
                                Files.readString(Path.of("/proc", "" + thread, "schedstat"))
                                        .split(" ", 2)[0]));
            } catch (NoSuchFileException _) {
                // The thread has served a short connection.
            }
        }
        return nanos;
    }
}
