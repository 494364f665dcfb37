package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.DdlExpressionKind;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.RowTypeUsers;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.SystemColumnNames;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.ddl.index.ExclusionDdl;
import dev.mainstay.sql.ddl.index.KeyConstraintDdl;
import dev.mainstay.sql.ddl.replication.ReplicaIdentityDdl;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The state of one ALTER TABLE: the relation's draft, and the work on its rows that is due at the
/// end. PostgreSQL's `AlteredTableInfo`.
final class AlterTableState {

    final DdlStatement ddl;
    final GeneratedNames naming;

    final AlterTablePasses queue = new AlterTablePasses();

    /// The descriptor by which the rows are currently stored.
    Relation before;

    RelationDraft draft;

    /// The expressions that compute changed columns from the old row; see [TableRewrite#rewrite].
    final Map<Integer, Expr> values = new HashMap<>();

    /// The constant values of new columns in old rows. They are stored only if the table is
    /// rewritten anyway.
    final Map<Integer, Expr> constants = new HashMap<>();

    /// Whether the table must be rewritten.
    boolean needsRewrite;

    /// Whether the rows must be stored under the draft's primary key, which is new.
    private boolean hasNewRowIndex;

    /// Whether PostgreSQL rewrites the table too.
    boolean isRewrittenInPostgres;

    final List<Index> newIndexes = new ArrayList<>();
    final List<Constraint> unchecked = new ArrayList<>();
    final List<Integer> notNull = new ArrayList<>();

    AlterTableState(DdlStatement ddl, Relation relation) {
        this.ddl = ddl;
        this.naming = new GeneratedNames(ddl);
        this.before = relation;
        this.draft = new RelationDraft(relation);
    }

    /// Returns the column, or throws 42703.
    Column column(String name) {
        var column = draft.column(name);
        if (column == null) {
            SystemColumnNames.checkNotSystem("alter", name);
            throw ObjectErrors.noColumn(name, draft.name);
        }
        return column;
    }

    void apply(AlterTableCmd action) {
        if (new NotNullActions(this).apply(action)) {
            return;
        }
        switch (action) {
            case AlterTableCmd.AddColumn add -> new AddColumn(this).run(add);
            case AlterTableCmd.AlterColumnType type -> new AlterColumnType(this).run(type);
            case AlterTableCmd.DropColumn drop -> dropColumn(drop);
            case AlterTableCmd.AddConstraint(var constraint) ->
                    withoutErrorPosition(() -> add(constraint));
            case AlterTableCmd.DropConstraint drop -> dropConstraint(drop);
            case AlterTableCmd.ValidateConstraint(var name) -> validate(name);
            case AlterTableCmd.AlterConstraint alter -> alter(alter);
            case AlterTableCmd.ColumnDefault _,
                    AlterTableCmd.SetExpression _,
                    AlterTableCmd.DropExpression _,
                    AlterTableCmd.SetStatistics _,
                    AlterTableCmd.ColumnOptions _,
                    AlterTableCmd.SetStorage _,
                    AlterTableCmd.SetCompression _,
                    AlterTableCmd.AddIdentity _,
                    AlterTableCmd.SetIdentity _,
                    AlterTableCmd.DropIdentity _ ->
                    new ColumnActions(this).apply(action);
            case AlterTableCmd.ChangeOwner(var role) -> {
                store();
                ddl.permissions().checkNewOwner(ddl.role(role), draft.namespace);
                new SequenceDdl(ddl).changeOwner(draft.build(), ddl.role(role));
                reload();
            }
            case AlterTableCmd.RelOptions(var options, var isReset) ->
                    draft.options =
                            StorageParameters.ofRelation(draft.kind)
                                    .change(draft.options, options, isReset);
            case AlterTableCmd.SetLogged(var isLogged) -> setUnlogged(!isLogged);
            case AlterTableCmd.ReplicaIdentity identity ->
                    new ReplicaIdentityDdl(ddl, draft).set(identity);
            case AlterTableCmd.DropOids _ -> {}
            case AlterTableCmd.AddInherit(var parent) ->
                    new ParentLinks(ddl, draft).inherit(parent);
            case AlterTableCmd.DropInherit(var parent) ->
                    new ParentLinks(ddl, draft).disinherit(parent);
            case AlterTableCmd.SwitchTrigger(var what, var name) -> {
                new TableFlagDdl(ddl, draft).switchForeignKeys(what);
                TriggerDdl.setFiring(draft, what, name);
            }
            case AlterTableCmd.ClusterOn(var name) -> draft.clusterOn(name);
            case AlterTableCmd.RowSecurity(var what) -> PolicyDdl.setSwitch(draft, what);
            default -> new InapplicableActions().apply(action);
        }
    }

    /// Changes the persistence of the relation and of the sequences that it owns. As in PostgreSQL,
    /// a partitioned table stays as it is.
    private void setUnlogged(boolean isUnlogged) {
        if (isUnlogged) {
            new ReplicaIdentityDdl(ddl, draft).checkMayBeUnlogged();
        }
        if (isUnlogged == draft.isUnlogged || before.isPartitioned()) {
            return;
        }
        draft.isUnlogged = isUnlogged;
        for (var other : ddl.view().relationsMentioning(draft.oid)) {
            var sequence = other.sequence();
            if (sequence != null && sequence.ownerTable() == draft.oid) {
                ddl.put(other.withIsUnlogged(isUnlogged));
            }
        }
    }

    /// Runs an action and strips the position from its errors, as clients expect of ALTER TABLE.
    static void withoutErrorPosition(Runnable action) {
        try {
            action.run();
        } catch (SqlException e) {
            throw e.withoutPosition();
        }
    }

    /// Stores the draft, so that other DDL code sees the changes so far.
    private void store() {
        ddl.put(draft.build());
    }

    /// Stores the draft, and then the sequences that its new columns own.
    void store(List<Relation> sequences) {
        if (!sequences.isEmpty()) {
            store();
            sequences.forEach(ddl::put);
        }
    }

    /// Reloads the draft after other DDL code has changed the relation.
    private void reload() {
        var now = ddl.view().relation(draft.oid);
        if (now == null) {
            throw new IllegalStateException(draft.name + " is gone");
        }
        draft = new RelationDraft(now);
        if (now.storage() != before.storage()) {
            before = now;
        }
    }

    private void dropColumn(AlterTableCmd.DropColumn action) {
        var column = draft.column(action.name());
        if (column == null) {
            SystemColumnNames.checkNotSystem("drop", action.name());
            var error = ObjectErrors.noColumn(action.name(), draft.name);
            if (!action.missingOk()) {
                throw error;
            }
            ddl.notice(error.getMessage() + ", skipping");
            return;
        }
        new RowTypeUsers(ddl, draft.rowType).check(draft);
        drop(ObjectDependencies.relation(draft.oid, column.number()), action.behavior());
    }

    void drop(ObjectAddress node, DropBehavior behavior) {
        store();
        new ObjectRemoval(ddl).drop(List.of(node), behavior);
        reload();
    }

    private void dropConstraint(AlterTableCmd.DropConstraint action) {
        for (var constraint : draft.constraints) {
            if (constraint.name().equals(action.name())) {
                drop(
                        new ObjectAddress(BuiltInObjects.CLASS_CONSTRAINT, constraint.oid(), 0),
                        action.behavior());
                return;
            }
        }
        var error = noConstraint(action.name());
        if (!action.missingOk()) {
            throw error;
        }
        ddl.notice(error.getMessage() + ", skipping");
    }

    SqlException noConstraint(String name) {
        return SqlErrors.undefinedObject(
                "constraint \"%s\" of relation \"%s\" does not exist".formatted(name, draft.name));
    }

    private void add(TableElement.Constraint constraint) {
        switch (constraint.contype()) {
            case PRIMARY, UNIQUE -> {
                if (constraint.indexname() != null) {
                    new KeyFromIndex(this).run(constraint);
                    return;
                }
                key(constraint);
            }
            case CHECK -> check(new CheckConstraintDdl(ddl, naming).add(draft, constraint));
            case FOREIGN -> {
                var key = constraint.fk();
                check(
                        new ForeignKeyDdl(ddl, naming)
                                .add(draft, constraint, key == null ? List.of() : key.fkAttrs()));
            }
            case EXCLUSION -> newIndexes.add(new ExclusionDdl(ddl, naming).add(draft, constraint));
            default -> throw new IllegalArgumentException(constraint.contype().toString());
        }
    }

    private void key(TableElement.Constraint constraint) {
        for (var name : constraint.keys()) {
            var column = draft.column(name);
            if (column != null && constraint.contype() == TableElement.ConstrType.PRIMARY) {
                new NotNullActions(this).setForKey(column);
            }
        }
        build(new KeyConstraintDdl(ddl, naming).addToExisting(draft, constraint));
    }

    /// Has the rows put into a new index of the draft at the end.
    void build(Index index) {
        if (index.holdsRows()) {
            hasNewRowIndex = true;
        } else {
            newIndexes.add(index);
        }
    }

    void check(Constraint constraint) {
        if (constraint.isValidated() && !isOverNulls(constraint)) {
            unchecked.add(constraint);
        }
    }

    /// Has a column's NOT NULL validated at the end, because the column gets other values.
    void checkNotNullAgain(Column column) {
        if (column.isNotNull()) {
            notNull.add(column.number());
        }
    }

    private void validate(String name) {
        for (int i = 0; i < draft.constraints.size(); i++) {
            var constraint = draft.constraints.get(i);
            if (constraint.name().equals(name)) {
                if (constraint.kind() != ConstraintKind.FOREIGN_KEY
                        && constraint.kind() != ConstraintKind.CHECK) {
                    throw SqlErrors.wrongObjectType(
                            ("constraint \"%s\" of relation \"%s\" is not a foreign key or check"
                                            + " constraint")
                                    .formatted(name, draft.name));
                }
                if (!constraint.isEnforced()) {
                    throw SqlErrors.wrongState("cannot validate NOT ENFORCED constraint");
                }
                if (!constraint.isValidated()) {
                    var key = constraint.foreign();
                    if (key != null) {
                        ddl.locks.lockShared(ddl.current(key.table()), TableLockMode.ROW_SHARE);
                    }
                    var valid = constraint.withIsValidated(true);
                    ReferencedPartitions.setDeferral(draft, valid.oid(), valid);
                    unchecked.add(valid);
                }
                return;
            }
        }
        throw noConstraint(name);
    }

    private void alter(AlterTableCmd.AlterConstraint action) {
        for (int i = 0; i < draft.constraints.size(); i++) {
            var constraint = draft.constraints.get(i);
            if (constraint.name().equals(action.name())) {
                if (constraint.kind() != ConstraintKind.FOREIGN_KEY) {
                    var message =
                            action.setsDeferral()
                                    ? "constraint \"%s\" of relation \"%s\" is not a foreign key"
                                            + " constraint"
                                    : "cannot alter enforceability of constraint \"%s\" of relation"
                                            + " \"%s\"";
                    throw SqlErrors.wrongObjectType(message.formatted(action.name(), draft.name));
                }
                var changed = new ForeignKeyDdl(ddl, naming).alter(draft, constraint, action);
                unchecked.removeIf(key -> key.oid() == changed.oid() && !changed.isEnforced());
                if (!constraint.isValidated()) {
                    check(changed);
                }
                return;
            }
        }
        throw noConstraint(action.name());
    }

    /// Stores the descriptor, then rewrites the table or fills its new indexes, and validates
    /// constraints.
    void finish() {
        finishRows().run();
    }

    /// Does the same as [#finish], but returns the validation of the foreign keys over changed
    /// columns.
    Runnable finishRows() {
        // Under another collation, a key may no longer equal its parent's.
        var changed =
                before.columns().stream()
                        .filter(column ->
                                values.containsKey(column.number())
                                        || column.collation()
                                                != draft.columns
                                                        .get(column.number() - 1)
                                                        .collation())
                        .map(Column::number)
                        .toList();
        var keys =
                new ForeignKeyDdl(ddl, naming)
                        .lockKeysOver(draft.build(), changed, TableLockMode.SHARE_ROW_EXCLUSIVE);
        Relation after;
        if (before.storage() != 0 && (needsRewrite || (hasNewRowIndex && !keepsRows()))) {
            constants.forEach(values::putIfAbsent);
            var rebuild = new TableRebuild(ddl);
            after =
                    isRewrittenInPostgres
                            ? rebuild.runAsInPostgres(before, draft, values)
                            : rebuild.run(before, draft, values);
            // The rewrite has checked the stored columns.
            notNull.removeIf(column -> !draft.columns.get(column - 1).isVirtual());
            checkNotNull(after);
        } else {
            after = draft.build();
            ddl.put(after);
            checkNotNull(after);
            for (var index : newIndexes) {
                ddl.fill(after, index, "CREATE INDEX");
            }
        }
        for (var constraint : unchecked) {
            ddl.rewrite().check(ddl.rewriteContext(), after, constraint);
        }
        return () ->
                keys.forEach(key ->
                        ddl.rewrite()
                                .check(
                                        ddl.rewriteContext(),
                                        ddl.current(key.child()),
                                        key.constraint()));
    }

    /// Returns whether all rows are already stored under their new primary key, as a load may have
    /// presumed it. A fixed snapshot of this transaction could show other rows, which are not.
    private boolean keepsRows() {
        var key = draft.build().rowIndex();
        boolean isInPlace =
                key != null
                        && ddl.context.transaction().isolation() == Isolation.READ_COMMITTED
                        && before.rowIndex() == null
                        && !before.columns().isEmpty()
                        && key.parts().size() == 1
                        && key.parts().getFirst().column() == 1
                        && key.parts().getFirst().type() == before.column(1).type()
                        && ddl.rewrite().hasRowsInPlace(ddl.rewriteContext(), before, key);
        if (isInPlace) {
            // No row is stored under the key of a null.
            notNull.removeIf(column -> column == 1);
        }
        return isInPlace;
    }

    private void checkNotNull(Relation table) {
        if (before.storage() == 0 || notNull.isEmpty()) {
            return;
        }
        // A valid CHECK proves what would otherwise take a scan.
        for (var check : table.constraints()) {
            var text = check.expression();
            if (text != null
                    && check.isValidated()
                    && unchecked.stream().noneMatch(c -> c.oid() == check.oid())) {
                var condition =
                        new StoredSqlWriter(ddl)
                                .reanalyze(text, table, DdlExpressionKind.CHECK)
                                .expression();
                notNull.removeIf(column -> excludesNull(condition, column));
            }
        }
        if (!notNull.isEmpty()) {
            ddl.rewrite().checkNotNull(ddl.rewriteContext(), table, notNull);
        }
    }

    /// Returns whether a condition is false for every row in which the column is null.
    private static boolean excludesNull(Expr condition, int column) {
        return switch (condition) {
            case Expr.NullTest test -> test.isNot() && isColumn(test, column);
            case Expr.Bool bool ->
                    switch (bool.kind()) {
                        case AND ->
                                bool.arguments().stream()
                                        .anyMatch(part -> excludesNull(part, column));
                        case OR ->
                                bool.arguments().stream()
                                        .allMatch(part -> excludesNull(part, column));
                        case NOT ->
                                bool.arguments().getFirst() instanceof Expr.NullTest test
                                        && !test.isNot()
                                        && isColumn(test, column);
                    };
            default -> false;
        };
    }

    private static boolean isColumn(Expr.NullTest test, int column) {
        return test.argument() instanceof Expr.Var variable && variable.attribute() == column;
    }

    /// Returns whether a foreign key is over new columns that are null in all rows.
    private boolean isOverNulls(Constraint constraint) {
        return constraint.foreign() != null
                && constraint.columns().stream()
                        .allMatch(number ->
                                number > before.columns().size()
                                        && !values.containsKey(number)
                                        && draft.columns.get(number - 1).defaultText() == null
                                        && draft.columns.get(number - 1).missing() == null);
    }
}
