package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Computes the keys that reserve an object's names: see [CatalogKeys#name].
final class NameKeys {

    private NameKeys() {}

    static Set<Key> of(@Nullable CatalogObject object) {
        return switch (object) {
            case null -> Set.of();
            case Relation relation -> of(relation);
            case UserType t ->
                    Set.of(CatalogKeys.name(CatalogPrefix.TYPE, t.namespace(), t.name()));
            case Routine f ->
                    Set.of(CatalogKeys.name(CatalogPrefix.ROUTINE, f.namespace(), f.signature()));
            case Namespace n -> Set.of(CatalogKeys.name(CatalogPrefix.SCHEMA, 0, n.name()));
            case Role r -> Set.of(CatalogKeys.name(CatalogPrefix.ROLE, 0, r.name()));
            case PgDatabase d -> Set.of(CatalogKeys.name(CatalogPrefix.DATABASE, 0, d.name()));
            case Collation c ->
                    Set.of(CatalogKeys.name(CatalogPrefix.COLLATION, c.namespace(), c.name()));
            case ExtendedStatistics s ->
                    Set.of(
                            CatalogKeys.name(
                                    CatalogPrefix.EXTENDED_STATISTICS, s.namespace(), s.name()));
            case Publication p -> Set.of(CatalogKeys.name(CatalogPrefix.PUBLICATION, 0, p.name()));
            case Subscription s ->
                    Set.of(CatalogKeys.name(CatalogPrefix.SUBSCRIPTION, s.database(), s.name()));
            case UserOperator o ->
                    Set.of(CatalogKeys.name(CatalogPrefix.OPERATOR, o.namespace(), o.signature()));
            case PublicationMember _, UserCast _ -> Set.of();
            case Comment _,
                    Grants _,
                    DefaultGrants _,
                    CtypeMark _,
                    RoleKey _,
                    RoleMembership _,
                    RoleSettings _ ->
                    Set.of();
            case TextSearchObject s ->
                    Set.of(
                            CatalogKeys.name(
                                    CatalogPrefix.TEXT_SEARCH,
                                    s.namespace(),
                                    s.kind().reservedName(s.name())));
            case TableStatistics _, ExtensionMembership _ -> Set.of();
            case Extension e when !e.isBuiltIn() ->
                    Set.of(CatalogKeys.name(CatalogPrefix.EXTENSION, 0, e.name()));
            case Extension e ->
                    ExtensionMembers.types(e.oid()).stream()
                            .map(t -> CatalogKeys.name(CatalogPrefix.TYPE, e.namespace(), t.name()))
                            .collect(Collectors.toSet());
        };
    }

    private static Set<Key> of(Relation relation) {
        var names = new LinkedHashSet<Key>();
        names.add(CatalogKeys.name(CatalogPrefix.RELATION, relation.namespace(), relation.name()));
        for (var index : relation.indexes()) {
            names.add(CatalogKeys.name(CatalogPrefix.RELATION, relation.namespace(), index.name()));
        }
        if (relation.rowType() != 0) {
            names.add(CatalogKeys.name(CatalogPrefix.TYPE, relation.namespace(), relation.name()));
        }
        return names;
    }
}
