package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Says that a stored object belongs to an extension: it is dropped only with the extension, and
/// dumps leave it out. The objects of built-in extensions are [ExtensionMembers] instead.
///
/// @param initialGrants the ACLs of the object and its columns as the extension's scripts have left
///   them, which `pg_init_privs` shows
public record ExtensionMembership(ObjectAddress member, int extension, List<Grants> initialGrants)
        implements CatalogObject {

    public ExtensionMembership {
        initialGrants = List.copyOf(initialGrants);
    }

    /// Returns the membership of an object, or of the table of a column; null if there is none.
    public static @Nullable ExtensionMembership find(CatalogView catalog, ObjectAddress object) {
        return (ExtensionMembership) catalog.object(key(object));
    }

    /// Returns the memberships of an extension.
    public static List<ExtensionMembership> of(CatalogView catalog, int extension) {
        return catalog.mentioning(extension).stream()
                .filter(one ->
                        one instanceof ExtensionMembership membership
                                && membership.extension == extension)
                .map(ExtensionMembership.class::cast)
                .toList();
    }

    /// Returns the address under which an object can be a member, or null if its kind cannot.
    public static @Nullable ObjectAddress addressOf(CatalogObject object) {
        return switch (object) {
            case Relation relation when relation.kind() == RelationKind.COMPOSITE_TYPE ->
                    new ObjectAddress(BuiltInObjects.CLASS_TYPE, relation.rowType(), 0);
            case Relation relation ->
                    new ObjectAddress(BuiltInObjects.CLASS_RELATION, relation.oid(), 0);
            case UserType type -> new ObjectAddress(BuiltInObjects.CLASS_TYPE, type.oid(), 0);
            case Routine routine ->
                    new ObjectAddress(BuiltInObjects.CLASS_PROCEDURE, routine.oid(), 0);
            case CatalogView.Namespace schema ->
                    new ObjectAddress(BuiltInObjects.CLASS_NAMESPACE, schema.oid(), 0);
            case UserOperator operator -> operator.address();
            case UserCast cast -> cast.address();
            case Collation collation -> collation.address();
            case TextSearchObject search -> search.address();
            default -> null;
        };
    }

    /// Returns a copy in which the object, or one of its columns, has another initial ACL.
    ///
    /// @param isKept false to remove that ACL instead
    public ExtensionMembership with(Grants grants, boolean isKept) {
        var changed = new ArrayList<>(initialGrants);
        changed.removeIf(known -> known.column() == grants.column());
        if (isKept) {
            changed.add(grants);
        }
        return new ExtensionMembership(member, extension, changed);
    }

    /// Returns a copy whose initial ACLs name another role in place of `from`.
    public ExtensionMembership replacing(int from, int to) {
        var changed = this;
        for (var acl : initialGrants) {
            var list =
                    acl.list().stream()
                            .map(grant ->
                                    new Grants.Grant(
                                            grant.grantee() == from ? to : grant.grantee(),
                                            grant.grantor() == from ? to : grant.grantor(),
                                            grant.privileges(),
                                            grant.options()))
                            .toList();
            changed =
                    changed.with(new Grants(acl.catalog(), acl.object(), acl.column(), list), true);
        }
        return changed;
    }

    @Override
    public Key key() {
        return key(member);
    }

    private static Key key(ObjectAddress member) {
        return CatalogKeys.object(
                CatalogPrefix.EXTENSION_MEMBERSHIP, member.catalog(), member.object());
    }

    void write(CatalogFieldWriter to) {
        to.number(member.catalog())
                .number(member.object())
                .number(extension)
                .list(
                        initialGrants,
                        (sink, acl) ->
                                sink.number(acl.column()).list(acl.list(), CatalogCodec::grant));
    }

    static ExtensionMembership read(CatalogFieldReader from) {
        var member = new ObjectAddress(from.number(), from.number(), 0);
        return new ExtensionMembership(
                member,
                from.number(),
                from.list(acl ->
                        new Grants(
                                member.catalog(),
                                member.object(),
                                acl.number(),
                                acl.list(CatalogCodec::grant))));
    }
}
