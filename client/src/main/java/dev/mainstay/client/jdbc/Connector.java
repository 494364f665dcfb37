package dev.mainstay.client.jdbc;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Chooses the nodes for one connection, and keeps it in the cluster that it began in.
final class Connector {

    private static final long ROUND_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How long a transaction may be delayed for a better node, and how often.
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration MOVE_PAUSE = Duration.ofMillis(500);

    final Options options;
    final Members members;

    /// Set by any thread when the connection is closed.
    volatile boolean isClosed;

    /// Empty until the first session. Another cluster would know nothing of this one's commits.
    private String cluster = "";

    private Deadline nextMove = Deadline.in(Duration.ZERO);

    Connector(Options options) {
        this.options = options;
        members = Members.of(options);
    }

    /// Opens a session on any node that knows a leader, and waits for one until the deadline.
    NodeSession open(boolean wantsFollower, Deadline deadline) throws SQLException {
        var failure = new SQLException("no node has answered in time", "08001");
        int timeouts = 0;
        while (!deadline.hasPassed() && !isClosed && !Thread.currentThread().isInterrupted()) {
            String standby = null;
            for (var address : members.candidates(wantsFollower)) {
                var share = deadline.share(timeouts);
                try {
                    var session = open(address, share);
                    if (!cluster.isEmpty() || !session.report.isReadOnly()) {
                        return adopt(session);
                    }
                    standby = address;
                    session.terminate();
                } catch (SQLException e) {
                    if (!isOfOneNode(e)) {
                        throw e;
                    }
                    Recovery.LOG.fine(() -> address + " is passed over: " + e.getMessage());
                    timeouts += share.hasPassed() ? 1 : 0;
                    failure = e;
                }
            }
            if (standby != null) {
                return adopt(open(standby, deadline));
            }
            // Wrong hosts and a full cluster are reported at once.
            var state = failure.getSQLState();
            if (cluster.isEmpty()
                    && timeouts == 0
                    && !"57P03".equals(state)
                    && (!members.isKnown() || "53300".equals(state))) {
                break;
            }
            LockSupport.parkNanos(ROUND_PAUSE_NANOS);
        }
        throw failure;
    }

    /// Opens a session on a node that may have the wanted role, or returns null.
    @Nullable NodeSession tryBetter(boolean wantsFollower) {
        var address = nextMove.hasPassed() ? members.better(wantsFollower) : null;
        if (address == null) {
            return null;
        }
        try {
            var session = open(address, Deadline.in(MOVE_TIMEOUT));
            if (!members.suits(address, wantsFollower)) {
                nextMove = Deadline.in(MOVE_PAUSE);
            }
            return session;
        } catch (SQLException e) {
            // A password that has changed is not tried again and again.
            nextMove = Deadline.in(isOfOneNode(e) ? MOVE_PAUSE : Duration.ofHours(1));
            return null;
        }
    }

    private NodeSession adopt(NodeSession session) {
        cluster = session.report.cluster();
        return session;
    }

    private NodeSession open(String address, Deadline deadline) throws SQLException {
        NodeSession session;
        try {
            session = NodeSession.open(address, options, members, deadline);
        } catch (SQLException e) {
            if (isOfOneNode(e)) {
                members.failed(address);
            }
            if ("08001".equals(e.getSQLState())) {
                throw new SQLException(
                        "no SQL port answers at " + address + ": " + e.getMessage(), "08001", e);
            }
            throw e;
        }
        var report = session.report;
        if (!cluster.isEmpty() && !cluster.equals(report.cluster())) {
            session.terminate();
            throw new SQLException(
                    address + " belongs to another cluster",
                    report.isReadOnly() ? "57P03" : "55000");
        }
        if (report.leader().isEmpty() && !report.isReadOnly()) {
            session.terminate();
            throw new SQLException(address + " knows no leader", "57P03");
        }
        return session;
    }

    /// Returns whether another node, or a later attempt, may not fail in this way.
    private static boolean isOfOneNode(SQLException e) {
        var state = String.valueOf(e.getSQLState());
        return state.matches("(08|53|57|0A|40).*") && !state.equals("08004");
    }
}
