package dev.mainstay.server.follow;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReadIndexRounds;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tells [ReadIndexRounds] whom a node that pulls its entries must ask for a read index: the leader
/// of the cluster that commits them. The node itself never leads.
record PrimaryLeader(MemberId self, FollowFile file, Supplier<@Nullable MemberId> leaderId)
        implements ReadIndexRounds.LocalMember {

    @Override
    public long term() {
        return 0;
    }

    @Override
    public boolean isReady() {
        return false;
    }

    @Override
    public LogIndex committed() {
        return LogIndex.NONE;
    }

    @Override
    public Membership membership() {
        return file.get().primary();
    }

    @Override
    public @Nullable Member leader() {
        var id = leaderId.get();
        return id == null ? null : membership().find(id).orElse(null);
    }
}
