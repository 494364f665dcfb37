package dev.mainstay.jepsen.nemesis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A fault that impairs links until it is healed. The dropped or delayed traffic is its evidence.
final class LinkFault implements Fault {

    // The time limit for evidence. Leaders send several heartbeats per election timeout, so traffic
    // comes soon.
    private static final Duration FIRST_TRACE = Duration.ofSeconds(30);

    private final Arena arena;
    private final Links links;
    private final List<LinkEnds> wires;
    private final List<Integer> targets;
    private final String description;
    private final long before;
    private final long term;

    private LinkFault(
            Arena arena,
            Links links,
            List<LinkEnds> wires,
            List<Integer> targets,
            String description)
            throws IOException {
        this.arena = arena;
        this.links = links;
        this.wires = wires;
        this.targets = List.copyOf(targets);
        this.description = description;
        this.before = LinkEnds.hindered(links, wires);
        this.term = ArenaQueries.term(arena);
    }

    interface Hindering {
        void on(Links links, LinkEnds wire) throws IOException;
    }

    static LinkFault begin(
            Arena arena,
            List<LinkEnds> wires,
            List<Integer> targets,
            String description,
            Hindering hindering)
            throws IOException {
        var links = arena.links().orElseThrow();
        var fault = new LinkFault(arena, links, wires, targets, description);
        for (var wire : wires) {
            hindering.on(links, wire);
        }
        return fault;
    }

    @Override
    public List<Integer> targets() {
        return targets;
    }

    @Override
    public String description() {
        return description;
    }

    @Override
    public Evidence heal() throws IOException, InterruptedException {
        var deadline = Deadline.in(FIRST_TRACE);
        try {
            while (count() == 0 && !deadline.hasPassed()) {
                Thread.sleep(20);
            }
        } finally {
            links.heal();
        }
        var count = count();
        return new Evidence(
                count > 0,
                "%d pieces hindered on %s, %s"
                        .formatted(count, wires, ArenaQueries.terms(term, arena)));
    }

    private long count() throws IOException {
        return LinkEnds.hindered(links, wires) - before;
    }
}
