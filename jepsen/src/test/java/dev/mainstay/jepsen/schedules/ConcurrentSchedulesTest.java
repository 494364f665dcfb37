package dev.mainstay.jepsen.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.PostgresServers;
import dev.mainstay.jepsen.schedules.ScheduleGenerator.Placement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Do concurrent sessions get only outcomes that PostgreSQL could give? `jepsen/DESIGN.md` explains
/// the method and lists the system properties, which all begin with `schedules.`.
@Tag("blackbox")
@Tag("schedules")
class ConcurrentSchedulesTest {
    /// A switchover takes as long as several schedules, so it is the rarest placement.
    private static final String PLACEMENTS =
            "leader,leader,leader,follower,follower,follower,switchover";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private boolean areThresholdsTiny;
    private boolean areRegressionsChecked = true;

    @AfterEach
    void closeResources() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @Test
    void fixedSeeds_giveOnlyOutcomesOfPostgres() throws IOException {
        search(1, 16, 10);
    }

    @Test
    @Tag("long")
    void randomSeeds_giveOnlyOutcomesOfPostgres() throws IOException {
        search(ThreadLocalRandom.current().nextLong(1L << 40), Integer.MAX_VALUE, 900);
    }

    @Test
    void tinyThresholds_changeNoOutcome() throws IOException {
        areThresholdsTiny = true;
        areRegressionsChecked = false;
        search(101, 8, 5);
    }

    @Test
    @Tag("long")
    void tinyThresholds_changeNoOutcome_ofRandomSeeds() throws IOException {
        areThresholdsTiny = true;
        search(ThreadLocalRandom.current().nextLong(1L << 40), Integer.MAX_VALUE, 450);
    }

    private void search(long defaultSeed, int defaultCount, int defaultSeconds) throws IOException {
        var shrinkTime = Duration.ofSeconds(Integer.getInteger("schedules.shrink", 60));
        var search = new ScheduleSearch(postgres(), mainstay(), shrinkTime);
        var file = System.getProperty("schedules.file");
        if (file == null) {
            if (areRegressionsChecked) {
                checkFile(search, StatementGrammar.FOLDER.resolve("regressions.txt"));
            }
            checkSeeds(
                    search,
                    Long.getLong("schedules.seed", defaultSeed),
                    Integer.getInteger("schedules.count", defaultCount),
                    Duration.ofSeconds(Integer.getInteger("schedules.seconds", defaultSeconds)));
        } else {
            checkFile(search, Path.of(file));
        }
        System.out.println("verdicts: " + search.counts());
        assertThat(search.reports()).isEmpty();
    }

    private static void checkFile(ScheduleSearch search, Path file) throws IOException {
        for (var report : Files.readString(file).split("(?m)^== ", -1)) {
            var titleAndSteps = report.split("\n", 2);
            if (titleAndSteps.length > 1 && titleAndSteps[1].startsWith("nodes ")) {
                search.check(titleAndSteps[0], SqlSchedule.parse(titleAndSteps[1]));
            }
        }
    }

    private static void checkSeeds(ScheduleSearch search, long first, int count, Duration duration)
            throws IOException {
        var grammar = new StatementGrammar();
        var wanted = System.getProperty("schedules.topics", ".*");
        var topics = grammar.topics().stream().filter(topic -> topic.matches(wanted)).toList();
        var placements =
                listed("schedules.placements", PLACEMENTS)
                        .map(name -> Placement.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList();
        long deadline = System.nanoTime() + duration.toNanos();
        long seed = first;
        for (; seed - first < count && System.nanoTime() - deadline < 0; seed++) {
            search.check(
                    "seed " + seed, ScheduleGenerator.generate(grammar, topics, seed, placements));
        }
        System.out.printf("seeds %d to %d%n", first, seed - 1);
    }

    private SqlNodes postgres() throws IOException {
        if (System.getProperty("schedules.postgres") != null) {
            return running("schedules.postgres");
        }
        var server = closedLater(PostgresServers.start(0, "fsync=off"));
        return closedLater(new SqlNodes(List.of(server.port(0)), "postgres"));
    }

    private SqlNodes mainstay() throws IOException {
        if (System.getProperty("schedules.mainstay") != null) {
            return running("schedules.mainstay");
        }
        var cluster =
                closedLater(
                        areThresholdsTiny
                                ? MainstayCluster.startTiny(3)
                                : MainstayCluster.startCalm(3));
        var ports = IntStream.range(0, cluster.size()).mapToObj(cluster::sqlPort).toList();
        return closedLater(new SqlNodes(ports, "postgres"));
    }

    /// The property has the form `PORT[,PORT…][/DATABASE]`.
    private SqlNodes running(String property) throws IOException {
        var parts = (System.getProperty(property) + "/postgres").split("/", -1);
        var ports = Stream.of(parts[0].split(",")).map(Integer::valueOf).toList();
        return closedLater(new SqlNodes(ports, parts[1]));
    }

    private static Stream<String> listed(String property, String fallback) {
        return Stream.of(System.getProperty(property, fallback).split(","));
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        resources.push(resource);
        return resource;
    }
}
