package dev.mainstay.server.follow;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.group.EpochSettings;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// What a node tells its downstreams besides entries. It changes rarely.
///
/// @param isLive whether the entries that a leader commits reach this node now
/// @param leader the leader of the cluster that commits the entries; null if none is known
/// @param primary the members of that cluster
/// @param epochs the history of the entries, of which only the origin and the promotions are sent
public record SourceState(
        MemberId id,
        boolean isLive,
        long term,
        @Nullable MemberId leader,
        Membership primary,
        Epochs epochs) {

    void writeTo(ByteSink out) {
        FollowProtocol.putText(out, id.toString());
        FollowProtocol.putFlag(out, isLive);
        out.int64(term);
        FollowProtocol.putText(out, leader == null ? "" : leader.toString());
        FollowProtocol.putText(out, MembershipText.format(primary));
        FollowProtocol.putText(out, EpochSettings.promotionsText(epochs));
    }

    static SourceState read(ByteBuffer in) {
        var id = MemberId.parse(FollowProtocol.text(in));
        boolean isLive = FollowProtocol.flag(in);
        long term = in.getLong();
        var leader = FollowProtocol.text(in);
        return new SourceState(
                id,
                isLive,
                term,
                leader.isEmpty() ? null : MemberId.parse(leader),
                MembershipText.parse(FollowProtocol.text(in)),
                EpochSettings.parsePromotions(FollowProtocol.text(in)));
    }
}
