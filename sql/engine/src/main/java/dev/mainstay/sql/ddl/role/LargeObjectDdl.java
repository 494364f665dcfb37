package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GrantList;
import dev.mainstay.sql.largeobject.LargeObject;
import dev.mainstay.sql.largeobject.LargeObjectAccess;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import dev.mainstay.sql.largeobject.LargeObjectWriter;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The owners, grants and comments of large objects. These are stored with the objects, outside the
/// catalog, so the statements about a role read the metadata of all objects.
public final class LargeObjectDdl {
    /// The most objects that the error of DROP ROLE names.
    private static final int LISTED_MAX = 100;

    private final DdlStatement ddl;
    private final LargeObjectWriter writer;

    public LargeObjectDdl(DdlStatement ddl) {
        this.ddl = ddl;
        writer = new LargeObjectWriter(ddl.context.transaction());
    }

    private LargeObject lock(ObjectWithArgs name) {
        var oid = Types.get(Oids.OID).codec().parse(name.names().getFirst(), -1, Formats.DEFAULT);
        return writer.lock(((Long) oid).intValue());
    }

    private LargeObjectAccess access(LargeObject object) {
        return new LargeObjectAccess(ddl.context.env(), object);
    }

    public void comment(ObjectWithArgs name, @Nullable String text) {
        var object = lock(name);
        access(object).checkOwnerUnlessCompatible();
        writer.comment(object.oid(), text == null ? "" : text);
    }

    void changeOwner(ObjectWithArgs name, int owner) {
        var object = lock(name);
        if (object.owner() != owner) {
            access(object).checkOwner();
            ddl.permissions().checkMember(owner);
            changeOwner(object, owner);
        }
    }

    private void changeOwner(LargeObject object, int owner) {
        writer.keepRole(owner, ddl.view());
        var acl = object.acl();
        writer.put(
                object.withRights(
                        owner,
                        acl == null
                                ? null
                                : new GrantList(acl, object.owner()).withOwner(owner).grants()));
    }

    /// Returns the target of GRANT or REVOKE, and locks the object.
    RolePrivileges.Target target(ObjectWithArgs name) {
        return access(lock(name)).target();
    }

    void storeGrants(int oid, List<Grant> grants) {
        for (var grant : grants) {
            if (grant.grantee() != 0) {
                writer.keepRole(grant.grantee(), ddl.view());
            }
        }
        var object = writer.lock(oid);
        writer.put(object.withRights(object.owner(), grants));
    }

    private Iterable<LargeObject> all(int database) {
        return LargeObjectReader.ofNewest(ddl.context.transaction(), database).objects(null);
    }

    private static boolean dependsOn(LargeObject object, int role) {
        return object.owner() == role
                || object.grants().stream().anyMatch(grant -> grant.grantee() == role);
    }

    /// Locks each object that a role owns or may use, and passes its newest version to `action`.
    private void forEachOf(int role, Consumer<LargeObject> action) {
        for (var seen : all(ddl.view().databaseOid())) {
            var object = dependsOn(seen, role) ? writer.lockIfPresent(seen.oid()) : null;
            if (object != null && dependsOn(object, role)) {
                action.accept(object);
            }
        }
    }

    void reassign(int from, int to) {
        forEachOf(
                from,
                object -> {
                    if (object.owner() == from) {
                        changeOwner(object, to);
                    }
                });
    }

    void dropOwned(int role) {
        forEachOf(
                role,
                object -> {
                    if (object.owner() == role) {
                        writer.unlink(object.oid());
                        return;
                    }
                    var left =
                            object.grants().stream()
                                    .filter(grant -> grant.grantee() != role)
                                    .toList();
                    writer.put(
                            object.withRights(
                                    object.owner(),
                                    new GrantList(left, object.owner())
                                            .withoutUnsupported()
                                            .grants()));
                });
    }

    int countDependents(int role, int database) {
        int count = 0;
        for (var object : all(database)) {
            count += dependsOn(object, role) ? 1 : 0;
        }
        return count;
    }

    /// Describes the first objects of the current database that depend on a role.
    List<String> describeDependents(int role) {
        var lines = new ArrayList<String>();
        int count = 0;
        for (var object : all(ddl.view().databaseOid())) {
            if (dependsOn(object, role) && count++ < LISTED_MAX) {
                lines.add(
                        (object.owner() == role ? "owner of " : "privileges for ")
                                + LargeObject.describe(object.oid()));
            }
        }
        if (count > LISTED_MAX) {
            lines.add("and " + (count - LISTED_MAX) + " other objects");
        }
        return lines;
    }
}
