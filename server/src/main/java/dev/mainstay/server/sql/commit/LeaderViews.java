package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.Recency.WhenStale;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// States of the leader, for those to whom this node's own is too old. Any thread.
final class LeaderViews {

    private final Gateway gateway;
    private final LeaderLink link;
    private final Supplier<Member> leader;

    /// The newest position that was shown: nobody shall see an older state after it.
    private final AtomicLong shown = new AtomicLong();

    /// @param leader waits for it; [LostException] if it is this node
    LeaderViews(Gateway gateway, LeaderLink link, Supplier<Member> leader) {
        this.gateway = gateway;
        this.link = link;
        this.leader = leader;
    }

    /// Null if this node's own will do, or nothing better is to be had.
    @Nullable ReadView instead(Recency recency) {
        if (recency.whenStale() != WhenStale.LEADER || isEnough(recency)) {
            return null;
        }
        try {
            var state = link.state(leader.get());
            shown.accumulateAndGet(state.position().lsn(), Math::max);
            return state;
        } catch (LostException _) {
            return null;
        }
    }

    private boolean isEnough(Recency recency) {
        long millis = gateway.stalenessMillis();
        return millis >= 0
                && millis <= recency.staleMillis()
                && gateway.store().position().lsn() >= shown.get();
    }

    /// Whether this node is proven to be new enough. If not, and the session wants that, 55000.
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
        var id = gateway.standing().leader();
        return id == null
                ? "not known"
                : gateway.membership().find(id).map(Member::sqlAddress).orElse(id.name());
    }
}
