package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.BeforeImages;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import java.util.Arrays;
import java.util.Objects;

/// A note for the decoding of net changes that says why a transaction has given a table a new
/// storage number. The descriptors alone do not tell a TRUNCATE, which subscribers must repeat,
/// from a rewrite, which they must not see.
///
/// The note's key is [BeforeImages#prefix] of the new number. The note and the images are discarded
/// like the rows of a dropped table.
///
/// @param before the table's descriptor until the change, which no catalog may ever have had
/// @param statement a number that the notes of one statement share
public record StorageChange(
        Cause cause, int database, Relation before, int storage, int statement) {

    /// Why a table has new storage.
    ///
    /// @param isCascade with `restartsIdentity`, the options of a TRUNCATE
    public record Cause(Kind kind, boolean isCascade, boolean restartsIdentity) {

        public static final Cause EMPTY = new Cause(Kind.EMPTY, false, false);
        public static final Cause REWRITE = new Cause(Kind.REWRITE, false, false);
    }

    /// The names of the constants are part of the disk format.
    public enum Kind {
        TRUNCATE,
        /// The table had no rows, so all rows of the new storage are inserts.
        EMPTY,
        /// The rows were copied, and later changes have [BeforeImages].
        REWRITE
    }

    /// Returns whether logical decoding reads a relation's changes, as in PostgreSQL.
    public static boolean isDecoded(Relation table) {
        return TableFilter.isFollowed(table) && !table.isUnlogged();
    }

    /// Writes the note, unless nobody decodes the table. Call it when the new storage has the
    /// copied rows.
    public static void record(
            Transaction transaction,
            CatalogView catalog,
            Relation before,
            Relation after,
            Cause cause,
            int statement) {
        if (!isDecoded(before) || !needsNetChanges(transaction)) {
            return;
        }
        var actual =
                cause.kind == Kind.REWRITE && isEmpty(transaction, after) ? Cause.EMPTY : cause;
        var key = BeforeImages.prefix(after.storage());
        var value =
                new ByteSink(256)
                        .text(actual.kind.name())
                        .int8(actual.isCascade ? 1 : 0)
                        .int8(actual.restartsIdentity ? 1 : 0)
                        .int32(catalog.databaseOid())
                        .int32(statement)
                        .blob(before.key().bytes())
                        .blob(CatalogCodec.encode(before));
        transaction.put(key, value.toByteArray());
        transaction.beforeImages().markDecoded();
        RetainedRanges.discard(transaction, key, IndexKeys.endOfPrefix(key), true);
        if (actual.kind == Kind.REWRITE) {
            transaction.beforeImages().track(after.storage(), after.storage());
            after.indexes().stream()
                    .filter(Index::isAlwaysUnique)
                    .forEach(index ->
                            transaction.beforeImages().track(index.storage(), after.storage()));
        }
    }

    /// Returns whether the transaction's database has a logical slot that cannot rely on change
    /// logs yet, because of an upgrade.
    public static boolean needsNetChanges(Transaction transaction) {
        int database = transaction.databaseOid();
        try (var view = transaction.store().open()) {
            return ChangeLogSwitch.completeSince(view, database) == Long.MAX_VALUE
                    && ChangeLogSwitch.decodedDatabases(view).contains(database);
        }
    }

    /// Returns whether the transaction has given a table its storage by a TRUNCATE.
    public static boolean isTruncated(Transaction transaction, Relation table) {
        var key = BeforeImages.prefix(table.storage());
        var note = transaction.tables().hasWritten(key) ? transaction.getNewest(key) : null;
        return note != null
                && decode(
                                        table.storage(),
                                        Arrays.copyOfRange(
                                                note.value(), note.offset(), note.value().length))
                                .cause
                                .kind
                        == Kind.TRUNCATE;
    }

    private static boolean isEmpty(Transaction transaction, Relation table) {
        var from = TableLayout.prefix(table.storage());
        try (var rows = transaction.scanNewest(from, IndexKeys.endOfPrefix(from))) {
            return !rows.next();
        }
    }

    public static StorageChange decode(int storage, byte[] value) {
        var source = new ByteSource(value);
        var cause = new Cause(Kind.valueOf(source.text()), source.flag(), source.flag());
        int database = source.int32();
        int statement = source.int32();
        var before =
                (Relation)
                        Objects.requireNonNull(
                                CatalogCodec.decode(source.blob(), source.blob(), 0));
        return new StorageChange(cause, database, before, storage, statement);
    }
}
