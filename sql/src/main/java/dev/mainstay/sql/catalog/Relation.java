package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.sql.type.Collator;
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
        implements CatalogObject {

    /// Creates a relation without triggers, and with the default replica identity.
    public Relation(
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
            List<Reference> references) {
        this(
                oid,
                namespace,
                name,
                kind,
                owner,
                columns,
                indexes,
                constraints,
                storage,
                definition,
                sequence,
                rowType,
                rowArrayType,
                session,
                isUnlogged,
                isPopulated,
                options,
                version,
                references,
                List.of(),
                ReplicaIdentity.DEFAULT,
                RowSecurity.NONE,
                Inheritance.NONE,
                TableFlags.NONE);
    }

    /// A trigger of the relation.
    ///
    /// @param isBefore false for AFTER triggers, which fire when the statement has written all rows
    /// @param isForEachRow false for statement triggers
    /// @param columns those of UPDATE OF; empty for all
    /// @param condition the WHEN clause as SQL over `old` and `new`, or null
    /// @param isConstraint whether it is a constraint trigger, which can be deferred
    /// @param oldTable the name of the OLD transition table, or null; likewise `newTable`
    /// @param isInstead whether it is a view's INSTEAD OF trigger
    public record Trigger(
            int oid,
            String name,
            int function,
            boolean isBefore,
            boolean isForEachRow,
            List<TriggerEvent> events,
            List<Integer> columns,
            @Nullable String condition,
            List<String> arguments,
            TriggerFiring enabled,
            boolean isConstraint,
            boolean isDeferrable,
            boolean isDeferred,
            @Nullable String oldTable,
            @Nullable String newTable,
            boolean isInstead) {

        public static final int SUPPRESS_REDUNDANT_UPDATES = 1291;
        public static final int TSVECTOR_UPDATE = 3752;
        public static final int TSVECTOR_UPDATE_COLUMN = 3753;

        /// Returns whether the trigger fires before a row is written, and may change the row.
        public boolean firesBeforeWrite() {
            return isBefore || isInstead;
        }

        /// Returns whether the function is one of the three built-in trigger functions.
        public boolean isBuiltIn() {
            return function == SUPPRESS_REDUNDANT_UPDATES || updatesVector();
        }

        public boolean updatesVector() {
            return function == TSVECTOR_UPDATE || function == TSVECTOR_UPDATE_COLUMN;
        }

        public boolean hasTransitionTables() {
            return oldTable != null || newTable != null;
        }

        public boolean isEnabled(boolean isReplica) {
            return enabled == TriggerFiring.ALWAYS
                    || enabled == (isReplica ? TriggerFiring.REPLICA : TriggerFiring.ORIGIN);
        }

        public Trigger with(String name, @Nullable String condition, TriggerFiring enabled) {
            return new Trigger(
                    oid,
                    name,
                    function,
                    isBefore,
                    isForEachRow,
                    events,
                    columns,
                    condition,
                    arguments,
                    enabled,
                    isConstraint,
                    isDeferrable,
                    isDeferred,
                    oldTable,
                    newTable,
                    isInstead);
        }
    }

    /// A dependency: an object that one of the relation's SQL texts names, and that therefore
    /// cannot be dropped without CASCADE.
    ///
    /// @param dependent which text: 0 for the definition, a column's number for its default, or the
    ///   oid of an index or constraint for its expressions
    /// @param catalog as for [CatalogView#comment]
    /// @param column 0 for the whole object
    public record Reference(int dependent, int catalog, int object, int column) {}

    /// A column; a row of `pg_attribute`.
    ///
    /// @param number the attribute number, from 1
    /// @param defaultText the default as SQL; with `isGenerated`, the expression of GENERATED
    ///   ALWAYS AS
    /// @param missing the value in rows that are older than the column, as text; null for NULL
    /// @param dimensions the declared dimensions of an array type; only shown
    /// @param settings those of SET STATISTICS, STORAGE, COMPRESSION (by these names in lower case)
    ///   and SET (…); only shown
    public record Column(
            int number,
            String name,
            int type,
            int typmod,
            boolean isNotNull,
            @Nullable String defaultText,
            IdentityKind identity,
            boolean isGenerated,
            boolean isDropped,
            @Nullable String missing,
            int collation,
            int dimensions,
            Map<String, String> settings) {

        Column nullable() {
            return new Column(
                    number,
                    name,
                    type,
                    typmod,
                    false,
                    defaultText,
                    identity,
                    isGenerated,
                    isDropped,
                    missing,
                    collation,
                    dimensions,
                    settings);
        }
    }

    /// An index. The primary index of a table holds the rows themselves. A table without a primary
    /// key stores its rows under a hidden row number.
    ///
    /// @param storage the number under which entries are stored
    /// @param predicate the condition of a partial index, as SQL
    /// @param isReady whether writers maintain it; with `isValid`, readers may use it
    /// @param isDeferrable whether rows may share a key until it is checked. Each row then has its
    ///   own entry, and a primary index holds no rows. False for the deferrable keys of old tables,
    ///   which are checked at once
    /// @param classOptions the options of each part's operator class; empty if no part has any
    /// @param exclusionOperators the operator of each part if the index enforces an exclusion
    ///   constraint, else empty
    /// @param hasRecords whether the index records the entries that it made for each row
    public record Index(
            int oid,
            String name,
            int storage,
            List<Part> parts,
            List<Integer> included,
            boolean isUnique,
            boolean isPrimary,
            boolean areNullsDistinct,
            @Nullable String predicate,
            boolean isReady,
            boolean isValid,
            String method,
            Map<String, String> options,
            boolean isDeferrable,
            List<Map<String, String>> classOptions,
            List<Integer> exclusionOperators,
            boolean hasRecords) {

        /// Returns whether the index has one entry for each row, in the order of its columns. Every
        /// other method has an entry for each token of a row.
        public boolean isBtree() {
            return method.equals("btree");
        }

        public boolean isExclusion() {
            return !exclusionOperators.isEmpty();
        }

        /// Returns the same index under a storage number, marked invalid so that no query uses it.
        Index unusable(int number) {
            return new Index(
                    oid,
                    name,
                    number,
                    parts,
                    included,
                    isUnique,
                    isPrimary,
                    areNullsDistinct,
                    predicate,
                    isReady,
                    false,
                    method,
                    options,
                    isDeferrable,
                    classOptions,
                    exclusionOperators,
                    hasRecords);
        }

        /// Returns how many of the first parts are columns of the table.
        public int plainColumns() {
            return (int) parts.stream().takeWhile(part -> part.column() != 0).count();
        }

        public boolean hasExpressions() {
            return plainColumns() < parts.size();
        }

        public boolean isComputed() {
            return predicate != null || hasExpressions();
        }

        /// Returns whether the index may hold entries of rows that were deleted or changed. Without
        /// records, a writer finds a row's entries by an evaluation that may give another result.
        public boolean mayHaveStaleEntries() {
            return !hasRecords && isComputed();
        }

        /// Returns whether the table's rows are stored under this index's keys.
        public boolean holdsRows() {
            return isPrimary && !isDeferrable;
        }

        /// Returns whether keys are unique at all times, even within a statement.
        public boolean isAlwaysUnique() {
            return isUnique && !isDeferrable;
        }
    }

    /// A key column of an index: an attribute number in `column`, or 0 and SQL in `expression`.
    ///
    /// @param keyVersion the version of the key encoding; it changes only when the index is rebuilt
    /// @param collator the order of the keys, which an operator class such as `text_pattern_ops`
    ///   makes "C" under any `collation`
    public record Part(
            int column,
            @Nullable String expression,
            int type,
            boolean isDescending,
            boolean areNullsFirst,
            int operatorClass,
            int collation,
            int keyVersion,
            Collator collator) {

        /// Returns the same key for another column number, or another text of its expression.
        public Part withSource(int number, @Nullable String sql) {
            return new Part(
                    number,
                    sql,
                    type,
                    isDescending,
                    areNullsFirst,
                    operatorClass,
                    collation,
                    keyVersion,
                    collator);
        }

        /// Returns the column with the newest forms of its keys.
        public Part renewed(int version) {
            return new Part(
                    column,
                    expression,
                    type,
                    isDescending,
                    areNullsFirst,
                    operatorClass,
                    collation,
                    version,
                    collator.current());
        }
    }

    /// A table constraint; a row of `pg_constraint`.
    ///
    /// @param index the index that enforces it; for a foreign key, the referenced table's unique
    ///   index
    /// @param expression the condition of a CHECK, as SQL
    /// @param foreign the details of a foreign key, else null
    public record Constraint(
            int oid,
            String name,
            ConstraintKind kind,
            List<Integer> columns,
            int index,
            @Nullable String expression,
            @Nullable ForeignKey foreign,
            boolean isDeferrable,
            boolean isDeferred,
            boolean isValidated,
            boolean isNoInherit) {}

    /// The table and columns that a foreign key refers to, and its actions.
    public record ForeignKey(
            int table,
            List<Integer> columns,
            ForeignKeyAction onUpdate,
            ForeignKeyAction onDelete,
            ForeignKeyMatch match,
            List<Integer> setColumns) {}

    /// A sequence's definition; its current value is stored separately.
    ///
    /// @param ownerTable with `ownerColumn`, the column that owns the sequence, or 0
    /// @param first the first value under the current storage number; RESTART changes both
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
            long first) {}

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
                .filter(index -> !index.holdsRows() && index.storage != 0)
                .forEach(i -> storages.add(i.storage));
        return storages;
    }
}
