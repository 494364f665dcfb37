package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A connection on which a leader asks one voter for its term. Thread-safe.
///
/// After the greeting comes the leader's id. A request is then one byte, and its response the term
/// in eight bytes. The asking thread writes the request itself, which never blocks, because only a
/// few bytes are ever unanswered. The connection's own thread connects, and reads the responses.
final class TermConnection {

    private static final Logger LOG = LoggerFactory.getLogger(TermConnection.class);

    private static final int UNANSWERED_MAX = 64;

    /// After this many read timeouts without a request, the connection is closed.
    private static final int IDLE_TIMEOUTS_MAX = 20;

    private final MemberId self;
    private final MemberConnection connection;

    /// The callbacks of the unanswered requests, oldest first. Guarded by `this`, as is `out`.
    private final ArrayDeque<LongConsumer> unanswered = new ArrayDeque<>();

    /// Null before the voter has answered for the first time, and after the end.
    private @Nullable OutputStream out;

    TermConnection(MemberId self, Member voter, PeerEncryption encryption) {
        this.self = self;
        var peer = RatisTypes.peer(voter);
        connection =
                new MemberConnection(
                        WireFormat.Kind.TERM, peer.getId(), peer::getAddress, encryption);
    }

    /// Sends a request. Returns false, and never calls `answer`, if that is not possible now.
    synchronized boolean ask(LongConsumer answer) {
        if (out == null || unanswered.size() == UNANSWERED_MAX) {
            return false;
        }
        try {
            out.write(0);
            unanswered.add(answer);
            return true;
        } catch (IOException _) {
            close();
            return false;
        }
    }

    /// Connects, and delivers responses until the connection ends. Returns the unanswered requests.
    List<LongConsumer> run() {
        try (connection) {
            var streams = connection.connect();
            var in =
                    new DataInputStream(
                            new BufferedInputStream(streams.in(), Long.BYTES * UNANSWERED_MAX));
            new DataOutputStream(streams.out()).writeUTF(self.toString());
            // No reader waits on a connection that has not answered yet.
            streams.out().write(0);
            var _ = in.readLong();
            synchronized (this) {
                out = streams.out();
            }
            while (awaitResponse(in)) {
                long term = in.readLong();
                takeOldest().accept(term);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("a connection for terms has ended", e);
        }
        synchronized (this) {
            out = null;
            return List.copyOf(unanswered);
        }
    }

    /// Returns false if the connection is idle for long, or if the voter owes a response.
    private boolean awaitResponse(DataInputStream in) throws IOException {
        for (int timeouts = 0; timeouts < IDLE_TIMEOUTS_MAX; timeouts++) {
            try {
                in.mark(1);
                var _ = in.readByte();
                in.reset();
                return true;
            } catch (SocketTimeoutException _) {
                if (hasUnanswered()) {
                    break;
                }
            }
        }
        return false;
    }

    private synchronized boolean hasUnanswered() {
        return !unanswered.isEmpty();
    }

    private synchronized LongConsumer takeOldest() {
        return unanswered.remove();
    }

    void close() {
        connection.close();
    }
}
