package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.subscription.SubscriptionSession;
import dev.mainstay.sql.subscription.RemoteRelation;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.LsnText;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the replication stream, like `LogicalRepApplyLoop` in PostgreSQL's `worker.c`.
///
/// A commit takes a round of Raft, so one local commit holds all of the publisher's transactions
/// that are waiting, up to a limit. It never holds a part of one. If a transaction fails behind
/// others, all are rolled back, and the worker runs a new loop that commits before that
/// transaction; see [#hasLostBatch].
final class ApplyLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ApplyLoop.class);

    /// A batch ends at the first commit after this many bytes of messages, or after this time.
    /// Local writers wait for its locks, and readers for its rows.
    private static final int BATCH_BYTES = Thresholds.of(1 << 20, 200);

    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How often the position is stored while only unpublished tables change.
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_MILLIS = 100;
    private static final int RESTART_IDENTITY = 2;

    private final Subscription subscription;
    private final SubscriptionSession session;
    private final ChangeReceiver receiver;
    private final StreamedTransactions streamed;
    private final Map<Integer, RemoteRelation> relations = new HashMap<>();

    /// The transaction that has failed last, before which to commit; 0 for none.
    private final long barrierLsn;

    /// Everything before this LSN is applied, but perhaps not committed.
    private long appliedLsn;

    /// The LSN of the commit of the publisher's current transaction; 0 between transactions.
    private long finalLsn;

    private int xid;
    private boolean isSkipping;
    private @Nullable RemoteRelation currentTable;

    /// Whether the open local transaction has a whole transaction of the publisher.
    private boolean hasBatch;

    private long batchBytes;
    private long batchNanos;
    private long committedNanos = System.nanoTime() - IDLE_NANOS;
    private boolean isWorking;

    ApplyLoop(
            Subscription subscription,
            SubscriptionSession session,
            ChangeReceiver receiver,
            long barrierLsn) {
        this.subscription = subscription;
        this.session = session;
        streamed = new StreamedTransactions(session.tempDirectory());
        this.receiver = receiver;
        this.barrierLsn = barrierLsn;
        appliedLsn = session.position();
    }

    /// Applies changes until an error is thrown, until `goesOn` is false between two commits, or
    /// until the position has reached the subscription's `upto_lsn`.
    ///
    /// @param onWorking runs once, as soon as it is clear that no error is in the way
    void run(BooleanSupplier goesOn, Runnable onWorking) throws InterruptedException {
        try (streamed) {
            long begun = System.nanoTime();
            while (finalLsn != 0 || hasBatch || goesOn.getAsBoolean()) {
                var message = receiver.poll(hasBatch && finalLsn == 0 ? 0 : POLL_MILLIS);
                if (message != null) {
                    receive(message);
                }
                if (finalLsn != 0) {
                    continue;
                }
                if (subscription.options().stopsAt(appliedLsn)) {
                    commit();
                    return;
                }
                boolean hasApplied = commitIfDue(message == null);
                boolean isIdle = message == null && System.nanoTime() - begun > IDLE_NANOS;
                if (!isWorking && (hasApplied || isIdle) && appliedLsn > barrierLsn) {
                    isWorking = true;
                    onWorking.run();
                }
            }
        }
    }

    /// Returns the LSN of the transaction that has failed; 0 if the error came between
    /// transactions.
    long failedLsn() {
        return finalLsn;
    }

    /// Whether earlier transactions were rolled back with the one that has failed.
    boolean hasLostBatch() {
        return hasBatch && finalLsn != 0;
    }

    /// Returns whether it has committed changes.
    private boolean commitIfDue(boolean isQueueEmpty) {
        long now = System.nanoTime();
        boolean hasChanges = hasBatch;
        boolean isDue =
                hasChanges
                        ? isQueueEmpty
                                || batchBytes >= BATCH_BYTES
                                || now - batchNanos >= BATCH_NANOS
                        : appliedLsn > session.position() && now - committedNanos >= IDLE_NANOS;
        if (isDue) {
            commit();
        }
        return isDue && hasChanges;
    }

    private void commit() {
        hasBatch = false;
        session.commit(appliedLsn);
        receiver.confirm(appliedLsn);
        batchBytes = 0;
        committedNanos = System.nanoTime();
    }

    private void receive(byte[] message) {
        if (message[0] == ChangeReceiver.KEEPALIVE) {
            if (finalLsn == 0 && !streamed.isReceiving()) {
                appliedLsn = Math.max(appliedLsn, ByteBuffer.wrap(message).getLong(1));
            }
            return;
        }
        var fields = new PgOutputReader(message);
        char kind = fields.letter();
        switch (kind) {
            case 'B' -> {
                long lsn = fields.int64();
                fields.int64();
                begin(lsn, fields.int32());
            }
            case 'C' -> {
                fields.letter();
                fields.int64();
                end(fields.int64());
            }
            case 'S' -> streamed.start(fields.int32());
            case 'E' -> streamed.stop();
            case 'A' -> streamed.abort(fields.int32(), fields.int32());
            case 'c' -> commitStreamed(fields);
            // An origin only names the place where the publisher got the transaction.
            case 'O' -> {}
            default -> {
                if (streamed.isReceiving()) {
                    streamed.add(fields.int32(), message);
                } else {
                    batchBytes += message.length;
                    apply(kind, fields);
                }
            }
        }
    }

    /// Begins one of the publisher's transactions, unless it lies beyond `upto_lsn`.
    private void begin(long lsn, int id) {
        if (finalLsn != 0 || lsn == 0) {
            throw PgOutputReader.violation("BEGIN out of order");
        }
        if (subscription.options().stopsAt(lsn)) {
            appliedLsn = Math.max(appliedLsn, subscription.options().uptoLsn());
            return;
        }
        if (hasBatch && lsn == barrierLsn) {
            commit();
        }
        batchNanos = hasBatch ? batchNanos : System.nanoTime();
        finalLsn = lsn;
        xid = id;
        isSkipping = lsn < appliedLsn || lsn == session.skipLsn();
    }

    private void end(long endLsn) {
        long skipLsn = session.skipLsn();
        if (finalLsn >= appliedLsn) {
            if (skipLsn == finalLsn) {
                LOG.info("{} skips the transaction at {}", subscription, LsnText.of(finalLsn));
            } else if (skipLsn != 0) {
                LOG.warn(
                        "the skip-LSN {} of {} is cleared: the next transaction is at {}",
                        LsnText.of(skipLsn),
                        subscription,
                        LsnText.of(finalLsn));
            }
            try {
                session.endTransaction();
            } catch (SqlException e) {
                throw withContext(e, 'C');
            }
        }
        appliedLsn = Math.max(appliedLsn, endLsn);
        finalLsn = 0;
        hasBatch = session.hasChanges();
    }

    private void commitStreamed(PgOutputReader fields) {
        int id = fields.int32();
        fields.letter();
        begin(fields.int64(), id);
        if (finalLsn == 0) {
            return;
        }
        streamed.replay(
                id,
                message -> {
                    var change = new PgOutputReader(message);
                    char kind = change.letter();
                    change.int32();
                    batchBytes += message.length;
                    apply(kind, change);
                });
        end(fields.int64());
    }

    private void apply(char kind, PgOutputReader fields) {
        try {
            switch (kind) {
                case 'R' -> relations.put(fields.int32(), fields.relation());
                // Values are converted to the local column's type, whatever the publisher's is
                // called.
                case 'Y' -> {}
                case 'I', 'U', 'D', 'T' -> change(kind, fields);
                default -> throw PgOutputReader.violation("the type \"" + kind + "\" is unknown");
            }
            currentTable = null;
        } catch (SqlException e) {
            throw withContext(e, kind);
        }
    }

    private void change(char kind, PgOutputReader fields) {
        if (finalLsn == 0) {
            throw PgOutputReader.violation("a change outside a transaction");
        }
        if (isSkipping) {
            return;
        }
        if (kind == 'T') {
            int count = fields.int32();
            boolean restarts = (fields.letter() & RESTART_IDENTITY) != 0;
            session.truncate(
                    IntStream.range(0, count).mapToObj(_ -> relation(fields.int32())).toList(),
                    restarts,
                    finalLsn);
            return;
        }
        var table = relation(fields.int32());
        currentTable = table;
        boolean hasOldRow = fields.letter() != 'N';
        @Nullable Object[] first = fields.row(table);
        if (kind == 'U') {
            if (hasOldRow) {
                fields.letter();
            }
            @Nullable Object[] changed = hasOldRow ? fields.row(table) : first;
            session.change(table, finalLsn, applier -> applier.update(first, changed));
        } else if (kind == 'I') {
            session.change(table, finalLsn, applier -> applier.insert(first));
        } else {
            session.change(table, finalLsn, applier -> applier.delete(first));
        }
    }

    private RemoteRelation relation(int oid) {
        var relation = relations.get(oid);
        if (relation == null) {
            throw PgOutputReader.violation(
                    "no relation has the oid " + Integer.toUnsignedString(oid));
        }
        return relation;
    }

    /// Adds PostgreSQL's context, which names the LSN for ALTER SUBSCRIPTION … SKIP.
    private SqlException withContext(SqlException error, char kind) {
        var type =
                switch (kind) {
                    case 'I' -> "INSERT";
                    case 'U' -> "UPDATE";
                    case 'D' -> "DELETE";
                    case 'T' -> "TRUNCATE";
                    case 'C' -> "COMMIT";
                    default -> String.valueOf(kind);
                };
        var table =
                currentTable == null
                        ? ""
                        : " for replication target relation \"" + currentTable.text() + "\"";
        var inner = error.fields().where();
        var context =
                "%sprocessing remote data for replication origin \"pg_%d\" during message type \"%s\"%s in transaction %s, finished at %s"
                        .formatted(
                                inner == null ? "" : inner + "\n",
                                subscription.oid(),
                                type,
                                table,
                                Integer.toUnsignedString(xid),
                                LsnText.of(finalLsn));
        return new SqlException(error.state(), String.valueOf(error.getMessage()))
                .withDetail(error.fields().detail())
                .withHint(error.fields().hint())
                .withWhere(context);
    }
}
