package dev.mainstay.server.telemetry;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.mainstay.server.release.Build;
import dev.mainstay.sql.memory.SqlThreads;
import io.grpc.ServerInterceptor;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.grpc.MetricCollectingServerInterceptor;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The node's metrics, in Prometheus' text form.
///
/// Any thread may record and scrape.
public final class Metrics {

    private static final String PREFIX = "mainstay.";

    /// Bounds of the latency buckets: from a read in memory to an election.
    private static final Duration[] BUCKETS =
            List.of(
                            100, 250, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000,
                            250_000, 500_000, 1_000_000, 2_500_000, 5_000_000)
                    .stream()
                    .map(micros -> Duration.ofNanos(micros * 1_000L))
                    .toArray(Duration[]::new);

    /// Matches the header of a source's figure that counts timed events. Prometheus reserves the
    /// suffix `_count` for summaries, and Micrometer has no summary that is read from elsewhere.
    private static final Pattern TIMER_COUNT =
            Pattern.compile("# HELP (mainstay_\\w+)_count (.*)\n# TYPE \\1_count gauge");

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final List<Runnable> refreshes = new CopyOnWriteArrayList<>();
    private final Map<String, Number> figures = new HashMap<>();
    private final Map<String, Meter> meters = new HashMap<>();

    private record Source(
            String prefix, Supplier<? extends Map<String, ? extends Number>> figures) {}

    public Metrics() {
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        Gauge.builder("process.resident.memory", Metrics::residentBytes)
                .description("Memory that the process has in use.")
                .baseUnit("bytes")
                .register(registry);
        if (ManagementFactory.getOperatingSystemMXBean()
                instanceof UnixOperatingSystemMXBean system) {
            bind(system);
        }
    }

    /// Registers the process metrics under the names that Prometheus' own clients use.
    private void bind(UnixOperatingSystemMXBean system) {
        Gauge.builder(
                        "process.open.fds",
                        system,
                        UnixOperatingSystemMXBean::getOpenFileDescriptorCount)
                .description("File handles in use.")
                .register(registry);
        Gauge.builder(
                        "process.max.fds",
                        system,
                        UnixOperatingSystemMXBean::getMaxFileDescriptorCount)
                .description("File handles that the process may have.")
                .register(registry);
        FunctionCounter.builder("process.cpu.seconds", system, of -> of.getProcessCpuTime() / 1e9)
                .description("Processor time that the process has used.")
                .register(registry);
    }

    /// Registers `mainstay_build_info`.
    public void registerBuildInfo(String member) {
        Gauge.builder("mainstay.build.info", () -> 1)
                .description("Always 1. The labels name this member, its version and its commit.")
                .tags("member", member, "version", Build.CURRENT.version())
                .tag("commit", Build.CURRENT.commitText())
                .register(registry);
    }

    /// Returns the resident memory from `/proc`; NaN on systems without it.
    public static double residentBytes() {
        try (var lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException | UncheckedIOException e) {
            return Double.NaN;
        }
    }

    /// Registers a gauge that is read at each scrape.
    ///
    /// @param name without the prefix `mainstay_`
    /// @param labels names and values by turns
    public void gauge(String name, String help, Supplier<Number> value, String... labels) {
        Gauge.builder(PREFIX + name, value).description(help).tags(labels).register(registry);
    }

    /// Registers a gauge with one label, whose values come and go.
    public void gauges(String name, String help, String label, Supplier<Map<String, Long>> values) {
        var family = MultiGauge.builder(PREFIX + name).description(help).register(registry);
        refreshes.add(() -> {
            var rows = new ArrayList<MultiGauge.Row<?>>();
            values.get()
                    .forEach((key, value) ->
                            rows.add(MultiGauge.Row.of(Tags.of(label, key), value)));
            family.register(rows, true);
        });
    }

    /// Registers a counter, like [#gauge]. Its name gets the suffix `_total`.
    public void counter(String name, String help, Supplier<Number> value, String... labels) {
        FunctionCounter.builder(PREFIX + name, this, _ -> value.get().doubleValue())
                .description(help)
                .tags(labels)
                .register(registry);
    }

    /// Registers a histogram whose name gets the suffix `_seconds`, and returns what takes its
    /// durations in nanoseconds.
    public LongConsumer histogram(String name, String help) {
        var timer =
                Timer.builder(PREFIX + name)
                        .description(help)
                        .serviceLevelObjectives(BUCKETS)
                        .distributionStatisticBufferLength(1)
                        .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /// Counts and times the calls to a gRPC server, by service, method and status.
    public ServerInterceptor calls() {
        return new MetricCollectingServerInterceptor(
                registry,
                counter -> counter,
                timer ->
                        timer.serviceLevelObjectives(BUCKETS)
                                // The maximum of a sliding window costs more than all the buckets.
                                .distributionStatisticBufferLength(1));
    }

    /// Exports every value of the map as `mainstay_<prefix>_<name>`. The supplier runs once per
    /// scrape, on the scraping thread, and must not block.
    public void add(String prefix, Supplier<? extends Map<String, ? extends Number>> figures) {
        sources.add(new Source(prefix, figures));
    }

    /// Returns all metrics. A metric that its source has dropped is unregistered: the last value of
    /// a removed member would keep an alert firing, and hide a successor with the same name.
    public String scrape() {
        return SqlThreads.call("metrics", this::collect);
    }

    private synchronized String collect() {
        refreshes.forEach(Runnable::run);
        var current = new HashMap<String, Number>();
        for (var source : sources) {
            source.figures()
                    .get()
                    .forEach((name, value) -> current.put(source.prefix() + "." + name, value));
        }
        if (!current.keySet().containsAll(figures.keySet())) {
            meters.values().forEach(registry::remove);
            meters.clear();
            figures.clear();
        }
        figures.putAll(current);
        current.keySet().forEach(figure -> meters.computeIfAbsent(figure, this::register));
        return TIMER_COUNT.matcher(registry.scrape()).replaceAll("# HELP $1 $2\n# TYPE $1 summary");
    }

    private Meter register(String figure) {
        var export = MetricNames.of(figure);
        var name = PREFIX + export.name();
        var tags = new ArrayList<Tag>();
        export.labels().forEach((key, label) -> tags.add(Tag.of(key, label)));
        return switch (export.kind()) {
            case COUNTER ->
                    FunctionCounter.builder(name, figures, all -> number(all, figure))
                            .description(export.help())
                            .tags(tags)
                            .register(registry);
            case GAUGE ->
                    Gauge.builder(name, figures, all -> export.scale() * number(all, figure))
                            .description(export.help())
                            .tags(tags)
                            .register(registry);
        };
    }

    private static double number(Map<String, Number> all, String figure) {
        return all.getOrDefault(figure, Double.NaN).doubleValue();
    }
}
