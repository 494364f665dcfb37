package dev.mainstay.server.kv;

import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.server.kv.json.PortUnification;
import io.grpc.Attributes;
import io.grpc.Grpc;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Allocates the memory for responses that clients have not yet read, and queues the calls that
/// wait for it.
///
/// - Each connection's unread bytes are limited to a share, except for a single larger response.
/// - Calls are served in arrival order, but a connection that has used up its share is skipped.
/// - While any call waits, stalled connections are closed.
///
/// Small responses have their own queue and memory, so that they do not wait behind large ones.
/// Thread-safe.
final class ResponseQueue {

    private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);

    private static final long SMALL_BYTES_MAX = 1 << 20;
    private static final long CONNECTION_BYTES_MAX = 24L << 20;

    /// A connection is stalled if it reads less than this in [#PATIENCE_NANOS]. Zero would not do,
    /// because gRPC answers pings even for a client that reads nothing.
    private static final long STEP_BYTES = 64 << 10;

    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final ThrottledWarnings complaints = new ThrottledWarnings();

    /// Guarded by `this`, as are all reservations.
    private final Lane small;

    private final Lane large;
    private final Map<SocketAddress, ConnectionUsage> usages = new HashMap<>();

    /// @param bytesMax the memory for large responses; small ones get another third of that
    ResponseQueue(long bytesMax) {
        small = new Lane(bytesMax / 3);
        large = new Lane(bytesMax);
    }

    private static final class Lane {
        final long bytesMax;
        final Set<Reservation> waiting = new LinkedHashSet<>();
        long taken;

        Lane(long bytesMax) {
            this.bytesMax = bytesMax;
        }
    }

    /// A connection with responses that its client has not read.
    private static final class ConnectionUsage {
        final Attributes connection;
        long bytes;

        /// The connection's sent bytes when it last made progress.
        long mark;

        long movedAt;

        ConnectionUsage(Attributes connection, long mark, long now) {
            this.connection = connection;
            this.mark = mark;
            movedAt = now;
        }
    }

    /// One call's position in the queue, and then its reserved bytes.
    static final class Reservation {
        private final Attributes connection;

        /// Null for an in-process call, which consumes its response at once.
        private final @Nullable SocketAddress address;

        private @Nullable Lane lane;
        private long bytes;

        /// The callback to run when there is room. Null unless the call is waiting.
        private @Nullable Runnable turn;

        /// Whether the call has ended, so that anything still sent is dropped.
        private boolean isOver;

        /// @param call the attributes of the call
        Reservation(Attributes call) {
            connection = call;
            address = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        }
    }

    /// Reserves bytes at once if they are free, ahead of the queue. For responses that cannot be
    /// recomputed.
    synchronized boolean tryReserve(Reservation reservation, long bytes) {
        if (needsNone(reservation, bytes)) {
            return true;
        }
        leave(reservation);
        var lane = laneOf(bytes);
        if (exceedsShare(reservation, bytes) || lane.taken + bytes > lane.bytesMax) {
            return false;
        }
        grant(reservation, lane, bytes);
        return true;
    }

    /// Reserves bytes if they are free and no earlier call waits. Otherwise queues the call and
    /// returns false; `turn` then runs once the bytes are reserved. `turn` runs on any thread and
    /// must be quick.
    boolean reserveOrQueue(Reservation reservation, long bytes, Runnable turn) {
        List<Runnable> turns;
        synchronized (this) {
            if (needsNone(reservation, bytes)) {
                return true;
            }
            leave(reservation);
            var lane = laneOf(bytes);
            reservation.lane = lane;
            reservation.bytes = bytes;
            reservation.turn = turn;
            lane.waiting.add(reservation);
            turns = nextTurns();
        }
        boolean isItsTurn = turns.remove(turn);
        turns.forEach(Runnable::run);
        if (!isItsTurn) {
            closeStalled(System.nanoTime());
        }
        return isItsTurn;
    }

    /// Releases a reservation, because the client has read its response or cancelled.
    void release(Reservation reservation) {
        List<Runnable> turns;
        synchronized (this) {
            reservation.isOver = true;
            if (reservation.lane == null) {
                return;
            }
            leave(reservation);
            turns = nextTurns();
        }
        turns.forEach(Runnable::run);
    }

    /// Records each connection's progress, and closes stalled ones. Call this about once a second.
    void checkSlowClients(long now) {
        synchronized (this) {
            for (var usage : usages.values()) {
                long taken = PortUnification.sentBytes(usage.connection);
                if (taken - usage.mark >= STEP_BYTES) {
                    usage.mark = taken;
                    usage.movedAt = now;
                }
            }
        }
        closeStalled(now);
    }

    private void closeStalled(long now) {
        var standing = new ArrayList<Attributes>();
        synchronized (this) {
            if (small.waiting.isEmpty() && large.waiting.isEmpty()) {
                return;
            }
            for (var usage : usages.values()) {
                if (now - usage.movedAt >= PATIENCE_NANOS) {
                    standing.add(usage.connection);
                }
            }
        }
        for (var connection : standing) {
            if (complaints.isDue()) {
                LOG.info(
                        "hangs up on {}: it does not take its answers, and others wait. Of others"
                                + " it tells once a minute",
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            }
            PortUnification.hangUp(connection);
        }
    }

    private static boolean needsNone(Reservation reservation, long bytes) {
        return reservation.isOver
                || (reservation.lane != null
                        && reservation.turn == null
                        && reservation.bytes >= bytes);
    }

    private Lane laneOf(long bytes) {
        return bytes <= SMALL_BYTES_MAX ? small : large;
    }

    /// Returns whether the response would exceed the connection's share. A connection with nothing
    /// unread may have one response of any size.
    private boolean exceedsShare(Reservation reservation, long bytes) {
        var usage = reservation.address == null ? null : usages.get(reservation.address);
        return usage != null && usage.bytes + bytes > CONNECTION_BYTES_MAX;
    }

    private List<Runnable> nextTurns() {
        var turns = new ArrayList<Runnable>();
        addTurns(small, turns);
        addTurns(large, turns);
        return turns;
    }

    private void addTurns(Lane lane, List<Runnable> turns) {
        for (Iterator<Reservation> each = lane.waiting.iterator(); each.hasNext(); ) {
            var reservation = each.next();
            var turn = reservation.turn;
            if (turn == null || exceedsShare(reservation, reservation.bytes)) {
                continue;
            }
            if (lane.taken + reservation.bytes > lane.bytesMax) {
                return;
            }
            each.remove();
            grant(reservation, lane, reservation.bytes);
            turns.add(turn);
        }
    }

    private void grant(Reservation reservation, Lane lane, long bytes) {
        reservation.lane = lane;
        reservation.bytes = bytes;
        reservation.turn = null;
        lane.taken += bytes;
        if (reservation.address != null) {
            var usage =
                    usages.computeIfAbsent(
                            reservation.address, _ -> newUsage(reservation.connection));
            usage.bytes += bytes;
        }
    }

    private ConnectionUsage newUsage(Attributes connection) {
        return new ConnectionUsage(
                connection, PortUnification.sentBytes(connection), System.nanoTime());
    }

    private void leave(Reservation reservation) {
        var lane = reservation.lane;
        reservation.lane = null;
        if (lane == null) {
            return;
        }
        if (reservation.turn != null) {
            reservation.turn = null;
            lane.waiting.remove(reservation);
            return;
        }
        lane.taken -= reservation.bytes;
        if (reservation.address != null) {
            usages.computeIfPresent(
                    reservation.address,
                    (_, usage) -> {
                        usage.bytes -= reservation.bytes;
                        assert usage.bytes >= 0 : "given back twice";
                        return usage.bytes == 0 ? null : usage;
                    });
        }
    }
}
