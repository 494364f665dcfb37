package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.IdempotencyKeys.State;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.support.LsnText;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The idempotency keys of one transaction. A key stays until the transaction ends, whatever
/// becomes of the statement or the savepoint that has set it. Used by the session's thread.
public final class TransactionKeys {

    private static final int KEYS_MAX = 100;

    private final IdempotencyKeys keys;

    /// What each key's record was when the key was set.
    private final SequencedMap<IdempotencyKey, State> found = new LinkedHashMap<>();

    private boolean isRecordedWithoutChanges;

    /// The LSN at which the last key was set.
    private long since;

    /// The attempt under whose id the commit goes into the log, during an upgrade.
    DatabaseWideKeys.@Nullable Attempt databaseWide;

    TransactionKeys(IdempotencyKeys keys) {
        this.keys = keys;
    }

    /// Adds a key that earlier attempts may have had. Throws 23505 if one of them has committed,
    /// and the transaction then cannot commit.
    public void add(IdempotencyKey key) {
        if (!found.containsKey(key)) {
            boolean isUpgrading = keys.isUpgrading();
            checkRoom();
            keys.store.open(Recency.STRICT).close();
            if (isUpgrading) {
                databaseWide = keys.databaseWide.next(key);
            }
            put(key, keys.state(key));
            isRecordedWithoutChanges |= key.isRecordedWithoutChanges();
        }
        if (Objects.requireNonNull(found.get(key)).isCommitted()) {
            throw key.repeated();
        }
    }

    private void checkRoom() {
        if (found.size() >= KEYS_MAX) {
            throw SqlErrors.limitExceeded(
                    "a transaction can have at most %d idempotency keys".formatted(KEYS_MAX));
        }
        // The SDK's own key may give way, because the SDK reads the key back.
        if (isRecordedWithoutChanges) {
            keys.store.require(Feature.KEYS_OF_ROLES);
        }
    }

    /// Adds a key that is meant for this one attempt. Unlike [#add], this asks no other node. The
    /// key is recorded only with changes, whose commit fails if its outcome was ever asked for.
    public void addNew(IdempotencyKey key) {
        if (found.containsKey(key)) {
            return;
        }
        if (keys.isUpgrading() && found.isEmpty()) {
            databaseWide = DatabaseWideKeys.first(key);
        }
        var state = keys.state(key);
        var absent = new Expect.Absent(state.unchanged().key());
        put(key, new State(absent, state.isCommitted(), -1));
    }

    private void put(IdempotencyKey key, State state) {
        found.put(key, state);
        since = keys.store.lsn();
    }

    /// Throws unless the transaction may propose its commit.
    ///
    /// @param answeredAt this node's LSN when the client last waited for an answer. A request that
    ///   was sent before a fence may reach the session after it, as when the node was frozen
    public void checkCommit(long answeredAt) {
        for (var entry : found.entrySet()) {
            if (entry.getValue().isCommitted()) {
                throw entry.getKey().repeated();
            }
            if (entry.getValue().fencedAt() >= answeredAt) {
                throw givenUp();
            }
        }
    }

    /// Prepares a statement. Throws 23505 if this node knows that another attempt has committed.
    public void beginStatement(Transaction transaction) {
        var repeated = firstCommitted();
        if (repeated != null) {
            throw repeated.repeated();
        }
        if (databaseWide != null) {
            transaction.locks().expectCommitUnder(databaseWide.id());
        }
    }

    private @Nullable IdempotencyKey firstCommitted() {
        return found.keySet().stream()
                .filter(key -> keys.state(key).isCommitted())
                .findFirst()
                .orElse(null);
    }

    /// Returns the error to report for a failure of the transaction. An attempt that has raced with
    /// another fails in many ways, such as on a table's unique key, and the client would take these
    /// for proof that its work is not done.
    public SqlException explain(SqlException error) {
        if (found.isEmpty() || error.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN) {
            return error;
        }
        var repeated = firstCommitted();
        if (repeated != null) {
            return repeated.repeated();
        }
        return error.state() == SqlState.T_R_SERIALIZATION_FAILURE && isFenced()
                ? givenUp()
                : error;
    }

    private boolean isFenced() {
        return found.entrySet().stream()
                .anyMatch(one ->
                        !keys.state(one.getKey()).unchanged().equals(one.getValue().unchanged()));
    }

    private static SqlException givenUp() {
        return SqlErrors.serializationFailure(
                        "could not serialize access because the transaction was given up")
                .withDetail("The outcome of its idempotency key was asked for.");
    }

    boolean isRecordedWithoutChanges() {
        return isRecordedWithoutChanges;
    }

    /// Returns the effects with the records of the keys.
    Effects addTo(Effects effects) {
        var whole = effects;
        for (var state : found.values()) {
            whole =
                    whole.and(
                            IdempotencyKeys.committed(state.unchanged().key()), state.unchanged());
        }
        return whole;
    }

    /// Returns the query that tells whether the transaction has committed.
    String question() {
        var key = databaseWide == null ? found.lastEntry().getKey() : databaseWide.key();
        return "SELECT ha.outcome('%s', '%s')"
                .formatted(key.text().replace("'", "''"), LsnText.of(since));
    }
}
