package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The catalog as one statement sees it: what was committed before its snapshot, plus its own
/// transaction's changes. Look-ups take case-folded names, and return null for what does not exist.
public interface CatalogView {

    /// Returns the oid of the database whose objects this catalog has. Roles, databases and what
    /// describes them are in the catalogs of all databases.
    int databaseOid();

    @Nullable PgDatabase database(int oid);

    /// Returns all databases; the one that began as `postgres` comes first.
    default List<PgDatabase> databases() {
        return objects(CatalogPrefix.DATABASE).stream()
                .map(PgDatabase.class::cast)
                .sorted(Comparator.comparing(one -> one.oid() != BuiltInObjects.FIRST_DATABASE))
                .toList();
    }

    default @Nullable PgDatabase database(String name) {
        return databases().stream().filter(one -> one.name().equals(name)).findAny().orElse(null);
    }

    /// Returns a database, or throws 3D000.
    default PgDatabase requireDatabase(String name) {
        var database = database(name);
        if (database == null) {
            throw new SqlException(
                    SqlState.INVALID_CATALOG_NAME, "database \"" + name + "\" does not exist");
        }
        return database;
    }

    /// Returns the database of [#databaseOid], or throws 57P04 if it has been dropped.
    default PgDatabase currentDatabase() {
        var database = database(databaseOid());
        if (database == null) {
            throw PgDatabase.dropped();
        }
        return database;
    }

    /// Returns whether case and character classes follow LC_CTYPE in a database: see [CtypeMark].
    boolean obeysCtype(int databaseOid);

    /// Returns the locale that a database uses in place of an LC_CTYPE, which is that to show.
    default String ctypeIn(int databaseOid, String ctype) {
        return LibcLocales.isAscii(ctype) && !obeysCtype(databaseOid) ? "C.UTF-8" : ctype;
    }

    /// Returns whether the database's LC_CTYPE knows only ASCII. Text search and `pg_trgm` depend
    /// on that, whatever the collation and its provider are.
    default boolean hasAsciiCtype() {
        var database = database(databaseOid());
        return database != null
                && LibcLocales.isAscii(database.ctype())
                && obeysCtype(database.oid());
    }

    @Nullable Relation relation(int oid);

    @Nullable Relation relation(int namespace, String name);

    /// Returns all relations, system ones included.
    Collection<Relation> relations();

    /// Returns the relations of a schema, in the order of their oids.
    List<Relation> relationsIn(int namespace);

    /// The number of consecutive oids in a [#relationGroup].
    int GROUP_OIDS = 64;

    /// Returns the relations whose oid, divided by [#GROUP_OIDS] and rounded down, is `group`.
    List<Relation> relationGroup(int group);

    /// Returns the number of relations, for an estimate. A plan that has asked stays valid until
    /// the number passes a power of two.
    int relationCount();

    /// Like [#relationCount], for schemas.
    int namespaceCount();

    /// Returns the table of an index, or null.
    @Nullable Relation tableOfIndex(int index);

    /// Returns the table of the index with this name, or null. Indexes and tables share one
    /// namespace.
    @Nullable Relation tableOfIndex(int namespace, String index);

    /// Returns the tables with a foreign key that refers to `table`.
    List<Relation> referencing(int table);

    /// Returns the partitions or inheritance children of a table by their oids: see
    /// [InheritanceTree].
    List<Relation> children(int table);

    @Nullable PgType type(int oid);

    @Nullable PgType type(int namespace, String name);

    Collection<PgType> types();

    /// Returns a type's name in `pg_type`. The shapes differ only for an array type whose usual
    /// name is taken.
    String listedName(PgType type);

    /// Returns the relation whose row type is this type, or this domain's base type; else null.
    default @Nullable Relation relationOfType(int oid) {
        var type = type(oid);
        if (type != null && type.kind() == TypeKind.DOMAIN) {
            return relationOfType(type.base());
        }
        return type == null ? null : relation(type.relation());
    }

    /// Returns a user-defined enum type or domain.
    @Nullable UserType userType(int oid);

    /// Returns a user-defined function or procedure.
    @Nullable Routine routine(int oid);

    /// Returns the routines of this name in all schemas.
    List<Routine> routines(String name);

    Collection<Routine> routines();

    /// Returns the labels of an enum type in their order.
    List<EnumValue> labels(int enumType);

    @Nullable Namespace namespace(String name);

    @Nullable Namespace namespace(int oid);

    Collection<Namespace> namespaces();

    @Nullable Role role(String name);

    @Nullable Role role(int oid);

    Collection<Role> roles();

    /// Returns the text of COMMENT ON. `catalog` is the oid of the system catalog that lists the
    /// object, such as 1259 for relations, and `column` 0 is the object itself.
    @Nullable String comment(int catalog, int object, int column);

    /// Returns an object's ACL, or null if it has the defaults of its kind. `column` 0 is the
    /// object itself.
    @Nullable Grants grants(int catalog, int object, int column);

    /// Returns the [TableStatistics#summary] of a table's last ANALYZE, or null.
    @Nullable TableStatistics statistics(int relation);

    /// Returns an installed extension, or null.
    @Nullable Extension extension(int oid);

    /// Returns the object with this [CatalogObject#key], or null.
    @Nullable CatalogObject object(Key key);

    /// Returns all [CatalogObject]s. The built-in relations, types and functions are not among
    /// them.
    Collection<CatalogObject> objects();

    /// Returns the objects of one kind.
    ///
    /// @param kind a letter of [CatalogPrefix]
    List<CatalogObject> objects(byte kind);

    /// Returns the objects that have this oid, have a part with it, use it, or describe it, like an
    /// index of `pg_depend`. DDL asks this instead of reading the whole catalog.
    List<CatalogObject> mentioning(int oid);

    /// Returns the relations among [#mentioning].
    default List<Relation> relationsMentioning(int oid) {
        return mentioning(oid).stream()
                .filter(Relation.class::isInstance)
                .map(Relation.class::cast)
                .toList();
    }

    /// Returns the objects that use a type: directly, or through arrays, domains and row types.
    default Collection<CatalogObject> usersOfType(int oid) {
        var users = new TreeMap<Key, CatalogObject>();
        var open = new ArrayDeque<>(List.of(oid));
        while (!open.isEmpty()) {
            for (var object : mentioning(open.remove())) {
                if (users.put(object.key(), object) != null) {
                    continue;
                }
                if (object instanceof UserType type) {
                    open.addAll(List.of(type.oid(), type.array()));
                } else if (object instanceof Relation relation) {
                    open.addAll(List.of(relation.rowType(), relation.rowArrayType()));
                }
            }
        }
        return users.values();
    }

    /// Returns the relations among [#usersOfType].
    default List<Relation> relationsUsingType(int oid) {
        return usersOfType(oid).stream()
                .filter(Relation.class::isInstance)
                .map(Relation.class::cast)
                .toList();
    }

    /// Returns the schemas in which unqualified names are searched, in order, `pg_catalog`
    /// included.
    List<Integer> searchPath();

    /// Returns whether the session sees the system catalogs of PostgreSQL 18, and not those of 15.
    /// That is a part of the search path, so a [#derived] value must not depend on it.
    default boolean hasShape18() {
        return searchPath().contains(Shape18.PATH_MARK);
    }

    /// An entry of the search path under `quote_all_identifiers`, like [Shape18#PATH_MARK].
    int QUOTE_ALL_MARK = Shape18.PATH_MARK - 1;

    default boolean quotesAll() {
        return searchPath().contains(QUOTE_ALL_MARK);
    }

    /// Quotes a name for the session's user, as the reported version of PostgreSQL does.
    default String quote(String name) {
        if (quotesAll()) {
            return IdentifierQuoting.quoteAlways(name);
        }
        return hasShape18() ? IdentifierQuoting.quoteFor18(name) : IdentifierQuoting.quote(name);
    }

    /// Returns the schema in which unqualified names are created, or 0 if there is none.
    int creationNamespace();

    /// Returns a value that is computed once for this state of the catalog. The computation must
    /// not depend on the search path, and the value must not read the catalog later.
    ///
    /// @param key a name or a record of the caller's choice
    <T> T derived(Object key, Supplier<T> computation);

    /// Like [#derived(Object, Supplier)], but later states keep the value while its [CatalogReads]
    /// hold. The last value of a key is never freed, so there must be few keys.
    <T> T retained(Object key, Supplier<T> computation);

    /// Returns a thread-safe cache for values that go on reading this state of the catalog. A plan
    /// whose planning uses this cache is discarded by any DDL in its database.
    Map<String, Object> derived();

    /// Returns a number that changes with every change of the catalog, in any database.
    long epoch();

    record Namespace(int oid, String name, int owner) implements CatalogObject {
        @Override
        public Key key() {
            return CatalogKeys.object(CatalogPrefix.SCHEMA, oid);
        }
    }

    /// @param password as stored: `SCRAM-SHA-256$…` or `md5…`
    /// @param validUntil when the password expires, as timestamptz
    @Copyable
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
            implements CatalogObject, CatalogViewRoleBuilder.With {
        @Override
        public Key key() {
            return CatalogKeys.object(CatalogPrefix.ROLE, oid);
        }
    }

    /// Returns the revision that this catalog describes if it is a [PastCatalog], else 0. The rows
    /// of its tables must be read as of that revision.
    long pastRevision();

    /// Returns the catalog as of the transaction's snapshot, which the tables of `pg_catalog` show.
    CatalogView ofSnapshot();

    /// Returns the catalog whose descriptors describe the newest rows. Its indexes and constraints
    /// may be newer than the snapshot: see [NewestCatalog].
    CatalogView ofWriters();

    /// Returns true if the search path finds this relation or index by its unqualified name.
    default boolean isVisible(int namespace, String name) {
        for (int searched : searchPath()) {
            if (relation(searched, name) != null || tableOfIndex(searched, name) != null) {
                return searched == namespace;
            }
        }
        return false;
    }

    default boolean isVisible(PgType type) {
        for (int searched : searchPath()) {
            if (type(searched, type.name()) != null) {
                return searched == type.namespace();
            }
        }
        return false;
    }

    /// Returns the base type of a domain, or any other type itself. Null if there is no such type.
    default @Nullable PgType baseType(int oid) {
        var type = type(oid);
        return type != null && type.kind() == TypeKind.DOMAIN ? baseType(type.base()) : type;
    }

    /// Like [#baseType], but returns the oid. An unknown type is its own base.
    default int baseOid(int oid) {
        var type = baseType(oid);
        return type == null ? oid : type.oid();
    }

    // Look-ups that throw the error of PostgreSQL for what does not exist.

    default PgType requireBaseType(int oid) {
        return requireType(oid).baseType(this::requireType);
    }

    default PgType requireType(int oid) {
        var found = type(oid);
        if (found == null) {
            throw ObjectErrors.noTypeWithOid(oid);
        }
        return found;
    }

    default Namespace requireNamespace(String name) {
        var found = namespace(name);
        if (found == null) {
            throw ObjectErrors.noSchema(name);
        }
        return found;
    }

    default Role requireRole(String name) {
        var found = role(name);
        if (found == null) {
            throw ObjectErrors.noRole(name);
        }
        return found;
    }

    default Role requireRole(int oid) {
        var found = role(oid);
        if (found == null) {
            throw ObjectErrors.noRole(Integer.toUnsignedString(oid));
        }
        return found;
    }
}
