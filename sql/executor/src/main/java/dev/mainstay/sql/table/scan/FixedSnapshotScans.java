package dev.mainstay.sql.table.scan;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.NewestCatalog;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.Oids;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What a scan under REPEATABLE READ or SERIALIZABLE must do about DDL that is newer than its
/// snapshot. [NewestCatalog] has chosen the storage that the scan reads.
public final class FixedSnapshotScans {
    private FixedSnapshotScans() {}

    /// Under SERIALIZABLE, makes the commit depend on the storage that a scan reads.
    static void expectStorage(Relation table, @Nullable Index index, Transaction transaction) {
        if (transaction.isolation() == Isolation.SERIALIZABLE && !transaction.isReadOnly()) {
            expect(table, table.storage(), transaction);
            if (index != null && !index.holdsRows() && index.storage() != 0) {
                expect(table, index.storage(), transaction);
            }
        }
    }

    private static void expect(Relation table, int storage, Transaction transaction) {
        boolean isBuiltIn = CatalogKeys.isBuiltIn(table.oid());
        if (isBuiltIn || transaction.privateRanges().contains(TableLayout.prefix(storage))) {
            return;
        }
        var key = transaction.descriptorKey(table.oid());
        transaction
                .tables()
                .expectStorage(
                        table.oid(),
                        storage,
                        newest -> has(requireNonNull(decode(key, newest)), storage));
    }

    private static boolean has(Relation table, int storage) {
        return table.storage() == storage
                || table.indexes().stream()
                        .anyMatch(index -> index.storage() == storage && index.isReady());
    }

    /// Returns whether a table shows only the transaction's own rows, because it was created or
    /// truncated after the snapshot. The snapshot may hold some of the other rows, since loads
    /// store rows before they commit.
    ///
    /// Throws 40001 if a rewrite has moved the snapshot's rows. PostgreSQL shows an empty table,
    /// and so loses the transaction's updates.
    public static boolean showsOnlyOwnRows(Relation table, Transaction transaction) {
        if (!transaction.tables().adopted().contains(table.oid())
                || transaction.privateRanges().contains(TableLayout.prefix(table.storage()))) {
            return false;
        }
        var key = transaction.descriptorKey(table.oid());
        var seen = decode(key, transaction.getCommitted(key));
        if (seen != null && NewestCatalog.isRewritten(seen, table) && hasRows(seen, transaction)) {
            throw rewritten(table);
        }
        if (seen != null && seen.storage() != table.storage()) {
            // TRUNCATE has removed rows that the snapshot should show.
            expectStorage(seen, null, transaction);
        }
        return seen == null || seen.storage() != table.storage();
    }

    /// Throws 40001 if the newest catalog cannot decode the snapshot's rows of a rewritten table,
    /// and PostgreSQL may still show these rows, as it does after a change of the primary key.
    public static void checkDecodable(Relation table, Execution execution) {
        if (table.storage() != NewestCatalog.NO_ROWS) {
            return;
        }
        var then = execution.catalog().ofSnapshot();
        var now = execution.catalog().ofWriters();
        var seen = then.relation(table.oid());
        var newest = now.relation(table.oid());
        if (seen == null || newest == null || !NewestCatalog.isRewritten(seen, newest)) {
            return;
        }
        for (var old : seen.columns()) {
            var column = newest.column(old.number());
            if (!old.isDropped() && !column.isDropped()) {
                int from = baseType(old.type(), then);
                int to = baseType(column.type(), now);
                if (from != to && !CastCatalog.isBinaryInPostgres(now, from, to)) {
                    return;
                }
            }
        }
        if (hasRows(seen, execution.transaction())) {
            throw rewritten(table);
        }
    }

    /// Returns whether a scan reads the storage that a rewrite or TRUNCATE has since replaced.
    public static boolean readsOldStorage(Relation table, CatalogView catalog) {
        var newest = catalog.ofWriters().relation(table.oid());
        if (newest == null || newest.storage() == table.storage()) {
            return false;
        }
        var seen = catalog.ofSnapshot().relation(table.oid());
        return seen != null
                && seen.storage() == table.storage()
                && PastTable.revision(table, catalog) == 0;
    }

    /// Throws 40001 if a scan of replaced storage wants a column that the old rows cannot supply.
    ///
    /// @param columns attribute numbers; 0 is the whole row
    public static void checkColumns(Relation table, int[] columns, Execution execution) {
        var catalog = execution.catalog();
        if (!readsOldStorage(table, catalog)) {
            return;
        }
        var seen = requireNonNull(catalog.ofSnapshot().relation(table.oid()));
        for (var column : requireNonNull(catalog.ofWriters().relation(table.oid())).columns()) {
            if (Arrays.stream(columns).anyMatch(wanted -> wanted == 0 || wanted == column.number())
                    && !canSupply(seen, column, catalog)
                    && hasRows(seen, execution.transaction())) {
                throw rewritten(table);
            }
        }
    }

    private static boolean canSupply(Relation seen, Column column, CatalogView catalog) {
        if (column.isDropped() || column.isVirtual()) {
            return true;
        }
        if (column.number() > seen.columns().size()) {
            // The rewrite may have computed a value for each row.
            return column.missing() != null
                    || (column.defaultText() == null
                            && !column.isNotNull()
                            && catalog.baseOid(column.type()) == column.type());
        }
        // After these changes PostgreSQL shows the old values, and compares them by the new rules.
        var old = seen.column(column.number());
        return old.type() == column.type()
                ? old.collation() == column.collation()
                : !CastCatalog.isBinaryInPostgres(catalog, old.type(), column.type());
    }

    /// Returns the type as which PostgreSQL may store a type's values.
    private static int baseType(int type, CatalogView catalog) {
        var domain = catalog.userType(type);
        if (domain != null && domain.kind() == TypeKind.DOMAIN) {
            return baseType(domain.base(), catalog);
        }
        return type == Oids.TIMESTAMPTZ ? Oids.TIMESTAMP : type;
    }

    static SqlException rewritten(Relation table) {
        return SqlErrors.serializationFailure(
                "could not serialize access due to a rewrite of table \"%s\""
                        .formatted(table.name()));
    }

    private static boolean hasRows(Relation table, Transaction transaction) {
        var from = TableLayout.prefix(table.storage());
        try (var rows = transaction.scanCommitted(from, IndexKeys.endOfPrefix(from))) {
            return rows.next();
        }
    }

    static @Nullable Relation decode(byte[] key, @Nullable StoredValue row) {
        return row == null ? null : (Relation) CatalogCodec.decode(key, row.value(), row.offset());
    }

    /// Leaves the committed rows out of a cursor.
    record OwnRows(KeyCursor all) implements KeyCursor {
        @Override
        public boolean next() {
            while (all.next()) {
                if (all.revision() == 0) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public byte[] key() {
            return all.key();
        }

        @Override
        public byte[] value() {
            return all.value();
        }

        @Override
        public int valueOffset() {
            return all.valueOffset();
        }

        @Override
        public long revision() {
            return 0;
        }

        @Override
        public void close() {
            all.close();
        }
    }
}
