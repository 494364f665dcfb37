package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs ALTER TABLE on a table and then on its descendants: each of them once, and after all its
/// parents. A descendant repeats the actions that concern it, and takes over what its parents have
/// gained.
final class RecursiveAlter {
    private final DdlStatement ddl;
    private final Relation root;
    private final List<AlterTableCmd> actions;

    /// The descriptors from before the statement, of the tables that it alters.
    private final Map<Integer, Relation> before = new HashMap<>();

    /// For each new column, the named table as it was when the column had just been added.
    private final Map<String, Relation> added = new HashMap<>();

    /// The foreign keys are validated when all tables have their new types.
    private final List<Runnable> validations = new ArrayList<>();

    RecursiveAlter(DdlStatement ddl, Relation root, List<AlterTableCmd> actions) {
        this.ddl = ddl;
        this.root = root;
        this.actions = actions;
    }

    /// @param mode the mode in which the descendants are locked
    void run(boolean isOnly, int mode) {
        var rules = new InheritanceRules(ddl.view(), root, isOnly);
        actions.forEach(rules::check);
        var descendants =
                isOnly || actions.stream().noneMatch(this::reachesChildren)
                        ? List.<Relation>of()
                        : descendants();
        for (var table : descendants) {
            ddl.lock(table, mode);
            ddl.checkUnused(table, "ALTER TABLE");
        }
        alter(root, this::applyToRoot, _ -> {});
        descendants.forEach(
                table -> alter(ddl.current(table.oid()), this::applyToChild, this::takeOverRules));
        if (isOnly) {
            rules.checkNotNull(gainedNotNull());
            new PartitionDdl(ddl).invalidateNewIndexes(root);
            ddl.view().children(root.oid()).forEach(this::keepOrphans);
        } else {
            // Partitions that were not altered above only get indexes, keys or triggers.
            boolean isIndexOnly = actions.stream().allMatch(RecursiveAlter::addsIndexOnly);
            PartitionParts.passDown(ddl, root, isIndexOnly ? TableLockMode.SHARE : mode);
        }
        validations.forEach(Runnable::run);
    }

    private boolean reachesChildren(AlterTableCmd action) {
        return switch (action) {
            case AlterTableCmd.AddColumn _,
                    AlterTableCmd.DropColumn _,
                    AlterTableCmd.AlterColumnType _,
                    AlterTableCmd.DropNotNull _,
                    AlterTableCmd.AddNotNull _,
                    AlterTableCmd.AlterInheritance _,
                    AlterTableCmd.ColumnDefault _,
                    AlterTableCmd.SetStatistics _,
                    AlterTableCmd.SetStorage _,
                    AlterTableCmd.SetExpression _,
                    AlterTableCmd.DropExpression _ ->
                    true;
            case AlterTableCmd.SetNotNull(var name) -> !isNotNullInAllPartitions(name);
            case AlterTableCmd.AddConstraint(var constraint) ->
                    constraint.fk() == null && !addsIndexOnly(action);
            case AlterTableCmd.DropConstraint drop ->
                    isInheritable(drop.name()) || notNullColumn(drop.name()) != null;
            case AlterTableCmd.ValidateConstraint(var name) ->
                    isInheritable(name) || notNullColumn(name) != null;
            case AlterTableCmd.SwitchTrigger trigger ->
                    trigger.name() == null && root.kind() == RelationKind.PARTITIONED_TABLE;
            default -> false;
        };
    }

    /// Returns the column whose NOT NULL constraint had this name before the statement, or null.
    private @Nullable String notNullColumn(String name) {
        var constraint = NotNullConstraint.named(NotNullConstraint.of(root), name);
        return constraint == null || constraint.details().isNoInherit()
                ? null
                : constraint.column().name();
    }

    private boolean isNotNullInAllPartitions(String name) {
        var column = root.column(name);
        return actions.size() == 1 && root.isPartitioned() && column != null && column.isNotNull();
    }

    private static boolean addsIndexOnly(AlterTableCmd action) {
        return action instanceof AlterTableCmd.AddConstraint(var constraint)
                && (constraint.contype() == ConstrType.UNIQUE
                        || constraint.contype() == ConstrType.EXCLUSION);
    }

    private boolean isInheritable(String constraint) {
        return InheritanceTree.passesDown(root, constraint);
    }

    private List<Relation> descendants() {
        var waiting = new LinkedHashMap<Integer, Relation>();
        InheritanceTree.withAllDescendants(ddl.view(), root).stream()
                .skip(1)
                .forEach(table -> waiting.put(table.oid(), table));
        var ordered = new ArrayList<Relation>();
        while (!waiting.isEmpty()) {
            var ready =
                    waiting.values().stream()
                            .filter(table ->
                                    table.inheritance().parents().stream()
                                            .noneMatch(waiting::containsKey))
                            .toList();
            assert !ready.isEmpty() : "a cycle below " + root.name();
            ready.forEach(table -> waiting.remove(table.oid()));
            ordered.addAll(ready);
        }
        for (var table : ordered) {
            if (table.session() != ddl.session(table.namespace())) {
                throw SqlErrors.notSupported("cannot alter temporary tables of other sessions");
            }
            ddl.permissions().checkOwner(new DdlStatement.Resolved(table, null));
        }
        return ordered;
    }

    private void alter(
            Relation table,
            BiConsumer<AlterTableState, AlterTableCmd> apply,
            Consumer<AlterTableState> atEnd) {
        Interrupts.check();
        before.put(table.oid(), table);
        var state = new AlterTableState(ddl, table);
        actions.forEach(state.queue::add);
        boolean hasOtherColumns =
                actions.stream()
                        .anyMatch(action ->
                                action instanceof AlterTableCmd.AddColumn
                                        || action instanceof AlterTableCmd.DropColumn);
        var views = hasOtherColumns ? StoredSqlRewrite.ofViews(ddl, table.oid()) : null;
        state.queue.forEach(action -> apply.accept(state, action));
        atEnd.accept(state);
        validations.add(state.finishRows());
        if (views != null) {
            views.finish();
        }
    }

    private void applyToRoot(AlterTableState state, AlterTableCmd action) {
        int width = state.draft.columns.size();
        state.apply(action);
        if (action instanceof AlterTableCmd.AddColumn add && state.draft.columns.size() > width) {
            added.put(add.def().colname(), state.draft.build());
        }
    }

    private void applyToChild(AlterTableState state, AlterTableCmd action) {
        var child = state.draft;
        switch (action) {
            case AlterTableCmd.AddColumn add -> addColumn(state, add.def().colname());
            case AlterTableCmd.DropColumn drop -> {
                var column = child.column(drop.name());
                if (column != null
                        && child.inheritedOnly.contains(column.number())
                        && child.parents.stream().noneMatch(parent -> keeps(parent, drop.name()))) {
                    InheritanceRules.checkNotInKey(state.before, drop.name(), "drop");
                    state.apply(action);
                }
            }
            case AlterTableCmd.DropConstraint drop when notNullColumn(drop.name()) != null ->
                    new NotNullActions(state)
                            .disinherit(requireNonNull(notNullColumn(drop.name())));
            case AlterTableCmd.DropConstraint drop -> {
                var check = state.before.constraint(drop.name());
                if (check != null
                        && child.constraints.contains(check)
                        && child.inheritedOnly.contains(check.oid())
                        && child.parents.stream()
                                .noneMatch(parent -> keepsCheck(parent, drop.name()))) {
                    state.apply(action);
                }
            }
            case AlterTableCmd.AlterColumnType type -> {
                if (child.parents.stream()
                        .anyMatch(parent ->
                                !before.containsKey(parent) && keeps(parent, type.name()))) {
                    throw SqlErrors.invalidTable(
                            "cannot alter inherited column \"%s\" of relation \"%s\""
                                    .formatted(type.name(), child.name));
                }
                InheritanceRules.checkNotInKey(state.before, type.name(), "alter");
                state.apply(action);
            }
            // The child takes over the result of these actions at the end.
            case AlterTableCmd.AddConstraint _,
                    AlterTableCmd.SetNotNull _,
                    AlterTableCmd.AddNotNull _,
                    AlterTableCmd.AlterInheritance _ -> {}
            case AlterTableCmd.ValidateConstraint(var name)
                    when !InheritanceTree.passesDown(ddl.current(root.oid()), name) -> {}
            default -> {
                if (reachesChildren(action)) {
                    state.apply(action);
                }
            }
        }
    }

    /// Returns whether a parent has a column that it had before the statement too.
    private boolean keeps(int parent, String name) {
        var now = ddl.current(parent);
        var column = now.column(name);
        return column != null
                && column.number() <= before.getOrDefault(parent, now).columns().size();
    }

    private boolean keepsCheck(int parent, String name) {
        var now = ddl.current(parent);
        return InheritanceTree.passesDown(now, name)
                && !isNew(before.getOrDefault(parent, now), requireNonNull(now.constraint(name)));
    }

    private static boolean isNew(Relation old, Constraint constraint) {
        return old.constraints().stream().noneMatch(known -> known.oid() == constraint.oid());
    }

    private void addColumn(AlterTableState state, String name) {
        var source = added.get(name);
        var inherited = new InheritedColumns(ddl, state.draft);
        for (int parent : state.draft.parents) {
            if (source == null || ddl.current(parent).column(name) == null || keeps(parent, name)) {
                continue;
            }
            var column = requireNonNull(source.column(name));
            var own = state.draft.column(name);
            if (own != null) {
                inherited.checkMatches(own, column);
                ddl.notice(
                        "merging definition of column \"%s\" for child \"%s\""
                                .formatted(name, state.draft.name));
            } else {
                inherited.add(column);
                inherited.copyDefault(source, column);
                NotNullConstraint.of(source).stream()
                        .filter(one -> one.column().equals(column))
                        .forEach(new NotNullDdl(ddl, state.draft)::inherit);
                new AddColumn(state).fillInherited(name);
            }
        }
    }

    /// Gives a child the checks and the NOT NULL constraints that its parents have gained.
    private void takeOverRules(AlterTableState state) {
        var inherited = new InheritedColumns(ddl, state.draft);
        gainedNotNull().forEach(new NotNullActions(state)::inherit);
        for (int oid : state.draft.parents) {
            var parent = ddl.current(oid);
            for (var check : parent.constraints()) {
                if (InheritanceTree.isInheritable(check)
                        && isNew(before.getOrDefault(oid, parent), check)) {
                    var own = inherited.constraint(check.name());
                    if (own == null) {
                        state.check(inherited.addCheck(parent, check, check.isValidated()));
                    } else {
                        inherited.mergeInheritedCheck(own, check);
                    }
                }
            }
        }
        inherited.keepOrphans();
    }

    /// Returns the NOT NULL constraints that the statement has set, validated or made inheritable
    /// on the named table.
    private List<NotNullConstraint> gainedNotNull() {
        return NotNullConstraint.of(ddl.current(root.oid())).stream()
                .filter(one -> isGained(one.column()))
                .toList();
    }

    private boolean isGained(Column column) {
        var old = requireNonNull(added.getOrDefault(column.name(), root).column(column.name()));
        return column.passesNotNullDown()
                && (!old.passesNotNullDown()
                        || old.isNotNull() != column.isNotNull()
                        || actions.stream().anyMatch(action -> setsNotNull(action, column.name())));
    }

    private static boolean setsNotNull(AlterTableCmd action, String column) {
        return action.equals(new AlterTableCmd.SetNotNull(column))
                || (action instanceof AlterTableCmd.AddNotNull(var constraint)
                        && constraint.keys().contains(column));
    }

    private void keepOrphans(Relation child) {
        var draft = new RelationDraft(child);
        // What ONLY drops stays in the children for good, even if another parent still has it.
        for (var action : actions) {
            if (action instanceof AlterTableCmd.DropColumn drop
                    && root.column(drop.name()) != null) {
                draft.inheritedOnly.remove(requireNonNull(child.column(drop.name())).number());
            } else if (action instanceof AlterTableCmd.DropConstraint drop
                    && isInheritable(drop.name())) {
                draft.inheritedOnly.remove(requireNonNull(child.constraint(drop.name())).oid());
            }
        }
        new InheritedColumns(ddl, draft).keepOrphans();
        if (!draft.inheritedOnly.equals(child.inheritance().inheritedOnly())
                || !draft.columns.equals(child.columns())) {
            ddl.put(draft.build());
        }
    }
}
