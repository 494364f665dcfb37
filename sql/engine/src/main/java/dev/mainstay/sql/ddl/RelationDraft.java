package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Inheritance;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.PartitionKey;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Relation.Reference;
import dev.mainstay.sql.catalog.Relation.Sequence;
import dev.mainstay.sql.catalog.ReplicaIdentity;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.catalog.TableFlags;
import dev.mainstay.sql.catalog.Trigger;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a relation's descriptor, for the statement that creates or changes it.
public final class RelationDraft {

    public final int oid;
    public int namespace;
    public String name;
    public RelationKind kind;
    public int owner;
    public final List<Column> columns = new ArrayList<>();
    public final List<Index> indexes = new ArrayList<>();
    public final List<Constraint> constraints = new ArrayList<>();
    public final List<Reference> references = new ArrayList<>();
    public final List<Trigger> triggers = new ArrayList<>();
    public int storage;
    public @Nullable String definition;
    public @Nullable Sequence sequence;
    public int rowType;
    public int rowArrayType;
    public long session;
    public boolean isUnlogged;
    public boolean isPopulated;
    public Map<String, String> options = new LinkedHashMap<>();
    public ReplicaIdentity replicaIdentity;
    public RowSecurity rowSecurity;

    public TableFlags flags;

    /// The fields of [Inheritance].
    public final List<Integer> parents = new ArrayList<>();

    public @Nullable PartitionKey partitionKey;
    public @Nullable PartitionBound bound;
    public boolean isDetaching;
    public final Set<Integer> inheritedOnly = new HashSet<>();
    public final Map<Integer, Integer> parentParts = new HashMap<>();
    private final long version;

    /// Starts a new relation.
    public RelationDraft(int oid, int namespace, String name, RelationKind kind, int owner) {
        this(Relation.of(oid, namespace, name, kind, owner));
    }

    public RelationDraft(Relation relation) {
        oid = relation.oid();
        namespace = relation.namespace();
        name = relation.name();
        kind = relation.kind();
        owner = relation.owner();
        columns.addAll(relation.columns());
        indexes.addAll(relation.indexes());
        constraints.addAll(relation.constraints());
        references.addAll(relation.references());
        triggers.addAll(relation.triggers());
        storage = relation.storage();
        definition = relation.definition();
        sequence = relation.sequence();
        rowType = relation.rowType();
        rowArrayType = relation.rowArrayType();
        session = relation.session();
        isUnlogged = relation.isUnlogged();
        isPopulated = relation.isPopulated();
        options.putAll(relation.options());
        replicaIdentity = relation.replicaIdentity();
        rowSecurity = relation.rowSecurity();
        version = relation.version();
        flags = relation.flags();
        var inheritance = relation.inheritance();
        parents.addAll(inheritance.parents());
        partitionKey = inheritance.key();
        bound = inheritance.bound();
        isDetaching = inheritance.isDetaching();
        inheritedOnly.addAll(inheritance.inheritedOnly());
        parentParts.putAll(inheritance.parentParts());
    }

    public Relation build() {
        return new Relation(
                oid,
                namespace,
                name,
                kind,
                owner,
                List.copyOf(columns),
                partitionKey == null
                        ? List.copyOf(indexes)
                        : indexes.stream().map(index -> index.withStorage(0)).toList(),
                List.copyOf(constraints),
                partitionKey == null ? storage : 0,
                definition,
                sequence,
                rowType,
                rowArrayType,
                session,
                isUnlogged,
                isPopulated,
                Collections.unmodifiableMap(new LinkedHashMap<>(options)),
                version + 1,
                List.copyOf(references),
                List.copyOf(triggers),
                replicaIdentity,
                rowSecurity,
                inheritance(),
                flags);
    }

    /// Leaves out what is known about parts that were dropped.
    private Inheritance inheritance() {
        if (!inheritedOnly.isEmpty() || !parentParts.isEmpty()) {
            var parts = new HashSet<Integer>();
            columns.stream()
                    .filter(column -> !column.isDropped())
                    .forEach(column -> parts.add(column.number()));
            indexes.forEach(index -> parts.add(index.oid()));
            constraints.forEach(constraint -> parts.add(constraint.oid()));
            triggers.forEach(trigger -> parts.add(trigger.oid()));
            inheritedOnly.retainAll(parts);
            parentParts.keySet().retainAll(parts);
        }
        return new Inheritance(
                parents, partitionKey, bound, isDetaching, inheritedOnly, parentParts);
    }

    public @Nullable Column column(String wanted) {
        for (var column : columns) {
            if (!column.isDropped() && column.name().equals(wanted)) {
                return column;
            }
        }
        return null;
    }

    public @Nullable Index primary() {
        return !indexes.isEmpty() && indexes.getFirst().isPrimary() ? indexes.getFirst() : null;
    }

    public void change(Column column, UnaryOperator<Column> by) {
        columns.set(column.number() - 1, by.apply(column));
    }

    /// Adds an index; the primary key's comes first.
    public void add(Index index) {
        if (index.isPrimary()) {
            indexes.addFirst(index);
        } else {
            indexes.add(index);
        }
    }

    /// Replaces the references of the SQL text `dependent`.
    public void refer(int dependent, List<Reference> now) {
        references.removeIf(reference -> reference.dependent() == dependent);
        references.addAll(now);
    }

    /// Runs CLUSTER ON or, with null, SET WITHOUT CLUSTER.
    public void clusterOn(@Nullable String index) {
        if (index == null) {
            flags = flags.withClusteredIndex(0);
            return;
        }
        var found =
                indexes.stream()
                        .filter(one -> one.name().equals(index))
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.undefinedObject(
                                        "index \"%s\" for table \"%s\" does not exist"
                                                .formatted(index, name)));
        if (found.predicate() != null) {
            throw SqlErrors.notSupported("cannot cluster on partial index \"" + index + "\"");
        }
        flags = flags.withClusteredIndex(found.oid());
    }

    /// Returns the names of the constraints, among which constraint triggers count.
    public List<String> constraintNames() {
        return Stream.concat(
                        constraints.stream().map(Constraint::name),
                        triggers.stream().filter(Trigger::isConstraint).map(Trigger::name))
                .toList();
    }

    /// Throws 42710 if a constraint has the name. A constraint trigger may have it too, unlike in
    /// PostgreSQL, because release 0.3 has allowed that and its dumps must restore.
    public void checkNewConstraintName(String given) {
        if (constraints.stream().anyMatch(other -> other.name().equals(given))) {
            throw ObjectErrors.constraintExists(given, name);
        }
    }
}
