package dev.mainstay.server.sql.remote;

import dev.mainstay.server.peer.Rpcs;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The wire format of the stream between two nodes' SQL layers.
///
/// A request begins with its number (0 if it wants no response) and an [Op]; a response begins with
/// that number and a [ResponseCode]. The numbers of requests and lock owners are local to one
/// stream.
final class LinkProtocol {

    /// The approximate size limit of the list of locks in one message.
    private static final int PIECE_BYTES = Thresholds.of(256 << 10, 32);

    static final String SERVICE = "mainstay.peer.Route";

    static final MethodDescriptor<byte[], byte[]> OPEN =
            Rpcs.method(SERVICE, "Open", MethodType.BIDI_STREAMING, Rpcs.BYTES, Rpcs.BYTES);

    /// Ends the stream of a node that is revoked for being slow. gRPC itself never uses this code.
    /// Release 0.5 takes it for a failed call, and learns of the end when it reconnects.
    static final Status TOO_SLOW = Status.FAILED_PRECONDITION;

    /// The kind of a request. Members may run different builds, so a letter never changes its
    /// meaning. The letters `t` and `o` are retired.
    enum Op {
        /// The first message of a stream: the group's number.
        HELLO('h'),
        TAKE('x'),
        GUARD('g'),
        /// Sets the id under which the transaction commits, if it differs from the transaction's
        /// number.
        COMMIT_UNDER('u'),
        CANCEL('c'),
        RESUME('a'),
        RELEASE('r'),
        SEQUENCE('n'),
        /// Opens, reads or closes a view, see [RemoteNodeViews].
        VIEW('v'),
        /// Asks any member for its progress.
        PROGRESS('p'),
        /// Carries a `MemberRequest` to any member.
        SESSIONS('s'),

        /// Renews the lease under which the sender holds its locks.
        LEASE('b'),
        /// The first message of a lock owner: its term and its session.
        OPEN('e'),
        REDUCE('d'),
        RECLAIM('k'),
        DETACH('q'),
        /// Asks which sessions a session waits for.
        BLOCKERS('w'),
        /// Carries one of the [RecoveryRequests].
        RECOVER('y'),

        /// Sets an owner's `deadlock_timeout`, and how long it has waited for former leaders.
        DEADLOCK_TIMEOUT('m'),

        /// Locks a row under whichever key it has by then.
        TAKE_FOLLOWING('f'),

        /// Asks for a weak table lock that the sender's [LockCache] may keep.
        CACHE('C'),
        /// Returns the cached locks of a table, and names the owners that use them.
        RETURN('R'),
        /// Like OPEN, with an id under which the owner may commit without GUARD, and perhaps one
        /// for COMMIT_UNDER.
        OPEN_WRITER('W'),
        /// Like RELEASE, once a commit is applied. There is no response if the commit fails.
        RELEASE_COMMITTED('F'),
        /// Carries a `LockBatch`; see [RemoteLockBatch].
        TAKE_BATCH('B'),
        /// Asks for a read index, which the leader's lease may prove. The response is -1 for none.
        READ_INDEX('I'),

        /// See [Reconnect].
        RECONNECT('A'),
        /// Offers the rows of an owner's queued commit; see [RowOffers].
        OFFER('O'),
        /// Like TAKE with a wait, and accepts an offer. The response then ends with the id of the
        /// offering commit.
        TAKE_EARLY('E');

        private static final Op[] ALL = values();

        final char letter;

        Op(char letter) {
            this.letter = letter;
        }

        static Op of(int letter) {
            for (var op : ALL) {
                if (op.letter == letter) {
                    return op;
                }
            }
            throw new IllegalArgumentException("no question: " + letter);
        }
    }

    enum ResponseCode {
        DONE('d'),
        /// The responding node is not the leader.
        LOST('l'),
        /// An SQL error follows.
        FAILED('f'),
        /// Not a response: the leader wants the cached locks of the table whose key follows.
        RECALL('r');

        final char letter;

        ResponseCode(char letter) {
            this.letter = letter;
        }

        static ResponseCode of(int letter) {
            for (var code : values()) {
                if (code.letter == letter) {
                    return code;
                }
            }
            return FAILED;
        }
    }

    private LinkProtocol() {}

    /// Writes a row's position as the last field of a message.
    static ByteSink write(RowPosition row, ByteSink out) {
        return out.int64(row.revision()).raw(row.key().bytes());
    }

    static RowPosition rowPosition(ByteSource in) {
        long revision = in.int64();
        return new RowPosition(Key.wrap(in.raw(in.remaining())), revision);
    }

    static ByteSink write(Tenure tenure, ByteSink out) {
        var lease = tenure.lease();
        out.int64(tenure.term()).int64(tenure.confirmed()).int8(lease == null ? 0 : 1);
        return lease == null ? out : out.int64(lease.high()).int64(lease.low());
    }

    static Tenure tenure(ByteSource in) {
        long term = in.int64();
        long confirmed = in.int64();
        return new Tenure(term, in.flag() ? new TxnId(in.int64(), in.int64()) : null, confirmed);
    }

    /// Encodes keys with their sets of lock modes, split into as many messages as needed.
    static List<byte[]> encodeLocks(Map<Key, Integer> locks) {
        var pieces = new ArrayList<byte[]>();
        var out = new ByteSink(64);
        int bytes = 0;
        for (var lock : locks.entrySet()) {
            if (bytes > PIECE_BYTES) {
                pieces.add(out.toByteArray());
                out = new ByteSink(64);
                bytes = 0;
            }
            var key = lock.getKey().bytes();
            out.varint(lock.getValue()).varint(key.length).raw(key);
            bytes += key.length + Integer.BYTES;
        }
        pieces.add(out.toByteArray());
        return pieces;
    }

    /// Decodes one message of [#encodeLocks].
    static Map<Key, Integer> decodeLocks(ByteSource in) {
        var locks = new HashMap<Key, Integer>();
        while (in.remaining() > 0) {
            int modes = (int) in.varint();
            locks.put(Key.wrap(in.raw((int) in.varint())), modes);
        }
        return locks;
    }
}
