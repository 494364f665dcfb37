package dev.mainstay.server.sql.grpc;

import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlStatement;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.pgwire.SessionReports;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.support.Deadline;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the requests of one call in its session. Used by the thread that has the session.
final class RequestRunner {

    private static final Logger LOG = LoggerFactory.getLogger(RequestRunner.class);

    private final Session session;
    private final ResponseWriter writer;
    private final CallStream stream;
    private final Gateway gateway;

    private boolean isLastRequest;

    RequestRunner(Session session, ResponseWriter writer, CallStream stream, Gateway gateway) {
        this.session = session;
        this.writer = writer;
        this.stream = stream;
        this.gateway = gateway;
        isLastRequest = stream.hasOneRequest();
    }

    /// Runs and answers a request. Returns the call's status if the call ends, and else null.
    /// Throws an error that ends the session.
    @Nullable Status run(SqlRequest request) {
        // Comes first, so that a termination is either seen or kept as a cancel request.
        session.beginMessage();
        writer.setTextResults(request.getTextResults());
        SqlException error = null;
        try {
            runSteps(request);
        } catch (SqlException e) {
            error = fail(e);
        } catch (StackOverflowError | OutOfMemoryError e) {
            error = fail(SqlException.of(e));
        } catch (RuntimeException | AssertionError e) {
            LOG.error("a statement failed in a way that it should not", e);
            error = fail(SqlException.of(e));
        }
        session.idle();
        session.awaitClient();
        writer.finish(error, revision());
        if (!isLastRequest) {
            return null;
        }
        return error == null ? Status.OK : SqlReports.status(error);
    }

    private SqlException fail(SqlException error) {
        var ending = stream.ending();
        if (ending != null) {
            throw SessionReports.explainsTermination(error) ? error : ending;
        }
        return session.fail(error);
    }

    private void runSteps(SqlRequest request) {
        stream.checkNotEnding();
        var key = request.getCommitKey();
        boolean isWhole =
                stream.hasOneRequest()
                        && (request.getBegin()
                                || request.getStatementsCount() > 1
                                || !key.isEmpty());
        boolean begins = isWhole || request.getBegin();
        boolean commits = request.getCommit() || request.getCommitIfReadOnly();
        if (begins ? session.state() != 'I' : commits && !writer.isManaged()) {
            throw SqlErrors.protocolViolation(
                    begins
                            ? "there is already a transaction in progress"
                            : "the field commit needs a transaction that the field begin has"
                                    + " begun");
        }
        if (request.getMinRevision() != 0) {
            awaitRevision(request.getMinRevision());
            LostPositions.checkRevision(gateway.forks(), request.getMinRevision());
        }
        if (begins) {
            runOwn("BEGIN");
        }
        if (!key.isEmpty() && (isWhole || request.getCommit())) {
            session.nameCommit(RequestParser.checked(key));
        }
        request.getStatementsList().forEach(this::runStatement);
        if (isWhole || request.getCommit() || (commits && !session.hasChanges())) {
            commit();
        } else if (stream.hasOneRequest() && session.state() != 'I') {
            throw new SqlException(
                            SqlState.INVALID_TRANSACTION_STATE,
                            "the call has left a transaction open, which is rolled back")
                    .withHint("Use the method Session for a transaction of several requests.");
        }
    }

    private long revision() {
        return gateway.store().position().revision();
    }

    private void awaitRevision(long wanted) {
        if (wanted <= revision()) {
            return;
        }
        var deadline = Deadline.in(session.context().node.transactions().store().timeout());
        var reached = new CompletableFuture<Readiness>();
        gateway.whenAtRevision(wanted, deadline, reached::complete);
        session.context()
                .interrupts
                .runTimed(() -> {
                    var _ = ClusterWait.of(WaitEvent.LOG_APPLY, deadline).untilDone(reached);
                });
        if (wanted > revision()) {
            throw new SqlException(
                    SqlState.CANNOT_CONNECT_NOW, "this node has not reached revision " + wanted);
        }
    }

    private void runStatement(SqlStatement statement) {
        stream.checkNotEnding();
        var text = RequestParser.checked(statement.getText());
        if (statement.getParametersCount() == 0) {
            session.query(text);
        } else {
            var arguments = new CallArguments(statement.getParametersList());
            session.parseBeforeBind("", text, arguments.types());
            session.bind("", "", arguments, RunningStatement.TEXT, true);
            var columns = session.describePortal("").columns();
            if (columns != null) {
                writer.columns(columns, RunningStatement.TEXT);
            }
            session.execute("", 0);
            session.closePortal("");
        }
        session.sync();
        session.context().isInImplicitBlock = false;
        session.context().isInMultiStatementQuery = false;
    }

    private void commit() {
        isLastRequest = true;
        stream.checkNotEnding();
        if (session.state() == 'E') {
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "the transaction is rolled back, because one of its statements has failed");
        }
        runOwn("COMMIT");
    }

    private void runOwn(String text) {
        writer.controlTransaction(() -> {
            session.query(text);
            session.sync();
        });
    }
}
