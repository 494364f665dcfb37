package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.server.pgwire.SessionReports;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.SessionFailover;
import dev.mainstay.sql.setting.LogLevel;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The session of one call, from its login to its end. The counterpart of `PgConnection`.
///
/// Every event calls [#schedule], which gives the call a thread unless it has one. That thread
/// leaves when no input is left. So exactly one thread ends the session.
final class CallSession {

    private static final Logger LOG = LoggerFactory.getLogger(CallSession.class);

    /// See `require_leader` in `sql.proto`. A usual election is shorter.
    private static final Duration LEADER_TIMEOUT = Duration.ofMillis(1_500);

    final CallStream stream;
    private final SqlService service;
    private final SqlService.Backend node;
    private final ResponseWriter writer;

    /// Held by the thread that uses the session.
    private final ReentrantLock working = new ReentrantLock();

    // Guarded by `this`. A call that has ended stays scheduled.
    private boolean isScheduled;
    private boolean isRegistered;
    private @Nullable Deadline idleDeadline;

    /// Null until the login has ended. Guarded by `working`.
    private @Nullable RequestRunner runner;

    /// Volatile: written at the login, and read by the timer.
    private volatile boolean requiresLeader;

    /// Whether an earlier call may have run the same statements. Volatile: written before the first
    /// request.
    volatile boolean isRepeated;

    /// Belongs to the timer.
    private Deadline leaderDeadline = Deadline.in(LEADER_TIMEOUT);

    CallSession(SqlService service, SqlService.Backend node, ServerCall<byte[], SqlResponse> call) {
        this.service = service;
        this.node = node;
        stream = new CallStream(call, node.port().budget(), this::schedule, this::onCancel);
        writer = new ResponseWriter(stream, this::schedule, this::ifIdle);
    }

    /// Has a thread look at the call. Any thread; never blocks.
    void schedule() {
        try {
            if (!claim()) {
                return;
            }
        } catch (SqlException refusal) {
            stream.close(stream.report(refusal));
            return;
        }
        if (!node.port().tryStart(this::run)) {
            synchronized (this) {
                // The timer tries again.
                isScheduled = false;
            }
        }
    }

    private synchronized boolean claim() {
        if (isScheduled) {
            return false;
        }
        isScheduled = true;
        if (!isRegistered) {
            service.beginLogin(this);
            isRegistered = true;
        }
        return true;
    }

    private void onCancel() {
        terminate(new SqlException(SqlState.CONNECTION_FAILURE, "connection to client lost"));
    }

    /// Ends the statement and the session. Any thread; never blocks.
    void terminate(SqlException why) {
        stream.end(why);
        var session = writer.session();
        if (session != null) {
            // A cancel request takes the monitors of the lock table.
            Threads.virtual("sql-cancel").start(session::cancel);
        }
        schedule();
    }

    private void run() {
        working.lock();
        var status = Status.INTERNAL;
        try {
            status = serve();
        } catch (SqlException e) {
            status = stream.report(e);
        } catch (RuntimeException | Error e) {
            LOG.error("a SQL client's call failed", e);
            status = stream.report(SqlException.of(e));
        } finally {
            try {
                if (status != null) {
                    finish(status);
                }
            } finally {
                working.unlock();
            }
        }
    }

    /// Runs the requests that have arrived. Returns the call's status, or null if the call is idle.
    private @Nullable Status serve() {
        try {
            var status = runner == null ? serveFirst() : null;
            while (status == null && !tryToIdle()) {
                var request = stream.receive(Deadline.now());
                status = request == null ? Status.OK : answer(request);
            }
            return status;
        } catch (SqlException e) {
            throw logFatal(e);
        }
    }

    private @Nullable Status serveFirst() {
        SqlRequest request;
        try {
            request = stream.receive(Deadline.now());
            if (request == null) {
                return Status.OK;
            }
            var login = new CallLogin(node, stream, request);
            runner = new RequestRunner(login.open(writer), writer, stream, node.gateway());
            requiresLeader = request.getLogin().getRequireLeader();
            if (isRepeated) {
                var failover = Objects.requireNonNull(writer.session()).context().failover;
                failover.setMode(SessionFailover.Mode.REPEATED);
            }
        } finally {
            service.endLogin(this);
        }
        return answer(request);
    }

    private @Nullable Status answer(SqlRequest request) {
        var status = Objects.requireNonNull(runner).run(request);
        stream.releaseMemory();
        if (status == null) {
            long millis = Objects.requireNonNull(writer.session()).idleTimeoutMillis();
            synchronized (this) {
                idleDeadline = millis == 0 ? null : Deadline.in(Duration.ofMillis(millis));
            }
            stream.expectRequest();
        }
        return status;
    }

    /// Gives up the thread, and returns true, unless there is input.
    private boolean tryToIdle() {
        var session = Objects.requireNonNull(writer.session());
        session.leaveThread();
        synchronized (this) {
            if (service.isDraining() && session.state() == 'I') {
                throw StatementErrors.terminated();
            }
            if (stream.hasInput()) {
                return false;
            }
            if (isIdleTooLong()) {
                throw SessionReports.idleTimeout(session);
            }
            isScheduled = false;
            return true;
        }
    }

    private synchronized boolean isIdleTooLong() {
        return idleDeadline != null && idleDeadline.hasPassed();
    }

    /// Logs and counts the error that ends the session, and returns the error for the client.
    private SqlException logFatal(SqlException error) {
        var session = writer.session();
        if (session == null || runner == null) {
            return error;
        }
        if (error.state() == SqlState.CONNECTION_FAILURE) {
            session.countAbandoned();
            return error;
        }
        var eviction = session.context().interrupts.eviction();
        var fatal = eviction != null && error.equals(stream.ending()) ? eviction : error;
        session.context().log.error(LogLevel.FATAL, fatal);
        session.countFatal(fatal);
        return fatal;
    }

    /// Closes the session before the call, so that the client's next call finds its locks and its
    /// connection slot free.
    private void finish(Status status) {
        try {
            writer.closeSession();
        } catch (RuntimeException | Error e) {
            LOG.error("a session did not close", e);
        }
        stream.releaseMemory();
        try {
            stream.close(status);
        } finally {
            service.forget(this);
        }
    }

    private void ifIdle(Runnable work) {
        if (!working.tryLock()) {
            return;
        }
        try {
            if (writer.session() != null) {
                work.run();
            }
        } catch (SqlException e) {
            LOG.debug("an idle session is looked after later", e);
        } catch (RuntimeException | Error e) {
            LOG.error("an idle session failed in a way that it should not, and ends", e);
            terminate(StatementErrors.terminated());
        } finally {
            working.unlock();
        }
    }

    /// Applies the timeouts. Called by the timer only; never blocks.
    void check() {
        if (stream.hasInput() || isIdleTooLong()) {
            schedule();
        }
        var session = working.isLocked() ? writer.session() : null;
        if (session != null) {
            session.context().log.lockWaits.poll();
        }
        var store = node.sessions().transactions().store();
        if (session == null
                || !requiresLeader
                || store.hasLeader()
                || store.isReadOnly()
                || stream.isWaitingForRoom()) {
            leaderDeadline = Deadline.in(LEADER_TIMEOUT);
        } else if (leaderDeadline.hasPassed() && stream.ending() == null) {
            terminate(StatementErrors.noLeader());
        }
    }
}
