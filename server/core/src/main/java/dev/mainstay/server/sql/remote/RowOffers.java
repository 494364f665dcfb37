package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.sql.txn.lock.QueuedCommit;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Early lock release between the owners of one [LinkStream]. Thread-safe.
///
/// The leader decides who takes an offer, but learns only the commit's id and keys. The values and
/// the verdict stay on this node. An offer is sent only once another owner asks for one of its
/// rows, so a commit without contention costs no message.
///
/// The invariant: a request knows every commit whose offer the leader can give to it, even if that
/// commit ends before the reply arrives.
final class RowOffers {
    private static final byte[] NO_VALUE = {};

    private final LinkStream stream;

    /// By the number of the owner. Guarded by `this`, like the next field and their elements.
    private final Map<Long, Offer> offers = new HashMap<>();

    private final Map<Long, Request> requests = new HashMap<>();

    private static final class Offer {
        final long owner;
        final QueuedCommit commit;
        boolean isSent;

        Offer(long owner, QueuedCommit commit) {
            this.owner = owner;
            this.commit = commit;
        }
    }

    private record Request(Key row, List<QueuedCommit> candidates) {}

    RowOffers(LinkStream stream) {
        this.stream = stream;
    }

    /// Offers the rows of an owner's commit, which must be on its way to the leader.
    synchronized void add(long owner, QueuedCommit commit) {
        var offer = new Offer(owner, commit);
        offers.put(owner, offer);
        requests.values().forEach(request -> match(offer, request));
    }

    /// Forgets an owner's offer. The owner's release must have been sent, so that the leader serves
    /// that release before any later request.
    synchronized void remove(long owner) {
        offers.remove(owner);
    }

    /// Runs an owner's request for a row. Returns the commit whose offer it has taken, or null.
    ///
    /// @param asking sends the request, and returns the id of that commit
    @Nullable QueuedCommit take(long owner, Key row, Supplier<@Nullable TxnId> asking) {
        var request = new Request(row, new ArrayList<>(0));
        synchronized (this) {
            var other = requests.put(owner, request);
            assert other == null : "an owner asks for " + row + " beside " + other.row;
            offers.values().forEach(offer -> match(offer, request));
        }
        TxnId id;
        try {
            id = asking.get();
        } finally {
            synchronized (this) {
                requests.remove(owner);
            }
        }
        return id == null ? null : predecessor(request, id);
    }

    private static QueuedCommit predecessor(Request request, TxnId id) {
        for (var commit : request.candidates.reversed()) {
            if (commit.id().equals(id)) {
                return commit;
            }
        }
        throw new AssertionError(id + " has not offered " + request.row + " on this stream");
    }

    private void match(Offer offer, Request request) {
        if (offer.commit.keys().contains(request.row)) {
            request.candidates.add(offer.commit);
            if (!offer.isSent && offer.commit.isUndoubted()) {
                offer.isSent = true;
                stream.sendOneWay(Op.OFFER, out -> write(offer.commit, out.varint(offer.owner)));
            }
        }
    }

    private static void write(QueuedCommit commit, ByteSink out) {
        out.int64(commit.id().high()).int64(commit.id().low());
        commit.keys().forEach(key -> out.varint(key.length()).raw(key.bytes()));
    }

    /// Reads an [Op#OFFER] on the leader, after its owner. The result has no values and never ends,
    /// so no session may get it.
    static QueuedCommit read(ByteSource in) {
        var id = new TxnId(in.int64(), in.int64());
        var rows = new HashMap<Key, byte[]>();
        while (in.remaining() > 0) {
            rows.put(Key.wrap(in.raw((int) in.varint())), NO_VALUE);
        }
        return new QueuedCommit(id, rows, () -> true);
    }
}
