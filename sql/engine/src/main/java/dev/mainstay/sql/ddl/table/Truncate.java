package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.TableStmt.TruncateStmt;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// TRUNCATE: gives each table a new, empty storage number.
public final class Truncate {

    private final DdlStatement ddl;
    private final Map<Integer, Relation> tables = new LinkedHashMap<>();

    /// The tables that are truncated only with their parents, and need no privilege of their own.
    private final Set<Integer> children = new HashSet<>();

    public Truncate(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(TruncateStmt statement) {
        for (var name : statement.relations()) {
            var found = ddl.get(name);
            if (!found.kind().isTable()) {
                throw ObjectErrors.wrongKind(found.name(), "a table");
            }
            var table = found.relation();
            if (table.isPartitioned() && !name.inh()) {
                throw SqlErrors.wrongObjectType("cannot truncate only a partitioned table")
                        .withHint(
                                "Do not specify the ONLY keyword, or use TRUNCATE ONLY on the"
                                        + " partitions directly.");
            }
            children.remove(table.oid());
            // As in PostgreSQL, the first mention of a table decides about its children.
            if (tables.putIfAbsent(table.oid(), table) == null && name.inh()) {
                InheritanceTree.withDescendants(ddl.view(), table).stream()
                        .filter(child -> tables.putIfAbsent(child.oid(), child) == null)
                        .forEach(child -> children.add(child.oid()));
            }
        }
        if (statement.behavior() == DropBehavior.CASCADE) {
            addReferencing();
        } else if (!ddl.context.env().isMirrorSession()) {
            // A mirror's publisher has checked, and names no partitioned or unlogged table.
            checkReferences(statement);
        }
        for (var table : tables.values()) {
            if (!children.contains(table.oid())) {
                AccessControl.checkAny(ddl.view(), ddl.owner(), table, "D");
            }
            ddl.lock(table, TableLockMode.ACCESS_EXCLUSIVE);
            ddl.checkUnused(table, "TRUNCATE");
        }
        tables.values().forEach(table -> fire(table, true));
        for (var table : tables.values()) {
            if (!table.isPartitioned()) {
                var rebuild = new TableRebuild(ddl);
                rebuild.requireChangeLogs(table, "truncate");
                rebuild.empty(table, new RelationDraft(table));
            }
            if (statement.restartSeqs()) {
                restart(table);
            }
        }
        log(statement);
        tables.values().forEach(table -> fire(table, false));
    }

    private void log(TruncateStmt statement) {
        var log = ddl.context.transaction().changeLog();
        var oids =
                tables.values().stream()
                        .filter(Publication::isPublishable)
                        .map(Relation::oid)
                        .toList();
        if (!oids.isEmpty() && log.isOn()) {
            if (tables.values().stream().allMatch(Relation::isPartitioned)) {
                // No storage has changed, but the undo procedures read only the logs of DDL.
                ddl.editor.put(Objects.requireNonNull(ddl.view().relation(oids.getFirst())));
            }
            log.add(
                    new ChangeRecord.Truncate(
                            oids,
                            statement.behavior() == DropBehavior.CASCADE,
                            statement.restartSeqs()));
        }
    }

    private void fire(Relation table, boolean isBefore) {
        for (var trigger : table.triggers()) {
            if (trigger.isEnabled(ddl.context.env().isReplicaSession())
                    && trigger.isBefore() == isBefore
                    && trigger.events().contains(TriggerEvent.TRUNCATE)) {
                ddl.context
                        .env()
                        .triggers()
                        .call(table, trigger, TriggerEvent.TRUNCATE, null, null, null, null);
            }
        }
    }

    /// Returns the tables that refer to a table, with their partitions, which have no key of their
    /// own for a referenced partition.
    private List<Relation> referencing(Relation table) {
        return ddl.view().referencing(table.oid()).stream().flatMap(this::withPartitions).toList();
    }

    /// Returns those of [#referencing] that have an enforced key to the table.
    private List<Relation> enforcing(Relation table) {
        return ddl.view().referencing(table.oid()).stream()
                .filter(other ->
                        ReferencedPartitions.keysTo(other, table.oid()).stream()
                                .anyMatch(Constraint::isEnforced))
                .flatMap(this::withPartitions)
                .toList();
    }

    private Stream<Relation> withPartitions(Relation table) {
        return table.isPartitioned()
                ? InheritanceTree.withAllDescendants(ddl.view(), table).stream()
                : Stream.of(table);
    }

    private void addReferencing() {
        var reached = List.copyOf(tables.values());
        while (!reached.isEmpty()) {
            var next = new LinkedHashMap<Integer, Relation>();
            for (var table : reached) {
                for (var referencing : referencing(table)) {
                    if (!tables.containsKey(referencing.oid())) {
                        ddl.notice("truncate cascades to table \"" + referencing.name() + "\"");
                        tables.put(referencing.oid(), referencing);
                        next.put(referencing.oid(), referencing);
                    }
                }
            }
            reached = List.copyOf(next.values());
        }
    }

    private void checkReferences(TruncateStmt statement) {
        var emptied = new HashSet<>(tables.keySet());
        statement.skipped().stream()
                .map(name -> ddl.get(name).relation())
                .flatMap(this::withPartitions)
                .forEach(table -> emptied.add(table.oid()));
        for (var table : tables.values()) {
            for (var referencing : enforcing(table)) {
                if (!emptied.contains(referencing.oid())) {
                    throw SqlErrors.notSupported(
                                    "cannot truncate a table referenced in a foreign key"
                                            + " constraint")
                            .withDetail(
                                    "Table \"%s\" references \"%s\"."
                                            .formatted(referencing.name(), table.name()))
                            .withHint(
                                    "Truncate table \"%s\" at the same time, or use TRUNCATE ..."
                                                    .formatted(referencing.name())
                                            + " CASCADE.");
                }
            }
        }
    }

    private void restart(Relation table) {
        for (var relation : ddl.view().relationsMentioning(table.oid())) {
            var sequence = relation.sequence();
            if (sequence != null && sequence.ownerTable() == table.oid()) {
                ddl.permissions().checkOwner(new DdlStatement.Resolved(relation, null));
                new SequenceDdl(ddl).restart(relation);
            }
        }
    }
}
