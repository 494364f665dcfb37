package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// The threads that apply a system's log: one on each Mainstay node, and the startup process of
/// each PostgreSQL standby.
///
/// @param statistics the file `schedstat` of each
record ApplyThreads(List<Path> statistics) {
    private static final Pattern UPDATER = Pattern.compile("StateMachineUpdater\".* nid=([0-9]+)");

    static ApplyThreads of(SqlSystem system) throws IOException {
        var files = new ArrayList<Path>();
        for (var server : system.servers()) {
            for (long thread : system.isJava() ? ofNode(server.pid()) : ofStandby(server.pid())) {
                files.add(Path.of("/proc", "" + thread, "schedstat"));
            }
        }
        if (files.isEmpty()) {
            throw new IOException(system.name() + " has no apply thread");
        }
        return new ApplyThreads(files);
    }

    /// Asks the JVM, because the kernel keeps too little of a thread's name.
    private static List<Long> ofNode(long pid) throws IOException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var dump =
                ExternalCommand.run(List.of(jcmd, "" + pid, "Thread.print"), Duration.ofMinutes(1))
                        .out();
        return UPDATER.matcher(dump).results().map(found -> Long.valueOf(found.group(1))).toList();
    }

    private static List<Long> ofStandby(long pid) throws IOException {
        var line = List.of("pgrep", "-P", "" + pid, "-f", "startup");
        return ExternalCommand.run(line, Duration.ofMinutes(1))
                .out()
                .lines()
                .map(Long::valueOf)
                .toList();
    }

    /// Runs a load, and returns the microseconds of processor time that each thread has needed for
    /// one of its transactions.
    DoubleSummaryStatistics measure(SqlSuite.Trial load, SqlLoads side, int seconds)
            throws IOException {
        long[] before = nanos();
        long transactions = load.run(side, seconds).operations();
        long[] after = nanos();
        return IntStream.range(0, after.length)
                .mapToDouble(i -> (after[i] - before[i]) / 1e3 / transactions)
                .summaryStatistics();
    }

    private long[] nanos() throws IOException {
        var nanos = new long[statistics.size()];
        for (int i = 0; i < nanos.length; i++) {
            nanos[i] = Long.parseLong(Files.readString(statistics.get(i)).split(" ", 2)[0]);
        }
        return nanos;
    }
}
