package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.NewestCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.OwnRewrites;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks that the row a foreign key refers to exists, and locks it against deletion until the
/// transaction ends. PostgreSQL's counterpart is `RI_FKey_check`.
public final class ParentCheck {

    private static final int KNOWN_MAX = Thresholds.of(100_000, 2);

    private final Execution execution;
    private final ForeignKeyChecks keys;
    private final boolean usesSnapshot;

    /// The keys of the parents that this statement has already found.
    private Set<Key> known = new HashSet<>();

    /// True if the child row may have changed since its check was queued.
    private boolean isChangeable;

    /// Whether locks of parents may be in flight to a remote leader.
    private boolean isPipelining;

    /// @param usesSnapshot whether a parent must be visible in the transaction's snapshot. As in
    ///   PostgreSQL, that holds for written rows, and not for the validation of a whole table
    public ParentCheck(Execution execution, ForeignKeyChecks keys, boolean usesSnapshot) {
        this.usesSnapshot = usesSnapshot;
        // Writers go on during VALIDATE CONSTRAINT, and may delete a child with its parent.
        isChangeable = !usesSnapshot;
        this.execution = execution;
        this.keys = keys;
    }

    /// Prepares for a deferred check. Parents and children may have been deleted or rolled back
    /// since the statement.
    void clearCache() {
        known = new HashSet<>();
        isChangeable = true;
    }

    /// Notes that a referential action or a trigger may change children whose checks are still
    /// queued.
    void expectChanges() {
        awaitLocks();
        isChangeable = true;
    }

    /// Finishes the checks whose locks are still in flight.
    void awaitLocks() {
        if (isPipelining) {
            isPipelining = false;
            execution.transaction().keyLocks().awaitPipelined();
        }
    }

    /// Returns whether these values need a parent, which they do not if one is NULL. Enforces MATCH
    /// FULL.
    public boolean isNeeded(Constraint constraint, TableLayout child, @Nullable Object[] values) {
        int nulls = 0;
        for (var value : values) {
            nulls += value == null ? 1 : 0;
        }
        var foreign = Objects.requireNonNull(constraint.foreign());
        if (nulls > 0 && nulls < values.length && foreign.match() == ForeignKeyMatch.FULL) {
            throw violation(constraint, child)
                    .withDetail("MATCH FULL does not allow mixing of null and nonnull key values.");
        }
        return nulls == 0;
    }

    /// The index entry of a parent, and the table or partition that would have it.
    private record Sought(TableLayout layout, IndexKeys index, byte[] entry) {}

    /// The values that a parent would have in the index of its table or partition.
    private record ParentKey(TableLayout layout, IndexKeys index, @Nullable Object[] values) {}

    /// Returns null if no parent can have the values.
    private @Nullable Sought locate(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        var key = parentKey(constraint, child, parent, values);
        return key == null
                ? null
                : new Sought(
                        key.layout,
                        key.index,
                        key.index
                                .prefix(new KeyBuilder(), key.values, values.length)
                                .toByteArray());
    }

    private @Nullable ParentKey parentKey(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        var named = keys.layout(parent);
        var namedIndex = named.keys(constraint.index()).index();
        @Nullable Object @Nullable [] sought =
                toParentKey(
                        constraint,
                        Objects.requireNonNull(constraint.foreign()),
                        namedIndex,
                        child,
                        named,
                        values);
        var leaf =
                parent.isPartitioned() && sought != null
                        ? keys.partitioned.referenced(named, namedIndex, sought)
                        : parent;
        if (leaf == null || sought == null) {
            return null;
        }
        var layout = parent.isPartitioned() ? keys.layout(leaf) : named;
        var index =
                layout.keys(
                        parent.isPartitioned()
                                ? InheritanceTree.ownPart(
                                        keys.currentTables.catalog(), leaf, constraint.index())
                                : constraint.index());
        return new ParentKey(layout, index, sought);
    }

    private TemporalParents parentsOf(ParentKey key) {
        return new TemporalParents(key.layout, key.index, key.values, execution);
    }

    /// Checks a foreign key with PERIOD, and locks all parents.
    private void checkPeriod(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        var key = parentKey(constraint, child, parent, values);
        try {
            if (key != null && (usesSnapshot ? lockParents(key) : parentsOf(key).isCovered())) {
                return;
            }
        } catch (SqlException e) {
            // A child that is gone by now needs no parents.
            if (e.state() != SqlState.T_R_SERIALIZATION_FAILURE
                    || !isChangeable
                    || keys.isReferredTo(child.table(), constraint, values)) {
                throw e;
            }
            return;
        }
        reportMissing(constraint, child, parent, values);
    }

    private boolean lockParents(ParentKey key) {
        var transaction = execution.transaction();
        OwnRewrites.checkReadable(key.layout.table(), transaction);
        return parentsOf(key)
                .lock(
                        transaction.isolation() != Isolation.READ_COMMITTED
                                && !isAfterSnapshot(key.layout.table(), key.index.index()));
    }

    private boolean hasParent(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        if (constraint.hasPeriod()) {
            var key = parentKey(constraint, child, parent, values);
            return key != null && parentsOf(key).isOverlapped();
        }
        var entry = entryOf(constraint, child, parent, values);
        return entry != null && execution.transaction().getNewest(entry) != null;
    }

    /// Returns the key that the parent of these values has in its index, or null if no parent can
    /// have them.
    public byte @Nullable [] entryOf(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        var sought = locate(constraint, child, parent, values);
        return sought == null ? null : sought.entry;
    }

    /// Throws 23503 if the partition that a key refers to has the parent of these values.
    public void checkAbsent(Constraint key, TableLayout child, @Nullable Object[] values) {
        var foreign = Objects.requireNonNull(key.foreign());
        var partition = Objects.requireNonNull(execution.catalog().relation(foreign.table()));
        if (!Arrays.asList(values).contains(null) && hasParent(key, child, partition, values)) {
            throw new SqlException(
                            SqlState.FOREIGN_KEY_VIOLATION,
                            "removing partition \"%s\" violates foreign key constraint \"%s\""
                                    .formatted(partition.name(), key.name()))
                    .withDetail(
                            "%s is still referenced from table \"%s\"."
                                    .formatted(
                                            new ConstraintViolations(child, execution)
                                                    .key(key.columns(), values),
                                            child.table().name()));
        }
    }

    public void check(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        if (constraint.hasPeriod()) {
            checkPeriod(constraint, child, parent, values);
            return;
        }
        if (!(locate(constraint, child, parent, values)
                instanceof Sought(var layout, var index, var entry))) {
            reportMissing(constraint, child, parent, values);
            return;
        }
        if (known.contains(Key.wrap(entry))) {
            ImplicitScans.count(index.index(), 1, execution);
            return;
        }
        Runnable check =
                () -> {
                    if (isObsolete(constraint, child, values, entry)) {
                        return;
                    }
                    if (!exists(layout, index, entry)) {
                        reportMissing(constraint, child, parent, values);
                    } else {
                        remember(entry);
                    }
                };
        boolean isFound = false;
        try {
            if (lockPipelined(layout, index, entry, check)) {
                remember(entry);
            } else {
                check.run();
            }
            isFound = true;
        } finally {
            ImplicitScans.count(index.index(), isFound ? 1 : 0, execution);
        }
    }

    /// Adds the lock that [#check] would take now. The parent's table may not be locked yet, so a
    /// partitioned one is left out: finding its partition takes a lock.
    void predictLock(
            Constraint constraint,
            TableLayout child,
            @Nullable Object[] values,
            List<LockRequest> locks) {
        var current = keys.currentTables.find(child.table().oid(), constraint);
        if (current == null || constraint.hasPeriod()) {
            return;
        }
        var catalog = keys.currentTables.catalog();
        var parent = catalog.relation(ForeignKeyChecks.foreign(current).table());
        if (parent != null
                && !parent.isPartitioned()
                && locate(current.constraint(), child, parent, values)
                        instanceof Sought(var layout, var index, var entry)) {
            var transaction = execution.transaction();
            var found = transaction.getNewest(entry);
            if (found != null) {
                var row = owner(layout, index, entry, found);
                transaction.prefetch.add(row, RowLockMode.KEY_SHARE, locks);
            }
        }
    }

    /// Returns whether both the parent and the child are gone. With a fixed snapshot, the search
    /// for that parent would fail with 40001.
    private boolean isObsolete(
            Constraint constraint, TableLayout child, @Nullable Object[] values, byte[] entry) {
        var transaction = execution.transaction();
        return isChangeable
                && usesSnapshot
                && transaction.isolation() != Isolation.READ_COMMITTED
                && transaction.getNewest(entry) == null
                && !keys.isReferredTo(child.table(), constraint, values);
    }

    private void remember(byte[] entry) {
        if (known.size() < KNOWN_MAX) {
            known.add(Key.wrap(entry));
        }
    }

    /// Requests the lock of the parent that has an index entry now, and leaves `check` until the
    /// lock is granted. Returns false if the caller must check at once.
    private boolean lockPipelined(
            TableLayout parent, IndexKeys index, byte[] entry, Runnable check) {
        var transaction = execution.transaction();
        if (!usesSnapshot || isChangeable || !transaction.writerLocks().isRemote()) {
            return false;
        }
        var found = transaction.getNewest(entry);
        boolean isSent =
                found != null
                        && transaction
                                .keyLocks()
                                .lockThenCheck(
                                        owner(parent, index, entry, found),
                                        RowLockMode.KEY_SHARE,
                                        check);
        isPipelining |= isSent;
        return isSent;
    }

    private static byte[] owner(
            TableLayout parent, IndexKeys index, byte[] entry, StoredValue found) {
        return index.index().holdsRows()
                ? entry
                : IndexKeys.rowKey(parent.table().storage(), entry, found.value(), found.offset());
    }

    /// Throws 23503, unless the child no longer has these values.
    private void reportMissing(
            Constraint constraint, TableLayout child, Relation parent, @Nullable Object[] values) {
        if (!isChangeable || keys.isReferredTo(child.table(), constraint, values)) {
            var violations = new ConstraintViolations(child, execution);
            throw violation(constraint, child)
                    .aboutColumns(violations.columnNames())
                    .withDetail(
                            "%s is not present in table \"%s\"."
                                    .formatted(
                                            violations.key(constraint.columns(), values),
                                            parent.name()));
        }
    }

    /// Returns whether a parent has this index entry, and locks that parent. Taking the lock waits
    /// for a concurrent delete, after which another row may have the key.
    private boolean exists(TableLayout parent, IndexKeys index, byte[] entry) {
        var transaction = execution.transaction();
        if (!usesSnapshot) {
            // A validation locks no parent: whoever deletes one finds the child, which is stored.
            return transaction.getNewest(entry) != null;
        }
        OwnRewrites.checkReadable(parent.table(), transaction);
        boolean isIndexNewer = isAfterSnapshot(parent.table(), index.index());
        if (transaction.getNewest(entry) == null) {
            // An open insert of the parent is not waited for. This brings a follower up to date.
            transaction.writerLocks().awaitLock(entry, RowLockMode.EXISTENCE);
            if (transaction.getNewest(entry) == null) {
                checkSameParent(parent, index, entry, null);
                if (isIndexNewer && hadParent(parent, index, entry)) {
                    throw StatementErrors.concurrentUpdate();
                }
                return false;
            }
        }
        if (!isIndexNewer && transaction.writerLocks().isAfterSnapshot(entry)) {
            return false;
        }
        var row = index.index().holdsRows() ? entry : null;
        while (true) {
            if (row != null) {
                transaction.keyLocks().lock(row, RowLockMode.KEY_SHARE, LockWait.BLOCK);
            }
            var found = transaction.getNewest(entry);
            var owner = found == null ? null : owner(parent, index, entry, found);
            if (!index.index().holdsRows()) {
                checkSameParent(parent, index, entry, owner);
            }
            if (owner == null) {
                var move =
                        row == null || !parent.table().inheritance().isPartition()
                                ? null
                                : transaction.moves().find(row, 0);
                if (move != null) {
                    move.checkSamePartition();
                }
                return false;
            }
            if (Arrays.equals(owner, row)) {
                checkSameRow(owner);
                transaction.readSet().expectPresent(entry);
                return !isIndexNewer || isVisible(parent, index, entry, owner);
            }
            row = row == null ? owner : follow(row, owner);
        }
    }

    /// Locks a parent that is no longer under the locked key `former`, and returns its key.
    private byte[] follow(byte[] former, byte[] current) {
        var transaction = execution.transaction();
        var locks = transaction.writerLocks();
        var parent = locks.positionOf(current);
        if (transaction.getNewest(former) == null) {
            // The parent's next writer may need the old key again.
            transaction.keyLocks().release(former);
        }
        return locks.lockFollowing(parent, RowLockMode.KEY_SHARE);
    }

    /// Returns whether an index was built after a fixed snapshot, which then lacks its entries.
    private boolean isAfterSnapshot(Relation parent, Index index) {
        if (execution.transaction().isolation() == Isolation.READ_COMMITTED) {
            return false;
        }
        var seen = execution.catalog().relation(parent.oid());
        return seen == null
                || seen.storage() != parent.storage()
                || !NewestCatalog.hasEntries(seen, index);
    }

    /// Throws 40001 if a concurrent transaction has taken the key from the row that has it in a
    /// fixed snapshot. The row's lock does not tell, because FOR KEY SHARE accepts updated rows.
    ///
    /// @param owner the row that has the key now, or null
    private void checkSameParent(
            TableLayout parent, IndexKeys index, byte[] entry, byte @Nullable [] owner) {
        var seen = execution.transaction().writerLocks().inFixedSnapshot(entry);
        if (seen != null && !Arrays.equals(owner, owner(parent, index, entry, seen))) {
            throw StatementErrors.concurrentUpdate();
        }
    }

    /// Throws 40001 if the row that has a key in a fixed snapshot is not the one that has it now.
    private void checkSameRow(byte[] key) {
        var transaction = execution.transaction();
        var seen = transaction.writerLocks().inFixedSnapshot(key);
        if (seen != null
                && !seen.isSame(transaction.getNewest(key))
                && transaction.moves().find(key, seen.revision()) != null) {
            throw StatementErrors.concurrentUpdate();
        }
    }

    /// Searches a fixed snapshot, which lacks the index, for a parent that is gone by now.
    private boolean hadParent(TableLayout parent, IndexKeys index, byte[] entry) {
        var transaction = execution.transaction();
        var from = parent.rowPrefix();
        try (var rows = transaction.scanCommitted(from, IndexKeys.endOfPrefix(from))) {
            while (rows.next()) {
                execution.checkCancelled();
                var seen = transaction.writerLocks().inFixedSnapshot(rows.key());
                if (seen != null && hasEntry(parent, index, entry, rows.key(), seen)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns whether the transaction sees a locked parent with the key of its index entry.
    private boolean isVisible(TableLayout parent, IndexKeys index, byte[] entry, byte[] row) {
        var transaction = execution.transaction();
        var newest = transaction.getNewest(row);
        var old = execution.catalog().ofSnapshot().relation(parent.table().oid());
        // A rewrite hides which rows are older than the snapshot.
        if ((newest != null && newest.revision() == 0)
                || transaction.privateRanges().contains(row)
                || (old != null && NewestCatalog.isRewritten(old, parent.table()))) {
            return true;
        }
        var seen = transaction.getCommitted(row);
        return seen != null && hasEntry(parent, index, entry, row, seen);
    }

    private boolean hasEntry(
            TableLayout parent, IndexKeys index, byte[] entry, byte[] row, StoredValue seen) {
        var transaction = execution.transaction();
        var columns = index.index().parts().stream().map(part -> part.column()).toList();
        @Nullable Object[] values =
                ForeignKeyChecks.values(
                        columns, parent.decode(row, seen.value(), seen.offset(), transaction));
        return Arrays.equals(
                entry, index.prefix(new KeyBuilder(), values, values.length).toByteArray());
    }

    /// Returns the child's values in the order and with the types of the parent's index, or null if
    /// no parent can have them.
    private @Nullable Object @Nullable [] toParentKey(
            Constraint constraint,
            Constraint.ForeignKey foreign,
            Index index,
            TableLayout child,
            TableLayout parent,
            @Nullable Object[] values) {
        @Nullable Object[] sought = new @Nullable Object[values.length];
        for (int i = 0; i < sought.length; i++) {
            int column = index.parts().get(i).column();
            int position = foreign.columns().indexOf(column);
            sought[i] =
                    keys.conversion.toParent(
                            values[position],
                            child.types().get(constraint.columns().get(position) - 1),
                            parent.types().get(column - 1));
            if (sought[i] == null) {
                return null;
            }
        }
        return sought;
    }

    private SqlException violation(Constraint constraint, TableLayout child) {
        var table = child.table();
        return new SqlException(
                        SqlState.FOREIGN_KEY_VIOLATION,
                        "insert or update on table \"%s\" violates foreign key constraint \"%s\""
                                .formatted(table.name(), constraint.name()))
                .about(
                        new ConstraintViolations(child, execution).schema(),
                        table.name(),
                        null,
                        null,
                        constraint.name());
    }
}
