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

/// The room for answers that clients have not taken yet, and the line of those that wait for it.
///
/// - What was sent over a connection and not taken is bounded, but for one answer above its share.
/// - Room is given in the order of coming; only a connection that owes its share lets others pass.
/// - While somebody waits, a connection that stands still is ended.
///
/// Small answers have a line and room of their own: they need not wait behind large ones. Any
/// thread.
final class ResponseQueue {

    private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);

    private static final long SMALL_BYTES_MAX = 1 << 20;
    private static final long CONNECTION_BYTES_MAX = 24L << 20;

    /// Whoever takes less than this in [#PATIENCE_NANOS] stands still: gRPC answers pings also for
    /// a client that reads nothing.
    private static final long STEP_BYTES = 64 << 10;

    private static final long PATIENCE_NANOS = 10_000_000_000L;

    private final ThrottledWarnings complaints = new ThrottledWarnings();

    /// Guarded by `this`, as all places.
    private final Lane small;

    private final Lane large;
    private final Map<SocketAddress, Debtor> debtors = new HashMap<>();

    /// @param bytesMax of large answers together; those of small ones take a third of that
    ResponseQueue(long bytesMax) {
        small = new Lane(bytesMax / 3);
        large = new Lane(bytesMax);
    }

    private static final class Lane {
        final long bytesMax;
        final Set<Place> waiting = new LinkedHashSet<>();
        long taken;

        Lane(long bytesMax) {
            this.bytesMax = bytesMax;
        }
    }

    /// A connection with answers that its client has not taken.
    private static final class Debtor {
        final Attributes connection;
        long bytes;

        /// What it had taken when it last made a step.
        long mark;

        long movedAt;

        Debtor(Attributes connection, long mark, long now) {
            this.connection = connection;
            this.mark = mark;
            movedAt = now;
        }
    }

    /// One call's place in the line, and then its part of the room.
    static final class Place {
        private final Attributes connection;

        /// Null for a call within this process, which takes its answer at once.
        private final @Nullable SocketAddress address;

        private @Nullable Lane lane;
        private long bytes;

        /// Not null while it waits.
        private @Nullable Runnable turn;

        /// The call has ended: what is still sent is dropped.
        private boolean isOver;

        /// @param call attributes of the call
        Place(Attributes call) {
            connection = call;
            address = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        }
    }

    /// Whether there is room for so much now, whoever waits: for what cannot be made again.
    synchronized boolean takes(Place place, long bytes) {
        if (needsNone(place, bytes)) {
            return true;
        }
        leave(place);
        var lane = laneOf(bytes);
        if (owesItsShare(place, bytes) || lane.taken + bytes > lane.bytesMax) {
            return false;
        }
        give(place, lane, bytes);
        return true;
    }

    /// Whether there is room for so much and nobody else's turn. If not, `turn` runs when it is
    /// this one's, with the room taken, on any thread, which it must not keep for long.
    boolean takesInTurn(Place place, long bytes, Runnable turn) {
        List<Runnable> turns;
        synchronized (this) {
            if (needsNone(place, bytes)) {
                return true;
            }
            leave(place);
            var lane = laneOf(bytes);
            place.lane = lane;
            place.bytes = bytes;
            place.turn = turn;
            lane.waiting.add(place);
            turns = nextTurns();
        }
        boolean isItsTurn = turns.remove(turn);
        turns.forEach(Runnable::run);
        if (!isItsTurn) {
            endThoseThatStand(System.nanoTime());
        }
        return isItsTurn;
    }

    /// The client has its answer, or does not want it any more.
    void over(Place place) {
        List<Runnable> turns;
        synchronized (this) {
            place.isOver = true;
            if (place.lane == null) {
                return;
            }
            leave(place);
            turns = nextTurns();
        }
        turns.forEach(Runnable::run);
    }

    /// Notes which clients take what they are sent. To be called every second or so.
    void look(long now) {
        synchronized (this) {
            for (var debtor : debtors.values()) {
                long taken = PortUnification.sentBytes(debtor.connection);
                if (taken - debtor.mark >= STEP_BYTES) {
                    debtor.mark = taken;
                    debtor.movedAt = now;
                }
            }
        }
        endThoseThatStand(now);
    }

    private void endThoseThatStand(long now) {
        var standing = new ArrayList<Attributes>();
        synchronized (this) {
            if (small.waiting.isEmpty() && large.waiting.isEmpty()) {
                return;
            }
            for (var debtor : debtors.values()) {
                if (now - debtor.movedAt >= PATIENCE_NANOS) {
                    standing.add(debtor.connection);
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

    private static boolean needsNone(Place place, long bytes) {
        return place.isOver || (place.lane != null && place.turn == null && place.bytes >= bytes);
    }

    private Lane laneOf(long bytes) {
        return bytes <= SMALL_BYTES_MAX ? small : large;
    }

    /// A connection whose client has taken everything may have one answer above its share.
    private boolean owesItsShare(Place place, long bytes) {
        var debtor = place.address == null ? null : debtors.get(place.address);
        return debtor != null && debtor.bytes + bytes > CONNECTION_BYTES_MAX;
    }

    private List<Runnable> nextTurns() {
        var turns = new ArrayList<Runnable>();
        addTurns(small, turns);
        addTurns(large, turns);
        return turns;
    }

    private void addTurns(Lane lane, List<Runnable> turns) {
        for (Iterator<Place> each = lane.waiting.iterator(); each.hasNext(); ) {
            var place = each.next();
            var turn = place.turn;
            if (turn == null || owesItsShare(place, place.bytes)) {
                continue;
            }
            if (lane.taken + place.bytes > lane.bytesMax) {
                return;
            }
            each.remove();
            give(place, lane, place.bytes);
            turns.add(turn);
        }
    }

    private void give(Place place, Lane lane, long bytes) {
        place.lane = lane;
        place.bytes = bytes;
        place.turn = null;
        lane.taken += bytes;
        if (place.address != null) {
            var debtor = debtors.computeIfAbsent(place.address, _ -> newDebtor(place.connection));
            debtor.bytes += bytes;
        }
    }

    private Debtor newDebtor(Attributes connection) {
        return new Debtor(connection, PortUnification.sentBytes(connection), System.nanoTime());
    }

    private void leave(Place place) {
        var lane = place.lane;
        place.lane = null;
        if (lane == null) {
            return;
        }
        if (place.turn != null) {
            place.turn = null;
            lane.waiting.remove(place);
            return;
        }
        lane.taken -= place.bytes;
        if (place.address != null) {
            debtors.computeIfPresent(
                    place.address,
                    (_, debtor) -> {
                        debtor.bytes -= place.bytes;
                        assert debtor.bytes >= 0 : "given back twice";
                        return debtor.bytes == 0 ? null : debtor;
                    });
        }
    }
}
