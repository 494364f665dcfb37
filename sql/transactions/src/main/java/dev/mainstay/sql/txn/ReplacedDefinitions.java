package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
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

    /// @param replacedAt the revision of the DDL
    public record Copy(ChangeRecord.Definition old, long replacedAt) {}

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
        for (var copy : at(view, database, revision)) {
            if (copy.replacedAt > epoch && !writes.containsKey(copy.old.key())) {
                writes.put(copy.old.key(), copy.old.value());
            }
        }
        return writes;
    }

    /// Returns the copies that existed at a revision, the oldest first. They have each earlier
    /// definition under which a writer that was open at that revision has made a change.
    public static List<Copy> at(ReadView view, int database, long revision) {
        var copies = new ArrayList<Copy>();
        var range =
                KeyRange.copyOf(prefix(database).toByteArray(), prefix(database + 1).toByteArray());
        view.scan(
                range,
                revision,
                false,
                (copy, version) -> {
                    var key =
                            Key.wrap(Arrays.copyOfRange(copy.bytes(), PREFIX_BYTES, copy.length()));
                    var old = version.value();
                    var value = old.length == 0 ? null : Arrays.copyOfRange(old, 1, old.length);
                    copies.add(
                            new Copy(
                                    new ChangeRecord.Definition(key, value),
                                    version.modRevision()));
                    return true;
                });
        copies.sort(Comparator.comparingLong(Copy::replacedAt));
        return copies;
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
