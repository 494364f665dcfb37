package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The descriptor of a table, view, materialized view, sequence or composite type: a row of
/// `pg_class` with its columns, indexes, constraints and triggers. System relations have one too;
/// those with a `definition` are ordinary views, and the rest are computed.
///
/// @param columns in attribute order, dropped ones included
/// @param indexes a table's indexes, the primary key's first
/// @param storage the number under which rows are stored, like `relfilenode`; TRUNCATE and rewrites
///   change it
/// @param definition a view's query as SQL, else null
/// @param rowType the composite type of its rows, and `rowArrayType` its array type; 0 if none
/// @param session the session that owns a temporary relation, else 0
/// @param isUnlogged only shown to users: the rows are as durable as others
/// @param isPopulated false for a materialized view WITH NO DATA, which cannot be read
/// @param options those of WITH (…), as text
/// @param version grows with each change of the descriptor
/// @param references the objects that its SQL texts name, its own columns included
/// @param triggers sorted by name
@Copyable
public record Relation(
        int oid,
        int namespace,
        String name,
        RelationKind kind,
        int owner,
        List<Column> columns,
        List<Index> indexes,
        List<Constraint> constraints,
        int storage,
        @Nullable String definition,
        @Nullable Sequence sequence,
        int rowType,
        int rowArrayType,
        long session,
        boolean isUnlogged,
        boolean isPopulated,
        Map<String, String> options,
        long version,
        List<Reference> references,
        List<Trigger> triggers,
        ReplicaIdentity replicaIdentity,
        RowSecurity rowSecurity,
        Inheritance inheritance,
        TableFlags flags)
        implements CatalogObject, RelationBuilder.With {

    /// Returns a new relation without columns or storage.
    public static Relation of(int oid, int namespace, String name, RelationKind kind, int owner) {
        return new Relation(
                oid,
                namespace,
                name,
                kind,
                owner,
                List.of(),
                List.of(),
                List.of(),
                0,
                null,
                null,
                0,
                0,
                0,
                false,
                true,
                Map.of(),
                0,
                List.of(),
                List.of(),
                ReplicaIdentity.DEFAULT,
                RowSecurity.NONE,
                Inheritance.NONE,
                TableFlags.NONE);
    }

    /// A dependency: an object that one of the relation's SQL texts names, and that therefore
    /// cannot be dropped without CASCADE.
    ///
    /// @param dependent which text: 0 for the definition, a column's number for its default, or the
    ///   oid of an index or constraint for its expressions
    /// @param catalog as for [CatalogView#comment]
    /// @param column 0 for the whole object
    public record Reference(int dependent, int catalog, int object, int column) {
        public ObjectAddress target() {
            return new ObjectAddress(catalog, object, column);
        }
    }

    /// A sequence's definition; its current value is stored separately.
    ///
    /// @param ownerTable with `ownerColumn`, the column that owns the sequence, or 0
    /// @param first the first value under the current storage number; RESTART changes both
    @Copyable
    public record Sequence(
            int type,
            long start,
            long increment,
            long min,
            long max,
            long cache,
            boolean isCycling,
            int ownerTable,
            int ownerColumn,
            boolean isIdentity,
            long first)
            implements RelationSequenceBuilder.With {}

    public boolean isPartitioned() {
        return kind == RelationKind.PARTITIONED_TABLE;
    }

    /// Returns the column with this attribute number, even if it is dropped.
    public Column column(int number) {
        return columns.get(number - 1);
    }

    public @Nullable Column column(String name) {
        for (var column : columns) {
            if (!column.isDropped() && column.name().equals(name)) {
                return column;
            }
        }
        return null;
    }

    public @Nullable Index index(int oid) {
        for (var index : indexes) {
            if (index.oid() == oid) {
                return index;
            }
        }
        return null;
    }

    public @Nullable Constraint constraint(String name) {
        for (var constraint : constraints) {
            if (constraint.name().equals(name)) {
                return constraint;
            }
        }
        return null;
    }

    public @Nullable Index primary() {
        return !indexes.isEmpty() && indexes.getFirst().isPrimary() ? indexes.getFirst() : null;
    }

    /// Returns whether an index belongs to a DEFERRABLE key. In an old table, only the key says so.
    public boolean isDeferrable(Index index) {
        return constraints.stream()
                .anyMatch(key ->
                        key.foreign() == null && key.index() == index.oid() && key.isDeferrable());
    }

    /// Returns the index under whose keys the rows are stored, or null.
    public @Nullable Index rowIndex() {
        var primary = primary();
        return primary != null && primary.holdsRows() ? primary : null;
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.RELATION, oid);
    }

    /// Returns whether a boolean option such as `security_barrier` is true, in any spelling.
    public boolean isOn(String option) {
        var value = options.getOrDefault(option, "").toLowerCase(Locale.ROOT);
        return value.startsWith("t")
                || value.startsWith("y")
                || value.equals("on")
                || value.equals("1");
    }

    /// Returns the storage numbers under which the relation has keys.
    public List<Integer> storages() {
        var storages = new ArrayList<Integer>(storage == 0 ? List.of() : List.of(storage));
        indexes.stream()
                .filter(index -> !index.holdsRows() && index.storage() != 0)
                .forEach(i -> storages.add(i.storage()));
        return storages;
    }

    /// Returns the column, or throws 42703.
    public Column requireColumn(String column) {
        var found = column(column);
        if (found == null) {
            throw ObjectErrors.noColumn(column, name);
        }
        return found;
    }

    /// Returns the constraint that an index enforces, or null.
    public @Nullable Constraint constraintOf(Index index) {
        for (var constraint : constraints) {
            if (constraint.kind() != ConstraintKind.FOREIGN_KEY
                    && constraint.index() == index.oid()) {
                return constraint;
            }
        }
        return null;
    }

    public boolean hasVirtualColumns() {
        for (var column : columns) {
            if (column.isVirtual()) {
                return true;
            }
        }
        return false;
    }
}
