package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Objects;

/// Makes an existing table the child of another, or ends that: ALTER TABLE … [NO] INHERIT, and the
/// part of ATTACH and DETACH PARTITION that is the same.
final class ParentLinks {
    private final DdlStatement ddl;
    private final RelationDraft child;
    private final InheritedColumns columns;

    ParentLinks(DdlStatement ddl, RelationDraft child) {
        this.ddl = ddl;
        this.child = child;
        columns = new InheritedColumns(ddl, child);
    }

    /// @param verb `create` or `attach`
    static void checkSamePersistence(String verb, long session, Relation parent) {
        if (session != parent.session()) {
            throw SqlErrors.wrongObjectType(
                    "cannot %s a %s relation as partition of %s relation \"%s\""
                            .formatted(
                                    verb,
                                    session == 0 ? "permanent" : "temporary",
                                    parent.session() == 0 ? "permanent" : "temporary",
                                    parent.name()));
        }
    }

    static void checkMayInherit(RelationDraft child, Relation parent) {
        if (parent.session() != 0 && parent.session() != child.session) {
            throw SqlErrors.wrongObjectType(
                    "cannot inherit from temporary relation \"" + parent.name() + "\"");
        }
        if (child.parents.contains(parent.oid())) {
            throw new SqlException(
                    SqlState.DUPLICATE_TABLE,
                    "relation \"" + parent.name() + "\" would be inherited from more than once");
        }
    }

    void inherit(RangeVar name) {
        if (child.bound != null || child.partitionKey != null) {
            throw SqlErrors.wrongObjectType(
                    "cannot change inheritance of "
                            + (child.bound != null ? "a partition" : "partitioned table"));
        }
        var found = ddl.get(name);
        var parent = found.relation();
        ddl.permissions().checkOwner(found);
        if (!found.kind().isTable()) {
            throw SqlErrors.wrongObjectType(
                    "ALTER action INHERIT cannot be performed on relation \""
                            + found.name()
                            + "\"");
        }
        ddl.lock(parent, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        if (parent.isPartitioned() || parent.inheritance().isPartition()) {
            throw SqlErrors.wrongObjectType(
                    parent.isPartitioned()
                            ? "cannot inherit from partitioned table \"" + parent.name() + "\""
                            : "cannot inherit from a partition");
        }
        link(parent, "an inheritance child");
        ddl.renew(parent.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
    }

    void disinherit(RangeVar name) {
        if (child.bound != null) {
            throw SqlErrors.wrongObjectType("cannot change inheritance of a partition");
        }
        var parent = ddl.get(name).relation();
        if (CatalogKeys.isUserDefined(parent.oid())) {
            ddl.locks.lockShared(parent);
        }
        if (!child.parents.removeIf(oid -> oid == parent.oid())) {
            throw SqlErrors.undefinedTable(
                    "relation \"%s\" is not a parent of relation \"%s\""
                            .formatted(parent.name(), child.name));
        }
        columns.keepOrphans();
    }

    /// Adds a parent whose columns and checks the child must have already.
    ///
    /// @param role what the child becomes, for errors
    void link(Relation parent, String role) {
        for (var below : InheritanceTree.withAllDescendants(ddl.view(), child.build())) {
            if (below.oid() == parent.oid()) {
                throw new SqlException(SqlState.DUPLICATE_TABLE, "circular inheritance not allowed")
                        .withDetail(
                                "\"%s\" is already a child of \"%s\"."
                                        .formatted(parent.name(), child.name));
            }
            if (below.oid() != child.oid) {
                // No other statement may close a cycle below meanwhile.
                ddl.lock(below, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
            }
        }
        checkMayInherit(child, parent);
        for (var trigger : child.triggers) {
            if (trigger.isForEachRow() && trigger.hasTransitionTables()) {
                throw SqlErrors.notSupported(
                        "trigger \"%s\" prevents table \"%s\" from becoming %s"
                                .formatted(trigger.name(), child.name, role));
            }
        }
        parent.columns().stream().filter(column -> !column.isDropped()).forEach(this::checkColumn);
        parent.constraints().stream()
                .filter(InheritanceTree::isInheritable)
                .forEach(this::checkConstraint);
        child.parents.add(parent.oid());
    }

    private void checkColumn(Column column) {
        var own = child.column(column.name());
        if (own == null) {
            throw SqlErrors.typeMismatch("child table is missing column \"" + column.name() + "\"");
        }
        columns.checkMatches(own, column);
        if (column.isGenerated() && !own.isGenerated()) {
            throw SqlErrors.typeMismatch(
                    "column \"%s\" in child table must be a generated column"
                            .formatted(own.name()));
        }
        new NotNullDdl(ddl, child).link(column);
        if (child.bound != null) {
            child.inheritedOnly.add(own.number());
        }
    }

    private void checkConstraint(Constraint check) {
        var own = columns.constraint(check.name());
        if (own == null || own.kind() != ConstraintKind.CHECK) {
            throw SqlErrors.typeMismatch(
                    "child table is missing constraint \"" + check.name() + "\"");
        }
        if (!Objects.equals(own.expression(), check.expression())) {
            throw SqlErrors.typeMismatch(
                    "child table \"%s\" has different definition for check constraint \"%s\""
                            .formatted(child.name, check.name()));
        }
        boolean isLaxer = check.isEnforced() && !own.isEnforced();
        if (own.isNoInherit() || isLaxer || (check.isValidated() && !own.isValidated())) {
            throw SqlErrors.invalidObject(
                    "constraint \"%s\" conflicts with %s constraint on child table \"%s\""
                            .formatted(
                                    own.name(),
                                    own.isNoInherit()
                                            ? "non-inherited"
                                            : isLaxer ? "NOT ENFORCED" : "NOT VALID",
                                    child.name));
        }
        if (child.bound != null) {
            child.inheritedOnly.add(own.oid());
        }
    }
}
