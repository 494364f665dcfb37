package dev.mainstay.sql.change;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.row.EtcdRows;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.type.Oids;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Selects the tables whose changes a reader gets: those that have one of the given names at the
/// time of a commit, or else all that the user may SELECT. Not thread-safe.
public final class TableFilter {

    /// A table's name at some point in time.
    record Name(String schema, String table) {

        static Name of(Relation table, CatalogView catalog) {
            var schema = catalog.namespace(table.namespace());
            return new Name(schema == null ? "" : schema.name(), table.name());
        }
    }

    private final Env env;
    private final ReplicatedStore store;
    private final CatalogView present;
    private final int user;
    private final @Nullable Set<Name> names;

    /// The owner and the grants of each table that the statement's catalog lacks.
    private final Map<Integer, RolePrivileges.Target> lastGrants = new HashMap<>();

    /// The policies for the version of each table that was read last.
    private final Map<Integer, Policies> policies = new HashMap<>();

    private record Policies(long version, @Nullable Predicate<@Nullable Object[]> test) {}

    /// @param past the catalog at the reader's starting LSN, for tables that have been dropped
    ///   since
    TableFilter(Env env, ReplicatedStore store, CatalogView past, @Nullable List<String> tables) {
        this.env = env;
        this.store = store;
        present = env.catalog();
        user = env.session().identity().currentRole();
        Set<Name> given = null;
        if (tables != null) {
            given = new HashSet<>();
            for (var table : tables) {
                given.add(name(table, past));
            }
        }
        names = given;
    }

    private Name name(String text, CatalogView past) {
        var catalog = present;
        Relation table;
        try {
            table = find(text, catalog);
        } catch (SqlException e) {
            catalog = past;
            try {
                table = find(text, catalog);
            } catch (SqlException alsoThen) {
                throw e;
            }
        }
        if (table == null
                || !(isFollowed(table) || (table.isPartitioned() && table.session() == 0))) {
            throw SqlErrors.wrongObjectType("\"" + text + "\" cannot be followed")
                    .withHint(
                            "Changes are kept of tables, but not of temporary ones. Those of ha.kv"
                                    + " are watched through the etcd API.");
        }
        if (!has(AclPrivilege.SELECT, table, catalog)) {
            throw SqlErrors.denied("permission denied for table " + table.name());
        }
        if (!has(AclPrivilege.HISTORY, table, catalog)) {
            throw AccessControl.deniedPast(table);
        }
        return Name.of(table, catalog);
    }

    /// Resolves a name. Returns null for an index.
    private static @Nullable Relation find(String text, CatalogView catalog) {
        return catalog.relation((int) new RegTypeNames(catalog).oid(Oids.REGCLASS, text));
    }

    /// Whether changes of this relation can be read: it is a permanent user table.
    static boolean isFollowed(Relation table) {
        return table.kind() == RelationKind.TABLE
                && table.session() == 0
                && CatalogKeys.isUserDefined(table.oid())
                && table.storage() != EtcdRows.STORAGE;
    }

    boolean has(Relation table, CatalogView then) {
        return isFollowed(table) && readThrough(table, then) != null;
    }

    /// Returns the table by whose name, privileges and policies a table is read: the table itself,
    /// or a partitioned table above it. Returns null if there is none.
    ///
    /// Throws 42501 if the user has only SELECT: a reader of all its tables must not miss changes.
    private @Nullable Relation readThrough(Relation table, CatalogView then) {
        Relation closed = null;
        for (var one : InheritanceTree.withAncestors(then, table)) {
            if ((names == null || names.contains(Name.of(one, then)))
                    && has(AclPrivilege.SELECT, one, then)) {
                if (has(AclPrivilege.HISTORY, one, then)) {
                    return one;
                }
                closed = one;
            }
        }
        if (closed != null) {
            throw AccessControl.deniedPast(closed);
        }
        return null;
    }

    /// Returns the test that today's row level security puts on the rows of a version of a table,
    /// or null if the user may read all rows.
    @Nullable Predicate<@Nullable Object[]> visibleRows(Relation table, CatalogView then) {
        var named = table.inheritance().isPartition() ? readThrough(table, then) : table;
        if (named == null) {
            return _ -> false;
        }
        var test = ownPolicies(named, then);
        if (test == null || named.oid() == table.oid()) {
            return test;
        }
        var columns = ColumnMap.of(named, table);
        return row -> test.test(columns.toParent(row));
    }

    private @Nullable Predicate<@Nullable Object[]> ownPolicies(Relation table, CatalogView then) {
        var known = policies.get(table.oid());
        if (known == null || known.version != table.version()) {
            var latest = latest(table);
            var test =
                    latest.rowSecurity().isEnabled()
                            ? env.engine()
                                    .tableRules()
                                    .visibleRows(
                                            latest,
                                            PastTable.of(table, then, present, _ -> false)
                                                    .descriptor())
                            : null;
            known = new Policies(table.version(), test);
            policies.put(table.oid(), known);
        }
        return known.test;
    }

    /// The statement's catalog lacks a dropped table, and the DDL that committed while the call
    /// waited. For such a table the store has the last descriptor.
    private Relation latest(Relation table) {
        var today = present.relation(table.oid());
        if (today != null && today.version() >= table.version()) {
            return today;
        }
        try (var view = store.open()) {
            return (Relation) PastCatalog.last(view, present.databaseOid(), table);
        }
    }

    /// Checks a privilege by today's roles and grants, or by the last grants of a dropped table.
    private boolean has(AclPrivilege privilege, Relation table, CatalogView then) {
        var role = present.role(user);
        if (role == null || role.isSuperuser()) {
            return role != null;
        }
        var today = present.relation(table.oid());
        var target =
                today == null
                        ? lastGrants.computeIfAbsent(table.oid(), _ -> lastGrants(table))
                        : RolePrivileges.table(today, 0);
        int namespace = (today == null ? table : today).namespace();
        var catalog = present.namespace(namespace) == null ? then : present;
        var schema = catalog.namespace(namespace);
        return new RolePrivileges(present, role).has(target, privilege, false)
                && schema != null
                && AccessControl.mayUse(catalog, user, schema);
    }

    private RolePrivileges.Target lastGrants(Relation table) {
        int owner = latest(table).owner();
        var initial =
                new Grants(
                        BuiltInObjects.CLASS_RELATION,
                        table.oid(),
                        0,
                        Privileges.defaults(AclKind.RELATION, owner));
        try (var view = store.open()) {
            var last = (Grants) PastCatalog.last(view, present.databaseOid(), initial);
            return new RolePrivileges.Target(
                    last.catalog(), table.oid(), 0, AclKind.RELATION, owner, last.list());
        }
    }

    /// Returns whether logical decoding reads a relation's changes, as in PostgreSQL.
    public static boolean isDecoded(Relation table) {
        return isFollowed(table) && !table.isUnlogged();
    }
}
