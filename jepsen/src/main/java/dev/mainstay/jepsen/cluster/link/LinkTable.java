package dev.mainstay.jepsen.cluster.link;

import dev.mainstay.jepsen.nemesis.Links;
import dev.mainstay.jepsen.nemesis.PeerPorts;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// The state of every directed link between some nodes. Any thread.
public final class LinkTable implements Links {

    private final Link[][] links;
    private final int bearableLossPercent;
    // Written once, by the thread that opens the relays.
    private volatile Optional<Relays> relays = Optional.empty();

    public LinkTable(int nodes, int bearableLossPercent) {
        this.bearableLossPercent = bearableLossPercent;
        links = new Link[nodes][nodes];
        for (var from = 0; from < nodes; from++) {
            for (var to = 0; to < nodes; to++) {
                links[from][to] = new Link();
            }
        }
    }

    void attach(Relays opened) {
        relays = Optional.of(opened);
    }

    /// Gives every link a one-way delay that [#heal] does not remove.
    public void latency(Duration oneWay) {
        for (var row : links) {
            for (var link : row) {
                link.latencyNanos(oneWay.toNanos());
            }
        }
    }

    int nodes() {
        return links.length;
    }

    Link link(int from, int to) {
        return links[from][to];
    }

    @Override
    public void cut(int from, int to) {
        between(from, to).change(LinkImpairment::cut);
    }

    @Override
    public boolean canRefuse() {
        return relays.isPresent();
    }

    @Override
    public Optional<PeerPorts> ports() {
        return relays.map(PeerPorts.class::cast);
    }

    @Override
    public void refuse(int from, int to) throws IOException {
        between(from, to).change(LinkImpairment::refused);
        relays.orElseThrow().update();
    }

    @Override
    public void delay(int from, int to, Duration delay, Duration jitter) {
        between(from, to).change(h -> h.delayed(delay.toNanos(), jitter.toNanos()));
    }

    @Override
    public void lose(int from, int to, int percent) {
        between(from, to).change(h -> h.losing(percent));
    }

    @Override
    public int bearableLossPercent() {
        return bearableLossPercent;
    }

    @Override
    public void heal() throws IOException {
        for (var row : links) {
            for (var link : row) {
                link.change(_ -> LinkImpairment.NONE);
            }
        }
        var opened = relays;
        if (opened.isPresent()) {
            opened.get().heal();
        }
    }

    @Override
    public long hindered(int from, int to) {
        return between(from, to).hindered();
    }

    private Link between(int from, int to) {
        if (from == to) {
            throw new IllegalArgumentException("no link from node %d to itself".formatted(from));
        }
        return links[from][to];
    }
}
