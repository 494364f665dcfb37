package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.ConstrType;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.CreateStmt;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// What INHERITS and PARTITION OF add to CREATE TABLE. [CreateTable] calls the methods in their
/// order here; for a table without parents they do nothing.
final class NewChild {
    private final DdlStatement ddl;
    private final CreateStmt statement;
    private final RelationDraft table;
    private final InheritedColumns inherited;
    private final List<Relation> parents = new ArrayList<>();
    private final boolean isPartition;
    private final Set<String> withOptions = new HashSet<>();

    NewChild(DdlStatement ddl, CreateStmt statement, RelationDraft table) {
        this.ddl = ddl;
        this.statement = statement;
        this.table = table;
        inherited = new InheritedColumns(ddl, table);
        isPartition = statement.partbound() != null;
    }

    /// Locks the parents, and adds their columns.
    void addColumns() {
        if (statement.partspec() != null && !isPartition && !statement.inhRelations().isEmpty()) {
            throw SqlErrors.invalidObject("cannot create partitioned table as inheritance child");
        }
        statement.inhRelations().forEach(this::addParent);
        var bound = statement.partbound();
        if (bound != null) {
            new PartitionDdl(ddl).lockDefault(parents.getFirst());
            var bounds = new PartitionBoundDdl(ddl, parents.getFirst());
            table.bound = bounds.read(bound);
            bounds.checkFree(table.name, table.bound);
        }
    }

    private void addParent(RangeVar name) {
        var found = ddl.get(name);
        var parent = found.relation();
        if (!found.kind().isTable()) {
            throw SqlErrors.wrongObjectType(
                    "inherited relation \"" + found.name() + "\" is not a table or foreign table");
        }
        ddl.permissions().checkOwner(found);
        ddl.lock(
                parent,
                isPartition
                        ? TableLockMode.ACCESS_EXCLUSIVE
                        : TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        if (isPartition) {
            if (!parent.isPartitioned()) {
                throw SqlErrors.invalidObject("\"" + parent.name() + "\" is not partitioned");
            }
            ddl.checkUnused(parent, "CREATE TABLE .. PARTITION OF");
            ParentLinks.checkSamePersistence("create", table.session, parent);
        } else if (parent.isPartitioned() || parent.inheritance().isPartition()) {
            throw SqlErrors.wrongObjectType(
                    "cannot inherit from %s \"%s\""
                            .formatted(
                                    parent.isPartitioned() ? "partitioned table" : "partition",
                                    parent.name()));
        }
        ParentLinks.checkMayInherit(table, parent);
        parents.add(parent);
        table.parents.add(parent.oid());
        parent.columns().stream().filter(column -> !column.isDropped()).forEach(this::addColumn);
    }

    private void addColumn(Column column) {
        var known = table.column(column.name());
        if (known == null) {
            inherited.add(column);
            return;
        }
        ddl.notice("merging multiple inherited definitions of column \"" + column.name() + "\"");
        inherited.checkSameType("inherited column", known, column);
        if (known.isGenerated() != column.isGenerated()
                || known.isVirtual() != column.isVirtual()) {
            throw SqlErrors.typeMismatch(
                    "inherited column \"" + column.name() + "\" has a generation conflict");
        }
    }

    /// Applies what PARTITION OF says about a column. Returns false for any other table.
    boolean addOptions(ColumnDef definition) {
        if (!isPartition) {
            return false;
        }
        var column = table.column(definition.colname());
        if (column == null) {
            throw ObjectErrors.noColumn(definition.colname());
        }
        if (!withOptions.add(column.name())) {
            throw ObjectErrors.repeatedColumn(column.name());
        }
        if (has(definition, ConstrType.IDENTITY)) {
            throw SqlErrors.notSupported("identity columns are not supported on partitions");
        }
        for (var constraint : definition.constraints()) {
            if (constraint.contype() == ConstrType.GENERATED) {
                // Unlike an inheritance child, a partition cannot generate a plain column.
                InheritedColumns.checkOwnExpression(
                        column, constraint.isVirtual() || !column.isGenerated());
            }
        }
        return true;
    }

    private static boolean has(ColumnDef definition, ConstrType kind) {
        return definition.constraints().stream()
                .anyMatch(constraint -> constraint.contype() == kind);
    }

    /// Adds the parents' defaults and checks. Call it when all columns exist.
    void addRules() {
        if (parents.isEmpty()) {
            return;
        }
        List.copyOf(table.columns).forEach(this::addDefault);
        for (var parent : parents) {
            for (var check : parent.constraints()) {
                var known = inherited.constraint(check.name());
                if (!InheritanceTree.isInheritable(check)) {
                    continue;
                }
                if (known == null) {
                    inherited.addCheck(parent, check, true);
                } else if (!Objects.equals(known.expression(), check.expression())) {
                    throw SqlErrors.duplicateObject(
                            "check constraint name \"%s\" appears multiple times but with different expressions"
                                    .formatted(check.name()));
                } else if (check.isEnforced()) {
                    inherited.enforce(known);
                }
            }
        }
    }

    private void addDefault(Column column) {
        var sources =
                parents.stream()
                        .filter(parent ->
                                parent.column(column.name()) != null
                                        && requireNonNull(parent.column(column.name()))
                                                        .defaultText()
                                                != null)
                        .toList();
        if (sources.isEmpty()) {
            return;
        }
        var first = requireNonNull(sources.getFirst().column(column.name()));
        if (declares(column, ConstrType.GENERATED)) {
            return;
        }
        boolean hasOwn =
                column.defaultText() != null
                        || column.identity() != IdentityKind.NONE
                        || declares(column, ConstrType.DEFAULT);
        if (hasOwn && first.isGenerated()) {
            throw new SqlException(
                    SqlState.INVALID_COLUMN_DEFINITION,
                    "column \"%s\" inherits from generated column but specifies default"
                            .formatted(column.name()));
        }
        if (hasOwn) {
            return;
        }
        if (sources.stream()
                        .map(parent -> requireNonNull(parent.column(column.name())).defaultText())
                        .distinct()
                        .count()
                > 1) {
            var error =
                    new SqlException(
                            SqlState.INVALID_COLUMN_DEFINITION,
                            "column \"%s\" inherits conflicting %s"
                                    .formatted(
                                            column.name(),
                                            first.isGenerated()
                                                    ? "generation expressions"
                                                    : "default values"));
            throw first.isGenerated()
                    ? error
                    : error.withHint("To resolve the conflict, specify a default explicitly.");
        }
        inherited.copyDefault(sources.getFirst(), first);
    }

    private boolean declares(Column column, ConstrType kind) {
        return statement.tableElts().stream()
                .anyMatch(element ->
                        element instanceof ColumnDef own
                                && own.colname().equals(column.name())
                                && has(own, kind));
    }

    /// Adds the indexes, keys and triggers of a partition's parent.
    void addParts(GeneratedNames naming) {
        if (isPartition) {
            new PartitionParts(ddl, naming, parents.getFirst(), table).add(_ -> true);
        }
    }

    /// Tells the parents of the table, which is stored by now.
    void finish() {
        if (isPartition) {
            new PartitionDdl(ddl).announce(parents.getFirst().oid(), table.oid);
        } else {
            parents.forEach(
                    parent -> ddl.renew(parent.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE));
        }
    }
}
