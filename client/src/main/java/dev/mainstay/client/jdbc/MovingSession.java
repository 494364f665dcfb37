package dev.mainstay.client.jdbc;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The session that pgjdbc talks to. It passes messages to a [NodeSession], and replaces that one
/// when it is lost or another node suits better. Used by one thread at a time, except for [#cancel]
/// and [#abort].
///
/// A request is sent again, or reported as not committed, only if its lost session is fenced and
/// the receipt shows no commit of the request. It is reported as a success only if the receipt is
/// that of its last statement. Every other outcome is 08007. Writes never fail: pgjdbc reads after
/// each request, and the read recovers.
final class MovingSession {

    /// How often one request is tried elsewhere. It may be the request that makes nodes fail.
    private static final int REPLAYS_MAX = 8;

    /// Nodes keep a receipt for an hour. After this time, a missing one proves nothing.
    private static final long RECEIPT_MILLIS = TimeUnit.MINUTES.toMillis(50);

    /// pgjdbc looks for pending messages with this timeout.
    private static final int POLL_MILLIS = 1;

    private final Connector connector;
    private final Transcript transcript = new Transcript();
    private final ArrayDeque<Message> released = new ArrayDeque<>();

    /// Null after a loss, until a session is needed.
    private volatile @Nullable NodeSession node;

    /// With `readFromFollowers`, the session of the other role.
    private volatile @Nullable NodeSession spare;

    private volatile boolean isAborted;
    private volatile Exchange exchange = new Exchange(released::add);
    private Map<String, String> shownParameters = Map.of();
    private boolean isExchanging;
    private boolean isInBlock;
    private boolean isOnFollower;
    private boolean hasUnflushed;

    /// After a failed write, the node's last messages may still be readable.
    private boolean hasWriteFailed;

    /// Whether the last replay has run out of time.
    private boolean isOverdue;

    /// Up to where in the node's stream pgjdbc has been shown the answers.
    private long shownUntil;

    MovingSession(Options options) throws SQLException {
        connector = new Connector(options);
        var first = connector.openFirst(Deadline.in(options.loginTimeout()));
        node = first;
        transcript.state().putAll(first.state);
        // This answers pgjdbc's startup packet: no password is needed, and any key may cancel.
        released.add(Message.of('R', new byte[4]));
        showParameters();
        released.add(Message.of('K', ByteBuffer.allocate(8).putInt(first.processId()).array()));
        released.add(Message.ready('I'));
    }

    /// @param isReadOnly whether the application has called `setReadOnly(true)`
    void write(byte[] bytes, int from, int length, boolean isReadOnly) {
        if (!isExchanging && bytes[from] == 'X') {
            Optional.ofNullable(node).ifPresent(NodeSession::terminate);
            Optional.ofNullable(spare).ifPresent(NodeSession::terminate);
            close();
        }
        if (isClosed()) {
            return;
        }
        try {
            if (!isExchanging) {
                begin(isReadOnly && connector.options.readsFromFollowers());
            }
            var current = node;
            if (current != null && !hasWriteFailed) {
                current.write(bytes, from, length);
            }
        } catch (IOException e) {
            hasWriteFailed = true;
        }
        exchange.addRequest(bytes, from, length);
        hasUnflushed = true;
        // pgjdbc may send a COMMIT before it reads this request's answer. Both must reach the node
        // together, because a receipt holds only the answers that the node has not sent.
        if (!exchange.endsInWholeRequest()) {
            flush();
        }
    }

    private void flush() {
        var current = node;
        try {
            if (current != null && hasUnflushed && !hasWriteFailed) {
                current.flush();
            }
        } catch (IOException e) {
            hasWriteFailed = true;
        }
        hasUnflushed = false;
    }

    private void begin(boolean wantsFollower) throws IOException {
        isExchanging = true;
        exchange = new Exchange(released::add);
        exchange.start = Optional.ofNullable(node).map(one -> one.position).orElse(0L);
        if (!isInBlock && transcript.pin().isEmpty()) {
            chooseNode(wantsFollower);
            if (exchange.isCancelled) {
                // The cancel request has found no statement. The next read reports it.
                drop();
            }
        }
        var current = node;
        if (current != null) {
            current.setMode("FIRST");
        }
    }

    /// Moves between two transactions, if another node suits better.
    private void chooseNode(boolean wantsFollower) throws IOException {
        var old = node;
        var other = spare;
        isOnFollower = wantsFollower;
        if (old != null && connector.members.suits(old.address, wantsFollower)) {
            return;
        }
        boolean takesSpare = other != null && connector.members.suits(other.address, wantsFollower);
        var next = takesSpare ? other : connector.tryBetter(wantsFollower, transcript.state());
        if (next == null) {
            return;
        }
        spare = takesSpare ? null : other;
        if (old != null
                && connector.options.readsFromFollowers()
                && connector.members.suits(old.address, !wantsFollower)) {
            Optional.ofNullable(spare).ifPresent(NodeSession::terminate);
            old.state = Map.copyOf(transcript.state());
            spare = old;
        } else if (old != null) {
            old.terminate();
            Recovery.MOVED.count(old.address);
        }
        use(next).restore(transcript.state());
    }

    private NodeSession use(NodeSession next) {
        node = next;
        hasWriteFailed = false;
        shownUntil = 0;
        exchange.start = next.position;
        if (isClosed()) {
            close();
        }
        return next;
    }

    boolean hasReleased() {
        return !released.isEmpty();
    }

    /// Returns the next message for pgjdbc, or null if the connection has ended.
    ///
    /// @param timeoutMillis 0 for none
    @Nullable Message read(int timeoutMillis) throws SocketTimeoutException {
        flush();
        while (released.isEmpty() && !isClosed()) {
            var current = node;
            try {
                if (current == null) {
                    recover(Loss.UNTOUCHED, timeoutMillis);
                } else {
                    receive(current, timeoutMillis);
                }
            } catch (SocketTimeoutException e) {
                if (!isExchanging || (timeoutMillis == POLL_MILLIS && !exchange.isAwaited())) {
                    throw e;
                }
                recover(Loss.GIVEN_UP, timeoutMillis);
                if (released.isEmpty()) {
                    throw e;
                }
            } catch (IOException e) {
                recover(Loss.BROKEN, timeoutMillis);
            }
        }
        if (released.isEmpty() && isAborted && isExchanging) {
            fail("08007", "the connection was closed during a call, whose outcome is not known");
        }
        return released.poll();
    }

    private void receive(NodeSession current, int timeoutMillis) throws IOException {
        var message = current.read(timeoutMillis);
        Loss loss = null;
        if (message.isFailover('L')) {
            loss = Loss.valueOf(Message.text(message.fields().get(0)));
            message = current.read(0);
        } else if (message.isFatal() && isExchanging && exchange.hasFinishedPart()) {
            // The node announces only the commits since its last ReadyForQuery.
            loss = Loss.GIVEN_UP;
        }
        if (loss != null
                && (message.isFatal()
                        || message.errorField('C').equals("08007")
                        || (transcript.pin().isEmpty() && exchange.recoveries < REPLAYS_MAX / 2))) {
            boolean hasRunPart = loss == Loss.UNTOUCHED && exchange.hasArrivals();
            recover(hasRunPart ? Loss.BROKEN : loss, timeoutMillis);
            if (!isClosed() || hasReleased()) {
                return;
            }
        }
        if (message.isFatal()) {
            // An operator or a timeout has ended the session.
            released.add(message);
            close();
        } else if (message.type() == 'A' || !isExchanging) {
            released.add(message);
        } else if (exchange.hold(message, current.position)) {
            shownUntil = current.position;
            release();
        }
    }

    private void release() {
        boolean isReady = false;
        for (var message : exchange.release()) {
            isReady = message.type() == 'Z';
            if (message.isFailover('V')) {
                transcript.note(message);
                continue;
            }
            if (isReady) {
                isInBlock = message.letter() != 'I';
                showParameters();
            } else if (message.type() == 'C' && !isInBlock) {
                isInBlock = Set.of("BEGIN", "START TRANSACTION").contains(message.strings().get(0));
            }
            released.add(message);
        }
        if (isReady && exchange.unanswered() <= 0) {
            isExchanging = false;
            if (isInBlock) {
                transcript.add(exchange);
            } else {
                transcript.endTransaction();
            }
        }
    }

    private void showParameters() {
        var current = node;
        if (current == null || current.parameters.equals(shownParameters)) {
            return;
        }
        current.parameters.forEach((name, value) -> {
            if (!value.equals(shownParameters.get(name))) {
                released.add(Message.ofStrings('S', name, value));
            }
        });
        shownParameters = current.parameters;
    }

    private enum Loss {
        /// The lost session has certainly not run the open request.
        UNTOUCHED,
        BROKEN,
        /// The connection ends, unless the open request was committed.
        GIVEN_UP
    }

    /// Replaces the session. Afterwards the answer is on its way, or has been released, or the
    /// connection is closed.
    private void recover(Loss first, int timeoutMillis) {
        // An interrupt would close each new socket of a virtual thread.
        boolean isInterrupted = Thread.interrupted();
        var patience = connector.options.failoverTimeout();
        if (timeoutMillis > POLL_MILLIS && timeoutMillis < patience.toMillis()) {
            patience = Duration.ofMillis(timeoutMillis);
        }
        exchange = isExchanging ? exchange : new Exchange(released::add);
        var loss = isInterrupted ? Loss.GIVEN_UP : first;
        try {
            while (!isClosed() && !tryRecover(loss, Deadline.in(patience))) {
                loss = Loss.BROKEN;
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Returns false if the new session is lost too.
    private boolean tryRecover(Loss loss, Deadline deadline) {
        var lost = node;
        var from = lost == null ? "a node" : lost.address;
        drop();
        if (lost != null && loss != Loss.GIVEN_UP) {
            Recovery.LOG.fine(() -> "a session on " + from + " is lost");
            connector.members.failed(from);
        }
        if (lost != null && loss != Loss.UNTOUCHED && isExchanging && settle(lost, deadline)) {
            return true;
        }
        exchange.discardHeld();
        if (loss == Loss.GIVEN_UP) {
            close();
        } else if (!transcript.pin().isEmpty()) {
            end(
                    "08006",
                    "the session on "
                            + from
                            + " is lost, and cannot move because it had "
                            + transcript.pin());
        } else if (++exchange.recoveries > 2 * REPLAYS_MAX) {
            end("08006", "the session was lost too often, and the transaction is rolled back");
        } else {
            try {
                resume(from, deadline);
            } catch (SQLException e) {
                end(
                        "08006",
                        "the session on "
                                + from
                                + " is lost, and its transaction is rolled back: "
                                + e.getMessage());
            } catch (IOException e) {
                isOverdue = deadline.hasPassed();
                return false;
            }
        }
        return true;
    }

    /// Fences a lost session, and returns false if it has certainly not committed the open request.
    /// Otherwise releases the answer.
    private boolean settle(NodeSession lost, Deadline deadline) {
        long start = exchange.start;
        long shown = shownUntil;
        exchange.isRepeated = true;
        List<byte[]> receipt;
        try {
            receipt = lost.report.isOfStandbySite() ? List.of() : fence(lost, deadline);
            if (receipt.isEmpty()
                    && System.currentTimeMillis() - exchange.beganMillis > RECEIPT_MILLIS) {
                throw new SQLException("it may have been forgotten");
            }
        } catch (SQLException e) {
            end("08007", "the outcome of the transaction is not known: " + e.getMessage());
            return true;
        }
        long committedAt = receipt.isEmpty() ? -1 : Long.parseLong(Message.text(receipt.get(0)));
        if (committedAt < start) {
            return false;
        }
        // The next exchange opens a session with the state that the receipt completes.
        Optional.ofNullable(node).ifPresent(NodeSession::terminate);
        node = null;
        if (receipt.size() > 1 && shown <= committedAt && holdRest(lost, receipt, committedAt)) {
            release();
            Recovery.COMMITTED.count(lost.address);
        } else {
            end("08007", "the call has committed some or all of its work, but its result is lost");
        }
        return true;
    }

    private List<byte[]> fence(NodeSession lost, Deadline deadline) throws SQLException {
        for (int attempts = 0; ; attempts++) {
            var next = connect(deadline);
            next.deadline = deadline.share(attempts);
            try {
                return next.call(Message.failover('F', lost.id));
            } catch (IOException | SQLException e) {
                drop();
                if (next.report.isReadOnly()) {
                    throw new SQLException("the cluster takes no more writes", e);
                }
                connector.members.failed(next.address);
            }
        }
    }

    /// Completes the answer from a receipt, or returns false if the receipt does not cover the
    /// whole request.
    private boolean holdRest(NodeSession lost, List<byte[]> receipt, long committedAt) {
        var unsent = receipt.get(1);
        var tag = Message.text(receipt.get(2));
        long missing = Math.max(0, committedAt - lost.position);
        if (missing > unsent.length) {
            return false;
        }
        exchange.discardHeldAfter(committedAt);
        for (var message : Message.split(unsent, unsent.length - (int) missing)) {
            if (!lost.absorb(message)) {
                exchange.hold(message, lost.position);
            }
        }
        if (!exchange.isEndedByCommit(!tag.isEmpty())) {
            return false;
        }
        if (!tag.isEmpty()) {
            exchange.hold(Message.ofStrings('C', tag), 0);
        }
        for (int i = 3; i < receipt.size(); i += 2) {
            exchange.hold(Message.failover('V', receipt.get(i), receipt.get(i + 1)), 0);
        }
        exchange.hold(Message.ready('I'), 0);
        return true;
    }

    /// Replays the transaction, or else lets it fail with 40001.
    private void resume(String from, Deadline deadline) throws IOException, SQLException {
        var last = exchange.recorded();
        boolean mayReplay =
                !exchange.isCancelled && !isOverdue && exchange.recoveries <= REPLAYS_MAX;
        isOverdue = false;
        if (last != null && transcript.isWhole() && mayReplay) {
            var next = connect(deadline);
            if (transcript.replay(next, exchange, last)) {
                next.deadline = null;
                (isInBlock || exchange.isRepeated ? Recovery.REPLAYED : Recovery.MOVED).count(from);
                return;
            }
            if (last.messages() > 0 && !exchange.hasShownResults()) {
                // The node may have got all data of a COPY, and is free to commit them.
                transcript.abandon();
                throw new IOException(next.address + " has begun the COPY in another way");
            }
            drop();
        }
        Recovery.FAILED.count(from);
        transcript.abandon();
        var next = connect(Deadline.in(connector.options.failoverTimeout()));
        next.deadline = null;
        next.restore(transcript.state());
        if (isInBlock) {
            next.queue(Message.failover('I'));
        }
        if (isInBlock && last != null && last.messages() == 0) {
            // The node answers the request: a ROLLBACK succeeds, and a COMMIT ends the block.
            // Further Queries would run after the error, and must not commit.
            next.setMode(last.readies() > 1 ? "COMPARED" : "REPEATED");
            next.write(last.request(), 0, last.request().length);
            next.flush();
        } else if (exchange.isCancelled) {
            fail("57014", "canceling statement due to user request");
        } else {
            fail(
                    "40001",
                    "could not serialize access because a failover has interrupted the"
                            + " transaction");
        }
    }

    /// Returns a session that has run nothing yet: the one that has fenced, or a new one.
    private NodeSession connect(Deadline deadline) throws SQLException {
        var known = node;
        var next = known == null ? use(connector.open(isOnFollower, deadline)) : known;
        next.deadline = deadline;
        return next;
    }

    /// Answers the open request with an error.
    private void fail(String state, String text) {
        exchange.discardHeld();
        var answer = new ArrayList<>(List.of(Message.error(state, text)));
        answer.addAll(
                Collections.nCopies(exchange.unanswered(), Message.ready(isInBlock ? 'E' : 'I')));
        answer.forEach(message -> exchange.hold(message, 0));
        release();
    }

    private void end(String state, String text) {
        Recovery.FAILED.count(text);
        fail(state, text);
        close();
    }

    private void drop() {
        Optional.ofNullable(node).ifPresent(NodeSession::close);
        node = null;
    }

    void cancel() {
        exchange.isCancelled = true;
        Optional.ofNullable(node).ifPresent(NodeSession::cancel);
    }

    boolean isClosed() {
        return connector.isClosed;
    }

    /// Closes the connection without asking what becomes of an open request.
    void abort() {
        if (!isClosed()) {
            isAborted = true;
        }
        close();
    }

    void close() {
        connector.isClosed = true;
        Optional.ofNullable(node).ifPresent(NodeSession::close);
        Optional.ofNullable(spare).ifPresent(NodeSession::close);
    }
}
