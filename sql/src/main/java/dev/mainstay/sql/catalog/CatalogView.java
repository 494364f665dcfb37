package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The catalog as one statement sees it: what was committed before its read view, and what its own
/// transaction changed. Look-ups take folded names and answer null for what does not exist.
public interface CatalogView {

    @Nullable Relation relation(int oid);

    @Nullable Relation relation(int namespace, String name);

    /// All relations, system ones included.
    Collection<Relation> relations();

    /// The table that has this index, or null.
    @Nullable Relation tableOfIndex(int index);

    /// The table that has an index of this name in this schema, or null: indexes share the tables'
    /// names.
    @Nullable Relation tableOfIndex(int namespace, String index);

    /// Foreign keys that refer to a table: the tables that have them.
    List<Relation> referencing(int table);

    @Nullable PgType type(int oid);

    @Nullable PgType type(int namespace, String name);

    Collection<PgType> types();

    /// The relation whose rows have this type or the base type of this domain, or null.
    default @Nullable Relation relationOfType(int oid) {
        var type = type(oid);
        if (type != null && type.kind() == TypeKind.DOMAIN) {
            return relationOfType(type.base());
        }
        return type == null ? null : relation(type.relation());
    }

    /// An enum type or a domain that a user made, with its checks and its default.
    @Nullable UserType userType(int oid);

    /// A function or procedure that a user made.
    @Nullable Routine routine(int oid);

    /// Those of this name, in all schemas.
    List<Routine> routines(String name);

    Collection<Routine> routines();

    /// The labels of an enum type in their order.
    List<EnumValue> labels(int enumType);

    @Nullable Namespace namespace(String name);

    @Nullable Namespace namespace(int oid);

    Collection<Namespace> namespaces();

    @Nullable Role role(String name);

    @Nullable Role role(int oid);

    Collection<Role> roles();

    /// The text of COMMENT ON; `column` 0 is the object itself. `catalog` is the oid of the catalog
    /// that lists the object, as 1259 for relations.
    @Nullable String comment(int catalog, int object, int column);

    /// Who may do what with an object; null means the defaults of its kind. `column` 0 is the
    /// object itself.
    @Nullable Grants grants(int catalog, int object, int column);

    /// What ANALYZE found out about a table, or null.
    @Nullable TableStatistics statistics(int relation);

    /// Null unless it is installed.
    @Nullable Extension extension(int oid);

    /// Everything that is stored, without what is built in.
    Collection<CatalogObject> objects();

    /// Schemas in which unqualified names are searched, `pg_catalog` included, in order.
    List<Integer> searchPath();

    /// Where unqualified names are created, or 0 if there is none.
    int creationNamespace();

    /// What others have computed from this state of the catalog, by names that they choose. Any
    /// thread.
    Map<String, Object> derived();

    /// Changes whenever anything here does: plans made for another one are checked again.
    long epoch();

    record Namespace(int oid, String name, int owner) implements CatalogObject {
        @Override
        public Key key() {
            return CatalogKeys.object(CatalogPrefix.SCHEMA, oid);
        }
    }

    /// @param password as stored: `SCRAM-SHA-256$…` or `md5…`
    /// @param validUntil of the password, as timestamptz
    record Role(
            int oid,
            String name,
            boolean isSuperuser,
            boolean canLogin,
            boolean inherits,
            boolean createsRoles,
            boolean createsDatabases,
            boolean replicates,
            boolean bypassesRowSecurity,
            int connectionLimit,
            @Nullable String password,
            @Nullable Long validUntil)
            implements CatalogObject {
        @Override
        public Key key() {
            return CatalogKeys.object(CatalogPrefix.ROLE, oid);
        }
    }

    /// The catalog as of the transaction's snapshot, which the tables of `pg_catalog` show.
    default CatalogView ofSnapshot() {
        return this;
    }
}
