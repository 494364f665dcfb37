package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_shdepend`: the objects of all databases that a role owns, whose ACL names it, or whose
/// policy applies to it. As in PostgreSQL, built-in roles have no rows. A scan reads one database
/// at a time, and only the pinned one if the query names a `dbid`.
public final class RoleDependencies {

    private static final int CLASS_DEFAULT_GRANTS = 826;
    private static final int DATABASE = 1;
    private static final int CLASS = 2;
    private static final int OBJECT = 3;

    public record Ownership(ObjectAddress object, int owner) {}

    private final int database;
    private final List<@Nullable Object[]> rows = new ArrayList<>();

    /// @param database 0 for the objects that all databases share
    private RoleDependencies(int database) {
        this.database = database;
    }

    /// Returns an object's address and owner, or null if its kind has no owner.
    public static @Nullable Ownership ownership(CatalogObject object) {
        return switch (object) {
            case PgDatabase d -> owned(BuiltInObjects.CLASS_DATABASE, d.oid(), d.owner());
            case Extension e -> owned(BuiltInObjects.CLASS_EXTENSION, e.oid(), e.owner());
            case UserOperator o -> new Ownership(o.address(), o.owner());
            case Collation c -> new Ownership(c.address(), c.owner());
            case ExtendedStatistics s -> new Ownership(s.address(), s.owner());
            case Publication p -> owned(BuiltInObjects.CLASS_PUBLICATION, p.oid(), p.owner());
            case TextSearchObject s -> new Ownership(s.address(), s.owner());
            case Subscription s -> owned(BuiltInObjects.CLASS_SUBSCRIPTION, s.oid(), s.owner());
            case Relation r -> owned(BuiltInObjects.CLASS_RELATION, r.oid(), r.owner());
            case CatalogView.Namespace n ->
                    owned(BuiltInObjects.CLASS_NAMESPACE, n.oid(), n.owner());
            case Routine f -> owned(BuiltInObjects.CLASS_PROCEDURE, f.oid(), f.owner());
            case UserType t -> owned(BuiltInObjects.CLASS_TYPE, t.oid(), t.owner());
            default -> null;
        };
    }

    private static Ownership owned(int catalog, int oid, int owner) {
        return new Ownership(new ObjectAddress(catalog, oid, 0), owner);
    }

    /// Returns the source of the relation's rows.
    static SystemScan.Table table() {
        return new SystemScan.Table() {
            @Override
            public void read(SystemScan request) {
                open(request).forEachRemaining(request.rows());
            }

            @Override
            public Iterator<@Nullable Object[]> open(SystemScan request) {
                var databases = new ArrayList<>(List.of(0));
                request.catalog().databases().forEach(one -> databases.add(one.oid()));
                databases.removeIf(oid -> !request.wants(DATABASE, oid));
                boolean hasRoles =
                        request.catalog().roles().stream()
                                .anyMatch(role -> !CatalogKeys.isBuiltIn(role.oid()));
                return LazyRows.flatten(
                        hasRoles ? databases : List.of(), oid -> ofDatabase(request, oid));
            }
        };
    }

    private static Iterator<@Nullable Object[]> ofDatabase(SystemScan request, int database) {
        var env = request.env();
        boolean isOwn = database == 0 || database == request.catalog().databaseOid();
        var found = new RoleDependencies(database);
        found.addAll(isOwn ? request.catalog() : env.session().backend().catalogOf(database));
        if (database == 0 || !request.wants(CLASS, LargeObject.CLASS)) {
            return found.rows.iterator();
        }
        var reader =
                isOwn
                        ? LargeObjectReader.ofStatement(env)
                        : LargeObjectReader.ofNewest(
                                env.session().current().transaction(), database);
        var large =
                LazyRows.flatten(
                        reader.objects(request.oid(OBJECT)), one -> ofLargeObject(one, database));
        return LazyRows.flatten(List.of(found.rows.iterator(), large), part -> part);
    }

    private static Iterator<@Nullable Object[]> ofLargeObject(LargeObject object, int database) {
        var found = new RoleDependencies(database);
        var address = new ObjectAddress(LargeObject.CLASS, object.oid(), 0);
        found.add(address, object.owner(), 'o');
        found.addGrants(address, object.owner(), object.grants());
        return found.rows.iterator();
    }

    private void addAll(CatalogView catalog) {
        var objects =
                catalog.objects().stream()
                        .filter(object -> CatalogKeys.isShared(object.key()) == (database == 0))
                        .toList();
        var owners = new HashMap<ObjectAddress, Integer>();
        for (var object : objects) {
            var ownership = ownership(object);
            if (object instanceof Relation relation) {
                var rowType =
                        owned(BuiltInObjects.CLASS_TYPE, relation.rowType(), relation.owner());
                owners.put(rowType.object, rowType.owner);
                ownership = relation.kind() == RelationKind.COMPOSITE_TYPE ? rowType : ownership;
                for (var policy : relation.rowSecurity().policies()) {
                    policy.roles().stream()
                            .distinct()
                            .forEach(role -> add(policy.address(), role, 'r'));
                }
            }
            if (ownership != null) {
                owners.put(ownership.object, ownership.owner);
                add(ownership.object, ownership.owner, 'o');
            }
        }
        for (var object : objects) {
            if (object instanceof Grants(int kind, int oid, int column, var list, _)) {
                int owner = owners.getOrDefault(new ObjectAddress(kind, oid, 0), 0);
                addGrants(new ObjectAddress(kind, oid, column), owner, list);
            } else if (object instanceof DefaultGrants grants) {
                var address = new ObjectAddress(CLASS_DEFAULT_GRANTS, grants.oid(catalog), 0);
                add(address, grants.role(), 'o');
                addGrants(address, grants.role(), grants.list());
            }
        }
    }

    /// Adds the grantees and grantors of an ACL, except the object's owner.
    private void addGrants(ObjectAddress object, int owner, List<Grants.Grant> acl) {
        acl.stream()
                .flatMap(grant -> Stream.of(grant.grantee(), grant.grantor()))
                .filter(role -> role != owner)
                .distinct()
                .forEach(role -> add(object, role, 'a'));
    }

    private void add(ObjectAddress object, int role, char type) {
        if (role != 0 && !CatalogKeys.isBuiltIn(role)) {
            rows.add(
                    new SystemRowBuilder(7)
                            .oid(database)
                            .oid(object.catalog())
                            .oid(object.object())
                            .int4(object.column())
                            .oid(BuiltInObjects.CLASS_ROLE)
                            .oid(role)
                            .letter(type)
                            .build());
        }
    }
}
