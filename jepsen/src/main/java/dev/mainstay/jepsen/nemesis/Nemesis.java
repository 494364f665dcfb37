package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// One kind of fault.
public interface Nemesis {

    /// As in `--nemesis`; a family such as `partition` may hold several faults.
    String family();

    /// Of its family, such as `leader-alone`.
    String kind();

    /// One line for `--list`.
    String about();

    /// Returns how many of `nodes` this fault may take out of service at once. Two overlapping
    /// faults together take only a minority; a fault that takes more runs alone.
    default int takes(int nodes) {
        return 1;
    }

    /// Names the resource that the fault acts on. Two faults on the same resource never overlap.
    default String worksOn() {
        return family();
    }

    /// Why it cannot be done in this arena; empty if it can.
    Optional<String> obstacle(Arena arena);

    /// Begins the fault. It lasts until [Fault#heal].
    Fault begin(Arena arena, RandomGenerator random) throws IOException, InterruptedException;
}
