package dev.mainstay.server.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.mainstay.server.telemetry.MutedThreads;
import dev.mainstay.server.warmup.IdleWarmup.Limits;
import dev.mainstay.server.warmup.IdleWarmup.Signals;
import dev.mainstay.server.warmup.client.TypicalTransactions;
import dev.mainstay.support.Await;
import dev.mainstay.support.BackgroundBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class IdleWarmupTest {

    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir private Path folder;

    /// How often the warm-up has asked for the load, which it does once in each pause.
    private final AtomicLong pauses = new AtomicLong();

    private static Limits limits(int transactions) {
        return new Limits(
                transactions, Duration.ZERO, Duration.ofMillis(1), HOUR, HOUR.multipliedBy(1_000));
    }

    private IdleWarmup start(Limits limits, Signals signals) {
        var warmup = new IdleWarmup(limits, signals, folder.resolve("warmup"));
        warmup.start();
        return warmup;
    }

    private DoubleSupplier load(double share) {
        return () -> {
            pauses.incrementAndGet();
            return share;
        };
    }

    private void awaitPauses() {
        long before = pauses.get();
        Await.until("the warm-up pauses", () -> pauses.get() > before + 5);
    }

    @Test
    void runsItsTransactions_andLeavesNoFileNoThreadAndNoLineInTheJournal() {
        var root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        var journal = new ListAppender<ILoggingEvent>();
        journal.addFilter(new MutedThreads());
        journal.start();
        var level = root.getLevel();
        root.setLevel(ch.qos.logback.classic.Level.INFO);
        root.addAppender(journal);
        try (var warmup = start(limits(40), new Signals(() -> 0, () -> 0, load(0), () -> -1))) {
            Await.until("the warm-up ends", () -> !warmup.isRunning());

            // The threads of other tests' nodes may still write.
            assertThat(List.copyOf(journal.list))
                    .noneMatch(line -> line.getThreadName().startsWith("warmup"))
                    .noneMatch(line -> line.getMessage().startsWith("leads the group"));
            assertThat(warmup.transactions()).isEqualTo(40);
        } finally {
            root.detachAppender(journal);
            root.setLevel(level);
        }
        assertThat(folder).isEmptyDirectory();
        Await.until(
                "its threads end",
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().startsWith("warmup")));
    }

    @Test
    void itsTransactions_doNotSlowTheNodesBackgroundWork() {
        var signals = new Signals(() -> 0, () -> 0, load(0), () -> -1);
        try (var warmup = start(limits(Integer.MAX_VALUE), signals)) {
            Await.until("the warm-up runs", () -> warmup.transactions() > 0);

            // The budget may still hold the requests of an earlier test.
            Await.until(
                    "background work has all processors",
                    () -> {
                        int before = warmup.transactions();
                        Thread.sleep(300);
                        return BackgroundBudget.OF_PROCESS.gauges().equals(Map.of("share", 1.0))
                                && warmup.transactions() > before;
                    });
        }
    }

    @Test
    void stopsWithinARound_whenAClientComes_andGoesOnAfterIt() {
        var isServing = new AtomicBoolean();
        var statements = new AtomicLong();
        var signals =
                new Signals(
                        () -> statements.addAndGet(isServing.get() ? 1 : 0),
                        () -> 0,
                        load(0),
                        () -> -1);
        var warmup = start(limits(Integer.MAX_VALUE), signals);
        try (warmup) {
            Await.until("the warm-up runs", () -> warmup.transactions() > 0);

            isServing.set(true);
            int done = warmup.transactions();
            awaitPauses();
            assertThat(warmup.transactions()).isBetween(done, done + TypicalTransactions.PER_ROUND);

            isServing.set(false);
            Await.until("the warm-up goes on", () -> warmup.transactions() > done + 10);
        }
        Await.until("closing ends the warm-up", () -> !warmup.isRunning());
    }

    @Test
    void waitsWhileTheMachineIsBusy_andEndsWhenClientsHaveWarmedTheNode() {
        var commits = new AtomicLong();
        try (var warmup =
                start(limits(40), new Signals(() -> 0, commits::get, load(0.6), () -> -1))) {
            awaitPauses();
            Await.until("a rolling restart need not wait", () -> !warmup.isAdvancing());
            assertThat(warmup.isRunning()).isTrue();

            commits.set(40);
            Await.until("the warm-up ends", () -> !warmup.isRunning());
            assertThat(warmup.transactions()).isZero();
        }
    }

    @Test
    void countsAsAdvancing_fromItsStart() {
        var patient = new Limits(40, HOUR, HOUR, HOUR, HOUR);
        try (var warmup = start(patient, new Signals(() -> 0, () -> 0, load(0), () -> -1))) {
            assertThat(warmup.isAdvancing()).isTrue();
        }
    }

    @Test
    void aFollowerWithFreeProcessors_warmsUpBesideItsClients() {
        var statements = new AtomicLong();
        try (var warmup =
                start(
                        limits(40),
                        new Signals(statements::incrementAndGet, () -> 0, load(0.6), () -> 0.7))) {
            Await.until("the warm-up ends", () -> !warmup.isRunning());
            assertThat(warmup.transactions()).isEqualTo(40);
        }
    }
}
