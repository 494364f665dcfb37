package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.CommitResult;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.sql.txn.store.TransactionStatus;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.support.MessageDigests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Idempotency keys as the releases up to 0.5 know them, which is without a role. Until the upgrade
/// is finished a commit also follows their rules, so that each release sees the other's keys.
/// Thread-safe.
///
/// The log records each attempt under an id derived from the key and the attempt's number. An
/// aborted attempt stays aborted, and the next attempt takes the next number. Two concurrent
/// attempts therefore have the same id, and the log applies only one of them. A stored counter has
/// the current number, because the log forgets an aborted attempt before a later, committed one.
///
/// A commit of this release *signs* the counter, after the number. So the transaction learns
/// whether the verdict is its own, and others learn that [IdempotencyKeys] has the key's role.
final class DatabaseWideKeys {

    private final ReplicatedStore store;
    private final OutcomeSweep sweep;

    /// @param id the id under which the log records this attempt
    record Attempt(IdempotencyKey key, TxnId id) {}

    /// The number of a key's current attempt.
    ///
    /// @param signature the id of the transaction that has committed, if it is of this release
    /// @param unchanged fails once the counter changes
    private record Counter(int number, long signature, Expect unchanged) {

        Write store(int next, long newSignature) {
            var value = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
            return new Write.Put(unchanged.key(), value.putInt(next).putLong(newSignature).array());
        }
    }

    DatabaseWideKeys(ReplicatedStore store) {
        this.store = store;
        sweep = new OutcomeSweep(store, CatalogPrefix.ATTEMPT_COUNTER, _ -> false);
    }

    /// Returns whether this node has a commit that an earlier release has made with the key, for
    /// any role.
    boolean isCommitted(IdempotencyKey key) {
        // The verdict comes first, because a signature arrives together with its verdict.
        var last = id(key, firstUnaborted(key, counter(key)));
        return store.status(last) == TransactionStatus.COMMITTED && counter(key).signature == 0;
    }

    private int firstUnaborted(IdempotencyKey key, Counter counter) {
        int number = counter.number;
        while (store.status(id(key, number)) == TransactionStatus.ABORTED) {
            number++;
        }
        return number;
    }

    /// Returns the attempt for a transaction that begins now, or null if an attempt has committed.
    /// The caller has made a strict read.
    @Nullable Attempt next(IdempotencyKey key) {
        while (true) {
            var counter = counter(key);
            int number = firstUnaborted(key, counter);
            if (store.status(id(key, number)) == TransactionStatus.COMMITTED) {
                return null;
            }
            if (number == counter.number || advance(counter, number)) {
                return new Attempt(key, id(key, number));
            }
        }
    }

    static Attempt first(IdempotencyKey key) {
        return new Attempt(key, id(key, 1));
    }

    /// Returns the attempt under which a refused commit goes on, or null if it must fail.
    @Nullable Attempt renew(Attempt refused) {
        store.open(Recency.STRICT).close();
        var status = store.status(refused.id());
        if (status == TransactionStatus.ABORTED) {
            return supersede(refused);
        }
        return status == TransactionStatus.COMMITTED ? null : refused;
    }

    /// Raises the counter past an aborted attempt, and returns the next attempt. Returns null if
    /// somebody else has raised the counter, as [#annul] does.
    private @Nullable Attempt supersede(Attempt aborted) {
        var key = aborted.key();
        var counter = counter(key);
        return id(key, counter.number).equals(aborted.id()) && advance(counter, counter.number + 1)
                ? new Attempt(key, id(key, counter.number + 1))
                : null;
    }

    private boolean advance(Counter counter, int number) {
        var writes = List.of(counter.store(number, 0));
        var effects = new Effects(store.newId(), writes, List.of(counter.unchanged));
        return store.commit(effects) == CommitResult.COMMITTED;
    }

    /// Proposes effects that carry the id of an attempt. The commit of another attempt with that id
    /// is a conflict.
    CommitResult commit(IdempotencyKey key, Effects effects) {
        var counter = counter(key);
        if (!id(key, counter.number).equals(effects.id())) {
            return CommitResult.CONFLICT;
        }
        long before;
        try (var view = store.open()) {
            before = view.position().revision();
        }
        long signature = store.newId();
        var signed = effects.and(counter.store(counter.number, signature), counter.unchanged);
        var result = store.commitForClient(signed);
        if (result != CommitResult.COMMITTED || counter(key).signature == signature) {
            return result;
        }
        if (!store.remembersOutcomesSince(before)) {
            // The signature may have been deleted.
            throw new SqlException(
                    SqlState.TRANSACTION_RESOLUTION_UNKNOWN,
                    "the outcome of the transaction is not known");
        }
        return CommitResult.CONFLICT;
    }

    /// Keeps the open attempts from committing.
    void annul(IdempotencyKey key) {
        while (true) {
            store.open(Recency.STRICT).close();
            var last = next(key);
            if (last == null
                    || store.annul(last.id()) == TransactionStatus.COMMITTED
                    || supersede(last) != null) {
                return;
            }
        }
    }

    /// See [OutcomeSweep#deleteBatch].
    boolean forgetOld() {
        return sweep.deleteBatch();
    }

    private Counter counter(IdempotencyKey key) {
        var first = id(key, 1);
        var stored =
                ByteBuffer.allocate(2 + 2 * Long.BYTES)
                        .put(Keyspace.CATALOG)
                        .put(CatalogPrefix.ATTEMPT_COUNTER);
        var place = Key.wrap(stored.putLong(first.high()).putLong(first.low()).array());
        var record = store.record(place.bytes());
        if (record == null) {
            return new Counter(1, 0, new Expect.Absent(place));
        }
        var value = ByteBuffer.wrap(record).position(VersionRecords.SQL_HEADER);
        return new Counter(
                value.getInt(),
                value.hasRemaining() ? value.getLong() : 0,
                new Expect.AtRevision(place, VersionRecords.modRevision(record)));
    }

    private static TxnId id(IdempotencyKey key, int number) {
        var name = IdempotencyKey.SETTING + '/' + number + '/' + key.text();
        var scoped = key.database() == DatabaseKeys.FIRST ? name : name + '\0' + key.database();
        var hash =
                ByteBuffer.wrap(
                        MessageDigests.sha256().digest(scoped.getBytes(StandardCharsets.UTF_8)));
        // The high half is never 0, which tells these ids from those that nodes generate.
        return new TxnId(hash.getLong() | 1, hash.getLong());
    }
}
