package dev.mainstay.sql.ddl;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.RelationKind;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Maintains an object's ACL when it is stored: a new object gets its owner's default privileges,
/// and a new owner takes over the former owner's.
public final class OwnerGrants {

    private final DdlStatement ddl;

    public OwnerGrants(DdlStatement ddl) {
        this.ddl = ddl;
    }

    /// @param before the object's previous version, or null if it is new
    void follow(@Nullable CatalogObject before, CatalogObject object) {
        var target = target(object);
        if (target == null) {
            return;
        }
        var former = before == null ? null : target(before);
        if (former == null) {
            applyDefaults(target, namespace(object));
        } else if (former.owner() != target.owner()) {
            var ofTable = transfer(former, 0, target.owner(), List.of());
            if (before instanceof Relation table && table.kind() != RelationKind.COMPOSITE_TYPE) {
                transfer(RolePrivileges.rowType(table), 0, target.owner(), List.of());
                table.columns()
                        .forEach(column ->
                                transfer(former, column.number(), target.owner(), ofTable));
            }
        }
    }

    public static RolePrivileges.@Nullable Target target(CatalogObject object) {
        return switch (object) {
            case Relation relation ->
                    relation.kind() == RelationKind.COMPOSITE_TYPE
                            ? RolePrivileges.rowType(relation)
                            : RolePrivileges.table(relation, 0);
            case PgDatabase database -> RolePrivileges.database(database);
            case Routine routine -> RolePrivileges.routine(routine);
            case UserType type -> RolePrivileges.type(type);
            case Namespace schema when !schema.name().startsWith("pg_") ->
                    RolePrivileges.schema(schema);
            default -> null;
        };
    }

    private static int namespace(CatalogObject object) {
        return switch (object) {
            case Relation relation -> relation.namespace();
            case Routine routine -> routine.namespace();
            case UserType type -> type.namespace();
            default -> 0;
        };
    }

    /// Transfers an ACL to a new owner, and returns the previous grants.
    private List<Grant> transfer(
            RolePrivileges.Target former, int column, int owner, List<Grant> ofTable) {
        var none = new Grants(former.catalog(), former.object(), column, List.of());
        if (!(ddl.editor.current(none) instanceof Grants known)) {
            return List.of();
        }
        var handed = new GrantList(known.list(), former.owner(), ofTable).withOwner(owner);
        ddl.put(new Grants(known.catalog(), known.object(), column, handed.grants()));
        return known.list();
    }

    private void applyDefaults(RolePrivileges.Target target, int namespace) {
        var kind = target.kind();
        var everywhere = defaults(target.owner(), 0, kind);
        var here = namespace == 0 ? null : defaults(target.owner(), namespace, kind);
        if (everywhere == null && here == null) {
            return;
        }
        var list =
                new GrantList(
                        everywhere == null
                                ? Privileges.defaults(target.kind(), target.owner())
                                : everywhere.list(),
                        target.owner());
        for (var grant : here == null ? List.<Grant>of() : here.list()) {
            list = list.with(grant);
        }
        var sorted =
                list.grants().stream()
                        .sorted(Comparator.comparing(Grant::grantee, Integer::compareUnsigned))
                        .toList();
        ddl.put(new Grants(target.catalog(), target.object(), 0, sorted));
    }

    /// Returns what ALTER DEFAULT PRIVILEGES has stored, or null.
    public @Nullable DefaultGrants defaults(int role, int schema, AclKind kind) {
        return (DefaultGrants) ddl.editor.current(new DefaultGrants(role, schema, kind, List.of()));
    }
}
