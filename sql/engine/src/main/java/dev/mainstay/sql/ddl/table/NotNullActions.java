package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.NotNull;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.ddl.replication.ReplicaIdentityDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.IdentityKind;
import org.jspecify.annotations.Nullable;

/// The actions of ALTER TABLE on NOT NULL constraints. SET and DROP NOT NULL keep the rules of
/// PostgreSQL 15 for children; the actions that name a constraint follow those of PostgreSQL 18.
final class NotNullActions {

    private final AlterTableState table;
    private final NotNullDdl constraints;

    NotNullActions(AlterTableState table) {
        this.table = table;
        constraints = new NotNullDdl(table.ddl, table.draft);
    }

    /// Runs an action if it concerns a NOT NULL constraint. Returns false for any other action.
    boolean apply(AlterTableCmd action) {
        switch (action) {
            case AlterTableCmd.SetNotNull(var name) -> set(table.column(name));
            case AlterTableCmd.DropNotNull(var name) -> drop(table.column(name));
            case AlterTableCmd.AddNotNull(var constraint) -> add(constraint);
            case AlterTableCmd.AlterInheritance(var name, boolean isNoInherit) ->
                    setInheritance(name, isNoInherit);
            case AlterTableCmd.ValidateConstraint(var name) when find(name) != null ->
                    validate(requireNonNull(find(name)).column());
            case AlterTableCmd.DropConstraint drop when isMeant(drop) -> {
                var column = requireNonNull(find(drop.name())).column();
                if (isInherited(column)) {
                    throw SqlErrors.invalidTable(
                            "cannot drop inherited constraint \"%s\" of relation \"%s\""
                                    .formatted(drop.name(), table.draft.name));
                }
                drop(column);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private @Nullable NotNullConstraint find(String name) {
        return NotNullConstraint.named(constraints.all(), name);
    }

    /// A migration that was written for PostgreSQL 15 may clean up a CHECK called `t_c_not_null`
    /// with IF EXISTS. It must not hit a default name that its author did not know.
    private boolean isMeant(AlterTableCmd.DropConstraint drop) {
        var constraint = find(drop.name());
        var rules = table.ddl.backend().ddlRules();
        if (constraint == null
                || !drop.missingOk()
                || !constraint.hasGeneratedName()
                || rules == DdlRules.V18) {
            return constraint != null;
        }
        if (rules == DdlRules.AUTO && table.ddl.view().hasShape18()) {
            throw SqlErrors.wrongState(
                            "PostgreSQL 18 drops NOT NULL constraint \"%s\", and older versions skip it"
                                    .formatted(drop.name()))
                    .withHint("Omit IF EXISTS, or set ha.ddl_rules to 18 or 15.");
        }
        return false;
    }

    private boolean isInherited(Column column) {
        return NotNullConstraint.sources(table.ddl.view(), table.draft.build(), column.name()) > 0;
    }

    private void set(Column column) {
        if (column.notNull().isNoInherit()) {
            throw SqlErrors.notSupported(noInheritMessage(column));
        }
        if (column.rejectsNull()) {
            validate(column);
            constraints.makeLocal(column);
        } else {
            constraints.define(column, null, NotNull.PLAIN);
            table.notNull.add(column.number());
        }
    }

    private String noInheritMessage(Column column) {
        return "cannot change NO INHERIT status of NOT NULL constraint \"%s\" on relation \"%s\""
                .formatted(constraints.nameOf(column), table.draft.name);
    }

    /// Gives a column of a new primary key its constraint.
    void setForKey(Column column) {
        if (column.notNull().isNoInherit() || column.notNull().isNotValid()) {
            throw SqlErrors.wrongState(
                            "cannot create primary key on column \"" + column.name() + "\"")
                    .withDetail(
                            "The constraint \"%s\" on column \"%s\" of table \"%s\", marked %s, is incompatible with a primary key."
                                    .formatted(
                                            constraints.nameOf(column),
                                            column.name(),
                                            table.draft.name,
                                            column.notNull().isNoInherit()
                                                    ? "NO INHERIT"
                                                    : "NOT VALID"));
        }
        if (!column.isNotNull()) {
            set(column);
        }
    }

    private void add(TableElement.Constraint constraint) {
        var column = table.column(constraint.keys().getFirst());
        var name = constraint.conname();
        var attributes = constraint.attributes();
        if (!column.rejectsNull()) {
            if (name != null) {
                constraints.checkFree(name);
            }
            constraints.define(
                    column,
                    name,
                    NotNull.PLAIN
                            .withIsNotValid(attributes.skipValidation())
                            .withIsNoInherit(attributes.isNoInherit()));
            table.checkNotNullAgain(table.column(column.name()));
            return;
        }
        checkMerge(column, attributes.isNoInherit(), !attributes.skipValidation());
        var known = constraints.nameOf(column);
        if (name != null && !name.equals(known)) {
            throw SqlErrors.wrongState(
                            "cannot create not-null constraint \"%s\" on column \"%s\" of table \"%s\""
                                    .formatted(name, column.name(), table.draft.name))
                    .withDetail(
                            "A not-null constraint named \"%s\" already exists for this column."
                                    .formatted(known));
        }
        constraints.makeLocal(column);
    }

    /// Refuses a new constraint for which the column's own cannot stand.
    private void checkMerge(Column column, boolean isNoInherit, boolean isValid) {
        if (column.notNull().isNoInherit() != isNoInherit) {
            throw SqlErrors.wrongState(noInheritMessage(column))
                    .withHint(
                            "You might need to make the existing constraint inheritable using ALTER"
                                    + " TABLE ... ALTER CONSTRAINT ... INHERIT.");
        }
        if (isValid && !column.isNotNull()) {
            throw notValid(column);
        }
    }

    SqlException notValid(Column column) {
        return SqlErrors.wrongState(
                        "incompatible NOT VALID constraint \"%s\" on relation \"%s\""
                                .formatted(constraints.nameOf(column), table.draft.name))
                .withHint(
                        "You might need to validate it using ALTER TABLE ... VALIDATE CONSTRAINT.");
    }

    private void validate(Column column) {
        if (!column.isNotNull()) {
            constraints.put(column, column.notNull().withIsNotValid(false));
            table.notNull.add(column.number());
        }
    }

    private void setInheritance(String name, boolean isNoInherit) {
        var constraint = find(name);
        if (constraint == null) {
            throw table.draft.constraintNames().contains(name)
                    ? SqlErrors.wrongObjectType(
                            "constraint \"%s\" of relation \"%s\" is not a not-null constraint"
                                    .formatted(name, table.draft.name))
                    : table.noConstraint(name);
        }
        if (isNoInherit && table.draft.partitionKey != null) {
            throw SqlErrors.notSupported(
                    "not-null constraint \"%s\" on partitioned table \"%s\" cannot be NO INHERIT"
                            .formatted(name, table.draft.name));
        }
        if (isNoInherit && isInherited(constraint.column())) {
            throw SqlErrors.wrongState(
                    "cannot alter inherited constraint \"%s\" on relation \"%s\""
                            .formatted(name, table.draft.name));
        }
        constraints.put(constraint.column(), constraint.details().withIsNoInherit(isNoInherit));
    }

    private void drop(Column column) {
        if (column.identity() != IdentityKind.NONE) {
            throw SqlErrors.syntax(
                    "column \"%s\" of relation \"%s\" is an identity column"
                            .formatted(column.name(), table.draft.name));
        }
        if (constraints.isInPrimaryKey(column)) {
            throw SqlErrors.invalidTable("column \"" + column.name() + "\" is in a primary key");
        }
        new ReplicaIdentityDdl(table.ddl, table.draft).checkMayBeNull(column);
        table.draft.change(column, Column::withoutNotNull);
    }

    /// Gives a descendant a constraint that the altered table has gained or validated.
    void inherit(NotNullConstraint inherited) {
        var own = table.column(inherited.column().name());
        if (!own.rejectsNull()) {
            constraints.put(
                    own,
                    NotNull.PLAIN
                            .withName(inherited.name())
                            .withOrigin(NotNull.Origin.INHERITED)
                            .withIsNotValid(inherited.details().isNotValid()));
            table.checkNotNullAgain(table.column(own.name()));
            return;
        }
        checkMerge(own, false, false);
        if (inherited.column().isNotNull()) {
            validate(own);
        }
    }

    /// Drops a descendant's constraint that it had only from the altered table.
    ///
    /// @param name the column whose constraint that table has dropped
    void disinherit(String name) {
        var own = table.draft.column(name);
        if (own != null
                && own.notNull().isInheritedOnly(table.draft.bound != null)
                && !isInherited(own)
                && !constraints.isInPrimaryKey(own)) {
            drop(own);
        }
    }
}
