package dev.mainstay.consensus.lease;

import java.nio.ByteBuffer;

/// What a leader adds to each append and heartbeat.
///
/// @param leader the number of the leader's member id
/// @param needsPromise whether the follower must promise to have the next leader wait
/// @param known the highest index that the leader has sent to anybody
/// @param holder the [LeaseAnswer#holder] that gets a lease, or 0 if the offer grants none
/// @param until when that lease ends, by the follower's clock
public record LeaseOffer(long leader, boolean needsPromise, long known, long holder, long until) {

    /// Grants nothing, and asks for no promise.
    public static final LeaseOffer NONE = new LeaseOffer(0, false, -1, 0, 0);

    public ByteBuffer encode() {
        return ByteBuffer.allocate(1 + 4 * Long.BYTES)
                .putLong(leader)
                .put((byte) (needsPromise ? 1 : 0))
                .putLong(known)
                .putLong(holder)
                .putLong(until)
                .flip();
    }

    public static LeaseOffer decode(ByteBuffer in) {
        return new LeaseOffer(
                in.getLong(), in.get() != 0, in.getLong(), in.getLong(), in.getLong());
    }
}
