package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.Recency.WhenStale;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens views on the leader for bounded reads when this node's own state is too stale. Any thread.
final class LeaderViews {

    private final Gateway gateway;
    private final LeaderLink link;
    private final Supplier<Member> leader;

    /// The newest LSN that was read from the leader. Later reads must not see an older state.
    private final AtomicLong newestLsnRead = new AtomicLong();

    /// @param leader waits for a leader; throws [LostException] if it is this node
    LeaderViews(Gateway gateway, LeaderLink link, Supplier<Member> leader) {
        this.gateway = gateway;
        this.link = link;
        this.leader = leader;
    }

    /// Returns a view on the leader, or null if the local state is fresh enough, the session does
    /// not want the leader's, or the leader cannot be reached.
    @Nullable ReadView openIfStale(Recency recency) {
        if (recency.whenStale() != WhenStale.LEADER || gateway.isReadOnly() || isEnough(recency)) {
            return null;
        }
        try {
            var state = link.openView(leader.get());
            newestLsnRead.accumulateAndGet(state.position().lsn(), Math::max);
            return state;
        } catch (LostException _) {
            return null;
        }
    }

    private boolean isEnough(Recency recency) {
        long millis = gateway.stalenessMillis();
        return millis >= 0
                && millis <= recency.staleMillis()
                && gateway.store().position().lsn() >= newestLsnRead.get();
    }

    /// Returns whether this node is proven fresh enough. Throws 55000 instead of returning false if
    /// the session asks for an error.
    boolean isFresh(Recency recency) {
        long now = gateway.stalenessMillis();
        boolean isFresh = now >= 0 && now <= recency.staleMillis();
        if (!isFresh && recency.whenStale() == WhenStale.ERROR) {
            throw new SqlException(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the state of this node is not proven to be new enough")
                    .withDetail(
                            now < 0
                                    ? "Nothing is proven yet."
                                    : "It is at most %d ms old; ha.max_staleness is %d ms."
                                            .formatted(now, recency.staleMillis()))
                    .withHint("The leader is " + leaderAddress() + ".");
        }
        return isFresh;
    }

    private String leaderAddress() {
        var id = gateway.status().leader();
        return id == null
                ? "not known"
                : gateway.membership().find(id).map(Member::sqlAddress).orElse(id.name());
    }
}
