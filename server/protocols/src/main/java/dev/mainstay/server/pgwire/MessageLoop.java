package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.Session;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop over the messages of an authenticated client. The loop returns when the client is
/// silent, and another thread may continue it later. So it keeps all its state in fields.
final class MessageLoop {

    private static final Logger LOG = LoggerFactory.getLogger(MessageLoop.class);

    /// How long a silent client keeps its thread.
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// While more connections have a thread, a client whose last pause was long does not linger.
    private static final int THREADS_FEW = 128;

    /// While more connections have a thread, all clients linger only briefly.
    private static final int THREADS_MANY = 1_200;

    private static final long SHORT_LINGER_NANOS =
            TimeUnit.MILLISECONDS.toNanos(TcpTransport.LINGER_MILLIS);

    /// Stands for the type of a message that has not come.
    private static final int SILENT = -2;

    private final Session session;
    private final PgClient client;
    private final PgPort port;
    private final ClientSocket socket;
    private final MessageReader in;
    private final MessageWriter out;
    private final MessageDispatcher messages;
    private final Lock writing;
    private final BooleanSupplier isEnding;

    /// After an error, all messages up to the next Sync are skipped.
    private boolean isSkipping;

    /// Whether the client has had ReadyForQuery for all its messages.
    private boolean isReady = true;

    /// Whether a wait for the client has begun, and when. The wait outlasts a thread.
    private boolean isWaiting;

    private long waitBeganNanos;

    /// Whether lingering did not pay in the last wait, and so is unlikely to pay in the next.
    private boolean wasLongWait = true;

    private boolean isResumed;

    /// Null unless the client is our JDBC driver.
    private @Nullable FailoverMessages failover;

    /// @param writing the lock of the output, which the caller of [#run] holds
    MessageLoop(
            Session session,
            PgClient client,
            PgPort port,
            ClientSocket socket,
            MessageReader in,
            MessageWriter out,
            Lock writing,
            BooleanSupplier isEnding) {
        this.session = session;
        this.client = client;
        this.port = port;
        this.socket = socket;
        this.in = in;
        this.out = out;
        this.messages = new MessageDispatcher(session, client, in, out);
        this.writing = writing;
        this.isEnding = isEnding;
    }

    /// Handles messages. Returns true if the client is silent, and false if it has left.
    boolean run() throws IOException {
        try {
            return handleInput();
        } catch (SqlException e) {
            if (failover != null) {
                failover.announceEnd(e, port.isDraining(), isReady);
            }
            throw e;
        }
    }

    private boolean handleInput() throws IOException {
        try {
            return handleMessages();
        } catch (EOFException e) {
            // Terminating a session ends its input, also within a message or a COPY.
            if (isEnding.getAsBoolean()) {
                throw ending();
            }
            throw e;
        }
    }

    private boolean handleMessages() throws IOException {
        isResumed = isWaiting;
        while (true) {
            if (port.isDraining() && session.state() == 'I' && !in.hasMore() && !isWaiting) {
                throw ending();
            }
            int type;
            try {
                type = next();
            } catch (SqlException e) {
                fail(in.type(), e);
                continue;
            } catch (SocketTimeoutException e) {
                throw SessionReports.idleTimeout(session);
            }
            // Comes first, so that a termination is either seen here or kept as a cancel request.
            if (type != SILENT) {
                session.beginMessage();
            }
            if (isEnding.getAsBoolean()) {
                throw ending();
            }
            if (type == -1) {
                session.countAbandoned();
            }
            if (type == SILENT || type == -1 || type == 'X') {
                return type == SILENT;
            }
            handle(type);
        }
    }

    /// Reads the next message. Other threads may write while this one waits.
    private int next() throws IOException {
        if (in.hasWholeMessage()) {
            return in.readMessage();
        }
        session.awaitClient();
        if (isReady && failover != null) {
            // `ready` may have kept an answer back for messages that get none, such as CopyDone.
            out.flush();
        } else {
            out.flushNotices();
        }
        socket.applyKeepalives(session.settings());
        socket.setTimeout((int) idleTimeoutMillis());
        boolean isBetweenMessages = !in.hasMore();
        if (isBetweenMessages) {
            writing.unlock();
        }
        try {
            return !isBetweenMessages || linger() ? in.readMessage() : SILENT;
        } finally {
            socket.setTimeout(0);
            if (isBetweenMessages) {
                writing.lock();
            }
        }
    }

    /// Waits for the client as long as that is worth a thread, and returns whether input has come.
    private boolean linger() throws IOException {
        if (!isWaiting) {
            isWaiting = true;
            waitBeganNanos = System.nanoTime();
        }
        int millis = TcpTransport.LINGER_MILLIS;
        if (wasLongWait && !isResumed && port.threads() > THREADS_FEW) {
            millis = 1;
        }
        while (!in.awaitInput(timeoutMillis(millis))) {
            if (isIdleTimeoutOver()) {
                throw new SocketTimeoutException();
            }
            if (millis == 1 || waitedNanos() >= lingerNanos()) {
                return false;
            }
        }
        wasLongWait = isResumed && waitedNanos() >= lingerNanos();
        isWaiting = false;
        isResumed = false;
        return true;
    }

    private long lingerNanos() {
        return port.threads() > THREADS_MANY ? SHORT_LINGER_NANOS : LINGER_NANOS;
    }

    private long waitedNanos() {
        return System.nanoTime() - waitBeganNanos;
    }

    /// As in PostgreSQL, no idle timeout runs between a client's messages and their Sync.
    private long idleTimeoutMillis() {
        return isReady ? session.idleTimeoutMillis() : 0;
    }

    private boolean isIdleTimeoutOver() {
        long limit = idleTimeoutMillis();
        return limit != 0 && TimeUnit.NANOSECONDS.toMillis(waitedNanos()) >= limit;
    }

    /// Returns how long to wait: `wanted`, or less if the idle timeout ends earlier. 0 means for
    /// ever.
    int timeoutMillis(int wanted) {
        long limit = idleTimeoutMillis();
        if (limit == 0) {
            return wanted;
        }
        long left = limit - TimeUnit.NANOSECONDS.toMillis(waitedNanos());
        return Math.clamp(left, 1, wanted == 0 ? Integer.MAX_VALUE : wanted);
    }

    private void handle(int type) throws IOException {
        if (isSkipping && type != 'S') {
            return;
        }
        if (type == FailoverMessages.TYPE) {
            handleFailover();
            return;
        }
        // CopyData, CopyDone and CopyFail are left over from a failed COPY here, and are ignored.
        isReady &= type == 'd' || type == 'c' || type == 'f';
        try {
            if (messages.handle(type)) {
                ready();
            } else if (type == 'P' && failover != null) {
                // The client relies on the statement even if the rest of the answer is lost.
                failover.report();
            }
        } catch (SqlException e) {
            fail(type, e);
        } catch (StackOverflowError | OutOfMemoryError e) {
            fail(type, SqlException.of(e));
        } catch (MessageDispatcher.UnknownMessageException e) {
            throw e.error();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RuntimeException | AssertionError e) {
            LOG.error("a statement failed in a way that it should not", e);
            fail(type, SqlException.of(e));
        }
    }

    /// An error ends the session, because the messages behind this one rely on it.
    private void handleFailover() throws IOException {
        try {
            if (failover == null) {
                failover = new FailoverMessages(session, in, out);
                ready();
            } else if (failover.handle(in)) {
                ready();
            }
        } catch (IllegalArgumentException | MalformedBytesException e) {
            throw SqlErrors.protocolViolation("invalid failover message: " + e.getMessage());
        }
    }

    private void ready() throws IOException {
        if (failover != null) {
            failover.beforeReady();
        }
        isSkipping = false;
        isReady = true;
        client.writeReady(session);
        // Our driver reads only after its last request, and a receipt can hold only unsent answers.
        if (failover == null || !in.hasWholeMessage()) {
            out.flush();
        }
    }

    private void fail(int type, SqlException error) throws IOException {
        if (isEnding.getAsBoolean()) {
            throw SessionReports.explainsTermination(error) ? error : ending();
        }
        // The rollback may restore another encoding, of which the client learns only afterwards.
        var encoding = client.encoding();
        var explained = session.fail(error);
        if (failover != null) {
            failover.announce(explained);
        }
        ErrorMessage.error(out, explained, encoding);
        if (client.isOutOfSync()) {
            throw SqlErrors.protocolViolation(
                    "terminating connection because protocol synchronization was lost");
        }
        if (MessageDispatcher.needsReadyForQuery(type)) {
            ready();
        } else {
            // The client may await the error before it sends Sync, and its Flush will be skipped.
            out.flush();
            isSkipping = true;
        }
    }

    private SqlException ending() {
        var eviction = session.context().interrupts.eviction();
        if (eviction != null) {
            return eviction;
        }
        return Objects.requireNonNullElseGet(client.undeliverable(), StatementErrors::terminated);
    }
}
