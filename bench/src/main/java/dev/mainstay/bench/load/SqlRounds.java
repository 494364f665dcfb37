package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlResult.Sample;
import dev.mainstay.bench.load.SqlSuite.Kind;
import dev.mainstay.bench.load.SqlSuite.Load;
import dev.mainstay.bench.load.SqlSuite.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs suites on several systems by turns, and prints each measurement at once. A load that fails
/// on a system is not tried there again; all other loads and systems go on.
final class SqlRounds {

    /// PostgreSQL compiles nothing, and only has to fill its caches.
    private static final int POSTGRES_WARMUP_SECONDS = 1;

    private final List<SqlSystem> systems;

    /// The results by their loads' labels.
    private final Map<String, SqlResult> results = new HashMap<>();

    private final long began = System.nanoTime();

    SqlRounds(List<SqlSystem> systems) {
        this.systems = List.copyOf(systems);
    }

    List<SqlResult> run(SqlSuite suite) throws InterruptedException {
        for (var tables : suite.tables()) {
            fill(tables, suite);
        }
        var loads = suite.loads().stream().filter(l -> !suite.tables().contains(l)).toList();
        warmUp(loads);
        int rounds = loads.stream().mapToInt(load -> load.schedule().rounds()).max().orElse(0);
        for (int round = 1; round <= rounds; round++) {
            for (var load : loads) {
                measure(load, round);
            }
        }
        for (int system = 0; system < systems.size(); system++) {
            attempt(loads, system, suite.check());
        }
        return suite.loads().stream().map(this::result).toList();
    }

    private void fill(Load tables, SqlSuite suite) throws InterruptedException {
        if (!results.containsKey(tables.label())) {
            measure(tables, 1);
        }
        for (int system = 0; system < systems.size(); system++) {
            if (result(tables).failure(system).isPresent()) {
                for (var load : suite.loads()) {
                    result(load).fail(system, "no tables: %s failed".formatted(tables.name()));
                }
            }
        }
    }

    /// Runs each load once, with the most clients. The first opponent goes first, so the answers
    /// that it gives to queries are the expected ones.
    private void warmUp(List<Load> loads) {
        var byName = new LinkedHashMap<String, Load>();
        loads.forEach(load -> byName.put(load.name(), load));
        for (int system = 0; system < systems.size(); system++) {
            int limit = systems.get(system).isJava() ? Integer.MAX_VALUE : POSTGRES_WARMUP_SECONDS;
            for (var load : byName.values()) {
                int seconds = Math.min(limit, load.schedule().warmupSeconds());
                if (seconds > 0) {
                    attempt(List.of(load), system, side -> load.trial().run(side, seconds));
                }
            }
        }
    }

    private void measure(Load load, int round) throws InterruptedException {
        var result = result(load);
        for (int turn = 0; turn < systems.size(); turn++) {
            // The order of the systems alternates.
            int system = round % 2 == 1 ? turn : systems.size() - 1 - turn;
            if (result.failure(system).isEmpty()) {
                try {
                    result.add(system, sample(load, systems.get(system)));
                } catch (IOException e) {
                    fail(List.of(load), system, e);
                }
            }
        }
        var cells = new ArrayList<String>();
        for (int system = 0; system < systems.size(); system++) {
            cells.add(systems.get(system).name() + " " + result.lastRound(system));
        }
        System.out.printf(
                "%4d s  round %d  %-40s %s%n",
                Duration.ofNanos(System.nanoTime() - began).toSeconds(),
                round,
                load.label(),
                String.join("  |  ", cells));
    }

    private static Sample sample(Load load, SqlSystem system)
            throws IOException, InterruptedException {
        load.before().run(system.loads());
        var before = system.cpu();
        var work = load.trial().run(system.loads(), load.schedule().seconds());
        // What standbys and compactions still have to do is a cost of this load, and must not slow
        // down the next system.
        system.awaitIdle(Duration.ofSeconds(load.kind() == Kind.BULK ? 10 : 1));
        double cpuMillis = system.cpu().minus(before).toNanos() / 1e6;
        return new Sample(work.perSecond(), cpuMillis / work.operations(), work.p99Millis());
    }

    /// Runs a step for the sake of some loads, unless all of them have failed on the system.
    private void attempt(List<Load> loads, int system, Step step) {
        if (loads.stream().anyMatch(load -> result(load).failure(system).isEmpty())) {
            try {
                step.run(systems.get(system).loads());
            } catch (IOException e) {
                fail(loads, system, e);
            }
        }
    }

    private void fail(List<Load> loads, int system, IOException cause) {
        var why = String.valueOf(cause.getMessage());
        for (var load : loads) {
            System.out.printf(
                    "FAILED: %s on %s: %s%n", load.label(), systems.get(system).name(), why);
            result(load).fail(system, why.lines().findFirst().orElse(""));
        }
    }

    private SqlResult result(Load load) {
        return results.computeIfAbsent(
                load.label(), label -> new SqlResult(label, load.kind(), systems.size()));
    }
}
