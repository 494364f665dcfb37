package dev.mainstay.simulator.cluster;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.spi.FilterReply;
import com.google.common.base.Throwables;
import dev.mainstay.server.telemetry.Journal;
import dev.mainstay.server.telemetry.RatisNoise;
import dev.mainstay.simulator.machine.Host;
import dev.mainstay.simulator.machine.Scheduler;
import dev.mainstay.simulator.machine.SimulatedProcess;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// All that one simulation has said, in order: the nodes' journals, the clients' calls, the faults,
/// and what went wrong.
public final class Trace {

    private static final Pattern ELECTED = Pattern.compile("from +CANDIDATE to LEADER at term");

    private static @Nullable Trace current;

    /// The faults that have begun, in the order of the plan.
    final List<Injection> injections = new ArrayList<>();

    private final Scheduler scheduler;
    private final List<String> lines = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private final Map<String, RatisNoise> filters = new HashMap<>();
    private final List<Host> leaders = new ArrayList<>();

    private long longestWaitMillis;

    /// @param kind the same for findings that probably have one cause
    public record Finding(String kind, String text) {}

    private Trace(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Returns a new trace, which gets the journals and the standard output of simulated processes.
    public static Trace begin(Scheduler scheduler) {
        if (current == null) {
            capture();
        }
        current = new Trace(scheduler);
        return current;
    }

    static Trace current() {
        return Objects.requireNonNull(current);
    }

    private static void capture() {
        var root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        var appender =
                new UnsynchronizedAppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        if (Scheduler.isSimulating()) {
                            current().log(event);
                        }
                    }
                };
        appender.start();
        root.addAppender(appender);
        Journal.open();
        System.setOut(capturing(System.out));
        System.setErr(capturing(System.err));
    }

    private static PrintStream capturing(PrintStream real) {
        return new PrintStream(real, true, StandardCharsets.UTF_8) {
            @Override
            public void write(byte[] bytes, int from, int length) {
                if (Scheduler.isSimulating()) {
                    new String(bytes, from, length, StandardCharsets.UTF_8)
                            .lines()
                            .forEach(current()::add);
                } else {
                    super.write(bytes, from, length);
                }
            }
        };
    }

    private void log(ILoggingEvent event) {
        var host = SimulatedProcess.current().host();
        if (filters.computeIfAbsent(host.toString(), _ -> new RatisNoise()).decide(event)
                == FilterReply.DENY) {
            return;
        }
        var logger = event.getLoggerName().substring(event.getLoggerName().lastIndexOf('.') + 1);
        var text = event.getLevel() + " " + logger + " " + event.getFormattedMessage();
        var cause = event.getThrowableProxy();
        var stack = cause == null ? "" : "\n" + ThrowableProxyUtil.asString(cause);
        if (event.getLevel().isGreaterOrEqual(Level.ERROR)
                || (text + stack).contains("AssertionError")) {
            fail("error of " + logger, text + stack);
        } else {
            add(
                    cause == null
                            ? text
                            : text + ": " + cause.getClassName() + ": " + cause.getMessage());
        }
        if (ELECTED.matcher(text).find()) {
            leaders.add(host);
        }
    }

    /// Adds a line, with the time in seconds and the calling thread's host.
    public void add(String text) {
        var host = Scheduler.isSimulating() ? SimulatedProcess.current().host() + " " : "";
        lines.add(BigDecimal.valueOf(scheduler.now() / 1_000, 6) + " " + host + text);
    }

    public void fail(String kind, String text) {
        add(text);
        findings.add(new Finding(kind, Scheduler.isSimulating() ? lines.getLast() : text));
    }

    public void fail(String kind, Throwable cause) {
        fail(kind, Throwables.getStackTraceAsString(cause));
    }

    public void noteWait(long millis) {
        longestWaitMillis = Math.max(longestWaitMillis, millis);
    }

    /// Returns the longest wait that a checker has judged, which shows how near a valid run was to
    /// the limit.
    public long longestWaitMillis() {
        return longestWaitMillis;
    }

    public List<String> lines() {
        return lines;
    }

    public List<Finding> findings() {
        return findings;
    }

    /// Returns the faults that have begun, with the targets' roles and the strengths that they had.
    public List<PlannedFault> faults() {
        return injections.stream().map(Injection::asCarriedOut).toList();
    }

    /// Returns the winner of each election so far.
    public List<Host> leaders() {
        return leaders;
    }

    /// Returns a hash of all lines, and of the time of every step of every thread.
    public long digest() {
        return scheduler.digest() * 31 + lines.hashCode();
    }
}
