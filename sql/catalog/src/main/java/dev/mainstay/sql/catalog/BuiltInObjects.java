package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The objects of a new cluster: databases, schemas, roles and their privileges. They are stored
/// only once they are changed; a stored object replaces the built-in one with the same key.
public final class BuiltInObjects {

    public static final int PG_CATALOG = 11;
    public static final int PG_TOAST = 99;
    public static final int PUBLIC = 2200;
    public static final int INFORMATION_SCHEMA = 13207;

    /// Mainstay's own schema `ha`.
    public static final int HA = 13_300;

    /// The table `ha.kv`.
    public static final int ETCD_KEYS = 13_301;

    /// The extension `pg_stat_statements`.
    public static final int STATEMENT_STATISTICS = Extension.FIRST_OID + 2;

    /// The role `postgres`.
    public static final int SUPERUSER = 10;

    public static final int DATABASE_OWNER = 6171;

    /// The roles `pg_maintain` and `pg_create_subscription`.
    public static final int MAINTAINERS = 6337;

    public static final int SUBSCRIBERS = 6304;

    public static final int RESERVED_CONNECTIONS = 4550;

    /// The predefined roles of PostgreSQL 16 to 18, which builds up to 0.3 lack.
    private static final Map<Integer, String> NEWER_ROLES =
            Map.of(
                    MAINTAINERS,
                    "pg_maintain",
                    SUBSCRIBERS,
                    "pg_create_subscription",
                    RESERVED_CONNECTIONS,
                    "pg_use_reserved_connections",
                    6392,
                    "pg_signal_autovacuum_worker");

    /// The oids of system catalogs. Comments, grants and dependencies use them to name the kind of
    /// an object.
    public static final int CLASS_RELATION = 1259;

    public static final int CLASS_TYPE = 1247;
    public static final int CLASS_NAMESPACE = 2615;
    public static final int CLASS_ROLE = 1260;
    public static final int CLASS_CONSTRAINT = 2606;
    public static final int CLASS_TRIGGER = 2620;
    public static final int CLASS_POLICY = 3256;
    public static final int CLASS_DATABASE = 1262;
    public static final int CLASS_PROCEDURE = 1255;
    public static final int CLASS_EXTENSION = 3079;
    public static final int CLASS_OPERATOR = 2617;
    public static final int CLASS_CAST = 2605;
    public static final int CLASS_TS_DICTIONARY = 3600;
    public static final int CLASS_TS_CONFIGURATION = 3602;
    public static final int CLASS_OPERATOR_CLASS = 2616;
    public static final int CLASS_OPERATOR_FAMILY = 2753;
    public static final int CLASS_SUBSCRIPTION = 6100;
    public static final int CLASS_PUBLICATION = 6104;
    public static final int CLASS_PUBLICATION_TABLE = 6106;
    public static final int CLASS_PUBLICATION_SCHEMA = 6237;

    /// The databases `postgres`, `template0` and `template1`.
    public static final int FIRST_DATABASE = DatabaseKeys.FIRST;

    private static final int TEMPLATE0 = 4;
    static final int TEMPLATE1 = 1;

    private static final Map<Key, CatalogObject> OBJECTS = objects();

    private BuiltInObjects() {}

    /// Returns whether a schema cannot be changed, which holds for all built-in ones but `public`.
    public static boolean isFixed(int namespace) {
        return namespace != PUBLIC && CatalogKeys.isBuiltIn(namespace);
    }

    static Map<Key, CatalogObject> all() {
        return OBJECTS;
    }

    /// Returns the keys of the built-in objects that each database has for itself.
    static List<Key> ownKeys() {
        return OBJECTS.keySet().stream().filter(key -> !CatalogKeys.isShared(key)).toList();
    }

    /// Returns the initial privileges on the built-in schemas.
    public static List<Grants> privileges() {
        var found = new ArrayList<Grants>();
        for (var object : OBJECTS.values()) {
            if (object instanceof Grants grants && grants.catalog() == CLASS_NAMESPACE) {
                found.add(grants);
            }
        }
        return found;
    }

    private static Map<Key, CatalogObject> objects() {
        var list = new ArrayList<CatalogObject>();
        list.add(new Namespace(PG_CATALOG, "pg_catalog", SUPERUSER));
        list.add(new Namespace(PG_TOAST, "pg_toast", SUPERUSER));
        list.add(new Namespace(PUBLIC, "public", DATABASE_OWNER));
        list.add(new Namespace(INFORMATION_SCHEMA, "information_schema", SUPERUSER));
        list.add(new Namespace(HA, "ha", SUPERUSER));
        list.add(schemaGrants(HA, SUPERUSER));
        list.add(schemaGrants(PG_CATALOG, SUPERUSER));
        list.add(schemaGrants(INFORMATION_SCHEMA, SUPERUSER));
        list.add(schemaGrants(PUBLIC, DATABASE_OWNER));
        list.add(new Comment(CLASS_NAMESPACE, PG_CATALOG, 0, "system catalog schema"));
        list.add(new Comment(CLASS_NAMESPACE, HA, 0, "the cluster, and the keys of the etcd API"));
        list.add(new Comment(CLASS_NAMESPACE, PG_TOAST, 0, "reserved schema for TOAST tables"));
        list.add(new Comment(CLASS_NAMESPACE, PUBLIC, 0, "standard public schema"));
        addDatabases(list);
        list.add(
                new Role(
                        SUPERUSER,
                        "postgres",
                        true,
                        true,
                        true,
                        true,
                        true,
                        true,
                        true,
                        -1,
                        null,
                        null));
        list.add(group(DATABASE_OWNER, "pg_database_owner"));
        list.add(group(6181, "pg_read_all_data"));
        list.add(group(6182, "pg_write_all_data"));
        list.add(group(3373, "pg_monitor"));
        list.add(group(3374, "pg_read_all_settings"));
        list.add(group(3375, "pg_read_all_stats"));
        list.add(group(3377, "pg_stat_scan_tables"));
        list.add(group(4569, "pg_read_server_files"));
        list.add(group(4570, "pg_write_server_files"));
        list.add(group(4571, "pg_execute_server_program"));
        list.add(group(4200, "pg_signal_backend"));
        list.add(group(4544, "pg_checkpoint"));
        NEWER_ROLES.forEach((oid, name) -> list.add(group(oid, name)));
        for (int role : new int[] {3374, 3375, 3377}) {
            list.add(new RoleMembership(role, 3373, SUPERUSER, false));
        }
        var byKey = new HashMap<Key, CatalogObject>();
        list.forEach(object -> byKey.put(object.key(), object));
        return Map.copyOf(byKey);
    }

    private static void addDatabases(List<CatalogObject> list) {
        addDatabase(list, FIRST_DATABASE, "postgres", "default administrative connection database");
        addDatabase(list, TEMPLATE0, "template0", "unmodifiable empty database");
        addDatabase(list, TEMPLATE1, "template1", "default template for new databases");
    }

    private static void addDatabase(
            List<CatalogObject> list, int oid, String name, String comment) {
        boolean isTemplate = oid != FIRST_DATABASE;
        var locale = "C.UTF-8";
        list.add(
                new PgDatabase(
                        oid,
                        name,
                        SUPERUSER,
                        isTemplate,
                        oid != TEMPLATE0,
                        -1,
                        locale,
                        locale,
                        null,
                        null,
                        false,
                        false,
                        false));
        list.add(new Comment(CLASS_DATABASE, oid, 0, comment));
        if (isTemplate) {
            var grants =
                    List.of(
                            new Grants.Grant(0, SUPERUSER, "c", ""),
                            new Grants.Grant(SUPERUSER, SUPERUSER, "CTc", ""));
            list.add(new Grants(CLASS_DATABASE, oid, 0, grants));
        }
    }

    private static Role group(int oid, String name) {
        return new Role(oid, name, false, false, true, false, false, false, false, -1, null, null);
    }

    private static Grants schemaGrants(int namespace, int owner) {
        return new Grants(
                CLASS_NAMESPACE,
                namespace,
                0,
                List.of(
                        new Grants.Grant(owner, owner, "UC", ""),
                        new Grants.Grant(0, owner, "U", "")));
    }
}
