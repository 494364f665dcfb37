package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.EventQueue.Action;
import dev.mainstay.sql.table.write.EventQueue.Identity;
import dev.mainstay.sql.table.write.EventQueue.Kind;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks the DEFERRABLE unique constraints of one table. Rows may share a key until the end of the
/// statement or, if deferred, of the transaction.
final class DeferrableKeys {

    private final TableLayout layout;
    private final Execution execution;
    private final ConstraintViolations violations;
    private final KeyRechecks checks;

    DeferrableKeys(TableLayout layout, Execution execution, KeyRechecks checks) {
        this.layout = layout;
        this.execution = execution;
        this.checks = checks;
        violations = new ConstraintViolations(layout, execution);
    }

    /// Queues the uniqueness check for a row that was written with these values.
    void queueCheck(IndexKeys keys, @Nullable Object[] values) {
        if (keys.isConstrained(values)) {
            // The first writer of a key keeps it: the check of a later writer waits for this lock.
            var prefix = keys.prefix(new KeyBuilder(), values, values.length).toByteArray();
            var _ =
                    execution
                            .transaction()
                            .keyLocks()
                            .lock(prefix, RowLockMode.UPDATE, LockWait.NEVER);
            // The table may be altered while the check waits, since that leaves these entries as
            // they are.
            var constraint = constraint(layout.table(), keys.index());
            var identity = new Identity(Kind.UNIQUE_CHECK, constraint.oid(), layout);
            checks.add(constraint, 0, new Action(identity, key -> check(keys, key)), values);
        }
    }

    static Constraint constraint(Relation table, Index index) {
        return Objects.requireNonNull(table.constraintOf(index), index.name());
    }

    /// Throws 23505 if two rows have the key. First waits for concurrent checks of the same key,
    /// and for transactions that may free it.
    private void check(IndexKeys keys, @Nullable Object[] values) {
        var transaction = execution.transaction();
        var from = keys.prefix(new KeyBuilder(), values, values.length).toByteArray();
        transaction.keyLocks().lock(from, RowLockMode.UPDATE, LockWait.BLOCK);
        for (var rows = firstTwoRows(from); rows.size() > 1; ) {
            rows.forEach(row ->
                    transaction.writerLocks().awaitOwnerOfKey(row.bytes(), RowLockMode.KEY_SHARE));
            var left = firstTwoRows(from);
            if (left.equals(rows)) {
                throw violations.duplicate(keys.index(), values);
            }
            rows = left;
        }
    }

    /// Returns the keys of the first two rows that have the index key now.
    private List<Key> firstTwoRows(byte[] from) {
        var found = new ArrayList<Key>();
        try (var entries = execution.transaction().scanNewest(from, IndexKeys.endOfPrefix(from))) {
            while (found.size() < 2 && entries.next()) {
                var row =
                        IndexKeys.rowKey(
                                layout.table().storage(),
                                entries.key(),
                                entries.value(),
                                entries.valueOffset());
                found.add(Key.wrap(row));
            }
        }
        return found;
    }
}
