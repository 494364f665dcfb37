package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.link.NamespaceWiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// `bench/failover`: Mainstay, and PostgreSQL with Patroni and etcd, lose their leaders under the
/// same writer. The systems run side by side, each with its own hosts, thread and writers.
public final class CompareFailover {

    private static final Map<String, String> OPTIONS =
            Map.of(
                    "systems",
                    "mainstay,patroni,patroni@20/1/3",
                    "faults",
                    "kill,freeze,cut,switchover,slow-leader,slow-follower,loaded-kill",
                    "seconds",
                    "30",
                    "rows",
                    "4000000",
                    "repeats",
                    "5",
                    "timeout",
                    "2",
                    "journals",
                    "");
    private static final String MAINSTAY = "mainstay";
    private static final int JOURNAL_LINES = 10;

    /// The systems share the machine, except that a system under full load has it alone.
    private static final ReadWriteLock MACHINE = new ReentrantReadWriteLock();

    private final Options options;
    private final String system;
    private final HaCluster cluster;

    // Both are written by the system's thread, and read after its end.
    private final List<FailoverResult> results = new ArrayList<>();
    private boolean isComplete;

    private CompareFailover(Options options, String system)
            throws IOException, InterruptedException {
        this.options = options;
        this.system = system;
        cluster =
                system.equals(MAINSTAY) ? MainstayHosts.start(options) : PatroniHosts.start(system);
    }

    public static void main(String[] arguments) throws InterruptedException {
        try {
            System.exit(compare(Options.orExit(arguments, OPTIONS)) ? 0 : 1);
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            System.err.println("bench/failover: " + e.getMessage());
            System.exit(2);
        }
    }

    private static boolean compare(Options options) throws IOException, InterruptedException {
        var systems = List.of(options.text("systems").split(",", -1));
        var faults =
                Arrays.stream(options.text("faults").split(",", -1))
                        .map(CompareFailover::fault)
                        .distinct()
                        .toList();
        check(options, systems);
        var runs = new ArrayList<CompareFailover>();
        // The systems start one after the other, because each takes the first free network.
        for (var system : systems) {
            runs.add(new CompareFailover(options, system));
        }
        var threads =
                runs.stream().map(run -> Thread.ofPlatform().start(() -> run.run(faults))).toList();
        for (var thread : threads) {
            thread.join();
        }
        System.out.println("\n" + FailoverResult.HEADER);
        runs.forEach(run -> run.printRows(faults));
        boolean isPassed = runs.stream().allMatch(CompareFailover::isPassed);
        System.out.println(isPassed ? "\nPASS" : "\nFAIL");
        return isPassed;
    }

    private static HostFault fault(String label) {
        return Arrays.stream(HostFault.values())
                .filter(fault -> fault.label().equals(label))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "--faults takes %s: %s".formatted(OPTIONS.get("faults"), label)));
    }

    /// Refuses wrong options and an unfit machine before anything starts.
    private static void check(Options options, List<String> systems) throws IOException {
        for (var name : List.of("repeats", "timeout", "seconds")) {
            if (!options.text(name).matches("[1-9]\\d{0,3}")) {
                throw new IllegalArgumentException("--%s takes 1 to 9999".formatted(name));
            }
        }
        if (!options.text("rows").matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("--rows takes 1 to 999999999");
        }
        var patronis = systems.stream().filter(system -> !system.equals(MAINSTAY)).toList();
        for (var system : patronis) {
            if (!PatroniHosts.NAME.matcher(system).matches()) {
                throw new IllegalArgumentException(
                        "--systems takes mainstay, and patroni, patroni-strict or patroni-async"
                                + " with an optional @TTL/LOOP_WAIT/RETRY_TIMEOUT: "
                                + system);
            }
        }
        if (NamespaceWiring.obstacle().isPresent()) {
            throw new IOException(
                    "the hosts are network namespaces, which need root, /dev/net/tun and the"
                            + " program ip (Debian: iproute2)");
        }
        if (!patronis.isEmpty()) {
            System.out.println(PatroniHosts.versions());
        }
        System.out.printf(
                "The writer commits every %d ms, times out after %d s, and retries after %d ms.%n",
                PacedWriter.PERIOD.toMillis(),
                options.number("timeout"),
                PacedWriter.RETRY.toMillis());
    }

    private void run(List<HostFault> faults) {
        try (cluster) {
            try {
                measure(faults);
                isComplete = true;
            } catch (IOException | SQLException | InterruptedException | RuntimeException e) {
                System.out.println(system + " has failed: " + e);
                printEndsOfJournals();
            }
            keepJournals();
        } catch (IOException e) {
            System.out.println(system + ": " + e);
        }
    }

    private void measure(List<HostFault> faults)
            throws IOException, SQLException, InterruptedException {
        var trials =
                new FailoverTrials(
                        cluster,
                        Duration.ofSeconds(options.number("timeout")),
                        Duration.ofSeconds(options.number("seconds")),
                        options.number("rows"));
        MACHINE.readLock().lock();
        try {
            trials.createTable();
            repeat(
                    trials,
                    faults.stream().filter(fault -> fault != HostFault.LOADED_KILL).toList());
        } finally {
            MACHINE.readLock().unlock();
        }
        if (faults.contains(HostFault.LOADED_KILL)) {
            MACHINE.writeLock().lock();
            try {
                UncachedLoad.createTable(cluster, options.number("rows"));
                repeat(trials, List.of(HostFault.LOADED_KILL));
            } finally {
                MACHINE.writeLock().unlock();
            }
        }
    }

    private void repeat(FailoverTrials trials, List<HostFault> faults)
            throws IOException, SQLException, InterruptedException {
        for (int repeat = 0; repeat < options.number("repeats"); repeat++) {
            for (var fault : faults) {
                var result = trials.run(fault);
                results.add(result);
                System.out.printf(
                        Locale.ROOT,
                        "%tT %s, %s: %.2f s without writes, %d lost (%d with two primaries),"
                                + " %d kept so far; load average %.1f%n",
                        LocalTime.now(ZoneId.systemDefault()),
                        system,
                        fault.label(),
                        result.seconds(),
                        result.lost(),
                        result.splitBrain(),
                        trials.keptCommits(),
                        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
                keepJournals();
            }
        }
    }

    private void printEndsOfJournals() throws IOException {
        for (int host = 0; host < HaCluster.HOSTS; host++) {
            var lines = Files.readAllLines(cluster.journal(host));
            for (var line :
                    lines.subList(Math.max(0, lines.size() - JOURNAL_LINES), lines.size())) {
                System.out.printf("  n%d: %s%n", host, line);
            }
        }
    }

    private void keepJournals() throws IOException {
        if (options.text("journals").isEmpty()) {
            return;
        }
        var folder = Files.createDirectories(Path.of(options.text("journals")));
        for (int host = 0; host < HaCluster.HOSTS; host++) {
            var file = folder.resolve("%s-n%d.log".formatted(system.replace('/', '-'), host));
            Files.copy(cluster.journal(host), file, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void printRows(List<HostFault> faults) {
        for (var fault : faults) {
            var repeats = results.stream().filter(result -> result.fault() == fault).toList();
            if (!repeats.isEmpty()) {
                System.out.println(FailoverResult.row(system, repeats));
            }
        }
    }

    private boolean isPassed() {
        return isComplete
                && (!cluster.isSynchronous() || results.stream().allMatch(r -> r.lost() == 0));
    }
}
