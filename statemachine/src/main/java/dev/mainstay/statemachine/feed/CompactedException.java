package dev.mainstay.statemachine.feed;

import java.io.Serial;

/// Thrown when a requested revision is below the KV floor, like etcd's `ErrCompacted`.
public final class CompactedException extends Exception {

    @Serial private static final long serialVersionUID = 1;

    private final long floor;

    public CompactedException(long floor) {
        super("compacted at revision " + floor);
        this.floor = floor;
    }

    public long floor() {
        return floor;
    }
}
