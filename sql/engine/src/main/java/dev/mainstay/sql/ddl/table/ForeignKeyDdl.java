package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.TableElement;
import dev.mainstay.sql.ast.TableElement.ForeignKey;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Index.Part;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// FOREIGN KEY constraints.
final class ForeignKeyDdl {

    private final DdlStatement ddl;
    private final GeneratedNames naming;

    ForeignKeyDdl(DdlStatement ddl, GeneratedNames naming) {
        this.ddl = ddl;
        this.naming = naming;
    }

    /// @param columns the referencing columns: those that the constraint names, or the column that
    ///   it is written on
    Constraint add(RelationDraft table, TableElement.Constraint constraint, List<String> columns) {
        var key = constraint.fk();
        if (key == null) {
            throw new IllegalStateException("FOREIGN KEY without a reference");
        }
        var keyName = name(table, constraint, columns);
        var parent = parent(table, key);
        var children = new ArrayList<Column>();
        for (var name : columns) {
            children.add(column(name, table.column(name)));
        }
        var parents = new ArrayList<Column>();
        Index index;
        if (key.pkAttrs().isEmpty()) {
            index = primary(parent);
            index.parts().forEach(part -> parents.add(parent.column(part.column())));
        } else {
            for (var name : key.pkAttrs()) {
                parents.add(column(name, parent.column(name)));
            }
            TemporalForeignKeys.checkSides(key, key.pkWithPeriod());
            index = matching(parent, parents, key.pkWithPeriod());
        }
        TemporalForeignKeys.check(key, index);
        checkColumns(table, parent, keyName, key, children, parents);
        var setColumns = new ArrayList<Integer>();
        for (var set : key.delSetCols()) {
            setColumns.add(setColumn(set, children));
        }
        var foreign =
                new Constraint.ForeignKey(
                        parent.oid(),
                        parents.stream().map(Column::number).toList(),
                        key.updAction(),
                        key.delAction(),
                        key.matchtype(),
                        setColumns,
                        key.fkWithPeriod());
        var added =
                Constraint.of(ddl.newOid(), keyName, ConstraintKind.FOREIGN_KEY)
                        .withColumns(children.stream().map(Column::number).toList())
                        .withIndex(index.oid())
                        .withForeign(foreign)
                        .withIsDeferrable(constraint.attributes().deferrable())
                        .withIsDeferred(constraint.attributes().initdeferred())
                        .withIsValidated(!constraint.attributes().skipValidation())
                        .enforced(constraint.attributes().isEnforced());
        table.constraints.add(added);
        new ReferencedPartitions(ddl).addKeysBelow(table, added, naming);
        return added;
    }

    private void checkColumns(
            RelationDraft table,
            Relation parent,
            String keyName,
            ForeignKey key,
            List<Column> children,
            List<Column> parents) {
        if (parents.size() != children.size()) {
            throw new SqlException(
                    SqlState.INVALID_FOREIGN_KEY,
                    "number of referencing and referenced columns for foreign key disagree");
        }
        if (parent.oid() != table.oid) {
            ddl.permissions().checkReferences(parent, parents);
        }
        checkActions(children, key);
        for (int i = 0; i < children.size(); i++) {
            checkTypes(keyName, children.get(i), parents.get(i));
        }
    }

    /// Runs ALTER CONSTRAINT, and returns the changed key. The caller must validate a key that has
    /// become valid.
    Constraint alter(RelationDraft table, Constraint key, AlterTableCmd.AlterConstraint action) {
        var wanted = action.attributes();
        var changed =
                action.setsDeferral()
                        ? key.withIsDeferrable(wanted.deferrable())
                                .withIsDeferred(wanted.initdeferred())
                        : key;
        if (action.setsEnforcement() && wanted.isEnforced() != key.isEnforced()) {
            changed = changed.withIsValidated(true).enforced(wanted.isEnforced());
            var parent = ddl.current(Objects.requireNonNull(key.foreign()).table());
            for (var one :
                    parent.isPartitioned()
                            ? InheritanceTree.withAllDescendants(ddl.view(), parent)
                            : List.of(parent)) {
                if (one.oid() != table.oid) {
                    // A DELETE that waits for this lock must be planned again.
                    ddl.renew(one.oid(), TableLockMode.SHARE_ROW_EXCLUSIVE);
                }
            }
        }
        ReferencedPartitions.setDeferral(table, key.oid(), changed);
        return changed;
    }

    private Relation parent(RelationDraft table, ForeignKey key) {
        var name = key.pktable();
        var schema = QualifiedName.of(name, ddl.view()).schema();
        boolean isSelf =
                name.relname().equals(table.name)
                        && (schema == null || ddl.namespace(schema) == table.namespace)
                        && ddl.view().relation(table.oid) == null;
        if (isSelf) {
            return table.build();
        }
        var found = ddl.get(name);
        var parent = found.relation();
        if (!found.kind().isTable()) {
            throw notATable(found);
        }
        if (parent.oid() == table.oid) {
            return table.build();
        }
        if (table.session == 0 && parent.session() != 0) {
            throw SqlErrors.invalidTable(
                    "constraints on permanent tables may reference only permanent tables");
        }
        if (table.session != 0 && parent.session() == 0) {
            throw SqlErrors.invalidTable(
                    "constraints on temporary tables may reference only temporary tables");
        }
        ddl.lock(parent, TableLockMode.SHARE_ROW_EXCLUSIVE);
        // A DELETE that waits for the parent's lock was planned without this key, and must be
        // planned again.
        ddl.put(parent);
        return parent;
    }

    private static SqlException notATable(DdlStatement.Resolved found) {
        return switch (found.kind()) {
            case INDEX -> SqlErrors.wrongObjectType("\"" + found.name() + "\" is an index");
            case COMPOSITE_TYPE ->
                    SqlErrors.wrongObjectType("\"" + found.name() + "\" is a composite type");
            default ->
                    SqlErrors.wrongObjectType(
                            "referenced relation \"" + found.name() + "\" is not a table");
        };
    }

    private static Column column(String name, @org.jspecify.annotations.Nullable Column column) {
        if (column == null) {
            throw SqlErrors.undefinedColumn(
                    "column \"" + name + "\" referenced in foreign key constraint does not exist");
        }
        return column;
    }

    private static Index primary(Relation parent) {
        var primary = parent.primary();
        if (primary == null) {
            throw SqlErrors.undefinedObject(
                    "there is no primary key for referenced table \"" + parent.name() + "\"");
        }
        return immediate(parent, primary, "primary key");
    }

    private static Index immediate(Relation parent, Index index, String kind) {
        if (index.isDeferrable()) {
            throw SqlErrors.wrongState(
                    "cannot use a deferrable %s for referenced table \"%s\""
                            .formatted(kind, parent.name()));
        }
        return index;
    }

    /// Returns a unique index over exactly these columns, in any order.
    private static Index matching(Relation parent, List<Column> columns, boolean hasPeriod) {
        var wanted = columns.stream().map(Column::number).toList();
        // Without PERIOD a temporal key is found last, and only for its error.
        for (var index :
                parent.indexes().stream()
                        .sorted(Comparator.comparing(Index::isTemporal))
                        .toList()) {
            var keys = index.parts().stream().map(Part::column).toList();
            if ((hasPeriod
                            ? index.isTemporal() && keys.getLast().equals(wanted.getLast())
                            : index.isKey())
                    && index.isValid()
                    && index.predicate() == null
                    && keys.size() == wanted.size()
                    && keys.containsAll(wanted)
                    && wanted.containsAll(keys)) {
                return immediate(parent, index, "unique constraint");
            }
        }
        throw new SqlException(
                SqlState.INVALID_FOREIGN_KEY,
                "there is no unique constraint matching given keys for referenced table \""
                        + parent.name()
                        + "\"");
    }

    private static void checkActions(List<Column> children, ForeignKey key) {
        if (key.matchtype() == ForeignKeyMatch.PARTIAL) {
            throw SqlErrors.notSupported("MATCH PARTIAL not yet implemented");
        }
        for (var child : children) {
            if (child.isGenerated()) {
                checkAction(
                        "ON UPDATE",
                        key.updAction(),
                        EnumSet.of(
                                ForeignKeyAction.SET_NULL,
                                ForeignKeyAction.CASCADE,
                                ForeignKeyAction.SET_DEFAULT));
                checkAction(
                        "ON DELETE",
                        key.delAction(),
                        EnumSet.of(ForeignKeyAction.SET_NULL, ForeignKeyAction.SET_DEFAULT));
            }
        }
    }

    private static void checkAction(
            String when, ForeignKeyAction action, Set<ForeignKeyAction> wrong) {
        if (wrong.contains(action)) {
            throw SqlErrors.syntax(
                    "invalid "
                            + when
                            + " action for foreign key constraint containing generated column");
        }
    }

    /// Returns the tables that refer to a table, the one with the oldest key first. PostgreSQL
    /// locks them in this order.
    static List<Relation> referencingInLockOrder(CatalogView catalog, int table) {
        return catalog.referencing(table).stream()
                .sorted(Comparator.comparingLong(other -> oldestKey(other, table)))
                .toList();
    }

    private static long oldestKey(Relation table, int referenced) {
        return ReferencedPartitions.keysTo(table, referenced).stream()
                .mapToLong(key -> Integer.toUnsignedLong(key.oid()))
                .min()
                .orElseThrow();
    }

    /// A foreign key, and the table that has it.
    record Owned(int child, Constraint constraint) {}

    /// Returns the foreign keys that must be validated when these columns get new values. Locks
    /// their other tables now, because a restart is cheap only before rows are written.
    List<Owned> lockKeysOver(Relation table, List<Integer> changed, int mode) {
        var found = new ArrayList<Owned>();
        for (var constraint : table.constraints()) {
            var key = constraint.foreign();
            if (key != null
                    && (!Collections.disjoint(constraint.columns(), changed)
                            || refersTo(constraint, table, changed))) {
                ddl.lock(Objects.requireNonNull(ddl.view().relation(key.table())), mode);
                found.add(new Owned(table.oid(), constraint));
            }
        }
        for (var child : referencingInLockOrder(ddl.view(), table.oid())) {
            for (var constraint : child.constraints()) {
                if (child.oid() != table.oid() && refersTo(constraint, table, changed)) {
                    ddl.lock(child, mode);
                    found.add(new Owned(child.oid(), constraint));
                }
            }
        }
        found.removeIf(key ->
                !key.constraint.isValidated()
                        || InheritanceTree.isForReferencedPartition(
                                key.child == table.oid() ? table : ddl.current(key.child),
                                key.constraint));
        return found;
    }

    private static boolean refersTo(Constraint constraint, Relation table, List<Integer> columns) {
        var key = constraint.foreign();
        return key != null
                && key.table() == table.oid()
                && !Collections.disjoint(key.columns(), columns);
    }

    /// Checks the foreign keys after a column's type has changed. Throws 42804 if a pair of columns
    /// can no longer be compared.
    void checkTypes(Relation table) {
        for (var constraint : table.constraints()) {
            var key = constraint.foreign();
            var parent = key == null ? null : ddl.view().relation(key.table());
            if (parent != null) {
                checkTypes(table, constraint, parent.oid() == table.oid() ? table : parent);
            }
        }
        for (var child : ddl.view().referencing(table.oid())) {
            for (var constraint : child.constraints()) {
                var key = constraint.foreign();
                if (key != null && key.table() == table.oid() && child.oid() != table.oid()) {
                    checkTypes(child, constraint, table);
                }
            }
        }
    }

    private void checkTypes(Relation child, Constraint constraint, Relation parent) {
        var key = constraint.foreign();
        for (int i = 0; key != null && i < key.columns().size(); i++) {
            checkTypes(
                    constraint.name(),
                    child.column(constraint.columns().get(i)),
                    parent.column(key.columns().get(i)));
        }
    }

    private void checkTypes(String name, Column child, Column parent) {
        if (!areComparable(child.type(), parent.type())) {
            var texts = new StoredSqlWriter(ddl);
            throw SqlErrors.typeMismatch(
                            "foreign key constraint \"" + name + "\" cannot be implemented")
                    .withDetail(
                            "Key columns \"%s\" and \"%s\" are of incompatible types: %s and %s."
                                    .formatted(
                                            child.name(),
                                            parent.name(),
                                            texts.typeName(child.type()),
                                            texts.typeName(parent.type())));
        }
    }

    private boolean areComparable(int child, int parent) {
        int own = base(child);
        int referenced = base(parent);
        if (own == referenced || BuiltInOperators.exact("=", referenced, own) != null) {
            return true;
        }
        var cast = BuiltInCasts.of(own, referenced);
        return cast != null && cast.context() == CastContext.IMPLICIT;
    }

    private int base(int oid) {
        int base = ddl.view().baseOid(oid);
        return base == Oids.VARCHAR ? Oids.TEXT : base;
    }

    private static int setColumn(String name, List<Column> children) {
        for (var child : children) {
            if (child.name().equals(name)) {
                return child.number();
            }
        }
        throw SqlErrors.invalidColumnReference(
                "column \"%s\" referenced in ON DELETE SET action must be part of foreign key"
                        .formatted(name));
    }

    private String name(
            RelationDraft table, TableElement.Constraint constraint, List<String> columns) {
        var given = constraint.conname();
        if (given == null) {
            return naming.constraint(
                    table.name,
                    GeneratedNames.columns(columns),
                    "fkey",
                    table.namespace,
                    table.constraintNames());
        }
        table.checkNewConstraintName(given);
        return given;
    }
}
