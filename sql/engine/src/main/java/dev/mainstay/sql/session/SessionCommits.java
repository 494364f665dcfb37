package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.SessionStmt.VariableSetStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.IdempotencyKey;
import dev.mainstay.sql.txn.IdempotencyKeys;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionKeys;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.TransactionStatus;
import org.jspecify.annotations.Nullable;

/// Commits a session's transactions: synchronously, asynchronously, or once for an idempotency key.
/// Knows the LSN that covers the session's commits.
final class SessionCommits {

    private final SessionContext context;
    private final TransactionManager transactions;

    final SessionAsyncCommits async = new SessionAsyncCommits();

    /// The transaction's idempotency keys; null if it has none.
    private @Nullable TransactionKeys keys;

    /// The value of `ha.idempotency_key`.
    private String lastKey = "";

    /// Whether a client's SET or SELECT has set the key, and not a function or a write.
    private boolean isKeySetAlone;

    /// This node's LSN when the session last became ready for a query.
    private long readyAt;

    /// See [TransactionKeys#checkCommit].
    private long answeredAt;

    /// The client's statement that has begun last.
    @Nullable Statement statement;

    private long committedLsn;

    /// Whether `committedLsn` may not cover the session's asynchronous commits yet.
    private boolean isLsnPending;

    SessionCommits(SessionContext context) {
        this.context = context;
        transactions = context.node.transactions();
        noteReady();
        noteAnswered();
    }

    /// Notes that the client is about to get an answer.
    void noteReady() {
        readyAt = transactions.store().lsn();
    }

    /// Notes that no request has arrived ahead of the last answer, as in a pipeline.
    void noteAnswered() {
        answeredAt = readyAt;
    }

    /// Returns an LSN that covers all commits of this session; 0 if there was none.
    long committedLsn() {
        if (isLsnPending) {
            async.await();
            committedLsn = transactions.store().lsn();
            isLsnPending = false;
        }
        return committedLsn;
    }

    /// Counts all commits so far as this session's, because it may continue another one.
    void adoptEarlierCommits() {
        committedLsn = transactions.store().lsn();
    }

    /// Runs a SET of `ha.idempotency_key`. No value takes a key away.
    void setKey(String text, boolean isLocal) {
        if (text.isEmpty()) {
            return;
        }
        if (!isLocal) {
            throw SettingRules.keyOutsideTransaction();
        }
        isKeySetAlone =
                !context.isInside()
                        && !context.isInFunction()
                        && (statement instanceof VariableSetStmt
                                || statement instanceof SelectStmt);
        lastKey = text;
        begunKeys().add(key(text));
    }

    /// See [Session#nameCommit].
    void nameCommit(String text) {
        // The client asks in a new session, which has had no SET SESSION AUTHORIZATION.
        begunKeys()
                .addNew(new IdempotencyKey(context.sessionLocks.database, context.loginRole, text));
    }

    private TransactionKeys begunKeys() {
        var begun = keys == null ? transactions.idempotencyKeys().begin() : keys;
        keys = begun;
        return begun;
    }

    private IdempotencyKey key(String text) {
        return new IdempotencyKey(
                context.sessionLocks.database, context.identity.sessionRole(), text);
    }

    @Nullable TransactionKeys keys() {
        return keys;
    }

    String lastKey() {
        return lastKey;
    }

    void forgetKeys() {
        keys = null;
        lastKey = "";
        isKeySetAlone = false;
    }

    /// See [IdempotencyKeys#outcome].
    @Nullable TransactionStatus outcome(String text, long since) {
        var status = transactions.idempotencyKeys().outcome(key(text), since);
        noteReady();
        noteAnswered();
        return status;
    }

    /// See [TransactionKeys#explain].
    SqlException explain(SqlException error) {
        boolean isExplained = context.block.state() == TransactionBlock.State.FAILED;
        return keys == null || isExplained ? error : keys.explain(error);
    }

    /// Throws if the transaction's idempotency keys forbid its commit.
    void checkKeys() {
        if (keys == null) {
            return;
        }
        if (isKeySetAlone && context.isAlone() && !context.block.hasWritten()) {
            throw new SqlException(
                            SqlState.NO_ACTIVE_SQL_TRANSACTION,
                            "ha.idempotency_key can only be set in the transaction that it names")
                    .withHint("Use SET LOCAL after BEGIN.");
        }
        keys.checkCommit(answeredAt);
    }

    /// @param asyncAuthor null for a synchronous commit
    void commit(Transaction current, SessionAsyncCommits.@Nullable Author asyncAuthor) {
        long timeout = context.settings.limits().commitTimeoutMillis();
        if (keys == null && (asyncAuthor != null || async.isUsed())) {
            transactions.commit(current, async, asyncAuthor, timeout);
        } else {
            try {
                async.await();
                async.checkNothingLost();
            } catch (RuntimeException | Error e) {
                transactions.rollback(current);
                throw e;
            }
            transactions.commit(current, keys, timeout);
        }
        committedLsn = transactions.store().lsn();
        isLsnPending = async.isInFlight();
    }
}
