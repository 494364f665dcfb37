package dev.mainstay.simulator.machine;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The network between all hosts, and its faults.
public final class Network {

    final Map<InetAddress, Host> hosts = new LinkedHashMap<>();
    final List<Connection> connections = new ArrayList<>();
    private final List<Impairment> impairments = new ArrayList<>();
    private final Scheduler scheduler;
    private long latencyNanos = 100_000;

    /// @param server the host that accepts the connection, at `port`
    /// @param isNew whether the packet asks for a connection
    public record Packet(Host from, Host to, Host server, int port, boolean isNew) {}

    /// What happens to a packet.
    public enum Fate {
        ARRIVES,
        /// TCP sends the packet again, after a time that doubles.
        DROPPED,
        /// A firewall resets the sender's end of the connection.
        REJECTED
    }

    private record Impairment(Predicate<Packet> hits, Fate fate, long delayNanos) {}

    Network(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /// Sets the least time of a packet. Each takes up to twice as long.
    public void setLatency(Duration latency) {
        latencyNanos = latency.toNanos();
    }

    /// Delays some packets and decides their fate, until the returned action runs.
    public Runnable impair(Predicate<Packet> hits, Fate fate, Duration delay) {
        var impairment = new Impairment(hits, fate, delay.toNanos());
        impairments.add(impairment);
        return () -> impairments.remove(impairment);
    }

    /// Resets the open connections at the end that would send such packets. The other end notices
    /// when it sends.
    public void reset(Predicate<Packet> hits) {
        connections.stream()
                .filter(end -> hits.test(end.packet()))
                .toList()
                .forEach(Connection::reset);
    }

    /// Ends every process, and closes its files.
    public void shutDown() {
        hosts.values().forEach(Host::losePower);
    }

    long delay(Packet packet) {
        long nanos = latencyNanos;
        for (var impairment : impairments) {
            nanos +=
                    impairment.delayNanos > 0 && impairment.hits.test(packet)
                            ? impairment.delayNanos
                            : 0;
        }
        return nanos + scheduler.random.nextLong(nanos);
    }

    Fate fate(Packet packet) {
        for (var impairment : impairments) {
            if (impairment.fate != Fate.ARRIVES && impairment.hits.test(packet)) {
                return impairment.fate;
            }
        }
        return packet.to.isOn ? Fate.ARRIVES : Fate.DROPPED;
    }
}
