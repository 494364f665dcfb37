package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/// A directed link by its ends.
record LinkEnds(int from, int to) {

    /// Returns the links whose (from, to) satisfies the predicate.
    static List<LinkEnds> where(int nodes, BiPredicate<Integer, Integer> isMeant) {
        var wires = new ArrayList<LinkEnds>();
        for (var from = 0; from < nodes; from++) {
            for (var to = 0; to < nodes; to++) {
                if (from != to && isMeant.test(from, to)) {
                    wires.add(new LinkEnds(from, to));
                }
            }
        }
        return wires;
    }

    static long hindered(Links links, List<LinkEnds> wires) throws IOException {
        var sum = 0L;
        for (var wire : wires) {
            sum += links.hindered(wire.from, wire.to);
        }
        return sum;
    }

    @Override
    public String toString() {
        return from + ">" + to;
    }
}
