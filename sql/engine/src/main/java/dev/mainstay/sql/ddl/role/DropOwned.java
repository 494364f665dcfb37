package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.RoleStmt.DropOwnedStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.GrantList;
import dev.mainstay.sql.ddl.OwnerGrants;
import dev.mainstay.sql.ddl.dependency.ObjectRemoval;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.table.PolicyDdl;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.system.ObjectDependencies;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// DROP OWNED: drops the objects that roles own and revokes their privileges, so that the roles can
/// be dropped.
public final class DropOwned {

    private final DdlStatement ddl;
    private final Set<Integer> roles = new LinkedHashSet<>();

    public DropOwned(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(DropOwnedStmt statement) {
        for (var spec : statement.roles()) {
            int role = ddl.role(spec);
            if (!ddl.permissions().hasPrivilegesOf(role)) {
                throw SqlErrors.denied("permission denied to drop objects");
            }
            if (CatalogKeys.isBuiltIn(role)) {
                throw SqlErrors.stillDependedOn(
                        "cannot drop objects owned by role %s because they are required by the database system"
                                .formatted(spec.text()));
            }
            roles.add(role);
        }
        roles.forEach(new LargeObjectDdl(ddl)::dropOwned);
        var targets = new ArrayList<ObjectAddress>();
        for (var object : List.copyOf(ddl.view().objects())) {
            if (object instanceof Relation table && !roles.contains(table.owner())) {
                targets.addAll(new PolicyDdl(ddl).removeRoles(table, roles));
            }
            switch (object) {
                case Grants grants -> revoke(grants);
                case DefaultGrants grants -> revoke(grants);
                default -> {
                    var node = owned(object);
                    if (node != null) {
                        targets.add(node);
                    }
                }
            }
        }
        new ObjectRemoval(ddl).drop(targets, statement.behavior());
    }

    private @Nullable ObjectAddress owned(CatalogObject object) {
        return switch (object) {
            case Relation r when roles.contains(r.owner()) && !isPart(r) ->
                    r.kind() == RelationKind.COMPOSITE_TYPE
                            ? new ObjectAddress(BuiltInObjects.CLASS_TYPE, r.rowType(), 0)
                            : ObjectDependencies.relation(r.oid(), 0);
            case Namespace n when roles.contains(n.owner()) ->
                    new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, n.oid(), 0);
            case UserType t when roles.contains(t.owner()) ->
                    new ObjectAddress(BuiltInObjects.CLASS_TYPE, t.oid(), 0);
            case Routine f when roles.contains(f.owner()) -> ObjectDependencies.procedure(f.oid());
            case UserOperator o when roles.contains(o.owner()) -> o.address();

            case ExtendedStatistics s when roles.contains(s.owner()) -> s.address();
            case Collation c when roles.contains(c.owner()) -> c.address();
            case TextSearchObject s when roles.contains(s.owner()) -> s.address();
            case Publication p when roles.contains(p.owner()) -> PublicationDdl.address(p);
            case Extension e when roles.contains(e.owner()) ->
                    new ObjectAddress(BuiltInObjects.CLASS_EXTENSION, e.oid(), 0);
            default -> null;
        };
    }

    /// Returns whether this is a sequence that a column owns, and that is dropped with the column.
    private static boolean isPart(Relation relation) {
        var sequence = relation.sequence();
        return sequence != null && sequence.ownerTable() != 0;
    }

    private void revoke(Grants grants) {
        var left = left(grants.list());
        if (left.size() == grants.list().size()) {
            return;
        }
        var owner = grants.column() == 0 ? owner(grants) : null;
        if (owner != null) {
            // The privileges that these roles have granted to others are revoked too.
            left =
                    new GrantList(
                                    left(
                                            new GrantList(grants.list(), owner)
                                                    .withOrphansAdopted()
                                                    .grants()),
                                    owner)
                            .withoutUnsupported()
                            .grants();
        }
        if (left.isEmpty() && grants.column() != 0 && !grants.revokesPublic()) {
            ddl.drop(grants);
        } else {
            ddl.put(
                    new Grants(
                            grants.catalog(),
                            grants.object(),
                            grants.column(),
                            left,
                            grants.revokesPublic()));
        }
    }

    private @Nullable Integer owner(Grants grants) {
        var view = ddl.view();
        int oid = grants.object();
        if (grants.catalog() == BuiltInObjects.CLASS_TYPE) {
            var type = RolePrivileges.type(view, oid);
            return type == null ? null : type.owner();
        }
        if (grants.catalog() == BuiltInObjects.CLASS_PROCEDURE && view.routine(oid) == null) {
            return BuiltInObjects.SUPERUSER;
        }
        CatalogObject object =
                switch (grants.catalog()) {
                    case BuiltInObjects.CLASS_RELATION -> view.relation(oid);
                    case BuiltInObjects.CLASS_PROCEDURE -> view.routine(oid);

                    case BuiltInObjects.CLASS_NAMESPACE -> view.namespace(oid);
                    case BuiltInObjects.CLASS_DATABASE -> view.database(oid);
                    default -> null;
                };
        var target = object == null ? null : OwnerGrants.target(object);
        return target == null ? null : target.owner();
    }

    private void revoke(DefaultGrants grants) {
        var left = left(grants.list());
        if (roles.contains(grants.role()) || (left.isEmpty() && grants.namespace() != 0)) {
            ddl.drop(grants);
        } else if (left.size() < grants.list().size()) {
            ddl.put(new DefaultGrants(grants.role(), grants.namespace(), grants.kind(), left));
        }
    }

    private List<Grants.Grant> left(List<Grants.Grant> list) {
        return list.stream().filter(grant -> !roles.contains(grant.grantee())).toList();
    }
}
