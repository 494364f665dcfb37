package dev.mainstay.client;

import java.time.Duration;
import java.util.List;

/// A lease's time to live as the leader measures it, in whole seconds.
///
/// @param granted the time to live after each renewal
/// @param remaining the time until the lease expires unless it is renewed
/// @param keys the keys attached to the lease, if they were requested
public record LeaseTimes(Duration granted, Duration remaining, List<Bytes> keys) {

    public LeaseTimes {
        keys = List.copyOf(keys);
    }
}
