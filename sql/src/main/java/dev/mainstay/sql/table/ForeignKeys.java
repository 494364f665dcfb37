package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Constraint;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.session.Backend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a statement owes to foreign keys: each written row is remembered, and looked at when the
/// statement has written all of them, or at the end of the transaction where the constraint is
/// deferred. One statement's thread.
final class ForeignKeys {

    private final Execution execution;
    private final Layouts layouts;
    private final RowNumbers numbers;
    private final Map<Integer, Involved> involved = new HashMap<>();
    private final Map<Integer, TableWriter> writers = new HashMap<>();
    private final Deque<Runnable> due = new ArrayDeque<>();
    final KeyConversion conversion;
    private final Map<Integer, TableTriggers.Whole> armed = new HashMap<>();

    private final Deque<Runnable> triggers = new ArrayDeque<>();
    private final ParentCheck parents;
    private final ChildActions children;
    private boolean isWriting;

    /// The keys that a table has, and those that refer to it.
    private record Involved(List<Constraint> own, List<Reference> references) {}

    /// A foreign key of `child` that refers to another table.
    record Reference(Relation child, Constraint constraint) {}

    ForeignKeys(Execution execution, Layouts layouts, RowNumbers numbers) {
        this.execution = execution;
        this.layouts = layouts;
        this.numbers = numbers;
        conversion = new KeyConversion(execution);
        parents = new ParentCheck(execution, this);
        children = new ChildActions(execution, this);
    }

    TableLayout layout(Relation table) {
        return layouts.of(table, execution::type);
    }

    /// For tables that the statement does not name.
    TableWriter writer(Relation table) {
        beginWriting(table);
        // Code within the statement may have written the table first, by a newer descriptor.
        var descriptor = table.key().bytes();
        var seen = execution.transaction().get(descriptor);
        if (seen == null || !seen.isSame(execution.transaction().getNewest(descriptor))) {
            throw changed(table);
        }
        return writers.computeIfAbsent(
                table.oid(),
                _ ->
                        new TableWriter(
                                layout(table),
                                execution.env().service(TableRules.class).of(table),
                                execution,
                                numbers,
                                this));
    }

    /// Of a table that is about to be written: 40001 if DDL was faster.
    void beginWriting(Relation table) {
        var transaction = execution.transaction();
        var descriptor = CatalogKeys.relation(table.oid()).bytes();
        if (!transaction.relyOnTable(table.oid(), descriptor)) {
            throw changed(table);
        }
        transaction.tables().beginWriting(this, table.oid());
        if (!isWriting) {
            isWriting = true;
            execution.onClose(() -> transaction.tables().endWriting(this));
        }
    }

    /// The same of one in which parents or children will be looked for.
    private void keep(int table) {
        if (!execution.transaction().kept().keepTable(table, CatalogKeys.relation(table).bytes())) {
            throw changed(Objects.requireNonNull(execution.catalog().relation(table)));
        }
    }

    private static SqlException changed(Relation table) {
        return new SqlException(
                SqlState.T_R_SERIALIZATION_FAILURE,
                "could not serialize access due to a change of table \"%s\""
                        .formatted(table.name()));
    }

    private Involved involved(Relation table) {
        return involved.computeIfAbsent(table.oid(), _ -> find(table));
    }

    private Involved find(Relation table) {
        var own = table.constraints().stream().filter(c -> c.kind() == 'f').toList();
        var references = new ArrayList<Reference>();
        for (var child : execution.catalog().referencing(table.oid())) {
            for (var constraint : child.constraints()) {
                var foreign = constraint.foreign();
                if (foreign != null && foreign.table() == table.oid()) {
                    references.add(new Reference(child, constraint));
                }
            }
        }
        return new Involved(own, references);
    }

    void inserted(TableLayout layout, @Nullable Object[] row) {
        for (var constraint : involved(layout.table()).own) {
            owe(constraint, layout, row);
        }
    }

    private void owe(Constraint constraint, TableLayout layout, @Nullable Object[] row) {
        @Nullable Object[] values = values(constraint.columns(), row);
        if (parents.isNeeded(constraint, layout, values)) {
            keep(Objects.requireNonNull(constraint.foreign()).table());
            later(
                    constraint,
                    layout.table().oid(),
                    () -> parents.check(constraint, layout, values));
        }
    }

    void updated(TableLayout layout, @Nullable Object[] before, @Nullable Object[] now) {
        var found = involved(layout.table());
        for (var constraint : found.own) {
            if (differ(layout, constraint.columns(), before, now)) {
                owe(constraint, layout, now);
            }
        }
        for (var reference : found.references) {
            var columns = foreign(reference).columns();
            if (differ(layout, columns, before, now)) {
                gone(layout, reference, values(columns, before), values(columns, now));
            }
        }
    }

    void deleted(TableLayout layout, @Nullable Object[] row) {
        for (var reference : involved(layout.table()).references) {
            gone(layout, reference, values(foreign(reference).columns(), row), null);
        }
    }

    /// @param now the key's new values, null if the row was deleted
    private void gone(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now) {
        for (var value : key) {
            if (value == null) {
                return;
            }
        }
        keep(reference.child.oid());
        char action = now == null ? foreign(reference).onDelete() : foreign(reference).onUpdate();
        if (action == 'a') {
            later(
                    reference.constraint,
                    parent.table().oid(),
                    () -> refuseNow(parent, reference, key));
        } else if (action == 'r') {
            due.add(() -> children.refuse(parent, reference, key, false));
        } else {
            due.add(() -> follow(parent, reference, key, now, action));
            if (action == 'd') {
                // A child whose default was the key as well still refers to it.
                due.add(() -> children.refuse(parent, reference, key, true));
            }
        }
    }

    /// The transaction may have changed the other table since it owed this.
    private void refuseNow(TableLayout parent, Reference reference, @Nullable Object[] key) {
        var child = execution.catalog().relation(reference.child.oid());
        if (child != null) {
            children.refuse(parent, new Reference(child, reference.constraint), key, true);
        }
    }

    private void follow(
            TableLayout parent,
            Reference reference,
            @Nullable Object[] key,
            @Nullable Object @Nullable [] now,
            char action) {
        parents.expectChanges();
        children.follow(parent, reference, key, now, action);
    }

    /// Whether `child` has a row with these values now.
    boolean isReferredTo(Relation child, Constraint constraint, @Nullable Object[] values) {
        // It may have lost an index.
        var now = Objects.requireNonNull(execution.catalog().relation(child.oid()));
        return !children.find(new Reference(now, constraint), values, 1).isEmpty();
    }

    static Relation.Foreign foreign(Reference reference) {
        var foreign = reference.constraint.foreign();
        if (foreign == null) {
            throw new AssertionError("no foreign key: " + reference.constraint.name());
        }
        return foreign;
    }

    /// At the end of the statement, or of the transaction if the constraint is deferred.
    ///
    /// @param table that must not be altered while the check waits; 0 for none
    void later(Constraint constraint, int table, Runnable check) {
        boolean isDeferred =
                constraint.isDeferrable()
                        && execution
                                .transaction()
                                .deferred()
                                .isDeferred(constraint.oid(), constraint.isDeferred());
        if (isDeferred) {
            Runnable anew =
                    () -> {
                        parents.forget();
                        check.run();
                    };
            execution.transaction().deferred().add(constraint.oid(), table, anew);
        } else {
            due.add(check);
        }
    }

    /// Does what is due now; following a key may write more rows, which may owe more.
    void settle() {
        for (var next = next(); next != null; next = next()) {
            execution.checkCancelled();
            next.run();
        }
        execution.transaction().settleLocks();
        execution.transaction().tables().endWriting(this);
    }

    private @Nullable Runnable next() {
        var next = due.poll();
        return next == null ? triggers.poll() : next;
    }

    /// Null for a table without triggers: it pays nothing.
    @Nullable TableTriggers triggers(TableLayout layout) {
        var table = layout.table();
        return table.triggers().isEmpty()
                ? null
                : new TableTriggers(
                        layout,
                        execution,
                        this,
                        armed.computeIfAbsent(table.oid(), _ -> new TableTriggers.Whole()));
    }

    /// A trigger that waits shall not run.
    void cancel(Runnable call) {
        triggers.removeLastOccurrence(call);
    }

    /// Runs a trigger when the statement has written all and its keys are found right, or before
    /// the commit if it is deferred.
    void afterwards(Relation table, Relation.Trigger trigger, Runnable call) {
        boolean isDeferred =
                trigger.isDeferrable()
                        && execution
                                .transaction()
                                .deferred()
                                .isDeferred(trigger.oid(), trigger.isDeferred());
        if (isDeferred) {
            execution.env().service(Backend.class).checkNotRestricted("fire deferred trigger");
            execution.transaction().deferred().add(trigger.oid(), table.oid(), call);
        } else {
            triggers.add(call);
        }
    }

    static @Nullable Object[] values(List<Integer> columns, @Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = row[columns.get(i) - 1];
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
            if (!codec.isEqual(before[column - 1], now[column - 1])) {
                return true;
            }
        }
        return false;
    }
}
