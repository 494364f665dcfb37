package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.PortableState;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionFailover;
import dev.mainstay.sql.session.TransactionBlock;
import dev.mainstay.sql.txn.owner.LockLoss;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.support.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Our one extension of the protocol: the messages by which the JDBC driver moves a session between
/// nodes. A client that has not sent Hello gets none of them. `client/DESIGN.md` lists them.
final class FailoverMessages {

    static final char TYPE = 'm';

    private static final int RECEIPT_BYTES_MAX = 256 << 10;
    private static final Duration NODE_PAUSE = Duration.ofMillis(100);

    private final Session session;
    private final SessionFailover failover;
    private final PortableState state;
    private final MessageWriter out;

    /// Positions in receipts count from here, the end of the first Node message.
    private final long origin;

    /// Whether a commit has begun since the last ReadyForQuery.
    private boolean mayHaveCommitted;

    private List<String> reportedNode = List.of();
    private Deadline nextNodeReport = Deadline.in(Duration.ZERO);

    /// Handles Hello.
    FailoverMessages(Session session, MessageReader in, MessageWriter out) {
        if (in.isAtEnd() || in.getByte() != 'H' || session.context().replication != null) {
            throw new MessageDispatcher.UnknownMessageException(TYPE).error();
        }
        this.session = session;
        this.out = out;
        failover = session.context().failover;
        state = new PortableState(session.context());
        failover.enable(UUID.fromString(text(in)), this::receipt);
        reportNode();
        origin = out.position();
    }

    /// Handles a message after Hello, and returns whether ReadyForQuery is due.
    boolean handle(MessageReader in) {
        int kind = in.getByte();
        if (kind != 'M' && session.context().block.state() != TransactionBlock.State.IDLE) {
            throw SqlErrors.protocolViolation("unexpected failover message in a transaction");
        }
        switch (kind) {
            case 'V' -> state.restore(text(in), in.getBytes(in.getInt()));
            case 'M' -> failover.setMode(SessionFailover.Mode.valueOf(text(in)));
            case 'I' -> failover.openInterruptedBlock();
            case 'F' -> {
                var receipt = failover.fence(UUID.fromString(text(in)));
                send('R', receipt == null ? new byte[0] : receipt);
            }
            default -> throw SqlErrors.protocolViolation("invalid failover message " + kind);
        }
        return kind == 'F';
    }

    /// Sends what has changed in the session.
    void report() {
        state.report((name, value) -> send('V', join(List.of(bytes(name), value))));
    }

    void beforeReady() {
        mayHaveCommitted = false;
        report();
        if (nextNodeReport.hasPassed()) {
            reportNode();
        }
    }

    private void reportNode() {
        nextNodeReport = Deadline.in(NODE_PAUSE);
        var cluster = session.context().engineServices.cluster();
        var store = session.context().node.transactions().store();
        var addresses = cluster.sqlAddresses();
        var node = new ArrayList<String>();
        node.add(cluster.lineage());
        node.add(Long.toString(cluster.position().term()));
        node.add(addresses.getOrDefault(cluster.self(), ""));
        node.add(store.hasLeader() ? Objects.requireNonNullElse(cluster.leaderAddress(), "") : "");
        node.add(Boolean.toString(store.isReadOnly()));
        node.addAll(addresses.values());
        if (!node.equals(reportedNode)) {
            reportedNode = node;
            send('N', join(node.stream().map(FailoverMessages::bytes).toList()));
        }
    }

    /// Tells the client if another node may not have the error that follows.
    void announce(SqlException error) {
        boolean isOfNode =
                error.state() == SqlState.CANNOT_CONNECT_NOW
                        || error.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN
                        || LockLoss.isError(error);
        if (isOfNode) {
            sendLoss("BROKEN");
        }
    }

    /// Tells the client what to make of the fatal error that follows.
    ///
    /// @param isReady whether the session has run nothing since its last ReadyForQuery
    void announceEnd(SqlException error, boolean isDraining, boolean isReady) {
        if (isDraining || failover.isSentAway()) {
            sendLoss(isReady ? "UNTOUCHED" : "BROKEN");
        } else if (mayHaveCommitted) {
            sendLoss("GIVEN_UP");
        } else {
            announce(error);
        }
    }

    private void sendLoss(String kind) {
        out.abandon();
        send('L', join(List.of(bytes(kind))));
    }

    /// A receipt holds all that the client will miss if the node fails right after the commit.
    private byte[] receipt(@Nullable String tag) {
        mayHaveCommitted = true;
        var unsent = out.unsent();
        var fields = new ArrayList<byte[]>();
        fields.add(bytes(Long.toString(out.position() - origin)));
        if (tag != null) {
            fields.add(unsent);
            fields.add(bytes(tag));
            state.reportForReceipt((name, value) -> fields.addAll(List.of(bytes(name), value)));
        }
        var whole = join(fields);
        return whole.length <= RECEIPT_BYTES_MAX ? whole : join(fields.subList(0, 1));
    }

    private void send(char kind, byte[] fields) {
        out.begin(TYPE).put(kind).put(fields).finishUnchecked();
    }

    private static byte[] join(List<byte[]> fields) {
        var sink = new ByteSink(64);
        fields.forEach(field -> sink.int32(field.length).raw(field));
        return sink.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(MessageReader in) {
        return new String(in.getBytes(in.getInt()), StandardCharsets.UTF_8);
    }
}
