package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.ScanProjection;
import dev.mainstay.sql.table.write.EventQueue.Action;
import dev.mainstay.sql.table.write.EventQueue.Identity;
import dev.mainstay.sql.table.write.EventQueue.Kind;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Fires the triggers of one table for one plan step that writes to it; PostgreSQL's counterpart is
/// `trigger.c`. Rows are arrays indexed by attribute number − 1.
public final class TableTriggers {

    // A row's AFTER triggers fire in the order of their names. In PostgreSQL the checks of foreign
    // keys and of deferrable keys are triggers too, whose names begin like this.
    private static final String PRIMARY_KEY_TRIGGERS = "PK_ConstraintTrigger";
    private static final String UNIQUE_KEY_TRIGGERS = "Unique_ConstraintTrigger";
    private static final String FOREIGN_KEY_TRIGGERS = "RI_ConstraintTrigger";

    private final TableLayout layout;
    private final Relation table;
    private final Execution execution;
    private final ForeignKeyChecks checks;
    private final TriggerCalls calls;
    private final List<EnabledTrigger> triggers = new ArrayList<>();

    private final StatementTriggerState statementState;

    /// The attribute numbers of the columns that UPDATE sets, or null if they do not matter.
    private @Nullable List<Integer> updated;

    /// The generated columns by attribute number, if a trigger lists one of them.
    private final Map<Integer, Expr> generated;

    /// An enabled trigger.
    ///
    /// @param condition its WHEN clause, or null. It reads the old and the new row, each with the
    ///   whole row as an extra last column
    private record EnabledTrigger(
            Trigger trigger, @Nullable Evaluator condition, TriggerColumns columns) {}

    void wrote(byte[] key) {
        statementState.wrote(key);
    }

    /// Throws 27000 if an already modified row was changed by a trigger and not by the statement
    /// itself.
    public void checkSelfModified(byte[] key) {
        if (!statementState.hasWritten(key)) {
            throw TableTriggers.changedByTrigger(TriggerEvent.UPDATE);
        }
    }

    TableTriggers(
            TableLayout layout,
            Execution execution,
            ForeignKeyChecks checks,
            StatementTriggerState statementState) {
        this.layout = layout;
        this.table = layout.table();
        this.execution = execution;
        this.checks = checks;
        this.statementState = statementState;
        calls = execution.triggers();
        for (var trigger : table.triggers()) {
            if (trigger.isEnabled(execution.env().isReplicaSession())) {
                triggers.add(enable(trigger));
            }
        }
        boolean isListed =
                triggers.stream()
                        .flatMap(enabled -> enabled.trigger.columns().stream())
                        .anyMatch(column -> table.column(column).isGenerated());
        generated =
                isListed ? execution.env().engine().tableRules().of(table).generated() : Map.of();
    }

    private EnabledTrigger enable(Trigger trigger) {
        var rules = execution.env().engine().tableRules();
        var text = trigger.condition();
        var condition = text == null ? null : rules.triggerCondition(table, text);
        return new EnabledTrigger(
                trigger,
                condition == null ? null : Evaluators.compile(condition, execution),
                new TriggerColumns(table, trigger, condition, calls));
    }

    public void setUpdated(List<Integer> columns) {
        updated = generated.isEmpty() ? columns : withGenerated(columns);
    }

    /// Adds the generated columns that count as updated: those that read an updated column, or all
    /// if a BEFORE trigger may change any column.
    private List<Integer> withGenerated(List<Integer> columns) {
        var all = new ArrayList<>(columns);
        generated.forEach((column, expression) -> {
            if (hasBeforeUpdateOfRow()
                    || columns.stream().anyMatch(c -> LargeValues.uses(expression, 0, c - 1))) {
                all.add(column);
            }
        });
        return all;
    }

    /// Learns which columns a step on an ancestor sets.
    void setUpdated(Plan.Modify plan, ColumnMap columns) {
        setUpdated(columns.inChild(assignedColumns(plan)));
    }

    static List<Integer> assignedColumns(Plan.Modify plan) {
        var conflict = plan.conflict();
        var columns =
                switch (plan.command()) {
                    case INSERT ->
                            conflict == null ? IntStream.empty() : IntStream.of(conflict.updated());
                    case UPDATE -> IntStream.of(plan.updated());
                    case MERGE ->
                            plan.steps().stream()
                                    .filter(step -> step.command() == Query.Command.UPDATE)
                                    .flatMapToInt(step -> IntStream.of(step.columns()));
                    case DELETE, SELECT -> IntStream.empty();
                };
        return columns.boxed().toList();
    }

    /// Fires the BEFORE STATEMENT triggers of every event that `plan` may cause.
    public void begin(Plan.Modify plan) {
        setUpdated(assignedColumns(plan));
        for (TriggerEvent event : events(plan)) {
            fireBeforeStatement(event);
        }
    }

    /// Fires an event's BEFORE STATEMENT triggers, once a statement. Referential actions count as
    /// part of the statement.
    void fireBeforeStatement(TriggerEvent event) {
        var batch = statementState.openBatch(event);
        if (!batch.hasFiredBefore) {
            batch.hasFiredBefore = true;
            statement(event, true);
        }
    }

    /// Queues the AFTER STATEMENT triggers when the step has written its last row.
    public void end(Plan.Modify plan) {
        events(plan).reversed().forEach(this::queueAfterStatement);
    }

    void queueAfterStatement(TriggerEvent event) {
        statementState.openBatch(event).ends++;
        statement(event, false);
    }

    private static List<TriggerEvent> events(Plan.Modify plan) {
        var commands = EnumSet.of(plan.command());
        var conflict = plan.conflict();
        if (conflict != null && conflict.isUpdate()) {
            commands.add(Query.Command.UPDATE);
        }
        plan.steps().forEach(step -> commands.add(step.command()));
        var events = new ArrayList<TriggerEvent>();
        if (commands.contains(Query.Command.INSERT)) {
            events.add(TriggerEvent.INSERT);
        }
        if (commands.contains(Query.Command.UPDATE)) {
            events.add(TriggerEvent.UPDATE);
        }
        if (commands.contains(Query.Command.DELETE)) {
            events.add(TriggerEvent.DELETE);
        }
        return events;
    }

    public boolean hasBeforeUpdateOfRow() {
        return table.triggers().stream()
                .anyMatch(trigger ->
                        trigger.isBefore()
                                && trigger.isForEachRow()
                                && trigger.events().contains(TriggerEvent.UPDATE));
    }

    /// Fires the BEFORE and INSTEAD OF triggers of a row. Returns false if a trigger skips the row.
    ///
    /// @param before the old row, or null for INSERT
    /// @param now the new row, which triggers may change, or null for DELETE
    public boolean fireBeforeRow(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        for (var enabled : triggers) {
            var trigger = enabled.trigger;
            if (!trigger.firesBeforeWrite() || !matches(trigger, event, true)) {
                continue;
            }
            var old =
                    before == null ? null : ScanProjection.record(layout, before, enabled.columns);
            var fresh = now == null ? null : ScanProjection.record(layout, now, enabled.columns);
            if (!holds(enabled, old, fresh)) {
                continue;
            }
            var result =
                    calls.call(
                            table,
                            trigger,
                            event,
                            old,
                            fresh,
                            null,
                            event == TriggerEvent.UPDATE ? updated : null);
            if (result == null) {
                return false;
            }
            if (now != null) {
                copyResult(result, now);
            }
        }
        return true;
    }

    private boolean matches(Trigger trigger, TriggerEvent event, boolean isForEachRow) {
        if (trigger.isForEachRow() != isForEachRow || !trigger.events().contains(event)) {
            return false;
        }
        if (event != TriggerEvent.UPDATE || trigger.columns().isEmpty() || updated == null) {
            return true;
        }
        for (int column : updated) {
            if (trigger.columns().contains(column)) {
                return true;
            }
        }
        return false;
    }

    private static boolean holds(
            EnabledTrigger enabled, @Nullable PgRecord old, @Nullable PgRecord fresh) {
        return enabled.condition == null
                || enabled.condition.isTrue(withWhole(old), withWhole(fresh));
    }

    private static @Nullable Object[] withWhole(@Nullable PgRecord whole) {
        if (whole == null) {
            return Evaluator.NO_ROW;
        }
        @Nullable Object[] row = whole.fields();
        @Nullable Object[] extended = Arrays.copyOf(row, row.length + 1);
        extended[row.length] = whole;
        return extended;
    }

    private void copyResult(PgRecord result, @Nullable Object[] now) {
        var types = layout.rowTypes();
        boolean isSame = result.fields().length == now.length;
        for (int i = 0; isSame && i < now.length; i++) {
            isSame = result.types().get(i).oid() == types.get(i).oid();
        }
        if (!isSame) {
            throw SqlErrors.typeMismatch(
                            "returned row structure does not match the structure of the triggering"
                                    + " table")
                    .withDetail(difference(result));
        }
        System.arraycopy(result.fields(), 0, now, 0, now.length);
        if (result.typeOid() != table.rowType()) {
            applyTypmods(now);
        }
    }

    /// Applies the columns' lengths and scales to a row that a trigger returned as another row
    /// type.
    private void applyTypmods(@Nullable Object[] row) {
        var rules = execution.env().engine().tableRules();
        for (var column : table.columns()) {
            if (column.typmod() >= 0 && !column.isDropped()) {
                int place = column.number() - 1;
                var value = rules.assigned(new Expr.Slot(0, place, column.type(), -1), column);
                row[place] = Evaluators.compile(value, execution).value(row, Evaluator.NO_ROW);
            }
        }
    }

    private String difference(PgRecord result) {
        var types = layout.rowTypes();
        if (result.fields().length != types.size()) {
            return "Number of returned columns (%d) does not match expected column count (%d)."
                    .formatted(result.fields().length, types.size());
        }
        int at = 0;
        while (result.types().get(at).oid() == types.get(at).oid()) {
            at++;
        }
        return "Returned type %s does not match expected type %s in column %d."
                .formatted(
                        TypeNames.format(result.types().get(at)),
                        TypeNames.format(types.get(at)),
                        at + 1);
    }

    /// Adds a row to the transition tables, and queues its AFTER ROW triggers.
    ///
    /// @param foreignKeys queues the row's foreign key checks, which have a place among the
    ///   triggers
    void queueAfterRow(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now,
            KeyRechecks rechecks,
            Runnable foreignKeys) {
        capture(event, before, now);
        int next = queueUpTo(0, PRIMARY_KEY_TRIGGERS, event, before, now);
        rechecks.queuePrimary();
        next = queueUpTo(next, FOREIGN_KEY_TRIGGERS, event, before, now);
        foreignKeys.run();
        next = queueUpTo(next, UNIQUE_KEY_TRIGGERS, event, before, now);
        rechecks.queueOthers();
        for (; next < triggers.size(); next++) {
            queueAfterRow(triggers.get(next), event, before, now);
        }
    }

    /// Queues the triggers from position `first` up to a name, and returns the next position.
    private int queueUpTo(
            int first,
            String name,
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        int next = first;
        while (next < triggers.size() && triggers.get(next).trigger.name().compareTo(name) <= 0) {
            queueAfterRow(triggers.get(next++), event, before, now);
        }
        return next;
    }

    private void queueAfterRow(
            EnabledTrigger enabled,
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        var trigger = enabled.trigger;
        if (trigger.isBefore() || !matches(trigger, event, true)) {
            return;
        }
        var old = before == null ? null : ScanProjection.record(layout, before, enabled.columns);
        var fresh = now == null ? null : ScanProjection.record(layout, now, enabled.columns);
        if (holds(enabled, old, fresh)) {
            Consumer<@Nullable Object[]> call =
                    rows ->
                            callAfter(
                                    trigger,
                                    event,
                                    rows[0],
                                    (PgRecord) rows[1],
                                    (PgRecord) rows[2]);
            queue(trigger, event, call, statementState.openBatch(event).number, old, fresh);
        }
    }

    private void callAfter(
            Trigger trigger,
            TriggerEvent event,
            @Nullable Object batch,
            @Nullable PgRecord old,
            @Nullable PgRecord fresh) {
        var changed =
                trigger.hasTransitionTables()
                        ? statementState.close(event, (Integer) Objects.requireNonNull(batch))
                        : null;
        calls.call(table, trigger, event, old, fresh, changed, null);
    }

    /// Adds a row of the table or of a descendant to the transition tables.
    void capture(
            TriggerEvent event,
            @Nullable Object @Nullable [] before,
            @Nullable Object @Nullable [] now) {
        var changed = transitionRows(event);
        if (changed != null) {
            changed.add(before, now);
        }
    }

    private void queue(
            Trigger trigger,
            TriggerEvent event,
            Consumer<@Nullable Object[]> call,
            @Nullable Object... arguments) {
        var kind =
                switch (event) {
                    case INSERT -> Kind.ON_INSERT;
                    case UPDATE -> Kind.ON_UPDATE;
                    case DELETE, TRUNCATE -> Kind.ON_DELETE;
                };
        var user = execution.env().session().identity();
        int role = runsAsWriter(trigger) ? user.currentRole() : 0;
        Consumer<@Nullable Object[]> asRole =
                rows -> {
                    if (role == 0 || role == user.currentRole()) {
                        call.accept(rows);
                    } else {
                        user.runAs(role, () -> call.accept(rows));
                    }
                };
        var action = new Action(new Identity(kind, trigger.oid(), layout, role), asRole);
        checks.queueTrigger(table, trigger, action, arguments);
    }

    /// Ignores the session's own rules, by which a caller could choose the trigger's privileges.
    private boolean runsAsWriter(Trigger trigger) {
        var catalog = execution.catalog();
        return trigger.runsAsWriter()
                || execution
                        .env()
                        .versionDefaults()
                        .is18(catalog, catalog.databaseOid(), DdlRules.SETTING);
    }

    private @Nullable TransitionRows transitionRows(TriggerEvent event) {
        for (var enabled : triggers) {
            if (enabled.trigger.hasTransitionTables() && enabled.trigger.events().contains(event)) {
                var batch = statementState.openBatch(event);
                if (batch.rows == null) {
                    batch.rows = new TransitionRows(layout, execution);
                }
                return batch.rows;
            }
        }
        return null;
    }

    /// Fires the BEFORE STATEMENT triggers, or queues the AFTER STATEMENT triggers.
    private void statement(TriggerEvent event, boolean isBefore) {
        for (var enabled : triggers) {
            var trigger = enabled.trigger;
            boolean isDue =
                    trigger.isBefore() == isBefore
                            && matches(trigger, event, false)
                            && (enabled.condition == null
                                    || enabled.condition.isTrue(
                                            Evaluator.NO_ROW, Evaluator.NO_ROW));
            if (!isDue) {
                continue;
            }
            if (isBefore) {
                calls.call(table, trigger, event, null, null, null, null);
            } else {
                // A statement without rows has transition tables too.
                capture(event, null, null);
                Consumer<@Nullable Object[]> call =
                        turn -> {
                            if (turn[0] instanceof Integer number
                                    && Objects.equals(turn[1], statementState.batch(number).ends)) {
                                callAfter(trigger, event, number, null, null);
                            }
                        };
                var batch = statementState.openBatch(event);
                queue(trigger, event, call, batch.number, batch.ends);
            }
        }
    }

    public static SqlException changedByTrigger(TriggerEvent event) {
        return new SqlException(
                        SqlState.TRIGGERED_DATA_CHANGE_VIOLATION,
                        "tuple to be "
                                + (event == TriggerEvent.UPDATE ? "updated" : "deleted")
                                + " was already modified by an operation triggered by the"
                                + " current command")
                .withHint(
                        "Consider using an AFTER trigger instead of a BEFORE trigger to"
                                + " propagate changes to other rows.");
    }
}
