package dev.mainstay.sql.session;

import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.IdempotentAttempt;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.owner.SessionLocks;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import org.jspecify.annotations.Nullable;

/// Commits a session's transactions: synchronously, asynchronously, or once for an idempotency key.
/// Knows the LSN that covers the session's commits.
final class SessionCommits {

    private final TransactionManager transactions;
    private final SessionSettings settings;
    private final SessionLocks session;

    final SessionAsyncCommits async = new SessionAsyncCommits();

    /// The attempt under the transaction's idempotency key; see [#setIdempotencyKey].
    private @Nullable IdempotentAttempt attempt;

    /// The attempt of [#nameCommit].
    private @Nullable IdempotentAttempt named;

    private long committedLsn;

    /// Whether `committedLsn` may not cover the session's asynchronous commits yet.
    private boolean isLsnPending;

    SessionCommits(
            TransactionManager transactions, SessionSettings settings, SessionLocks session) {
        this.transactions = transactions;
        this.settings = settings;
        this.session = session;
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

    /// Sets the transaction's idempotency key, or none if `key` is empty. Returns whether that key
    /// was committed before.
    boolean setIdempotencyKey(String key) {
        attempt = key.isEmpty() ? null : transactions.attempt(session.scoped(key));
        return attempt != null && attempt.isCommitted();
    }

    void forgetAttempt() {
        attempt = null;
        named = null;
    }

    /// Returns the attempt, or null if there is no key or ROLLBACK TO has undone its SET.
    @Nullable IdempotentAttempt attempt() {
        var current = attempt;
        return current != null
                        && current.key().equals(session.scoped(settings.get("ha.idempotency_key")))
                ? current
                : named;
    }

    /// See [Session#nameCommit].
    void nameCommit(String key) {
        named = transactions.firstAttempt(session.scoped(key));
    }

    /// @param asyncAuthor null for a synchronous commit
    void commit(Transaction current, SessionAsyncCommits.@Nullable Author asyncAuthor) {
        long timeout = settings.limits().commitTimeoutMillis();
        if (attempt() == null && (asyncAuthor != null || async.isUsed())) {
            transactions.commit(current, async, asyncAuthor, timeout);
        } else {
            try {
                async.await();
                async.checkNothingLost();
            } catch (RuntimeException | Error e) {
                transactions.rollback(current);
                throw e;
            }
            transactions.commit(current, attempt(), timeout);
        }
        committedLsn = transactions.store().lsn();
        isLsnPending = async.isInFlight();
    }
}
