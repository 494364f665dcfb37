package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Copies of the definitions that DDL has replaced while its database kept [ChangeLog]s.
///
/// A change is decoded under the catalog of its moment. The history cannot be trusted to have that
/// catalog: a slot may pass another session's DDL, and so release it, before the change commits. So
/// a copy stays until the writers that were open at the DDL have ended. The history then has the
/// copy as long as it has their commits.
///
/// Part of the disk format: a key is the prefix, the database, the id of the DDL's log and the
/// definition's key. The value is empty if the object did not exist, and else 1 and its bytes.
public final class ReplacedDefinitions {
    private static final byte[] ALL = {Keyspace.CATALOG, CatalogPrefix.REPLACED_DEFINITION};
    private static final int PREFIX_BYTES = ALL.length + Integer.BYTES + Long.BYTES;

    private ReplacedDefinitions() {}

    /// Copies the committed state of a definition that the transaction has locked.
    static void keep(Transaction transaction, long log, Key definition) {
        var key =
                prefix(transaction.databaseOid()).int64(log).raw(definition.bytes()).toByteArray();
        if (transaction.hasWritten(key)) {
            return;
        }
        var value = new ByteSink(64);
        var old = transaction.store().record(definition.bytes());
        if (old != null) {
            value.int8(1).raw(Arrays.copyOfRange(old, VersionRecords.SQL_HEADER, old.length));
        }
        transaction.put(key, value.toByteArray());
    }

    private static ByteSink prefix(int database) {
        return new ByteSink(32).raw(ALL).int32(database);
    }

    /// Returns the writes that turn the catalog of a revision back into that of an earlier epoch,
    /// by their stored keys; null for a deletion. A writer must have been open in all that time.
    public static Map<Key, byte @Nullable []> undo(
            ReadView view, int database, long revision, long epoch) {
        var writes = new HashMap<Key, byte @Nullable []>();
        var replacedAt = new HashMap<Key, Long>();
        var range =
                KeyRange.copyOf(prefix(database).toByteArray(), prefix(database + 1).toByteArray());
        view.scan(
                range,
                revision,
                false,
                (copy, version) -> {
                    var key =
                            Key.wrap(Arrays.copyOfRange(copy.bytes(), PREFIX_BYTES, copy.length()));
                    long at = version.modRevision();
                    if (at > epoch && at < replacedAt.getOrDefault(key, Long.MAX_VALUE)) {
                        var old = version.value();
                        replacedAt.put(key, at);
                        writes.put(
                                key,
                                old.length == 0 ? null : Arrays.copyOfRange(old, 1, old.length));
                    }
                    return true;
                });
        return writes;
    }

    /// Waits for the open writers of each database that has copies, and deletes those copies.
    /// Called on the leader.
    public static void deleteUnneeded(TransactionManager transactions) {
        var databases = new HashSet<Integer>();
        long revision;
        try (var view = transactions.store().open();
                var copies = view.records(ALL, DeadRanges.after(ALL), false)) {
            revision = view.position().revision();
            while (copies.next()) {
                databases.add(ByteBuffer.wrap(copies.key()).getInt(ALL.length));
            }
        }
        databases.forEach(database -> deleteUpTo(revision, database, transactions));
    }

    private static void deleteUpTo(long revision, int database, TransactionManager transactions) {
        try (var internal = transactions.beginInternal(database, 0)) {
            var transaction = internal.transaction();
            // The wait may take hours, in which a snapshot would keep old rows on the disk.
            transaction.snapshots().expire(null);
            transaction.tables().awaitAllWriters();
            try (var view = transactions.store().open();
                    var copies =
                            view.records(
                                    prefix(database).toByteArray(),
                                    prefix(database + 1).toByteArray(),
                                    false)) {
                while (copies.next()) {
                    if (VersionRecords.modRevision(copies.value()) <= revision) {
                        transaction.delete(copies.key());
                    }
                }
            }
            internal.commit();
        }
    }
}
