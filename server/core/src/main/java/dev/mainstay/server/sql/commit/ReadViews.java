package dev.mainstay.server.sql.commit;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.Recency.WhenStale;
import dev.mainstay.sql.txn.store.ReplayControl;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Opens the view that a session's [Recency] asks for: this node's newest state, the state at which
/// its replay is paused, or the leader's state if this node's is too stale. Thread-safe.
final class ReadViews {

    private static final long IMPORT_MILLIS = 3_000;

    final ReplayControl replay = new ReplayControl(this::open, this::mustResumeReplay);

    private final Gateway gateway;
    private final LeaderLink link;
    private final GatewayWaits waits;
    private final LeasedReads leased;

    /// The newest LSN that was read from the leader. Later reads must not see an older state.
    private final AtomicLong newestLsnRead = new AtomicLong();

    ReadViews(Gateway gateway, LeaderLink link, GatewayWaits waits) {
        leased = new LeasedReads(gateway, link, waits);
        this.gateway = gateway;
        this.link = link;
        this.waits = waits;
    }

    ReadView open(Recency recency) {
        var paused = recency.mode() == Recency.Mode.LOCAL ? replay.view() : null;
        if (paused != null) {
            if (Long.compareUnsigned(paused.position().lsn(), recency.lsn()) >= 0
                    && Forks.of(paused).atLsn(recency.lsn()) == null) {
                return paused;
            }
            paused.close();
        }
        waits.awaitPosition(recency.lsn());
        switch (recency.mode()) {
            case STRICT -> waits.awaitReadBarrier(waits.deadline(), gateway::whenStrict);
            case LEASED -> leased.await();
            case BOUNDED -> {
                var elsewhere = openOnLeaderIfStale(recency);
                if (elsewhere != null) {
                    return elsewhere;
                }
                awaitFresh(recency);
            }
            case SESSION, LOCAL -> {}
        }
        return open();
    }

    ReadView open() {
        if (gateway.isDiverged()) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW, "the database system is in recovery mode")
                    .withDetail("This node did not hold what the others hold, and starts anew.");
        }
        waits.awaitStart(waits.deadline(), waits::canServe);
        return gateway.store().openReadView();
    }

    @Nullable ReadView openRemoteSnapshot(String name) {
        var self = gateway.status().self();
        for (var member : gateway.membership().members()) {
            var view = member.id().equals(self) ? null : link.exported(member, name, IMPORT_MILLIS);
            if (view != null) {
                try {
                    waits.awaitPosition(view.position().lsn());
                    return view;
                } catch (RuntimeException e) {
                    view.close();
                    throw e;
                }
            }
        }
        return null;
    }

    void tryCatchUp(Duration timeout) {
        if (gateway.status().leader() == null) {
            waits.pollVoters();
            return;
        }
        waits.tryCatchUp(Deadline.in(timeout));
    }

    private void awaitFresh(Recency recency) {
        if (!isFresh(recency)) {
            waits.awaitReadBarrier(
                    waits.deadline(),
                    (end, ready) -> gateway.whenFresh(recency.staleMillis(), end, ready));
        }
    }

    /// Returns whether a paused or delayed replay must resume. A full disk is one reason: the old
    /// view keeps the space of everything that has changed since.
    private boolean mustResumeReplay() {
        return gateway.leadingTerm() != 0 || gateway.isDiskFull() || gateway.isDiverged();
    }

    /// Returns a view on the leader, or null if the local state is fresh enough, the session does
    /// not want the leader's, or the leader cannot be reached.
    private @Nullable ReadView openOnLeaderIfStale(Recency recency) {
        if (recency.whenStale() != WhenStale.LEADER || gateway.isReadOnly() || isEnough(recency)) {
            return null;
        }
        try {
            var state = link.openView(waits.awaitLeader());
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
    private boolean isFresh(Recency recency) {
        long now = gateway.stalenessMillis();
        boolean isFresh = now >= 0 && now <= recency.staleMillis();
        if (!isFresh && recency.whenStale() == WhenStale.ERROR) {
            throw SqlErrors.wrongState("the state of this node is not proven to be new enough")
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
