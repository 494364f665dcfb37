package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndexRounds;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives [ReadIndexRounds] the state of the current Ratis server.
final class ThisMember implements ReadIndexRounds.LocalMember {

    private final MemberId self;
    private final Supplier<@Nullable RatisServer> current;

    ThisMember(MemberId self, Supplier<@Nullable RatisServer> current) {
        this.self = self;
        this.current = current;
    }

    @Override
    public MemberId self() {
        return self;
    }

    @Override
    public long term() {
        var server = current.get();
        return server == null ? Peers.NO_ANSWER : server.term();
    }

    @Override
    public boolean isReady() {
        var server = current.get();
        return server != null
                && server.isRunning()
                && server.division().getInfo().isLeader()
                && server.division().getInfo().isLeaderReady();
    }

    @Override
    public LogIndex committed() {
        var server = current.get();
        return server == null
                ? LogIndex.NONE
                : RatisTypes.index(server.division().getRaftLog().getLastCommittedIndex());
    }

    @Override
    public Membership membership() {
        var server = current.get();
        return server == null ? Membership.NONE : server.membership();
    }

    @Override
    public @Nullable Member leader() {
        var server = current.get();
        return server == null ? null : server.leader();
    }
}
