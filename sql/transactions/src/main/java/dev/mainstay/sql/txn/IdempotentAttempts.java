package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Numbers and commits the attempts of transactions with idempotency keys. Thread-safe.
///
/// The log records each attempt under an id derived from the key and the attempt's number. An
/// aborted attempt stays aborted, and the next attempt takes the next number. Two concurrent
/// attempts therefore have the same id, and the log applies only one of them.
///
/// Always counting from 1 would fail, because the log forgets an aborted first attempt before it
/// forgets a committed second one. So from the second attempt on, the number is stored in a counter
/// before the attempt begins. Each commit expects its own number in the counter and writes it
/// again, which keeps the counter as long as the outcome.
///
/// A commit that the log has refused may go on under the next number, but only if it raises the
/// counter itself. [#outcome] raises the counter before it says "aborted", and so stops such a
/// commit.
final class IdempotentAttempts {

    private static final String PURPOSE = "ha.idempotency_key";

    /// The second byte of a counter's key, after the catalog's byte.
    private static final byte COUNTERS = CatalogPrefix.ATTEMPT_COUNTER;

    /// The most counters that one command deletes.
    private static final int FORGOTTEN_MAX = 2_000;

    private final ReplicatedStore store;

    /// No counter older than this revision is left. Used only by [#forgetOld].
    private long forgottenUntil;

    /// The number of a key's current attempt, and an expectation that fails once the number
    /// changes.
    private record Counter(int number, Expect unchanged) {

        Write store(int next) {
            var value = ByteBuffer.allocate(Integer.BYTES).putInt(next).array();
            return new Write.Put(unchanged.key(), value);
        }
    }

    IdempotentAttempts(ReplicatedStore store) {
        this.store = store;
    }

    /// Returns the attempt for a transaction that begins now.
    IdempotentAttempt next(String key) {
        while (true) {
            store.open(Recency.STRICT).close();
            var counter = counter(key);
            int number = counter.number;
            var status = store.status(id(key, number));
            while (status == TransactionStatus.ABORTED) {
                status = store.status(id(key, ++number));
            }
            boolean isCommitted = status == TransactionStatus.COMMITTED;
            if (isCommitted || number == counter.number || advance(counter, number)) {
                return new IdempotentAttempt(key, id(key, number), isCommitted);
            }
        }
    }

    static IdempotentAttempt first(String key) {
        return new IdempotentAttempt(key, id(key, 1), false);
    }

    /// Returns the attempt under which a refused commit goes on, or null if it must fail.
    @Nullable IdempotentAttempt renew(IdempotentAttempt refused) {
        store.open(Recency.STRICT).close();
        var status = store.status(refused.id());
        if (status == TransactionStatus.ABORTED) {
            return supersede(refused);
        }
        return status == TransactionStatus.COMMITTED ? null : refused;
    }

    /// Raises the counter past an aborted attempt, and returns the next attempt. Returns null if
    /// somebody else has raised the counter.
    private @Nullable IdempotentAttempt supersede(IdempotentAttempt aborted) {
        var key = aborted.key();
        var counter = counter(key);
        return id(key, counter.number).equals(aborted.id()) && advance(counter, counter.number + 1)
                ? new IdempotentAttempt(key, id(key, counter.number + 1), false)
                : null;
    }

    private boolean advance(Counter counter, int number) {
        var writes = List.of(counter.store(number));
        var effects = new Effects(store.newId(), writes, List.of(counter.unchanged));
        return store.commit(effects) == CommitResult.COMMITTED;
    }

    /// Proposes the effects of an attempt. They must carry the attempt's id.
    CommitResult commit(String key, Effects effects) {
        var counter = counter(key);
        if (!id(key, counter.number).equals(effects.id())) {
            return CommitResult.CONFLICT;
        }
        var writes = new ArrayList<>(effects.writes());
        if (counter.number > 1) {
            writes.add(counter.store(counter.number));
        }
        var expects = new ArrayList<>(effects.expects());
        expects.add(counter.unchanged);
        try {
            return store.commitForClient(effects.staged(writes, expects, effects.intents()));
        } catch (SqlException e) {
            // The usual detail names an id for `pg_xact_status`, which does not know the ids of
            // attempts.
            throw e.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN
                    ? e.withDetail(
                            "The transaction with this idempotency key may have been committed.")
                    : e;
        }
    }

    /// Returns the final outcome of the attempts so far, and annuls an attempt that is still open.
    /// Returns null if the log has forgotten the outcome.
    @Nullable TransactionStatus outcome(String key) {
        while (true) {
            var last = next(key);
            var status = last.isCommitted() ? TransactionStatus.COMMITTED : store.annul(last.id());
            if (status != TransactionStatus.ABORTED || supersede(last) != null) {
                return status;
            }
        }
    }

    /// Deletes a batch of the counters that are older than every outcome the log remembers. Called
    /// on the leader, by one thread at a time.
    void forgetOld() {
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        long floor;
        try (var view = store.open();
                var counters =
                        view.records(
                                new byte[] {Keyspace.CATALOG, COUNTERS},
                                new byte[] {Keyspace.CATALOG, COUNTERS + 1},
                                false)) {
            floor = view.outcomeFloor();
            while (floor > forgottenUntil && writes.size() < FORGOTTEN_MAX && counters.next()) {
                long revision = VersionRecords.modRevision(counters.value());
                if (revision < floor) {
                    var key = Key.copyOf(counters.key());
                    writes.add(new Write.Delete(key));
                    expects.add(new Expect.AtRevision(key, revision));
                }
            }
        }
        if (writes.isEmpty()) {
            forgottenUntil = floor;
        } else {
            var _ = store.commit(new Effects(store.newId(), writes, expects));
        }
    }

    private Counter counter(String key) {
        var first = id(key, 1);
        var stored = ByteBuffer.allocate(2 + 2 * Long.BYTES).put(Keyspace.CATALOG).put(COUNTERS);
        var place = Key.wrap(stored.putLong(first.high()).putLong(first.low()).array());
        var record = store.record(place.bytes());
        return record == null
                ? new Counter(1, new Expect.Absent(place))
                : new Counter(
                        ByteBuffer.wrap(record).getInt(VersionRecords.SQL_HEADER),
                        new Expect.AtRevision(place, VersionRecords.modRevision(record)));
    }

    private static TxnId id(String key, int number) {
        var digest = MessageDigests.sha256();
        digest.update((PURPOSE + '/' + number + '/').getBytes(StandardCharsets.UTF_8));
        var hash = ByteBuffer.wrap(digest.digest(key.getBytes(StandardCharsets.UTF_8)));
        // The high half is never 0, which tells these ids from those that nodes generate.
        return new TxnId(hash.getLong() | 1, hash.getLong());
    }
}
