package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.link.Wiring;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Where a server or a client runs: in a network namespace, or directly on this machine.
///
/// @param prefix the words before a command that is to run in the zone
/// @param host the address at which all zones reach the zone's servers
record Zone(List<String> prefix, String host) {

    static final Zone LOOPBACK = new Zone(List.of(), "127.0.0.1");

    Zone {
        prefix = List.copyOf(prefix);
    }

    /// Returns the zones of the first three nodes of a network of namespaces.
    static List<Zone> threeOf(Wiring wiring) {
        return IntStream.range(0, 3)
                .mapToObj(node -> new Zone(wiring.prefix(node), wiring.address(node, node)))
                .toList();
    }

    /// Returns the command line that runs `line` in this zone.
    List<String> command(List<String> line) {
        return Stream.concat(prefix.stream(), line.stream()).toList();
    }
}
