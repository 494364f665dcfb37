package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.nemesis.PeerPorts.Port;
import dev.mainstay.jepsen.nemesis.PeerPorts.Rule;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The faults that leave a node of the primary alive, but slow or half reachable. Each method heals
/// its fault, and returns true if the fault has left evidence. For one thread.
final class PartialFaults {

    /// Longer than a request may wait, and shorter than the 30 s after which a node with a hung
    /// disk exits.
    private static final Duration LENGTH = Duration.ofSeconds(15);

    private static final Duration LINK_DELAY = Duration.ofMillis(50);
    private static final int LOSS_PERCENT = 5;

    private final Sites sites;

    PartialFaults(Sites sites) {
        this.sites = sites;
    }

    boolean delaySyncs(Host host, Duration each) throws InterruptedException {
        var witness = peers(host).getFirst().database("postgres");
        var complaint = "(?s).*%s needs [^;]* to sync its disk.*".formatted(host.name());
        var isNamed = false;
        var end = Deadline.in(LENGTH);
        host.disk().delaySyncs(each);
        try {
            while (end.sleep(Duration.ofSeconds(2))) {
                isNamed =
                        isNamed || witness.peek("SELECT detail FROM ha.health").matches(complaint);
            }
            return isNamed;
        } finally {
            host.disk().delaySyncs(Duration.ZERO);
        }
    }

    /// Makes the links between the host and its peers slow, uneven and lossy.
    boolean congest(Host host) throws IOException, InterruptedException {
        var links = sites.links();
        for (var peer : peers(host)) {
            links.delay(host.number(), peer.number(), LINK_DELAY, LINK_DELAY);
            links.delay(peer.number(), host.number(), LINK_DELAY, LINK_DELAY);
            links.lose(host.number(), peer.number(), LOSS_PERCENT);
            links.lose(peer.number(), host.number(), LOSS_PERCENT);
        }
        return healLinksLater(host);
    }

    boolean cutOneWay(Host host, boolean isOutgoing) throws IOException, InterruptedException {
        for (var peer : peers(host)) {
            if (isOutgoing) {
                sites.links().cut(host.number(), peer.number());
            } else {
                sites.links().cut(peer.number(), host.number());
            }
        }
        return healLinksLater(host);
    }

    boolean block(Host host, Port port) throws IOException, InterruptedException {
        var ports = sites.links().ports().orElseThrow();
        ports.filter(host.number(), port, Rule.DROP);
        try {
            Thread.sleep(LENGTH);
            return !ports.canConnect(host.number(), port);
        } finally {
            sites.heal();
        }
    }

    /// Stops the process for half a second after every tenth of a second.
    boolean starve(Host host) throws IOException, InterruptedException {
        var process = host.process().orElseThrow();
        var wasPaused = false;
        var end = Deadline.in(LENGTH);
        while (end.sleep(Duration.ofMillis(100))) {
            process.pause();
            try {
                Thread.sleep(500);
                wasPaused |= process.isPaused();
            } finally {
                process.resume();
            }
        }
        return wasPaused;
    }

    private boolean healLinksLater(Host host) throws IOException, InterruptedException {
        var before = hindered(host);
        try {
            Thread.sleep(LENGTH);
            return hindered(host) > before;
        } finally {
            sites.heal();
        }
    }

    private long hindered(Host host) throws IOException {
        var count = 0L;
        for (var peer : peers(host)) {
            count += sites.links().hindered(host.number(), peer.number());
            count += sites.links().hindered(peer.number(), host.number());
        }
        return count;
    }

    private List<Host> peers(Host host) {
        return sites.primary().stream().filter(peer -> !peer.equals(host)).toList();
    }
}
