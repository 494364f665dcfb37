package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.kind.ForeignKeyAction;
import dev.mainstay.sql.kind.ForeignKeyMatch;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.kind.TriggerFiring;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Anything of `pg_class` but indexes: r table, v view, m materialized view, S sequence, c
/// composite type. System relations are among them: those with a `definition` are views like any
/// other, the rest are computed.
///
/// @param columns by attribute number, from 1, dropped ones included
/// @param indexes of a table; the primary key's first
/// @param storage the number under which rows are stored; changes with TRUNCATE and rewrites
/// @param definition a view's query as SQL, else null
/// @param references see there; also to columns of the relation itself
/// @param version goes up with each change of the descriptor; transactions rely on it
/// @param rowType the composite type of its rows, `rowArrayType` that of arrays of them; 0 if none
/// @param session the session that a temporary relation belongs to, else 0
/// @param triggers by name
/// @param isUnlogged shown to users, and without effect: its rows are as safe as others
/// @param isPopulated false for a materialized view WITH NO DATA, which can't be read
/// @param options of WITH (…), as text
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
        List<Trigger> triggers)
        implements CatalogObject {

    /// One without triggers.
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
                List.of());
    }

    /// A trigger of the table.
    ///
    /// @param isBefore else it fires when the statement has written all rows
    /// @param isForEachRow else once a statement
    /// @param columns of UPDATE OF; empty for all
    /// @param condition of WHEN as SQL over `old` and `new`, or null
    /// @param enabled O usually, R where `session_replication_role` is replica, A always, D never
    /// @param isConstraint whether it can be deferred, as `isDeferrable` and `isDeferred` say
    /// @param oldTable under which name its function finds all rows that the statement changed, as
    ///   they were, or null; `newTable` likewise as they are
    /// @param isInstead of a view: its function does what the statement wants of a row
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

        /// Whether it comes before a row is written, and may change it.
        public boolean isEarly() {
            return isBefore || isInstead;
        }

        /// Whether its function is `suppress_redundant_updates_trigger`, the only one of
        /// PostgreSQL's own that there is.
        public boolean isForChanges() {
            return function == SUPPRESS_REDUNDANT_UPDATES;
        }

        public boolean hasTables() {
            return oldTable != null || newTable != null;
        }

        public boolean isEnabled(boolean isReplica) {
            return enabled == TriggerFiring.ALWAYS
                    || enabled == (isReplica ? TriggerFiring.REPLICA : TriggerFiring.ORIGIN);
        }
    }

    /// An object that SQL texts of this relation name, and that therefore can't just be dropped.
    ///
    /// @param dependent which text: 0 the definition, a column's number its default, an index's or
    ///   a constraint's oid their expressions
    /// @param catalog as for [CatalogView#comment]
    /// @param column 0 for the whole object
    public record Reference(int dependent, int catalog, int object, int column) {}

    /// A column. `defaultText` is SQL; with `generated` it is the expression of GENERATED ALWAYS
    /// AS.
    ///
    /// @param identity a always, d by default, else 0
    /// @param missing what rows that are older than the column have: text form, null for NULL
    /// @param number from 1
    /// @param dimensions of an array type as it was written; nothing depends on it
    /// @param settings of SET STATISTICS, STORAGE, COMPRESSION (by these names in lower case) and
    ///   SET (…); no answer depends on them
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

    /// An index. The primary index of a table (`isPrimary`) holds the rows themselves; a table
    /// without a primary key has none, and its rows lie under a hidden row number.
    ///
    /// @param storage the number under which entries are stored
    /// @param predicate of a partial index, as SQL
    /// @param isReady writers maintain it; `isValid` readers may use it
    /// @param isDeferrable rows may share a key until it is checked, so that each has an entry of
    ///   its own; a primary one holds no rows then. False for deferrable keys of old tables, which
    ///   are checked at once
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
            boolean isDeferrable) {

        /// The same index under a storage number, marked so that no query uses it.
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
                    isDeferrable);
        }

        /// Whether the table's rows themselves lie under its keys.
        public boolean holdsRows() {
            return isPrimary && !isDeferrable;
        }

        /// Whether no two rows have the same key, whenever one looks.
        public boolean isAlwaysUnique() {
            return isUnique && !isDeferrable;
        }
    }

    /// A column of an index: `column` is its number, or 0 for `expression`, SQL.
    ///
    /// @param keyVersion how the values are written in keys; it stays as long as the entries do
    public record Part(
            int column,
            @Nullable String expression,
            int type,
            boolean isDescending,
            boolean areNullsFirst,
            int operatorClass,
            int collation,
            int keyVersion) {

        public Part withKeyVersion(int version) {
            return new Part(
                    column,
                    expression,
                    type,
                    isDescending,
                    areNullsFirst,
                    operatorClass,
                    collation,
                    version);
        }
    }

    /// A constraint: p primary key, u unique, c check, f foreign key.
    ///
    /// @param index that enforces it, or of a foreign key: the referenced table's unique index
    /// @param expression of a check, as SQL
    /// @param foreign of a foreign key, else null
    public record Constraint(
            int oid,
            String name,
            ConstraintKind kind,
            List<Integer> columns,
            int index,
            @Nullable String expression,
            @Nullable Foreign foreign,
            boolean isDeferrable,
            boolean isDeferred,
            boolean isValidated,
            boolean isNoInherit) {}

    /// What a foreign key refers to. Actions: a none, r restrict, c cascade, n set null, d set
    /// default; `match` s simple, f full.
    public record Foreign(
            int table,
            List<Integer> columns,
            ForeignKeyAction onUpdate,
            ForeignKeyAction onDelete,
            ForeignKeyMatch match,
            List<Integer> setColumns) {}

    /// A sequence's definition; its values are kept apart.
    ///
    /// @param first what it gives first under its present storage number; RESTART changes both
    /// @param ownerTable the table whose column owns it, with `ownerColumn`, or 0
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

    /// The column of this number; also a dropped one.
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

    /// The index under whose keys the rows lie, or null.
    public @Nullable Index rowIndex() {
        var primary = primary();
        return primary != null && primary.holdsRows() ? primary : null;
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.RELATION, oid);
    }

    /// Whether an option such as `security_barrier` is set, in any of the ways to write true.
    public boolean isOn(String option) {
        var value = options.getOrDefault(option, "").toLowerCase(Locale.ROOT);
        return value.startsWith("t")
                || value.startsWith("y")
                || value.equals("on")
                || value.equals("1");
    }
}
