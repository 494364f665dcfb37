package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the oids that a catalog object contains: its own, those of its parts, and those of the
/// objects that it uses or describes. Roles and built-in column types are left out. This list is
/// behind [CatalogView#mentioning], so it must cover every dependency that DROP follows.
final class MentionedOids {

    /// Finds a constant such as `'mood'::regtype`, whose object no reference names. A relation with
    /// such a constant mentions the type `regtype` instead.
    private static final Pattern NAME_CONSTANT =
            Pattern.compile("::(pg_catalog\\.)?reg(?!class\\b(?!\\[))");

    private final Set<Integer> oids = new HashSet<>();

    private MentionedOids() {}

    static Set<Integer> of(CatalogObject object) {
        var found = new MentionedOids();
        switch (object) {
            case Relation relation -> found.add(relation);
            case UserType type -> {
                found.add(type.oid(), type.namespace(), type.array(), type.base());
                found.addCollation(type.collation());
                type.checks().forEach(check -> found.add(check.oid()));
                found.add(type.references());
            }
            case Routine routine -> {
                found.add(routine.oid(), routine.namespace());
                found.add(routine.references());
            }
            case Extension extension -> {
                found.add(extension.oid(), extension.namespace());
                extension.requires().forEach(found::add);
            }
            case ExtensionMembership membership ->
                    found.add(membership.member().object(), membership.extension());
            case UserOperator o ->
                    found.add(
                            o.oid(), o.namespace(), o.left(), o.right(), o.result(), o.function());
            case UserCast cast ->
                    found.add(cast.oid(), cast.source(), cast.target(), cast.function());

            case Collation collation -> found.add(collation.oid(), collation.namespace());
            case ExtendedStatistics statistics -> {
                found.add(statistics.oid(), statistics.namespace(), statistics.table());
                found.add(statistics.references());
            }
            case Publication publication -> found.add(publication.oid());
            case PublicationMember member -> {
                found.add(member.oid(), member.publication(), member.object());
                found.add(member.references());
            }
            case TextSearchObject search -> {
                found.add(search.oid(), search.namespace(), search.parent());
                search.dictionaries().forEach(found::add);
            }
            case Comment comment -> found.add(comment.object());
            case Grants grants -> found.add(grants.object());
            case DefaultGrants grants -> found.add(grants.namespace());
            case TableStatistics statistics -> found.add(statistics.relation());
            case PgDatabase _, Subscription _ -> {}
            case CatalogView.Namespace _,
                    CatalogView.Role _,
                    CtypeMark _,
                    RoleKey _,
                    RoleMembership _,
                    RoleSettings _ -> {}
        }
        found.oids.remove(0);
        return found.oids;
    }

    private void add(Relation relation) {
        add(relation.oid(), relation.namespace(), relation.rowType(), relation.rowArrayType());
        for (var column : relation.columns()) {
            if (CatalogKeys.isUserDefined(column.type())) {
                add(column.type());
            }
            addCollation(column.collation());
            if (column.defaultText() != null) {
                add(DerivedOids.columnDefault(relation.oid(), column.number()));
            }
        }
        relation.indexes().forEach(index -> add(index.oid()));
        relation.indexes().stream()
                .flatMap(index -> index.parts().stream())
                .filter(part -> ExtensionMembers.find(part.operatorClass()) != null)
                .forEach(part -> add(part.operatorClass()));
        for (var index : relation.indexes()) {
            index.parts().forEach(part -> addCollation(part.collation()));
        }
        oids.addAll(relation.inheritance().parents());
        oids.addAll(relation.inheritance().parentParts().values());
        var partitioning = relation.inheritance().key();
        if (partitioning != null) {
            partitioning.parts().forEach(part -> addCollation(part.collation()));
        }
        for (var constraint : relation.constraints()) {
            var key = constraint.foreign();
            add(constraint.oid(), constraint.index(), key == null ? 0 : key.table());
        }
        relation.triggers().forEach(trigger -> add(trigger.oid(), trigger.function()));
        relation.rowSecurity().policies().forEach(policy -> add(policy.oid()));
        if (relation.definition() != null) {
            add(DerivedOids.rule(relation.oid()));
        }
        if (relation.sequence() != null) {
            add(relation.sequence().ownerTable());
        }
        add(relation.references());
        if (texts(relation).anyMatch(text -> text != null && NAME_CONSTANT.matcher(text).find())) {
            add(Oids.REGTYPE);
        }
    }

    private static Stream<@Nullable String> texts(Relation relation) {
        var texts = new ArrayList<@Nullable String>();
        texts.add(relation.definition());
        relation.columns().forEach(column -> texts.add(column.defaultText()));
        relation.constraints().forEach(constraint -> texts.add(constraint.expression()));
        relation.triggers().forEach(trigger -> texts.add(trigger.condition()));
        relation.rowSecurity().policies().forEach(policy -> texts.addAll(policy.conditions()));
        for (var index : relation.indexes()) {
            texts.add(index.predicate());
            index.parts().forEach(part -> texts.add(part.expression()));
        }
        return texts.stream();
    }

    private void add(List<Relation.Reference> references) {
        references.forEach(reference -> add(reference.object()));
    }

    private void add(int... more) {
        for (int oid : more) {
            oids.add(oid);
        }
    }

    private void addCollation(int oid) {
        if (Collation.isUserDefined(oid)) {
            add(oid);
        }
    }
}
