package dev.mainstay.client.jdbc;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Chooses the nodes for one connection, and keeps it in the cluster that it began in.
final class Connector {

    private static final long ROUND_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How long a transaction may be delayed for a better node, and how often.
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration MOVE_PAUSE = Duration.ofMillis(500);

    /// The pause after a refusal that will come again, such as that of a changed password.
    private static final Duration REFUSED_PAUSE = Duration.ofHours(1);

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

    /// Opens a connection's first session, in the cluster that the URL names.
    NodeSession openFirst(Deadline deadline) throws SQLException {
        var first = open(false, deadline);
        var better = members.suits(first.address, false) ? null : tryBetter(false, first.state);
        if (better == null) {
            return first;
        }
        first.terminate();
        return better;
    }

    /// Opens a session on any node that knows a leader, and waits for one until the deadline.
    NodeSession open(boolean wantsFollower, Deadline deadline) throws SQLException {
        var failure = new SQLException("no node has answered in time", "08001");
        int timeouts = 0;
        var refusing = new HashSet<String>();
        while (!deadline.hasPassed() && !isClosed && !Thread.currentThread().isInterrupted()) {
            String standby = null;
            var candidates =
                    cluster.isEmpty()
                            ? members.firstCandidates()
                            : members.candidates(wantsFollower);
            for (var address : candidates) {
                if (refusing.contains(address)) {
                    continue;
                }
                var share = deadline.share(timeouts);
                try {
                    var session = open(address, share);
                    if (!cluster.isEmpty() || !session.report.isReadOnly()) {
                        return adopt(session);
                    }
                    standby = address;
                    session.terminate();
                } catch (SQLException e) {
                    if (!isOfOneNode(e) && members.isSeed(address)) {
                        throw e;
                    }
                    if (!isOfOneNode(e)) {
                        // The refusal may be that of another cluster.
                        refusing.add(address);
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

    /// Opens a session with this state on a node that may have the wanted role, or returns null.
    @Nullable NodeSession tryBetter(boolean wantsFollower, Map<String, byte[]> state) {
        var address = nextMove.hasPassed() ? members.better(wantsFollower) : null;
        if (address == null) {
            return null;
        }
        var deadline = Deadline.in(MOVE_TIMEOUT);
        NodeSession session;
        try {
            session = open(address, deadline);
        } catch (SQLException e) {
            nextMove = Deadline.in(isOfOneNode(e) ? MOVE_PAUSE : REFUSED_PAUSE);
            return null;
        }
        try {
            session.restoreAndWait(state, deadline);
        } catch (IOException | SQLException e) {
            session.close();
            boolean isRefused =
                    e instanceof SQLException refusal && "08006".equals(refusal.getSQLState());
            nextMove = Deadline.in(isRefused ? REFUSED_PAUSE : MOVE_PAUSE);
            return null;
        }
        if (!members.suits(address, wantsFollower)) {
            nextMove = Deadline.in(MOVE_PAUSE);
        }
        return session;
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
            } else if (!members.isSeed(address)) {
                members.misleads(address);
            }
            if ("08001".equals(e.getSQLState())) {
                throw new SQLException(
                        "no SQL port answers at " + address + ": " + e.getMessage(), "08001", e);
            }
            throw e;
        }
        var report = session.report;
        boolean isNamed = members.isNamed(report.cluster());
        if (cluster.isEmpty() ? !isNamed : !cluster.equals(report.cluster())) {
            if (!isNamed) {
                members.misleads(address);
            }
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
