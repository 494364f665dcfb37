package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.NotNullConstraint;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.ConstraintKind;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Refuses the changes of a table that would set it apart from its parents or its children.
public final class InheritanceRules {
    private static final String WITHOUT_ONLY = "Do not specify the ONLY keyword.";

    private final CatalogView catalog;
    private final Relation table;

    /// Whether the statement says ONLY, and the table has children.
    private final boolean leavesChildren;

    public InheritanceRules(CatalogView catalog, Relation table, boolean isOnly) {
        this.catalog = catalog;
        this.table = table;
        leavesChildren = isOnly && !catalog.children(table.oid()).isEmpty();
    }

    private static void refuseIf(boolean isRefused, String message) {
        if (isRefused) {
            throw SqlErrors.invalidTable(message);
        }
    }

    /// Checks an action on the table that ALTER TABLE names.
    void check(AlterTableCmd action) {
        switch (action) {
            case AlterTableCmd.AddColumn add -> checkAdd(add.def());
            case AlterTableCmd.DropColumn drop when table.column(drop.name()) != null -> {
                refuseIf(
                        isInherited(drop.name()),
                        "cannot drop inherited column \"" + drop.name() + "\"");
                checkNotInKey(table, drop.name(), "drop");
                checkReachesPartitions("drop column");
            }
            case AlterTableCmd.AlterColumnType type when table.column(type.name()) != null -> {
                refuseIf(
                        isInherited(type.name()),
                        "cannot alter inherited column \"" + type.name() + "\"");
                checkNotInKey(table, type.name(), "alter");
                refuseIf(
                        leavesChildren,
                        "type of inherited column \"%s\" must be changed in child tables too"
                                .formatted(type.name()));
            }
            case AlterTableCmd.DropNotNull(var name) -> {
                checkReachesPartitions("remove constraint");
                var parent = InheritanceTree.partitionedParent(catalog, table);
                var column = parent == null ? null : parent.column(name);
                refuseIf(
                        column != null && column.rejectsNull(),
                        "column \"" + name + "\" is marked NOT NULL in parent table");
            }
            case AlterTableCmd.DropExpression drop -> checkDropExpression(drop.name());
            case AlterTableCmd.AddConstraint(var constraint) -> checkAdd(constraint);
            case AlterTableCmd.DropConstraint drop when table.constraint(drop.name()) != null -> {
                var constraint = constraint(drop.name());
                refuseIf(
                        isInherited(constraint),
                        "cannot drop inherited constraint \"%s\" of relation \"%s\""
                                .formatted(drop.name(), table.name()));
                if (constraint.kind() == ConstraintKind.CHECK) {
                    checkReachesPartitions("remove constraint");
                }
            }
            case AlterTableCmd.ValidateConstraint(var name)
                    when InheritanceTree.passesDown(table, name) || isKeyOfPartitions(name) ->
                    refuseIf(
                            leavesChildren && !constraint(name).isValidated(),
                            "constraint must be validated on child tables too");
            case AlterTableCmd.AlterConstraint alter when table.constraint(alter.name()) != null ->
                    checkAlter(alter);
            case AlterTableCmd.RelOptions(var options, boolean isReset)
                    when table.isPartitioned() && !isReset ->
                    throw PartitionKeyDdl.noParameter(options.getFirst().defname());
            default -> checkNotNullAction(action);
        }
    }

    private void checkNotNullAction(AlterTableCmd action) {
        switch (action) {
            case AlterTableCmd.AddNotNull(var constraint)
                    when !constraint.attributes().isNoInherit() ->
                    checkReachesChildren(constraint.keys().getFirst());
            case AlterTableCmd.AlterInheritance(var name, boolean isNoInherit) when !isNoInherit ->
                    refuseIf(
                            leavesChildren && notNull(name) != null,
                            "constraint must be altered in child tables too");
            case AlterTableCmd.ValidateConstraint(var name) when notNull(name) != null -> {
                var details = requireNonNull(notNull(name)).details();
                refuseIf(
                        leavesChildren && details.isNotValid() && !details.isNoInherit(),
                        "constraint must be validated on child tables too");
            }
            default -> {}
        }
    }

    private void checkAlter(AlterTableCmd.AlterConstraint alter) {
        if (isInherited(constraint(alter.name()))) {
            throw SqlErrors.wrongState(
                            "cannot alter constraint \"%s\" on relation \"%s\""
                                    .formatted(alter.name(), table.name()))
                    .withHint("You may alter the constraint it derives from, instead.");
        }
        if (alter.setsEnforcement() && leavesChildren && isKeyOfPartitions(alter.name())) {
            throw SqlErrors.invalidTable("constraint must be altered in child tables too")
                    .withHint(WITHOUT_ONLY);
        }
    }

    private boolean isKeyOfPartitions(String name) {
        return table.isPartitioned()
                && table.constraint(name) != null
                && constraint(name).foreign() != null;
    }

    private @Nullable NotNullConstraint notNull(String name) {
        return NotNullConstraint.named(NotNullConstraint.of(table), name);
    }

    /// Refuses a new NOT NULL constraint that ONLY would keep from the children.
    private void checkReachesChildren(String name) {
        var column = table.column(name);
        refuseIf(
                leavesChildren && (column == null || !column.rejectsNull()),
                "constraint must be added to child tables too");
    }

    private void checkDropExpression(String column) {
        if (leavesChildren) {
            throw SqlErrors.notSupported(
                    "ALTER TABLE / DROP EXPRESSION must be applied to child tables too");
        }
        refuseIf(isInherited(column), "cannot drop generation expression from inherited column");
    }

    private void checkAdd(TableElement.ColumnDef column) {
        if (table.inheritance().isPartition()) {
            throw SqlErrors.wrongObjectType("cannot add column to a partition");
        }
        if (table.column(column.colname()) == null) {
            refuseIf(leavesChildren, "column must be added to child tables too");
            refuseIf(
                    !table.isPartitioned()
                            && !catalog.children(table.oid()).isEmpty()
                            && column.constraints().stream()
                                    .anyMatch(one ->
                                            one.contype() == TableElement.ConstrType.IDENTITY),
                    "cannot recursively add identity column to table that has child tables");
        }
    }

    private void checkAdd(TableElement.Constraint constraint) {
        refuseIf(
                leavesChildren
                        && constraint.contype() == TableElement.ConstrType.CHECK
                        && !constraint.attributes().isNoInherit(),
                "constraint must be added to child tables too");
        if (!table.isPartitioned()) {
            return;
        }

        if (constraint.indexname() != null) {
            throw SqlErrors.notSupported(
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned"
                            + " tables");
        }
        var key = constraint.fk();
        if (key != null && leavesChildren) {
            throw SqlErrors.wrongObjectType(
                    "cannot use ONLY for foreign key on partitioned table \"%s\" referencing relation \"%s\""
                            .formatted(table.name(), key.pktable().relname()));
        }
    }

    private void checkReachesPartitions(String what) {
        if (leavesChildren && table.isPartitioned()) {
            throw SqlErrors.invalidTable(
                            "cannot "
                                    + what
                                    + " from only the partitioned table when partitions exist")
                    .withHint(WITHOUT_ONLY);
        }
    }

    /// Refuses a NOT NULL that ONLY has given to a partitioned table, unless the partitions have
    /// it.
    void checkNotNull(List<NotNullConstraint> gained) {
        for (var partition :
                table.isPartitioned() ? catalog.children(table.oid()) : List.<Relation>of()) {
            for (var constraint : gained) {
                var own = partition.requireColumn(constraint.column().name());
                if (!own.rejectsNull()) {
                    throw SqlErrors.invalidTable("constraint must be added to child tables too")
                            .withDetail(
                                    "Column \"%s\" of relation \"%s\" is not already NOT NULL."
                                            .formatted(own.name(), partition.name()))
                            .withHint(WITHOUT_ONLY);
                }
                refuseIf(
                        constraint.column().isNotNull() && !own.isNotNull(),
                        "constraint must be validated on child tables too");
            }
        }
    }

    static void checkNotInKey(Relation table, String name, String verb) {
        var column = table.column(name);
        refuseIf(
                column != null
                        && table.isPartitioned()
                        && PartitionKeyDdl.uses(table, column.number()),
                "cannot %s column \"%s\" because it is part of the partition key of relation \"%s\""
                        .formatted(verb, name, table.name()));
    }

    private Constraint constraint(String name) {
        return requireNonNull(table.constraint(name));
    }

    private boolean isInherited(String column) {
        return InheritanceTree.columnSources(catalog, table, column) > 0;
    }

    private boolean isInherited(Constraint constraint) {
        return table.inheritance().parentPart(constraint.oid()) != 0
                || (constraint.kind() == ConstraintKind.CHECK
                        && InheritanceTree.checkSources(catalog, table, constraint.name()) > 0);
    }

    /// Returns the descendants in which a column or check must be renamed too. Refuses the rename
    /// if one of the tables has the name from a parent that would keep it.
    public List<Relation> renamedWith(String name, boolean isColumn) {
        var kind = isColumn ? "column" : "constraint";
        refuseIf(
                leavesChildren,
                "inherited %s \"%s\" must be renamed in child tables too".formatted(kind, name));
        var tables = InheritanceTree.withAllDescendants(catalog, table);
        var oids = tables.stream().map(Relation::oid).collect(Collectors.toSet());
        for (var one : tables) {
            for (var parent : InheritanceTree.parents(catalog, one)) {
                boolean hasName =
                        isColumn
                                ? parent.column(name) != null
                                : InheritanceTree.passesDown(parent, name);
                refuseIf(
                        hasName && !oids.contains(parent.oid()),
                        "cannot rename inherited %s \"%s\"".formatted(kind, name));
            }
        }
        return tables.subList(1, tables.size());
    }
}
