package dev.mainstay.consensus.lease;

import java.nio.ByteBuffer;

/// What a follower adds to its response to a [LeaseOffer].
///
/// @param holder a random number that names this run of the follower's process, or 0 if the
///   follower wants no lease
/// @param time the follower's clock, from which its next lease counts
/// @param grantedNanos how much longer the leases may last that the follower granted as a leader
public record LeaseAnswer(long holder, long time, long grantedNanos) {

    public ByteBuffer encode() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(holder)
                .putLong(time)
                .putLong(grantedNanos)
                .flip();
    }

    public static LeaseAnswer decode(ByteBuffer in) {
        return new LeaseAnswer(in.getLong(), in.getLong(), in.getLong());
    }
}
