package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Membership;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counter;
import org.apache.ratis.thirdparty.com.codahale.metrics.Gauge;
import org.apache.ratis.thirdparty.com.codahale.metrics.Metric;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/// Reads Ratis' metrics from its registries, a few hundred values. Thread-safe.
///
/// Names are `ratis.<component>.<metric>`. A timer yields `.count`, and `.mean`, `.p99` and `.max`
/// in seconds.
final class RatisGauges {

    private static final double NANOS_PER_SECOND = 1e9;

    /// The member's number in the name of a figure that Ratis keeps per member.
    private static final Pattern OF_MEMBER = Pattern.compile("[._]([0-9a-f]{16})_");

    private RatisGauges() {}

    /// Adds the metrics of one member. Ratis keeps all registries of a process together, each named
    /// after its member.
    static void collect(String member, Map<String, Double> into) {
        var registries = MetricRegistries.global();
        for (var name : registries.getMetricRegistryInfos()) {
            if (name.getPrefix().contains(member)) {
                registries.get(name).ifPresent(registry -> collect(registry, into));
            }
        }
    }

    /// Adds the server's metrics. Ratis unregisters their registry when a leader steps down, but
    /// keeps updating it.
    static void collect(RaftServer.Division division, Map<String, Double> into) {
        if (division.getRaftServerMetrics() instanceof RatisMetrics metrics) {
            collect(metrics.getRegistry(), into);
        }
    }

    private static void collect(RatisMetricRegistry registry, Map<String, Double> into) {
        if (registry instanceof RatisMetricRegistryImpl ratis) {
            var name = ratis.getMetricRegistryInfo();
            var prefix = "ratis." + name.getMetricsComponentName() + ".";
            ratis.getDropWizardMetricRegistry()
                    .getMetrics()
                    .forEach((metric, value) ->
                            add(prefix + own(metric, name.getPrefix()), value, into));
        }
    }

    /// Drops the metrics of removed members, which Ratis keeps until the process exits.
    static void retainMembers(Membership membership, Map<String, Double> gauges) {
        gauges.keySet().removeIf(name -> isOfRemovedMember(name, membership));
    }

    private static boolean isOfRemovedMember(String name, Membership membership) {
        var found = OF_MEMBER.matcher(name);
        if (!found.find()) {
            return false;
        }
        long number = HexFormat.fromHexDigitsToLong(found.group(1));
        return Stream.concat(membership.members().stream(), membership.previous().stream())
                .noneMatch(member -> member.id().number() == number);
    }

    /// Strips the component and member name that Ratis puts before each metric.
    private static String own(String metric, String member) {
        int at = metric.indexOf(member + ".");
        return at < 0 ? metric : metric.substring(at + member.length() + 1);
    }

    private static void add(String name, Metric metric, Map<String, Double> into) {
        switch (metric) {
            case Counter counter -> into.put(name, (double) counter.getCount());
            case Timer timer -> {
                var times = timer.getSnapshot();
                into.put(name + ".count", (double) timer.getCount());
                into.put(name + ".mean", times.getMean() / NANOS_PER_SECOND);
                into.put(name + ".p99", times.get99thPercentile() / NANOS_PER_SECOND);
                into.put(name + ".max", times.getMax() / NANOS_PER_SECOND);
            }
            case Gauge<?> gauge -> {
                if (gauge.getValue() instanceof Number number) {
                    into.put(name, number.doubleValue());
                }
            }
            default -> {}
        }
    }
}
