package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Fails a statement of a fixed snapshot that would get other rows from a table or view than the
/// transaction has got before. One instance per transaction; not thread-safe.
///
/// In PostgreSQL, the ACCESS SHARE lock of the first read keeps such DDL out, even on a standby.
/// Here a transaction may have lost that lock, or never have taken it. Much DDL does no harm then,
/// because [NewestCatalog] keeps the snapshot's rows. But a table that another has replaced by a
/// rename would be empty, a dropped partition would be missing, and `*` would mean other columns.
///
/// READ COMMITTED expects other rows in each statement. It is checked only after a LOCK TABLE on a
/// standby, which cannot keep DDL out as the user has asked.
public final class RepeatedReads {
    final Transaction transaction;

    /// Whether the transaction has changed a catalog object, even if it has rolled that back.
    private final Predicate<Key> isOwn;

    /// The earlier reads, the oldest first. A relation is listed again once DDL has changed it.
    private final List<Reads> earlier = new ArrayList<>(1);

    /// The relations that were read under one catalog.
    ///
    /// @param isAll whether all relations count as read, as under an imported snapshot
    private record Reads(CatalogView catalog, Set<Integer> oids, boolean isAll) {
        boolean include(Relation relation) {
            if (isAll || oids.contains(relation.oid())) {
                return true;
            }
            var parent = InheritanceTree.partitionedParent(catalog, relation);
            return parent != null && include(parent);
        }
    }

    RepeatedReads(Transaction transaction, Predicate<Key> isOwn) {
        this.transaction = transaction;
        this.isOwn = isOwn;
    }

    /// Records that a statement reads a relation. Throws 40001 if an earlier read would not repeat.
    public void check(int oid, CatalogView now) {
        check(oid, now, transaction.isolation() != Isolation.READ_COMMITTED);
    }

    /// Like [#check], for a relation that LOCK TABLE names.
    public void checkLock(int oid, CatalogView now) {
        boolean isUnlocked = !transaction.tables().locksReads();
        check(oid, now, isUnlocked || transaction.isolation() != Isolation.READ_COMMITTED);
    }

    /// @param mustRepeat whether later statements are compared with this one
    private void check(int oid, CatalogView now, boolean mustRepeat) {
        if (now.pastRevision() != 0) {
            return;
        }
        transaction.tablesRead().noteRead();
        var relation = mustRepeat || !earlier.isEmpty() ? now.relation(oid) : null;
        if (relation == null) {
            return;
        }
        if (earlier.isEmpty() && transaction.tablesRead().isSnapshotImported()) {
            earlier.add(new Reads(now.ofSnapshot(), Set.of(), true));
        }
        boolean isListed = false;
        for (var reads : earlier) {
            if (reads.catalog.epoch() == now.epoch()) {
                isListed |= reads.include(relation);
            } else {
                checkName(relation, reads, now);
                isListed |= checkTree(relation, reads, now);
            }
        }
        if (mustRepeat && !isListed && !isOwn.test(relation.key())) {
            if (earlier.isEmpty() || earlier.getLast().catalog.epoch() != now.epoch()) {
                earlier.add(new Reads(now, new HashSet<>(), false));
            }
            earlier.getLast().oids.add(oid);
        }
    }

    /// Checks that the relation's name did not stand for another relation that was read.
    private void checkName(Relation relation, Reads reads, CatalogView now) {
        checkReplaced(namesake(relation, relation.namespace(), reads), reads);
        var schema = now.namespace(relation.namespace());
        var former = schema == null ? null : reads.catalog.namespace(schema.name());
        if (former != null) {
            checkReplaced(namesake(relation, former.oid(), reads), reads);
        }
        if (now.searchPath().contains(relation.namespace())) {
            for (int searched : now.searchPath()) {
                var old = namesake(relation, searched, reads);
                if (old != null) {
                    var present = now.relation(searched, old.name());
                    checkReplaced(
                            present == null || present.oid() != old.oid() ? old : null, reads);
                }
            }
        }
    }

    private static @Nullable Relation namesake(Relation relation, int namespace, Reads reads) {
        var old = reads.catalog.relation(namespace, relation.name());
        return old == null || old.oid() == relation.oid() ? null : old;
    }

    private void checkReplaced(@Nullable Relation old, Reads reads) {
        if (old != null && reads.include(old)) {
            failUnlessLocked(old);
        }
    }

    /// Checks a relation and its descendants. Returns whether `reads` has them all as they are now.
    private boolean checkTree(Relation relation, Reads reads, CatalogView now) {
        var root = reads.catalog.relation(relation.oid());
        if (root == null) {
            return false;
        }
        var tree = InheritanceTree.withDescendants(reads.catalog, root);
        for (var old : tree) {
            var newest = now.relation(old.oid());
            if (!old.equals(newest)
                    && reads.include(old)
                    && (newest == null
                            || !hasSameRows(old, newest)
                            || (old.oid() != root.oid() && !hasSamePlace(old, newest)))) {
                failUnlessLocked(old);
            }
            if (old.isPartitioned()) {
                checkDefaultPartition(old, reads, now);
            }
        }
        return reads.include(root) && tree.equals(InheritanceTree.withDescendants(now, relation));
    }

    /// A new partition takes a range from the default partition, so pruning would skip the rows
    /// that the snapshot still has there.
    private void checkDefaultPartition(Relation parent, Reads reads, CatalogView now) {
        if (InheritanceTree.defaultPartition(reads.catalog, parent)
                .filter(reads::include)
                .isEmpty()) {
            return;
        }
        for (var child : now.children(parent.oid())) {
            var old = reads.catalog.relation(child.oid());
            if (old == null || !hasSamePlace(child, old)) {
                failUnlessLocked(child);
            }
        }
    }

    private static boolean hasSameRows(Relation old, Relation newest) {
        var before = old.columns().stream().filter(column -> !column.isDropped()).toList();
        var after = newest.columns().stream().filter(column -> !column.isDropped()).toList();
        if (before.size() != after.size()
                || !IntStream.range(0, before.size())
                        .allMatch(i -> hasSameValues(before.get(i), after.get(i)))) {
            return false;
        }
        boolean isView = old.kind() == RelationKind.VIEW;
        // The owner and a view's options decide whose policies apply.
        return old.storage() == newest.storage()
                && old.rowSecurity().equals(newest.rowSecurity())
                && (old.owner() == newest.owner() || !(isView || old.rowSecurity().isEnabled()))
                && (!isView
                        || (Objects.equals(old.definition(), newest.definition())
                                && old.options().equals(newest.options())));
    }

    private static boolean hasSameValues(Column old, Column newest) {
        return old.number() == newest.number()
                && old.name().equals(newest.name())
                && old.type() == newest.type()
                && old.collation() == newest.collation()
                && (!old.isVirtual()
                        || (old.typmod() == newest.typmod()
                                && Objects.equals(old.defaultText(), newest.defaultText())));
    }

    /// Returns whether `other` has all parents of `table`, and the same partition bound.
    private static boolean hasSamePlace(Relation table, Relation other) {
        return other.inheritance().parents().containsAll(table.inheritance().parents())
                && Objects.equals(table.inheritance().bound(), other.inheritance().bound());
    }

    /// A change is legitimate if it is the transaction's own, or if its locks have admitted it.
    private void failUnlessLocked(Relation changed) {
        if (!isOwn.test(changed.key()) && !transaction.tablesRead().checkLocked()) {
            throw SqlErrors.serializationFailure(
                            "could not serialize access due to concurrent DDL on relation \"%s\""
                                    .formatted(changed.name()))
                    .withDetail(
                            "The relation has changed since the snapshot, and this transaction"
                                    + " held no lock on it.")
                    .withHint("The transaction might succeed if retried.");
        }
    }
}
