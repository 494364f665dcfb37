package dev.mainstay.sql.subscription;

import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The keys that say how far one subscription has come, as a transaction reads and writes them.
/// They are no catalog objects, so writing them makes nobody plan again. Part of the disk format.
///
/// A key is [CatalogPrefix#SUBSCRIPTION_STATE], the subscription's oid, and a letter.
public final class SubscriptionStore {
    /// In place of the LSN of a table's copy: the table has yet to be copied.
    public static final long NOT_COPIED = -1;

    private static final char ERRORS = 'e';
    private static final char ORIGIN = 'o';
    private static final char PUBLISHER = 'p';
    private static final char SKIP = 's';

    /// The oid of a table follows.
    private static final char TABLE = 't';

    private final Transaction transaction;
    private final int subscription;

    /// A replication origin.
    ///
    /// @param remoteLsn every transaction that the publisher has committed before this LSN is
    ///   applied; 0 until the slot's position is known
    /// @param localLsn our own LSN just before the origin was stored
    public record Origin(long remoteLsn, long localLsn) {}

    /// The failures of a subscription. Times are 0 for never.
    ///
    /// @param current the error that keeps the subscription from working; empty if there is none
    /// @param sinceMicros when the subscription began to fail
    public record Errors(
            long applyCount, long syncCount, long resetMicros, String current, long sinceMicros) {
        public boolean isFailing() {
            return !current.isEmpty();
        }
    }

    public SubscriptionStore(Transaction transaction, int subscription) {
        this.transaction = transaction;
        this.subscription = subscription;
    }

    public Origin origin() {
        return origin(transaction.get(key(ORIGIN)));
    }

    private static Origin origin(@Nullable StoredValue row) {
        var from = fields(row);
        return from == null ? new Origin(0, 0) : new Origin(from.int64(), from.int64());
    }

    /// Returns the newest origin, and makes the commit fail if another transaction changes it.
    public Origin lockOrigin() {
        return origin(lock(ORIGIN));
    }

    public void putOrigin(long remoteLsn) {
        put(key(ORIGIN), new ByteSink(16).int64(remoteLsn).int64(transaction.store().lsn()));
    }

    /// Returns the system identifier of the server whose LSNs are stored here, or null before the
    /// first connection.
    public @Nullable String systemId() {
        var from = fields(transaction.get(key(PUBLISHER)));
        return from == null ? null : from.text();
    }

    public void putSystemId(String systemId) {
        put(key(PUBLISHER), new ByteSink(32).text(systemId));
    }

    /// Returns the LSN of ALTER SUBSCRIPTION … SKIP, or 0.
    public long skipLsn() {
        var from = fields(transaction.get(key(SKIP)));
        return from == null ? 0 : from.int64();
    }

    public void putSkipLsn(long lsn) {
        put(key(SKIP), new ByteSink(8).int64(lsn));
    }

    public Errors errors() {
        return errors(transaction.get(key(ERRORS)));
    }

    private static Errors errors(@Nullable StoredValue row) {
        var from = fields(row);
        return from == null
                ? new Errors(0, 0, 0, "", 0)
                : new Errors(from.int64(), from.int64(), from.int64(), from.text(), from.int64());
    }

    public void changeErrors(UnaryOperator<Errors> change) {
        var before = errors(lock(ERRORS));
        var after = change.apply(before);
        if (!after.equals(before)) {
            put(
                    key(ERRORS),
                    new ByteSink(64)
                            .int64(after.applyCount)
                            .int64(after.syncCount)
                            .int64(after.resetMicros)
                            .text(after.current)
                            .int64(after.sinceMicros));
        }
    }

    /// Returns the subscribed tables by oid, dropped ones included. Each has the publisher's LSN at
    /// which it was copied, 0 if it needed no copy, or [#NOT_COPIED].
    public Map<Integer, Long> tables() {
        var tables = new LinkedHashMap<Integer, Long>();
        var from = key(TABLE);
        try (var cursor = transaction.scan(from, key((char) (TABLE + 1)), false)) {
            while (cursor.next()) {
                tables.put(
                        ByteBuffer.wrap(cursor.key()).getInt(from.length),
                        ByteBuffer.wrap(cursor.value()).getLong(cursor.valueOffset()));
            }
        }
        return tables;
    }

    public void putTable(int table, long copyLsn) {
        put(tableKey(table), new ByteSink(8).int64(copyLsn));
    }

    public void deleteTable(int table) {
        transaction.delete(tableKey(table));
    }

    public void deleteAll() {
        tables().keySet().forEach(this::deleteTable);
        List.of(ERRORS, ORIGIN, PUBLISHER, SKIP).forEach(kind -> transaction.delete(key(kind)));
    }

    private @Nullable StoredValue lock(char kind) {
        var key = key(kind);
        transaction.keyLocks().lock(key, RowLockMode.UPDATE, LockWait.BLOCK);
        var row = transaction.getNewest(key);
        if (row == null) {
            transaction.readSet().expectAbsent(key);
        } else {
            transaction.readSet().expectRevision(key, row.revision());
        }
        return row;
    }

    private void put(byte[] key, ByteSink value) {
        transaction.put(key, value.toByteArray());
    }

    private static @Nullable ByteSource fields(@Nullable StoredValue row) {
        return row == null
                ? null
                : new ByteSource(Arrays.copyOfRange(row.value(), row.offset(), row.value().length));
    }

    private byte[] key(char kind) {
        return new ByteSink(7)
                .int8(Keyspace.CATALOG)
                .int8(CatalogPrefix.SUBSCRIPTION_STATE)
                .int32(subscription)
                .int8(kind)
                .toByteArray();
    }

    private byte[] tableKey(int table) {
        return new ByteSink(11).raw(key(TABLE)).int32(table).toByteArray();
    }
}
