package dev.mainstay.consensus.lease;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// What a member adds to its vote: how long the next leader must wait for the leases of earlier
/// leaders.
///
/// @param remainingNanos by the number of the earlier leader's member id. Under its own number the
///   member reports the leases that it has granted itself
public record Promises(Map<Long, Long> remainingNanos) {

    /// Stands for the leader to whom a restarted member may have given its last promise.
    static final long FORGOTTEN_LEADER = 0;

    public Promises {
        remainingNanos = Map.copyOf(remainingNanos);
    }

    public ByteBuffer encode() {
        var out = ByteBuffer.allocate(remainingNanos.size() * 2 * Long.BYTES);
        remainingNanos.forEach((leader, nanos) -> out.putLong(leader).putLong(nanos));
        return out.flip();
    }

    public static Promises decode(ByteBuffer in) {
        var remaining = new HashMap<Long, Long>();
        while (in.hasRemaining()) {
            remaining.put(in.getLong(), in.getLong());
        }
        return new Promises(remaining);
    }
}
