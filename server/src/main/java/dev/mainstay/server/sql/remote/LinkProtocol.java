package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The stream's method, and what its messages begin with.
///
/// A question has its number (0: wants no answer) and an [Op]; an answer has the number and a
/// [Fate]. Numbers and places count for one stream.
final class LinkProtocol {

    /// The locks that one message lists take about so much at most.
    private static final int PIECE_BYTES = 256 << 10;

    /// The strongest row mode of [Op#TAKE], which stands for the one above it too.
    private static final int FOR_UPDATE = 4;

    private static final int FOR_NO_KEY_UPDATE = 3;
    private static final int REWRITE = 6;

    static final String SERVICE = "mainstay.peer.Route";

    static final MethodDescriptor<byte[], byte[]> OPEN =
            MethodDescriptor.<byte[], byte[]>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Open"))
                    .setRequestMarshaller(new Bytes())
                    .setResponseMarshaller(new Bytes())
                    .build();

    /// Members may run different builds: a letter keeps its meaning.
    enum Op {
        /// Comes first: the group's number.
        HELLO('h'),
        TAKE('t'),
        GUARD('g'),
        /// The id under which the transaction commits, if that is not its number.
        COMMIT_UNDER('u'),
        HAND_OVER('o'),
        CANCEL('c'),
        RESUME('a'),
        RELEASE('r'),
        COUNT('n'),
        /// A state of the leader's, see [RemoteNodeViews].
        STATE('v'),
        /// How far a member is; asked of any.
        REACH('p'),
        /// What a member's sessions do; asked of any.
        SESSIONS('s'),

        // The rest needs `Feature.FENCED_LOCKS`.

        /// Renews the lease under which the asking node has its locks.
        LEASE('b'),
        /// Comes first for a lock owner: the term and the session.
        OPEN('e'),
        /// As TAKE, with the row modes that older builds do not tell apart.
        TAKE_EXACT('x'),
        REDUCE('d'),
        RECLAIM('k'),
        DETACH('q'),
        /// Which sessions a session waits for.
        BLOCKERS('w'),
        /// A new leader asks a member to reclaim its locks.
        RECOVER('y');

        final char letter;

        Op(char letter) {
            this.letter = letter;
        }

        static Op of(int letter) {
            for (var op : values()) {
                if (op.letter == letter) {
                    return op;
                }
            }
            throw new IllegalArgumentException("no question: " + letter);
        }
    }

    enum Fate {
        DONE('d'),
        /// This node does not lead.
        LOST('l'),
        /// An error of SQL.
        FAILED('f');

        final char letter;

        Fate(char letter) {
            this.letter = letter;
        }

        static Fate of(int letter) {
            return letter == DONE.letter ? DONE : letter == LOST.letter ? LOST : FAILED;
        }
    }

    private LinkProtocol() {}

    /// The mode to ask for by [Op#TAKE], which knows the row modes 1 to 4.
    static int olderMode(LockRequest request) {
        if (request.isTable()) {
            return request.mode();
        }
        return request.mode() == REWRITE
                ? FOR_NO_KEY_UPDATE
                : Math.clamp(request.mode(), 1, FOR_UPDATE);
    }

    /// The strongest row mode that [Op#TAKE] may mean.
    static int meantRowMode(int asked) {
        return asked == FOR_UPDATE ? FOR_UPDATE + 1 : asked;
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

    /// Keys with their sets of modes, for as many messages as they need.
    static List<byte[]> pieces(Map<Key, Integer> locks) {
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

    /// Reads one of [#pieces].
    static Map<Key, Integer> locks(ByteSource in) {
        var locks = new HashMap<Key, Integer>();
        while (in.remaining() > 0) {
            int modes = (int) in.varint();
            locks.put(Key.wrap(in.raw((int) in.varint())), modes);
        }
        return locks;
    }

    private static final class Bytes implements Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try (stream) {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
