package dev.mainstay.client;

import dev.mainstay.client.internal.Liveness;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.hostchooser.GlobalHostStatusTracker;
import org.postgresql.hostchooser.HostStatus;
import org.postgresql.util.HostSpec;

/// The hosts in a URL of pgjdbc, and the means to keep pgjdbc away from the silent ones. pgjdbc
/// itself tries the hosts in turn, and waits for a frozen one, whose kernel accepts connections.
///
/// @param all empty if the hosts cannot be probed, or if the URL is that of another driver
/// @param avoidedUntil the hosts that answer but are of no use, each with a [System#nanoTime]
record JdbcHosts(String url, List<HostSpec> all, Map<String, Long> avoidedUntil) {

    private static final Pattern HOSTS = Pattern.compile("(?<=^jdbc:postgresql://)[^/?]+");
    private static final Pattern HOST = Pattern.compile("(.+?)(?::([0-9]{1,5}))?");
    private static final String DEFAULT_PORT = "5432";
    private static final long AVOIDED_NANOS = TimeUnit.SECONDS.toNanos(10);

    static JdbcHosts of(String url) {
        var all = new ArrayList<HostSpec>();
        var hosts = HOSTS.matcher(url);
        if (hosts.find() && !url.contains("socketFactory=")) {
            for (var one : hosts.group().split(",", -1)) {
                var parts = HOST.matcher(one);
                if (parts.matches()) {
                    int port =
                            Integer.parseInt(
                                    Objects.requireNonNullElse(parts.group(2), DEFAULT_PORT));
                    all.add(new HostSpec(parts.group(1), port));
                }
            }
        }
        return new JdbcHosts(url, List.copyOf(all), new ConcurrentHashMap<>());
    }

    static Liveness liveness(HostSpec host) {
        return Liveness.ofSql(host.toString());
    }

    void probe() {
        all.forEach(host -> liveness(host).probe());
    }

    /// Treats a host like a silent one for a while. Returns false if no other host is left.
    boolean avoid(HostSpec host) {
        avoidedUntil.put(host.toString(), System.nanoTime() + AVOIDED_NANOS);
        return !alternatives().isEmpty();
    }

    private boolean isUsable(HostSpec host) {
        long now = System.nanoTime();
        return !liveness(host).isSuspect()
                && avoidedUntil.getOrDefault(host.toString(), now) - now <= 0;
    }

    /// Returns the hosts to use if some hosts are silent and others are not, and otherwise none.
    List<HostSpec> alternatives() {
        var others = all.stream().filter(this::isUsable).toList();
        return others.size() < all.size() ? others : List.of();
    }

    String urlWithoutSilentHosts() {
        var others = alternatives().stream().map(HostSpec::toString).toList();
        return others.isEmpty()
                ? url
                : HOSTS.matcher(url)
                        .replaceFirst(Matcher.quoteReplacement(String.join(",", others)));
    }

    /// Makes a data source skip the silent hosts, through pgjdbc's cache of the hosts' roles. The
    /// others get the wanted role, because pgjdbc tries all hosts if none has it. That is safe:
    /// pgjdbc checks the role of each new connection.
    void steerDriver() {
        var others = alternatives();
        if (!others.isEmpty()) {
            boolean wantsFollower = url.matches("(?i).*targetServerType=(prefer)?s.*");
            var role = wantsFollower ? HostStatus.Secondary : HostStatus.Primary;
            for (var host : all) {
                GlobalHostStatusTracker.reportHostStatus(
                        host, others.contains(host) ? role : HostStatus.ConnectFail);
            }
        }
    }
}
