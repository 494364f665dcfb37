package dev.mainstay.client;

import com.ongres.scram.common.exception.ScramException;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.ScramLogin;
import dev.mainstay.client.internal.SqlStream;
import dev.mainstay.client.proto.SqlDone;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import io.grpc.Status;
import io.grpc.StatusException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// One attempt of a transaction: one session on one node. Used by one thread at a time.
///
/// A transaction that writes is committed by a request of its own, after all its results have
/// arrived. So an attempt that fails earlier has certainly committed nothing, and an attempt whose
/// commit gets no answer has its results when `ha.outcome` says that it was committed.
final class SqlAttempt {

    private static final SqlCommand LAST_COMMIT = SqlCommand.of("SHOW ha.last_commit_lsn");

    private final SqlOptions options;
    private final NodeConnection node;
    private final String password;
    private final boolean isRepeated;
    private @Nullable SqlStream stream;
    private @Nullable ScramLogin scram;

    /// Whether the last request has responses to come.
    private boolean isBusy;

    private boolean isEnded;
    private boolean hasWritten;

    /// The node's revision at the end of the last request.
    private long since;

    /// The key that the application has given the transaction, or empty.
    private String idempotencyKey = "";

    /// The error that has aborted the transaction, unless ROLLBACK TO has recovered from it.
    private @Nullable SqlStateException failure;

    private @Nullable SqlStateException lastError;

    /// @param isRepeated whether the node must refuse what no rollback undoes, because an earlier
    ///   attempt may have done it
    SqlAttempt(SqlOptions options, NodeConnection node, String password, boolean isRepeated) {
        this.isRepeated = isRepeated;
        this.options = options;
        this.node = node;
        this.password = password;
    }

    boolean isBusy() {
        return isBusy;
    }

    boolean hasWritten() {
        return hasWritten;
    }

    /// Returns whether a request has reached a connection.
    boolean wasSent() {
        return stream != null && stream.wasSent();
    }

    /// Returns the error of this attempt that explains an exception of the application's code, or
    /// null. That code may have wrapped the error, or have caught it and failed in another way.
    @Nullable SqlStateException explain(Throwable thrown) {
        Set<Throwable> causes = Collections.newSetFromMap(new IdentityHashMap<>());
        var cause = thrown;
        while (cause != null && causes.add(cause)) {
            cause = cause.getCause();
        }
        return failure == null && causes.contains(lastError) ? lastError : failure;
    }

    /// Sends a request of the transaction. The first request begins the transaction.
    void send(SqlRequest.Builder request) {
        write(request.setBegin(stream == null));
    }

    private void write(SqlRequest.Builder request) {
        if (isEnded) {
            throw failure != null
                    ? failure
                    : new IllegalStateException("the transaction has ended");
        }
        if (stream == null) {
            var calls = options.calls();
            stream =
                    SqlStream.open(calls.cluster().router(), node, calls.pin() != null, isRepeated);
            request.setLogin(options.login()).setMinRevision(options.minRevision());
        }
        isBusy = true;
        stream.send(request.setTextResults(true).build());
    }

    /// Returns the next response to the last request, or throws its error.
    SqlResponse next() throws InterruptedException {
        var response = receive();
        while (!response.getScram().isEmpty()) {
            answerScram(response.getScram());
            response = receive();
        }
        hasWritten = response.getHasWritten();
        if (response.hasDone()) {
            var status = response.getDone().getTransaction();
            options.shared().token.accumulateAndGet(response.getDone().getRevision(), Math::max);
            since = response.getDone().getRevision();
            isBusy = false;
            idempotencyKey = response.getDone().getIdempotencyKey();
            isEnded = status == SqlDone.TransactionStatus.IDLE;
            failure = status == SqlDone.TransactionStatus.FAILED ? failure : null;
        }
        if (response.hasError()) {
            lastError = new SqlStateException(response.getError());
            failure = failure == null ? lastError : failure;
            throw lastError;
        }
        return response;
    }

    private SqlResponse receive() throws InterruptedException {
        try {
            var response = Objects.requireNonNull(stream).receive(options.timeoutNanos());
            if (response != null) {
                return response;
            }
            throw abort(
                    "57014",
                    "%s has not answered within %d ms; Database.withTimeout allows more time"
                            .formatted(node, options.calls().timeout().toMillis()),
                    null);
        } catch (StatusException e) {
            throw lost(e.getStatus());
        } catch (InterruptedException e) {
            var unused = abort("57014", "the thread was interrupted", e);
            throw e;
        }
    }

    private SqlStateException lost(Status status) {
        var why =
                node + ": " + Objects.requireNonNullElse(status.getDescription(), status.getCode());
        return switch (status.getCode()) {
            case UNIMPLEMENTED -> abort("0A000", node + " has no SQL over gRPC", null);
            case UNAUTHENTICATED, PERMISSION_DENIED -> abort("28000", why, status.getCause());
            case RESOURCE_EXHAUSTED -> abort("54000", why, status.getCause());
            default -> {
                node.failed();
                options.calls().cluster().router().failed(node);
                yield abort("08006", why, status.getCause());
            }
        };
    }

    private SqlStateException abort(String state, String message, @Nullable Throwable cause) {
        close();
        failure = new SqlStateException(state, message, cause);
        return failure;
    }

    private void answerScram(String message) {
        if (scram == null) {
            scram = new ScramLogin(password);
        }
        try {
            var answer = scram.answer(message);
            if (answer != null) {
                Objects.requireNonNull(stream)
                        .send(SqlRequest.newBuilder().setScram(answer).build());
            }
        } catch (ScramException | GeneralSecurityException | IllegalArgumentException e) {
            throw abort("28000", "the login has failed: " + e.getMessage(), e);
        }
    }

    /// Reads the rest of the last request, and returns the row counts of its statements.
    List<Long> counts() throws InterruptedException {
        var counts = new ArrayList<Long>();
        while (isBusy) {
            var response = next();
            if (!response.getCommandTag().isEmpty()) {
                counts.add(response.getRowCount());
            }
        }
        return counts;
    }

    /// Commits the transaction, unless it has ended without writes, and closes the session.
    void commit() throws InterruptedException {
        if (failure != null) {
            throw failure;
        }
        if (stream != null && !isEnded) {
            var request = SqlRequest.newBuilder().setCommit(true);
            if (hasWritten) {
                commitWrites(request.setCommitKey(UUID.randomUUID().toString()));
            } else {
                write(request);
                var unused = counts();
            }
        }
        close();
    }

    private void commitWrites(SqlRequest.Builder request) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        var key = Sql.commitKey(request.getCommitKey(), since);
        var ownKey = idempotencyKey.isEmpty() ? "" : Sql.commitKey(idempotencyKey, since);
        write(request);
        try {
            var unused = counts();
        } catch (InterruptedException e) {
            throw unknown(ownKey.isEmpty() ? key : "", e);
        } catch (SqlStateException e) {
            close();
            if (!e.leavesCommitInDoubt() || !isCommitted(key, ownKey, e)) {
                throw e;
            }
        }
    }

    /// During an upgrade, only the application's own key is recorded. But another transaction may
    /// have committed that key, so it proves no success.
    private boolean isCommitted(String key, String ownKey, SqlStateException doubt) {
        try {
            var sql = new Sql(options);
            boolean isCommitted = sql.isCommitted(key, node);
            if (isCommitted || ownKey.isEmpty() || !sql.isCommitted(ownKey, node)) {
                return isCommitted;
            }
        } catch (InterruptedException | RuntimeException e) {
            throw unknown(ownKey.isEmpty() ? key : "", e);
        }
        throw unknown("", doubt);
    }

    private SqlStateException unknown(String key, Exception why) {
        if (why instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        failure = SqlStateException.unknownOutcome(key, why);
        return failure;
    }

    /// Runs a statement that commits by itself. An empty request logs in first, because a failure
    /// until then leaves nothing in doubt.
    List<Long> runWithoutTransaction(SqlCommand command) throws InterruptedException {
        var unused = runAlone(SqlRequest.newBuilder());
        try {
            return runAlone(SqlRequest.newBuilder().addStatements(command.wire()));
        } catch (InterruptedException e) {
            throw unknown("", e);
        } catch (SqlStateException e) {
            if (e.leavesCommitInDoubt()) {
                throw unknown("", e);
            }
            failure = hasCommittedNothing() ? e : e.afterCommit();
            throw failure;
        } finally {
            close();
        }
    }

    private List<Long> runAlone(SqlRequest.Builder request) throws InterruptedException {
        isEnded = false;
        write(request);
        var counts = counts();
        if (!isEnded) {
            throw abort("25000", "the statement has left a transaction open", null);
        }
        return counts;
    }

    /// Returns true if the node confirms that this session has never committed.
    private boolean hasCommittedNothing() {
        try {
            isEnded = false;
            write(SqlRequest.newBuilder().addStatements(LAST_COMMIT.wire()));
            var response = next();
            return response.getRowsCount() == 1
                    && response.getRows(0).getValues(0).getText().isEmpty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (SqlStateException e) {
            return false;
        }
    }

    /// Ends the session, which rolls back what is not committed.
    void close() {
        if (stream != null && isBusy) {
            stream.cancel("closed");
        } else if (stream != null) {
            stream.close();
        }
        isBusy = false;
        isEnded = true;
    }
}
