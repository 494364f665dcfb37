package dev.mainstay.simulator.cluster;

import java.util.List;

/// The faults of a simulation. Their labels are those of `torture`, which the checkers understand.
public enum FaultKind {
    /// What is left of a fault that the search for the fewest faults has taken out.
    NONE("none", 0),
    KILL("kill/one", 6),
    KILL_ALL("kill/all", 1),
    POWER("power/one", 3),
    POWER_ALL("power/all", 1),
    STOP("rolling/one", 2),
    PAUSE("pause/one", 5),
    STARVE("slow/process", 1),
    ISOLATE("partition/minority", 6),
    REFUSE("partition/refused", 2),
    CUT_IN("partition/one-way-in", 2),
    CUT_OUT("partition/one-way-out", 2),
    CUT_LINKS("partition/random", 2),
    DELAY("link/delay", 2),
    LOSS("link/loss", 2),
    BLOCK_GRPC("port/grpc", 3),
    BLOCK_RAFT("port/raft", 3),
    RESET("port/reset", 3),
    SLOW_SYNC("slow/sync-one", 3),
    SLOW_SYNC_ALL("slow/sync-all", 1),
    SLOW_APPLY("slow/reads", 3),
    SWITCHOVER("transfer/storm", 8),
    CLOCK("clock/jump", 1),
    READ_LEASES("setting/read-leases", 1),
    REPLACE("membership/replace", 1);

    private final String label;
    private final int weight;

    FaultKind(String label, int weight) {
        this.label = label;
        this.weight = weight;
    }

    /// Throws `IllegalArgumentException` for an unknown label.
    public static FaultKind labelled(String label) {
        for (var kind : values()) {
            if (kind.label.equals(label)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "no fault %s; there are %s".formatted(label, List.of(values())));
    }

    /// Returns how often the fault is chosen, in relation to the others.
    public int weight() {
        return weight;
    }

    public boolean isSlowness() {
        return label.startsWith("slow/") || label.startsWith("link/");
    }

    boolean hitsAll() {
        return label.endsWith("all") || this == CUT_LINKS;
    }

    @Override
    public String toString() {
        return label;
    }
}
