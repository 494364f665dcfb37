package dev.mainstay.sql.table.write;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.CheckKind;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.ChildTables;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A table into which a step writes: the table that the statement names, which is the *root*, or
/// one of its partitions or inheritance children. PostgreSQL's `ResultRelInfo`. It adds to the
/// table's [TableWriter] what concerns the root: routing, bounds, rows that move, the root's
/// policies, view checks and transition tables.
///
/// Methods take rows with this table's columns, and return rows with the root's. A child is opened
/// and locked when its first row is written. Belongs to one statement's thread.
public final class ResultTable {
    public final TableWriter writer;

    /// Maps the root's columns to this table's.
    public final ColumnMap columns;

    private final ResultTable root;
    private final Relation table;
    private final Execution execution;
    private final ForeignKeyChecks foreignKeys;

    /// The root's children by oid; shared by all of them.
    private final Map<Integer, ResultTable> children;

    private final List<ViewCheck> viewChecks = new ArrayList<>(0);
    private final boolean isParent;

    /// The step that the root runs; null for a referential action or a subscription.
    private final Plan.@Nullable Modify step;

    /// The columns of this table that an update sets; null if they are not known.
    private @Nullable List<Integer> assigned;

    private @Nullable PartitionRouter router;

    /// The router for each partitioned table that a row has passed. As in PostgreSQL, a statement
    /// keeps the partitions that it found first.
    private final Map<Integer, PartitionRouter> levels = new HashMap<>(0);

    /// Whether rows are routed to this partition by an outdated catalog. DDL may have narrowed the
    /// bound of a default partition since.
    private boolean isNewer;

    private record ViewCheck(CheckKind kind, String name, Evaluator condition) {}

    /// Creates a root.
    public ResultTable(
            TableWriter writer,
            Plan.@Nullable Modify step,
            ForeignKeyChecks foreignKeys,
            Execution execution) {
        this.writer = writer;
        this.step = step;
        this.foreignKeys = foreignKeys;
        this.execution = execution;
        root = this;
        table = writer.layout().table();
        columns = ColumnMap.identity(table);
        children = new HashMap<>(0);
        isParent = InheritanceTree.isParent(execution.catalog(), table);
        for (var check : step == null ? List.<Query.ViewCheck>of() : step.rules().views()) {
            viewChecks.add(
                    new ViewCheck(
                            check.kind(),
                            check.name(),
                            Evaluators.compile(check.condition(), execution)));
        }
    }

    private ResultTable(ResultTable root, Relation table) {
        this.root = root;
        this.table = table;
        foreignKeys = root.foreignKeys;
        execution = root.execution;
        children = root.children;
        isParent = false;
        step = root.step;
        columns = ColumnMap.of(root.table, table);
        writer = foreignKeys.childWriter(table, root.step == null);
        writer.violations.showRowsAs(root.writer.violations, columns);
        if (root.step != null) {
            ReplicaIdentityChecks.check(root.step, table, execution.catalog(), execution.env());
            if (writer.triggers != null) {
                writer.triggers.setUpdated(root.step, columns);
            }
        }
    }

    /// Returns the table that holds the row with this key.
    public ResultTable holding(byte[] key) {
        return !isParent || ChildTables.isOwn(table, key)
                ? this
                : of(ChildTables.holding(table, key, execution.catalog()));
    }

    /// Returns the root or a descendant whose existing rows the statement changes.
    public ResultTable of(Relation child) {
        return child.oid() == table.oid()
                ? this
                : children.computeIfAbsent(child.oid(), _ -> open(child));
    }

    private ResultTable open(Relation child) {
        var now = foreignKeys.currentTables.lock(child.oid(), TableLockMode.ROW_EXCLUSIVE);
        if (now == null || now.storage() != child.storage()) {
            throw ChildTables.replaced(child);
        }
        return new ResultTable(this, now);
    }

    /// Returns the table for a new row of the root. Each partitioned table on the way is locked
    /// before its partitions are searched.
    public ResultTable route(@Nullable Object[] row) {
        if (!table.isPartitioned()) {
            return this;
        }
        checkBound(row);
        if (step == null) {
            levels.clear();
        }
        var first = routerOf(table);
        var found = table;
        while (found.isPartitioned()) {
            var listed = routerOf(found).route(found, row);
            var open = children.get(listed.oid());
            if (open != null) {
                return open;
            }
            var now =
                    foreignKeys.currentTables.lockPartition(
                            found, listed, TableLockMode.ROW_EXCLUSIVE);
            if (now == null) {
                // The partition has left its parent, so the newer catalog routes the row again.
                levels.remove(found.oid());
            } else {
                found = now;
            }
        }
        var leaf = new ResultTable(this, found);
        leaf.isNewer = !first.isFor(execution.catalog());
        children.put(found.oid(), leaf);
        return leaf;
    }

    private PartitionRouter routerOf(Relation partitioned) {
        return levels.computeIfAbsent(partitioned.oid(), _ -> router());
    }

    public PartitionRouter router() {
        if (router == null || !router.isFor(execution.catalog())) {
            router = new PartitionRouter(writer.layout(), execution.catalog(), execution);
        }
        return router;
    }

    private boolean fits(@Nullable Object[] row) {
        return !table.inheritance().isPartition() || router().fits(row);
    }

    private void checkBound(@Nullable Object[] row) {
        if (!fits(row)) {
            throw writer.violations.partition(
                    isNewer ? requireNonNull(router().rejecting(row)) : table, row);
        }
    }

    private boolean isRoot() {
        return table.oid() == root.table.oid();
    }

    /// Returns a row with the root's columns. If the root has children, this table's oid follows,
    /// for `tableoid`.
    public @Nullable Object[] ofRoot(@Nullable Object[] row) {
        if (!root.isParent) {
            return row;
        }
        int width = root.table.columns().size();
        @Nullable Object[] shown = Arrays.copyOf(columns.toParent(row), width + 1);
        shown[width] = Integer.toUnsignedLong(table.oid());
        return shown;
    }

    /// Enforces WITH CHECK OPTION of the written views, or the policies of row level security.
    public void check(CheckKind kind, @Nullable Object[] row) {
        for (var check : root.viewChecks) {
            if (check.kind == kind && !check.condition.isTrue(ofRoot(row), Evaluator.NO_ROW)) {
                throw root.writer.violations.checkOption(kind, check.name, ofRoot(row));
            }
        }
    }

    /// Fires the BEFORE ROW triggers of a new row, completes the row and checks it. Returns false
    /// if a trigger skips the row.
    ///
    /// @param kind the policies that apply
    public boolean prepareInsert(CheckKind kind, @Nullable Object[] row) {
        if (!writer.fireBeforeRow(TriggerEvent.INSERT, null, row)) {
            return false;
        }
        if (!isRoot() && writer.triggers != null && !isNewer && !fits(row)) {
            throw writer.violations.movedByTrigger(row);
        }
        writer.generate(row);
        check(kind, row);
        writer.checkConstraints(row);
        if (isRoot() || isNewer) {
            checkBound(row);
        }
        return true;
    }

    /// Inserts a row that has passed [#prepareInsert].
    public @Nullable Object[] insert(@Nullable Object[] row) {
        writer.insert(row);
        check(CheckKind.VIEW, row);
        capture(TriggerEvent.INSERT, null, row);
        return ofRoot(row);
    }

    /// Deletes a locked row whose BEFORE triggers have fired.
    public @Nullable Object[] delete(byte[] key, @Nullable Object[] row) {
        capture(TriggerEvent.DELETE, row, null);
        writer.delete(key, row);
        return ofRoot(row);
    }

    /// Replaces a locked row whose BEFORE triggers have fired, or moves it to another partition.
    /// Returns null if a trigger of the move skips the row.
    public @Nullable Object @Nullable [] update(
            byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        if (writer.hasGeneratedColumns()) {
            regenerate(before, now);
        }
        if (!fits(now)) {
            return move(key, before, now);
        }
        check(CheckKind.UPDATED_ROW, now);
        writer.checkConstraints(now);
        capture(TriggerEvent.UPDATE, before, now);
        writer.update(key, before, now);
        check(CheckKind.VIEW, now);
        return ofRoot(now);
    }

    /// As in PostgreSQL, ON CONFLICT computes all generated columns.
    private void regenerate(@Nullable Object[] before, @Nullable Object[] now) {
        if (assigned == null && step != null && step.conflict() == null) {
            assigned = columns.inChild(TableTriggers.assignedColumns(step));
        }
        if (assigned == null) {
            writer.generate(now);
        } else {
            writer.regenerate(before, now, assigned);
        }
    }

    /// Learns which of the root's columns the next updates of a referential action set.
    void setAssigned(List<Integer> ofRoot) {
        assigned = columns.inChild(ofRoot);
        if (writer.triggers != null) {
            writer.triggers.setUpdated(assigned);
        }
    }

    /// As in PostgreSQL, a move is a DELETE and an INSERT for row triggers, and an UPDATE for
    /// foreign keys, policies and transition tables.
    private @Nullable Object @Nullable [] move(
            byte[] key, @Nullable Object[] before, @Nullable Object[] now) {
        if (root.step != null && root.step.conflict() != null) {
            throw SqlErrors.notSupported("invalid ON UPDATE specification")
                    .withDetail(
                            "The result tuple would appear in a different partition than the"
                                    + " original tuple.");
        }
        if (isRoot()) {
            throw writer.violations.partition(table, now);
        }
        // The large values go with the old row.
        @Nullable Object[] moved = LargeValue.resolve(columns.toParent(now).clone(), _ -> true);
        if (!writer.fireBeforeRow(TriggerEvent.DELETE, key, before, null)) {
            return null;
        }
        capture(TriggerEvent.UPDATE, before, null);
        @Nullable Object[] old = LargeValue.resolve(before.clone(), _ -> true);
        writer.delete(key, before, true);
        var target = root.route(moved);
        @Nullable Object[] row = target.columns.toChild(moved);
        if (!target.prepareInsert(CheckKind.UPDATED_ROW, row)) {
            foreignKeys.moved(writer.layout(), old, columns.toChild(moved));
            return null;
        }
        target.writer.insert(row);
        // The new partition's triggers may have changed the key.
        foreignKeys.moved(writer.layout(), old, columns.toChild(target.columns.toParent(row)));
        target.check(CheckKind.VIEW, row);
        target.capture(TriggerEvent.UPDATE, null, row);
        return target.ofRoot(row);
    }

    /// Adds a child's row to the root's transition tables.
    private void capture(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        var triggers = root.writer.triggers;
        if (triggers != null && !isRoot()) {
            triggers.capture(
                    event,
                    before == null ? null : columns.toParent(before),
                    now == null ? null : columns.toParent(now));
        }
    }
}
