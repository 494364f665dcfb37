package dev.mainstay.server.follow;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.ByteBuffer;
import java.util.List;

/// A downstream's message to its upstream. The first one opens the stream after `index`, and the
/// later ones report progress.
///
/// @param index the last index that the downstream has on disk and has applied
/// @param nanos the downstream's clock, which the upstream echoes in its proofs of freshness
/// @param site the gRPC addresses of the downstream's standby cluster, if the upstream is outside
///   it
/// @param format the newest format that the downstream reads; 0 from the releases up to 0.4
record PullRequest(
        long cluster,
        Member member,
        long index,
        long lsn,
        long nanos,
        List<String> site,
        int format) {

    byte[] encode() {
        var out = new ByteSink(256).int64(cluster);
        FollowProtocol.putText(
                out, MembershipText.format(new Membership(List.of(member), List.of())));
        out.int64(index).int64(lsn).int64(nanos);
        FollowProtocol.putText(out, String.join("\n", site));
        return out.int32(format).toByteArray();
    }

    static PullRequest read(ByteBuffer in) {
        return new PullRequest(
                in.getLong(),
                MembershipText.parse(FollowProtocol.text(in)).voters().getFirst(),
                new LogIndex(in.getLong()).value(),
                in.getLong(),
                in.getLong(),
                FollowProtocol.text(in).lines().toList(),
                in.hasRemaining() ? in.getInt() : 0);
    }
}
