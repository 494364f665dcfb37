package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.ReplicatedStore.Answer;
import dev.mainstay.sql.txn.ReplicatedStore.Effects;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tries of transactions with idempotency keys. Any thread.
///
/// The log remembers each try under an id that follows from the key and the try's number. A try
/// that was aborted stays so, and the next one has the next number. Two tries that do not know of
/// each other therefore have the same id, and the log carries out one of them.
///
/// Counting from 1 alone would fail: the log forgets an aborted first try before the second one
/// that committed. So from the second try on the number is stored in a counter, before the try
/// begins. Every commit expects the counter to name it, and writes it again, so that the counter is
/// kept as long as the outcome. Older builds ignore the counters and use the same ids.
final class IdempotentAttempts {

    private static final String PURPOSE = "ha.idempotency_key";

    /// The keys of counters begin with the catalog's byte and this one.
    private static final byte COUNTERS = CatalogPrefix.ATTEMPT_COUNTER;

    /// So many counters are deleted by one command.
    private static final int FORGOTTEN_MAX = 2_000;

    private final ReplicatedStore replica;

    /// No counter is left below this revision. Only for [#forgetOld].
    private long forgottenUntil;

    /// The number of a key's present try, and the expectation that holds until that changes.
    private record Counter(int number, Expect unchanged) {

        Write store(int next) {
            var value = ByteBuffer.allocate(Integer.BYTES).putInt(next).array();
            return new Write.Put(unchanged.key(), value);
        }
    }

    IdempotentAttempts(ReplicatedStore replica) {
        this.replica = replica;
    }

    /// The try of a transaction that begins now.
    IdempotentAttempt next(String key) {
        while (true) {
            replica.open(Recency.STRICT).close();
            var counter = counter(key);
            int number = counter.number;
            var status = replica.status(id(key, number));
            while (status == TransactionStatus.ABORTED) {
                status = replica.status(id(key, ++number));
            }
            boolean isCommitted = status == TransactionStatus.COMMITTED;
            if (isCommitted || number == counter.number || advance(counter, number)) {
                return new IdempotentAttempt(key, id(key, number), isCommitted);
            }
        }
    }

    private boolean advance(Counter counter, int number) {
        var writes = List.of(counter.store(number));
        var effects = new Effects(replica.newId(), writes, List.of(counter.unchanged));
        return replica.commit(effects) == Answer.COMMITTED;
    }

    /// Proposes the effects of a try, whose id they carry.
    Answer commit(String key, Effects effects) {
        var counter = counter(key);
        if (!id(key, counter.number).equals(effects.id())) {
            return Answer.CONFLICT;
        }
        var writes = new ArrayList<>(effects.writes());
        if (counter.number > 1) {
            writes.add(counter.store(counter.number));
        }
        var expects = new ArrayList<>(effects.expects());
        expects.add(counter.unchanged);
        try {
            return replica.commitForClient(
                    new Effects(
                            effects.id(),
                            effects.readAt(),
                            effects.lockTerm(),
                            writes,
                            expects,
                            effects.ranges(),
                            null,
                            effects.timeoutMillis()));
        } catch (SqlException e) {
            // The id of a try means nothing to `pg_xact_status`.
            throw e.state() == SqlState.TRANSACTION_RESOLUTION_UNKNOWN
                    ? e.withDetail(
                            "The transaction with this idempotency key may have been committed.")
                    : e;
        }
    }

    /// What became of the tries until now, for good: one that is still open can no longer commit.
    /// Null if that is forgotten.
    @Nullable TransactionStatus outcome(String key) {
        var last = next(key);
        return last.isCommitted() ? TransactionStatus.COMMITTED : replica.annul(last.id());
    }

    /// Deletes some of the counters that are older than every outcome which the log remembers. For
    /// the leader, one thread at a time.
    void forgetOld() {
        var writes = new ArrayList<Write>();
        var expects = new ArrayList<Expect>();
        long floor;
        try (var view = replica.open();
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
            var _ = replica.commit(new Effects(replica.newId(), writes, expects));
        }
    }

    private Counter counter(String key) {
        var first = id(key, 1);
        var stored = ByteBuffer.allocate(2 + 2 * Long.BYTES).put(Keyspace.CATALOG).put(COUNTERS);
        var place = Key.wrap(stored.putLong(first.high()).putLong(first.low()).array());
        var record = replica.record(place.bytes());
        return record == null
                ? new Counter(1, new Expect.Absent(place))
                : new Counter(
                        ByteBuffer.wrap(record).getInt(VersionRecords.SQL_HEADER),
                        new Expect.AtRevision(place, VersionRecords.modRevision(record)));
    }

    private static TxnId id(String key, int number) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            digest.update((PURPOSE + '/' + number + '/').getBytes(StandardCharsets.UTF_8));
            var hash = ByteBuffer.wrap(digest.digest(key.getBytes(StandardCharsets.UTF_8)));
            // Those that a node makes have 0 there.
            return new TxnId(hash.getLong() | 1, hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
