package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// One kind of fault.
public interface Nemesis {

    /// Returns the family's name, as `--nemesis` accepts it. A family such as `partition` may have
    /// several kinds.
    String family();

    /// Returns the name within the family, such as `leader-alone`.
    String kind();

    /// Returns a one-line description for `--list`.
    String about();

    /// Returns how many of `nodes` voters this fault may take out of service at once. Two
    /// overlapping faults together take only a minority; a fault that takes more runs alone.
    default int takes(int nodes) {
        return 1;
    }

    /// Returns whether each such fault lasts so long that the cluster must notice it and adapt.
    default boolean isLasting() {
        return false;
    }

    /// Names the resource that the fault acts on. Two faults on the same resource never overlap.
    default String worksOn() {
        return family();
    }

    /// Returns the reason why this fault is impossible in the arena, or empty if it is possible.
    Optional<String> obstacle(Arena arena);

    /// Begins the fault. It lasts until [Fault#heal].
    Fault begin(Arena arena, RandomGenerator random) throws IOException, InterruptedException;
}
