package dev.mainstay.sql.ddl.table;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt.IndexStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GeneratedNames;
import dev.mainstay.sql.ddl.IndexStorage;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.ddl.index.CreateIndex;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// ATTACH and DETACH PARTITION, for tables and for indexes.
///
/// A statement that adds or removes a partition stores the parent's descriptor again, so that
/// concurrent DDL starts over with the new list of partitions. It does the same to each table whose
/// bound it narrows, which the writers of that table notice when they lock it.
public final class PartitionDdl {
    private final DdlStatement ddl;

    public PartitionDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    private static void checkPartitioned(Relation parent) {
        if (!parent.isPartitioned()) {
            throw SqlErrors.invalidObject("table \"" + parent.name() + "\" is not partitioned");
        }
    }

    void attach(Relation parent, AlterTableCmd.AttachPartition action) {
        checkPartitioned(parent);
        var bounds = new PartitionBoundDdl(ddl, parent);
        var written = action.bound();
        if (written == null) {
            throw SqlErrors.wrongObjectType("\"" + parent.name() + "\" is not an index");
        }
        var bound = bounds.read(written);
        // The default partition is locked first, as by the statements that route rows into it.
        lockDefault(parent);
        var found = ddl.get(action.name());
        var table = found.relation();
        ddl.permissions().checkOwner(found);
        if (!found.kind().isTable()) {
            throw SqlErrors.wrongObjectType(
                    "ALTER action ATTACH PARTITION cannot be performed on relation \""
                            + found.name()
                            + "\"");
        }
        var tables = InheritanceTree.withAllDescendants(ddl.view(), table);
        tables.forEach(one -> ddl.lock(one, TableLockMode.ACCESS_EXCLUSIVE));
        ddl.checkUnused(table, "ALTER TABLE");
        checkAttachable(parent, table, tables.size() > 1);
        var draft = new RelationDraft(table);
        draft.bound = bound;
        if (tables.stream().noneMatch(one -> one.oid() == parent.oid())) {
            bounds.checkFree(table.name(), bound);
        }
        new ParentLinks(ddl, draft).link(parent, "a partition");
        ddl.put(draft.build());
        PartitionParts.passTo(ddl, parent, table.oid(), _ -> true, TableLockMode.ACCESS_EXCLUSIVE);
        tables.forEach(one ->
                narrow(
                        one.oid(),
                        "partition constraint of relation \"%s\" is violated by some row"));
        announce(parent.oid(), table.oid());
    }

    private static void checkAttachable(Relation parent, Relation table, boolean hasChildren) {
        if (table.inheritance().isPartition()) {
            throw SqlErrors.wrongObjectType("\"" + table.name() + "\" is already a partition");
        }
        if (!table.inheritance().parents().isEmpty() || (hasChildren && !table.isPartitioned())) {
            throw SqlErrors.wrongObjectType(
                    "cannot attach inheritance %s as partition"
                            .formatted(
                                    table.inheritance().parents().isEmpty() ? "parent" : "child"));
        }
        ParentLinks.checkSamePersistence("attach", table.session(), parent);
        for (var column : table.columns()) {
            if (!column.isDropped() && parent.column(column.name()) == null) {
                throw SqlErrors.typeMismatch(
                                "table \"%s\" contains column \"%s\" not found in parent \"%s\""
                                        .formatted(table.name(), column.name(), parent.name()))
                        .withDetail(
                                "The new partition may contain only the columns present in"
                                        + " parent.");
            }
        }
    }

    /// Returns the default partition with its descendants, or nothing.
    private List<Relation> ofDefault(Relation parent) {
        return InheritanceTree.defaultPartition(ddl.view(), parent)
                .map(partition -> InheritanceTree.withAllDescendants(ddl.view(), partition))
                .orElse(List.of());
    }

    /// Locks the default partition before a new partition narrows its bound.
    void lockDefault(Relation parent) {
        ofDefault(parent).forEach(table -> ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE));
    }

    /// Does what a new partition, which is stored by now, means for other tables.
    void announce(int parent, int partition) {
        ddl.renew(parent, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        if (!requireNonNull(ddl.current(partition).inheritance().bound()).isDefault()) {
            ofDefault(ddl.current(parent))
                    .forEach(table ->
                            narrow(
                                    table.oid(),
                                    "updated partition constraint for default partition \"%s\""
                                            + " would be violated by some row"));
        }
        new ReferencedPartitions(ddl).extend(parent, partition);
    }

    /// Checks the rows of a table against its bounds, which have become narrower.
    private void narrow(int oid, String violation) {
        ddl.renew(oid, TableLockMode.ACCESS_EXCLUSIVE);
        var table = ddl.current(oid);
        if (!table.isPartitioned() && !ddl.rewrite().fitsBounds(ddl.rewriteContext(), table)) {
            throw new SqlException(SqlState.CHECK_VIOLATION, violation.replace("%s", table.name()))
                    .about(
                            requireNonNull(ddl.view().namespace(table.namespace())).name(),
                            table.name(),
                            null,
                            null,
                            null);
        }
    }

    /// Returns the partition that DETACH names. Another table is refused only under its lock,
    /// because running DDL may be about to give that table's name to a partition.
    Relation partition(Relation parent, AlterTableCmd.DetachPartition action) {
        checkPartitioned(parent);
        if (!action.concurrent() && !action.isFinalize()) {
            InheritanceTree.defaultPartition(ddl.view(), parent)
                    .ifPresent(table -> ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE));
        }
        var table = ddl.get(action.name()).relation();
        if (!table.inheritance().parents().contains(parent.oid())) {
            if (CatalogKeys.isUserDefined(table.oid())) {
                ddl.locks.lockShared(
                        table,
                        action.concurrent()
                                ? TableLockMode.SHARE_UPDATE_EXCLUSIVE
                                : TableLockMode.ACCESS_EXCLUSIVE);
            }
            throw SqlErrors.undefinedTable(
                    "relation \"%s\" is not a partition of relation \"%s\""
                            .formatted(table.name(), parent.name()));
        }
        return table;
    }

    /// Makes a partition a table of its own. It keeps its indexes, keys and checks, and loses the
    /// triggers of its parent.
    void detach(Relation parent, Relation partition) {
        InheritanceTree.defaultPartition(ddl.view(), parent)
                .ifPresent(table -> ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE));
        // A statement that routes rows through the parent holds the locks of the tables that it
        // fills.
        InheritanceTree.withAllDescendants(ddl.view(), partition)
                .forEach(one -> ddl.lock(one, TableLockMode.ACCESS_EXCLUSIVE));
        new ReferencedPartitions(ddl).checkUnreferenced(partition, TableLockMode.ACCESS_SHARE);
        ddl.checkNotWritten(partition, "ALTER TABLE");
        var table = ddl.current(partition.oid());
        var draft = new RelationDraft(table);
        draft.parents.clear();
        draft.bound = null;
        draft.isDetaching = false;
        draft.inheritedOnly.clear();
        new NotNullDdl(ddl, draft).keepOrphans();
        var keys =
                table.constraints().stream()
                        .filter(key -> InheritanceTree.isForReferencedPartition(table, key))
                        .map(Constraint::oid)
                        .toList();
        draft.parentParts.keySet().retainAll(keys);
        var naming = new GeneratedNames(ddl);
        table.constraints().stream()
                .filter(key ->
                        key.foreign() != null
                                && table.inheritance().parentPart(key.oid()) != 0
                                && !keys.contains(key.oid()))
                .sorted(Comparator.comparing(Constraint::name))
                .forEach(key -> ownForeignKey(draft, key, naming));
        ddl.put(draft.build());
        new ReferencedPartitions(ddl).removeKeysTo(partition);
        new ObjectRemoval(ddl)
                .drop(
                        table.triggers().stream()
                                .filter(trigger ->
                                        table.inheritance().parentPart(trigger.oid()) != 0)
                                .map(trigger ->
                                        new ObjectAddress(
                                                BuiltInObjects.CLASS_TRIGGER, trigger.oid(), 0))
                                .toList(),
                        DropBehavior.RESTRICT);
        ddl.renew(parent.oid(), TableLockMode.SHARE_UPDATE_EXCLUSIVE);
    }

    /// Lets a foreign key that was the parent's guard the referenced rows by itself.
    private void ownForeignKey(RelationDraft table, Constraint key, GeneratedNames naming) {
        ddl.lock(
                ddl.current(requireNonNull(key.foreign()).table()),
                TableLockMode.SHARE_ROW_EXCLUSIVE);
        new ReferencedPartitions(ddl).addKeysBelow(table, key, naming);
    }

    /// Locks, from the top, the tables whose indexes become valid together with a table's index.
    /// Locking them on the way up would deadlock with DDL on its way down, as in `pg_restore -j`.
    void lockAbove(Relation table, int index) {
        int above = table.inheritance().parentPart(index);
        if (above != 0) {
            var parent = ddl.current(table.inheritance().parents().getFirst());
            lockAbove(parent, above);
            ddl.lock(parent, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        }
    }

    /// ALTER INDEX … ATTACH PARTITION.
    void attachIndex(Relation parent, Index index, RangeVar name) {
        if (!parent.isPartitioned()) {
            throw SqlErrors.wrongObjectType(
                    "ALTER action ATTACH PARTITION cannot be performed on relation \""
                            + index.name()
                            + "\"");
        }
        var found = ddl.get(name);
        var own = found.index();
        var table = found.relation();
        if (own == null) {
            throw SqlErrors.invalidObject("\"" + found.name() + "\" is not an index");
        }
        ddl.permissions().checkOwner(found);
        ddl.lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        if (table.inheritance().parentPart(own.oid()) != index.oid()) {
            var draft = new RelationDraft(table);
            var parts = new PartitionParts(ddl, new GeneratedNames(ddl), parent, draft);
            var refusal =
                    "cannot attach index \"%s\" as a partition of index \"%s\""
                            .formatted(own.name(), index.name());
            var obstacle =
                    InheritanceTree.childPart(table, index.oid()) != 0
                            ? "Another index is already attached for partition \"%s\"."
                                    .formatted(table.name())
                            : table.inheritance().parentPart(own.oid()) != 0
                                    ? "Index \"%s\" is already attached to another index."
                                            .formatted(own.name())
                                    : table.inheritance().parents().contains(parent.oid())
                                            ? null
                                            : "Index \"%s\" is not an index on any partition of table \"%s\"."
                                                    .formatted(own.name(), parent.name());
            if (obstacle != null) {
                throw SqlErrors.wrongState(refusal).withDetail(obstacle);
            }
            if (!parts.matches(index, own)) {
                throw SqlErrors.invalidObject(refusal)
                        .withDetail("The index definitions do not match.");
            }
            if (PartitionParts.keyOf(parent.constraints(), index) != null
                    && PartitionParts.keyOf(table.constraints(), own) == null) {
                throw SqlErrors.invalidObject(refusal)
                        .withDetail(
                                "The index \"%s\" belongs to a constraint in table \"%s\" but no constraint exists for index \"%s\"."
                                        .formatted(index.name(), parent.name(), own.name()));
            }
            parts.link(index, own);
            ddl.put(draft.build());
        }
        validate(parent.oid(), index.oid());
    }

    /// Marks a partitioned index valid once every partition has a valid index for it.
    private void validate(int oid, int index) {
        var table = ddl.current(oid);
        if (requireNonNull(table.index(index)).isValid()
                || !ddl.view().children(oid).stream()
                        .allMatch(partition ->
                                partition.indexes().stream()
                                        .anyMatch(own ->
                                                own.isValid()
                                                        && partition
                                                                        .inheritance()
                                                                        .parentPart(own.oid())
                                                                == index))) {
            return;
        }
        ddl.lock(table, TableLockMode.SHARE_UPDATE_EXCLUSIVE);
        var draft = new RelationDraft(table);
        draft.indexes.replaceAll(one -> one.oid() == index ? IndexStorage.updated(one, ddl) : one);
        ddl.put(draft.build());
        int above = table.inheritance().parentPart(index);
        if (above != 0) {
            validate(table.inheritance().parents().getFirst(), above);
        }
    }

    /// Marks the indexes that a statement with ONLY has added as invalid, if there are partitions
    /// that lack them.
    void invalidateNewIndexes(Relation before) {
        var after = ddl.current(before.oid());
        if (after.isPartitioned() && !ddl.view().children(before.oid()).isEmpty()) {
            var draft = new RelationDraft(after);
            draft.indexes.replaceAll(
                    index -> before.index(index.oid()) == null ? index.withIsValid(false) : index);
            ddl.put(draft.build());
        }
    }

    /// Runs [CreateIndex], and gives the index to the table's partitions unless ONLY forbids it.
    public @Nullable Index createIndex(IndexStmt statement, boolean mayDefer) {
        return new CreateIndex(ddl)
                .run(
                        statement,
                        mayDefer,
                        table -> {
                            if (statement.relation().inh()) {
                                PartitionParts.passDown(ddl, table, TableLockMode.SHARE);
                            } else {
                                invalidateNewIndexes(table);
                            }
                        });
    }
}
