package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.ReplayGap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings a restarted member back to the state that it had shown, without a leader. Thread-safe.
///
/// Raft keeps the commit index in memory, so Ratis starts from the last flush of the state. But
/// every entry up to the [AppliedPosition] is committed, and this class tells Ratis so. A member
/// applies only what its log has synced. So a member that has applied its whole log lacks nothing,
/// and otherwise has a [ReplayGap] until a leader has decided on the remaining entries.
final class StartupReplay implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupReplay.class);
    private static final long POLL_MILLIS = 5;

    private final RatisServer.Plan plan;
    private final MemberEvents.Host host;
    private final AppliedPosition applied;

    /// @param index the replay ends here
    /// @param logEnd the last entry that the log had at the start
    private record Goal(long index, LogPosition logEnd, ReplayGap gap) {}

    /// Volatile: written once by [#begin].
    private volatile Goal goal = new Goal(-1, LogPosition.NONE, ReplayGap.NONE);

    StartupReplay(RatisServer.Plan plan, MemberEvents.Host host) throws CannotStartException {
        this.plan = plan;
        this.host = host;
        try {
            applied = new AppliedPosition(plan.settings().directory());
        } catch (IOException e) {
            throw new CannotStartException("cannot open the applied position: " + e, e);
        }
    }

    /// Starts the replay on the first server of this process.
    void begin(RatisServer server) {
        var division = server.division();
        // Ratis commits under this lock too.
        synchronized (division) {
            goal = findGoal(server);
            var _ = division.getRaftLog().updateCommitIndex(goal.index, server.term(), false);
        }
        if (goal.gap == ReplayGap.NONE) {
            applying(plan.machine().durable());
        }
        applied.startSyncing(e -> host.failed("cannot sync the applied position", e));
    }

    private Goal findGoal(RatisServer server) {
        var recorded = applied.newest();
        var log = server.division().getRaftLog();
        long committed = log.getLastCommittedIndex();
        var last = log.getLastEntryTermIndex();
        var end =
                last == null
                        ? LogPosition.NONE
                        : new LogPosition(last.getTerm(), new LogIndex(last.getIndex()));
        var gap = recorded == null ? ReplayGap.UNKNOWN : ReplayGap.LAST_SECOND;
        if (recorded != null && recorded.index().value() > committed) {
            // The files may have been copied one by one. An earlier entry of the recorded term is
            // from the same leader, and so is committed too.
            var entry = log.getTermIndex(Math.min(recorded.index().value(), end.index().value()));
            if (entry != null && entry.getTerm() == recorded.term()) {
                committed = Math.max(committed, entry.getIndex());
            }
            if (committed < recorded.index().value()) {
                LOG.warn(
                        "the log lacks entry {}, which this member had applied",
                        recorded.index().value());
                return new Goal(committed, recorded, ReplayGap.UNKNOWN);
            }
        }
        return new Goal(committed, end, committed >= end.index().value() ? ReplayGap.NONE : gap);
    }

    /// Records that the committed entry at `at` is about to become visible.
    void applying(LogPosition at) {
        try {
            try {
                applied.raiseTo(at);
            } catch (IOException _) {
                host.makeRoom();
                applied.raiseTo(at);
            }
        } catch (IOException e) {
            host.failed("cannot write the applied position", e);
            throw new UncheckedIOException(e);
        }
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#awaitReplay].
    void await(BooleanSupplier hasFailed) throws CannotStartException {
        long left = goal.index - position().index().value();
        if (left > 0) {
            LOG.info("replays {} log entries before it opens its ports for clients", left);
        }
        try {
            while (position().index().value() < goal.index) {
                if (hasFailed.getAsBoolean()) {
                    throw new CannotStartException("the replay of the log has failed");
                }
                Thread.sleep(POLL_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CannotStartException("the replay of the log was interrupted", e);
        }
    }

    ReplayGap gap() {
        var now = position();
        var end = goal.logEnd;
        boolean isDecided = now.term() > end.term() || now.index().compareTo(end.index()) >= 0;
        return isDecided ? ReplayGap.NONE : goal.gap;
    }

    private LogPosition position() {
        var server = host.current();
        if (server == null) {
            return plan.machine().durable();
        }
        var at = server.division().getStateMachine().getLastAppliedTermIndex();
        return new LogPosition(at.getTerm(), RatisTypes.index(at.getIndex()));
    }

    @Override
    public void close() {
        applied.close();
    }
}
