package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.TablesRead;
import dev.mainstay.sql.txn.Transaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Fails a statement of a fixed snapshot that would get other rows from a table or view than the
/// transaction has got before.
///
/// In PostgreSQL, the ACCESS SHARE lock of the first read keeps such DDL out, even on a standby.
/// Here a transaction may have lost that lock, or never have taken it. Most DDL does no harm then,
/// because [NewestCatalog] keeps the snapshot's rows. But a table that another has replaced by a
/// rename would be empty, and a dropped partition would be missing.
public final class RepeatedReads {
    private RepeatedReads() {}

    /// Records that a statement reads a relation. Throws 40001 if its rows would not repeat.
    public static void check(int oid, CatalogView catalog, Transaction transaction) {
        if (!CatalogKeys.isUserDefined(oid) || catalog.pastRevision() != 0) {
            return;
        }
        var read = transaction.tablesRead();
        var seen =
                transaction.isolation() == Isolation.READ_COMMITTED
                        ? catalog
                        : catalog.ofSnapshot();
        var relation = seen.epoch() == catalog.epoch() ? null : catalog.relation(oid);
        var changed = relation == null ? null : changed(relation, seen, catalog);
        if (changed == null) {
            read.add(oid);
        } else if (wasRead(changed, seen, read) && !read.checkLocked()) {
            throw SqlErrors.serializationFailure(
                            "could not serialize access due to concurrent DDL on relation \"%s\""
                                    .formatted(changed.name()))
                    .withDetail(
                            "The relation has changed since the snapshot, and this transaction"
                                    + " held no lock on it.")
                    .withHint("The transaction might succeed if retried.");
        }
    }

    /// Returns the snapshot's relation whose rows a read of `relation` no longer gives, or null.
    private static @Nullable Relation changed(
            Relation relation, CatalogView seen, CatalogView now) {
        var namesake = seen.relation(relation.namespace(), relation.name());
        if (namesake != null && namesake.oid() != relation.oid()) {
            return namesake;
        }
        var old = seen.relation(relation.oid());
        if (old == null) {
            return null;
        }
        for (var table : InheritanceTree.withDescendants(seen, old)) {
            var newest = now.relation(table.oid());
            if (newest == null
                    || !hasSameRows(table, newest)
                    || (table.oid() != old.oid() && hasLeftParent(table, newest))) {
                return table;
            }
        }
        return null;
    }

    private static boolean hasSameRows(Relation old, Relation newest) {
        for (var column : old.columns()) {
            var namesake = newest.column(column.name());
            if (!column.isDropped() && namesake != null && namesake.number() != column.number()) {
                return false;
            }
        }
        return newest.storage() != NewestCatalog.NO_ROWS
                && old.rowSecurity().equals(newest.rowSecurity())
                && (old.kind() != RelationKind.VIEW
                        || Objects.equals(old.definition(), newest.definition()));
    }

    private static boolean hasLeftParent(Relation old, Relation newest) {
        return !newest.inheritance().parents().containsAll(old.inheritance().parents());
    }

    private static boolean wasRead(Relation table, CatalogView seen, TablesRead read) {
        return read.contains(table.oid())
                || InheritanceTree.parents(seen, table).stream()
                        .anyMatch(parent -> wasRead(parent, seen, read));
    }
}
