package dev.mainstay.sql.table.write;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.MeasuredTriggers;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.ChildTables;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.table.write.EventQueue.Action;
import dev.mainstay.sql.table.write.EventQueue.Identity;
import dev.mainstay.sql.table.write.EventQueue.Kind;
import dev.mainstay.sql.txn.DeferredChecks;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The foreign key checks, referential actions and AFTER triggers that one statement has queued;
/// PostgreSQL's counterpart is the after-trigger queue in `trigger.c`. They run when the statement
/// has written all its rows or, if deferred, at commit.
///
/// The *parent* is the referenced table or row, the *child* the referencing one. Belongs to one
/// statement's thread.
public final class ForeignKeyChecks {

    private final Execution execution;
    public final TableLayouts layouts;
    private final RowNumbers numbers;
    private final Map<Integer, TableForeignKeys> foreignKeys = new HashMap<>();
    private final Map<Integer, ResultTable> writers = new HashMap<>();
    private final EventQueue events;
    final KeyConversion conversion;
    private final Map<Integer, StatementTriggerState> triggerStates = new HashMap<>();
    private final ParentCheck parents;
    private final ReferentialActions children;
    final CurrentTables currentTables;
    public final PartitionedKeys partitioned;
    private boolean isWriting;
    private boolean hasSideEffects = true;

    /// A table's own foreign keys, and the foreign keys that refer to the table in the catalog with
    /// this epoch.
    private record TableForeignKeys(List<Constraint> own, List<Reference> references, long epoch) {}

    /// A foreign key together with the referencing table.
    public record Reference(Relation child, Constraint constraint) {}

    public ForeignKeyChecks(
            Execution execution, TableLayouts layouts, RowNumbers numbers, boolean isForDdl) {
        this.execution = execution;
        this.layouts = layouts;
        this.numbers = numbers;
        events = new EventQueue(execution);
        conversion = new KeyConversion(execution);
        parents = new ParentCheck(execution, this, true);
        children = new ReferentialActions(execution, this);
        currentTables = new CurrentTables(execution, !isForDdl);
        partitioned = new PartitionedKeys(execution, this);
    }

    /// Lets the writers change no rows but their own: no trigger fires, and every foreign key acts
    /// as with NO ACTION. Call it before a writer is opened.
    public void omitTriggersAndActions() {
        hasSideEffects = false;
    }

    public TableLayout layout(Relation table) {
        return layouts.of(table, execution::type);
    }

    /// Returns the writer for a locked table that a referential action changes. DDL on that table
    /// is refused until all queued checks have run.
    public ResultTable writer(Relation table) {
        return writers.computeIfAbsent(table.oid(), _ -> newWriter(table));
    }

    private ResultTable newWriter(Relation table) {
        beginWriting(children, table);
        var rules = execution.env().engine().tableRules().of(table);
        return new ResultTable(
                new TableWriter(layout(table), rules, execution, numbers, this),
                null,
                this,
                execution);
    }

    /// Returns the writer for a partition or inheritance child that is locked already.
    ///
    /// @param isForAction whether a referential action changes the table
    public TableWriter childWriter(Relation table, boolean isForAction) {
        execution.transaction().tables().beginWriting(isForAction ? children : this, table.oid());
        return new TableWriter(
                layout(table), ChildTables.rules(table, execution), execution, numbers, this);
    }

    /// Keeps DDL away from a table that is about to be written.
    public void beginWriting(Relation table) {
        beginWriting(this, table);
    }

    private void beginWriting(Object writer, Relation table) {
        var transaction = execution.transaction();
        transaction.tables().lock(table.oid(), TableLockMode.ROW_EXCLUSIVE, LockWait.BLOCK);
        transaction.tables().beginWriting(writer, table.oid());
        if (!isWriting) {
            isWriting = true;
            execution.onClose(() -> {
                transaction.tables().endWriting(children);
                transaction.tables().endWriting(this);
            });
        }
    }

    private TableForeignKeys foreignKeys(Relation table) {
        return foreignKeys.computeIfAbsent(table.oid(), _ -> find(table, currentTables.catalog()));
    }

    /// Returns the keys that refer to a table. A function within the statement may add one.
    private List<Reference> references(Relation table) {
        if (foreignKeys(table).epoch != currentTables.catalog().epoch()) {
            foreignKeys.remove(table.oid());
        }
        return foreignKeys(table).references;
    }

    private TableForeignKeys find(Relation table, CatalogView catalog) {
        var own =
                table.constraints().stream()
                        .filter(c ->
                                c.kind() == ConstraintKind.FOREIGN_KEY
                                        && c.isEnforced()
                                        && !InheritanceTree.isForReferencedPartition(table, c))
                        .toList();
        var references = new ArrayList<Reference>();
        for (var child : catalog.referencing(table.oid())) {
            for (var constraint : child.constraints()) {
                var foreign = constraint.foreign();
                if (foreign != null
                        && foreign.table() == table.oid()
                        && constraint.isEnforced()
                        && !PartitionedKeys.isInherited(child, constraint)) {
                    references.add(new Reference(child, constraint));
                }
            }
        }
        var disabled = table.flags().disabledKeys();
        if (!disabled.isEmpty()) {
            own = own.stream().filter(key -> !disabled.contains(key.oid())).toList();
            references.removeIf(reference -> disabled.contains(reference.constraint.oid()));
        }
        boolean areDisabled =
                (!own.isEmpty() || !references.isEmpty()) && execution.env().isReplicaSession();
        return areDisabled
                ? new TableForeignKeys(List.of(), List.of(), catalog.epoch())
                : new TableForeignKeys(own, references, catalog.epoch());
    }

    void inserted(TableLayout layout, @Nullable Object[] row) {
        for (var constraint : foreignKeys(layout.table()).own) {
            queueParentCheck(constraint, layout, row);
        }
    }

    private void queueParentCheck(
            Constraint constraint, TableLayout layout, @Nullable Object[] row) {
        @Nullable Object[] values = values(constraint.columns(), row);
        if (parents.isNeeded(constraint, layout, values)) {
            var identity = new Identity(Kind.PARENT_CHECK, constraint.oid(), layout);
            var check =
                    new Action(
                            identity,
                            measured(
                                    constraint,
                                    layout,
                                    key -> checkParent(constraint, layout, key)),
                            (key, locks) -> parents.predictLock(constraint, layout, key, locks));
            queueCheck(constraint, layout.table().oid(), check, values);
        }
    }

    private void checkParent(Constraint constraint, TableLayout child, @Nullable Object[] values) {
        var reference = currentTables.find(child.table().oid(), constraint);
        if (reference != null) {
            // Dropping the parent would drop the key, and so wait for the lock of the child.
            var parent = currentTables.lock(foreign(reference).table(), TableLockMode.ROW_SHARE);
            parents.check(reference.constraint, child, requireNonNull(parent), values);
        }
    }

    void updated(TableLayout layout, @Nullable Object[] before, @Nullable Object[] now) {
        for (var reference : references(layout.table())) {
            var columns = foreign(reference).columns();
            // An action also follows a key that is only spelled differently, as 1.0 and 1.00 are.
            boolean isRespelled =
                    foreign(reference).onUpdate() != ForeignKeyAction.NO_ACTION
                            && columns.stream()
                                    .anyMatch(c -> !TableLayout.isSame(before[c - 1], now[c - 1]));
            if (isRespelled || differ(layout, columns, before, now)) {
                queueForRemovedKey(
                        layout, reference, values(columns, before), values(columns, now));
            }
        }
        for (var constraint : foreignKeys(layout.table()).own) {
            if (differ(layout, constraint.columns(), before, now)) {
                queueParentCheck(constraint, layout, now);
            }
        }
    }

    /// @param isMoved whether an UPDATE moves the row to another partition; [#moved] then follows
    void deleted(TableLayout layout, @Nullable Object[] row, boolean isMoved) {
        for (var reference : references(layout.table())) {
            if (!isMoved || !isToAncestor(reference)) {
                var key = values(foreign(reference).columns(), row);
                queueForRemovedKey(layout, reference, key, null);
            }
        }
    }

    /// A row that moves to another partition stays in the partitioned table, so the keys that refer
    /// to that table see an update.
    ///
    /// @param layout that of the partition which the row has left, and of both rows
    void moved(TableLayout layout, @Nullable Object[] before, @Nullable Object[] now) {
        for (var reference : references(layout.table())) {
            if (isToAncestor(reference)) {
                var columns = foreign(reference).columns();
                queueForRemovedKey(
                        layout, reference, values(columns, before), values(columns, now));
            }
        }
    }

    private static boolean isToAncestor(Reference reference) {
        return InheritanceTree.isForReferencedPartition(reference.child, reference.constraint);
    }

    /// Queues the check or action for a referenced key that was updated or deleted.
    ///
    /// @param now the key's new values, or null if the row was deleted
    private void queueForRemovedKey(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now) {
        for (var value : key) {
            if (value == null) {
                return;
            }
        }
        ForeignKeyAction action =
                now == null ? foreign(reference).onDelete() : foreign(reference).onUpdate();
        if (action == ForeignKeyAction.NO_ACTION || !hasSideEffects) {
            var check = childCheck(parent, reference, true);
            queueCheck(reference.constraint, parent.table().oid(), check, key);
        } else if (action == ForeignKeyAction.RESTRICT) {
            events.add(childCheck(parent, reference, false), key);
        } else {
            queueAction(parent, reference, key, now, action);
            if (action == ForeignKeyAction.SET_DEFAULT) {
                // A child whose default equals the removed key still refers to that key.
                events.add(childCheck(parent, reference, true), key);
            }
        }
    }

    private Action childCheck(TableLayout parent, Reference reference, boolean isLenient) {
        return unlessDropped(
                isLenient ? Kind.CHILD_CHECK : Kind.RESTRICT_CHECK,
                parent,
                reference,
                (still, key) -> children.checkNoChildren(parent, still, key, isLenient));
    }

    private void queueAction(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now,
            ForeignKeyAction action) {
        if (now == null) {
            BiConsumer<Reference, @Nullable Object[]> onDelete =
                    (still, old) -> runAction(parent, still, old, null, action);
            events.add(unlessDropped(Kind.ON_DELETE, parent, reference, onDelete), key);
            return;
        }
        int width = key.length;
        BiConsumer<Reference, @Nullable Object[]> onUpdate =
                (still, both) -> {
                    @Nullable Object[] fresh = Arrays.copyOfRange(both, width, both.length);
                    runAction(parent, still, Arrays.copyOf(both, width), fresh, action);
                };
        @Nullable Object[] keys = Arrays.copyOf(key, 2 * width);
        System.arraycopy(now, 0, keys, width, width);
        events.add(unlessDropped(Kind.ON_UPDATE, parent, reference, onUpdate), keys);
    }

    /// Wraps an action so that it locks the child table and sees its current descriptor. The action
    /// is skipped if the foreign key has been dropped by then.
    private Action unlessDropped(
            Kind kind,
            TableLayout parent,
            Reference reference,
            BiConsumer<Reference, @Nullable Object[]> action) {
        boolean writes = kind == Kind.ON_DELETE || kind == Kind.ON_UPDATE;
        int mode = writes ? TableLockMode.ROW_EXCLUSIVE : TableLockMode.ROW_SHARE;
        return new Action(
                new Identity(kind, reference.constraint.oid(), parent),
                measured(
                        reference.constraint,
                        parent,
                        arguments -> {
                            int child = reference.child.oid();
                            var _ = currentTables.lock(child, mode);
                            var still = currentTables.find(child, reference.constraint);
                            if (still != null) {
                                action.accept(still, arguments);
                            }
                        }));
    }

    /// Lets EXPLAIN ANALYZE show a check or an action as PostgreSQL shows a foreign key's trigger.
    private Consumer<@Nullable Object[]> measured(
            Constraint key, TableLayout written, Consumer<@Nullable Object[]> body) {
        var triggers = execution.measuredTriggers();
        if (triggers == null) {
            return body;
        }
        var name = new MeasuredTriggers.Name(key.name(), written.table().name(), true);
        return arguments -> {
            long start = System.nanoTime();
            body.accept(arguments);
            triggers.add(name, start);
        };
    }

    private void runAction(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now,
            ForeignKeyAction action) {
        parents.expectChanges();
        children.runAction(parent, reference, key, now, action);
    }

    /// Returns whether `child` has a row with these values now.
    boolean isReferredTo(Relation child, Constraint constraint, @Nullable Object[] values) {
        // The table may have lost an index meanwhile.
        var now = currentTables.catalog().relation(child.oid());
        return children.exist(new Reference(requireNonNull(now), constraint), values);
    }

    static Constraint.ForeignKey foreign(Reference reference) {
        var foreign = reference.constraint.foreign();
        if (foreign == null) {
            throw new AssertionError("no foreign key: " + reference.constraint.name());
        }
        return foreign;
    }

    /// Queues a check for the end of the statement, or for the commit if the constraint is
    /// deferred.
    ///
    /// @param table the table that must not be altered while the check waits; 0 for none
    void queueCheck(Constraint constraint, int table, Action check, @Nullable Object[] key) {
        boolean isDeferred =
                constraint.isDeferrable()
                        && execution
                                .transaction()
                                .deferred()
                                .isDeferred(constraint.oid(), constraint.isDeferred());
        if (isDeferred) {
            Consumer<@Nullable Object[]> anew =
                    arguments -> {
                        parents.clearCache();
                        check.body().accept(arguments);
                    };
            defer(check, table, anew, key);
        } else {
            events.add(check, key);
        }
    }

    private void defer(
            Action action,
            int table,
            Consumer<@Nullable Object[]> body,
            @Nullable Object[] arguments) {
        var transaction = execution.transaction();
        if (transaction.dryRun.isRunning()) {
            // The transaction would keep this statement's check for all later events.
            return;
        }
        var identity = action.identity();
        var check = new DeferredChecks.Check(identity.oid(), table, body, action.locks());
        transaction
                .deferred()
                .add(
                        identity,
                        check,
                        arguments,
                        () -> new EventQueue.DeferredLog(EventQueue.newStore(transaction)));
    }

    /// Runs the queued checks, actions and AFTER triggers, row by row. A referential action may
    /// write rows and so queue more.
    public void runQueued() {
        var transaction = execution.transaction();
        try {
            events.runAll();
        } catch (SqlException e) {
            throw transaction.writerLocks().inOrder(e);
        }
        finishChecks();
        transaction.keyLocks().awaitPipelined();
        transaction.tables().endWriting(this);
    }

    /// Completes the checks and actions so far, because a trigger may change any row or table.
    private void finishChecks() {
        parents.expectChanges();
        execution.transaction().tables().endWriting(children);
        writers.clear();
    }

    /// Returns the table's triggers, or null if it has none.
    public @Nullable TableTriggers triggers(TableLayout layout) {
        var table = layout.table();
        return table.triggers().isEmpty() || !hasSideEffects
                ? null
                : new TableTriggers(
                        layout,
                        execution,
                        this,
                        triggerStates.computeIfAbsent(
                                table.oid(), _ -> new StatementTriggerState(execution)));
    }

    /// Queues an AFTER trigger for the end of the statement, or for the commit if it is deferred.
    void queueTrigger(Relation table, Trigger trigger, Action call, @Nullable Object[] arguments) {
        boolean isDeferred =
                trigger.isDeferrable()
                        && execution
                                .transaction()
                                .deferred()
                                .isDeferred(trigger.oid(), trigger.isDeferred());
        if (isDeferred) {
            execution.env().session().identity().checkNotRestricted("fire deferred trigger");
            Consumer<@Nullable Object[]> unlessDropped =
                    rows -> {
                        if (currentTables.hasTrigger(table.oid(), trigger.oid())) {
                            call.body().accept(rows);
                        }
                    };
            defer(call, table.oid(), unlessDropped, arguments);
        } else {
            // The table must not be altered until then, even if the statement does not name it.
            execution.transaction().tables().beginWriting(this, table.oid());
            Consumer<@Nullable Object[]> afterChecks =
                    rows -> {
                        finishChecks();
                        call.body().accept(rows);
                    };
            events.add(new Action(call.identity(), afterChecks), arguments);
        }
    }

    public static @Nullable Object[] values(List<Integer> columns, @Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = LargeValue.resolve(row[columns.get(i) - 1]);
        }
        return values;
    }

    private static boolean differ(
            TableLayout layout,
            List<Integer> columns,
            @Nullable Object[] before,
            @Nullable Object[] now) {
        for (int column : columns) {
            var codec = layout.types().get(column - 1).codec();
            if (!codec.isEqual(
                    LargeValue.resolve(before[column - 1]), LargeValue.resolve(now[column - 1]))) {
                return true;
            }
        }
        return false;
    }
}
