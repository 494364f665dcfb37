package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.random.RandomGenerator;

/// A [Nemesis] assembled from functions.
record CompositeNemesis(
        Title title,
        String worksOn,
        IntUnaryOperator takesOf,
        Function<Arena, Optional<String>> obstacleIn,
        boolean isLasting,
        Doing doing)
        implements Nemesis {

    record Title(String family, String kind, String about) {}

    interface Doing {
        Fault begin(Arena arena, RandomGenerator random) throws IOException, InterruptedException;
    }

    static final String PROCESSES = "processes";
    static final String LINKS = "links";
    static final String LEADERSHIP = "leadership";

    /// Returns the size of the largest minority. A fault that needs all other nodes to finish takes
    /// this many, so that no overlapping fault takes a node.
    static int minority(int nodes) {
        return (nodes - 1) / 2;
    }

    /// Creates a nemesis that acts on processes, takes one node at a time, and works in every
    /// arena.
    static CompositeNemesis of(String family, String kind, String about, Doing doing) {
        return new CompositeNemesis(
                new Title(family, kind, about),
                PROCESSES,
                _ -> 1,
                _ -> Optional.empty(),
                false,
                doing);
    }

    CompositeNemesis on(String what) {
        return new CompositeNemesis(title, what, takesOf, obstacleIn, isLasting, doing);
    }

    CompositeNemesis taking(IntUnaryOperator nodes) {
        return new CompositeNemesis(title, worksOn, nodes, obstacleIn, isLasting, doing);
    }

    CompositeNemesis unless(Function<Arena, Optional<String>> obstacle) {
        return new CompositeNemesis(title, worksOn, takesOf, obstacle, isLasting, doing);
    }

    CompositeNemesis lasting() {
        return new CompositeNemesis(title, worksOn, takesOf, obstacleIn, true, doing);
    }

    @Override
    public String family() {
        return title.family();
    }

    @Override
    public String kind() {
        return title.kind();
    }

    @Override
    public String about() {
        return title.about();
    }

    @Override
    public int takes(int nodes) {
        return takesOf.applyAsInt(nodes);
    }

    @Override
    public Optional<String> obstacle(Arena arena) {
        return obstacleIn.apply(arena);
    }

    @Override
    public Fault begin(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        return doing.begin(arena, random);
    }
}
