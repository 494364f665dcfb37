package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Comment;
import dev.mainstay.sql.catalog.CtypeMark;
import dev.mainstay.sql.catalog.DefaultGrants;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.ExtensionMembership;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Publication;
import dev.mainstay.sql.catalog.PublicationMember;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleKey;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.catalog.TextSearchObject;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.kind.DependencyType;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.system.ObjectDependencies;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the stored objects that a catalog object needs: its schema and owner, the types, functions
/// and tables that it names, and their schemas, which stored SQL names too.
public final class ObjectReferences {
    private final CatalogSnapshot catalog;
    private final Map<Key, CatalogObject> found = new LinkedHashMap<>();

    private final Set<ObjectAddress> missing = new LinkedHashSet<>();

    private ObjectReferences(CatalogSnapshot catalog) {
        this.catalog = catalog;
    }

    /// Returns the needed objects by key. Those that `catalog` lacks are left out.
    public static Map<Key, CatalogObject> of(CatalogObject object, CatalogSnapshot catalog) {
        return find(object, catalog).found;
    }

    /// Returns the needed objects that `catalog` lacks.
    public static Set<ObjectAddress> missing(CatalogObject object, CatalogSnapshot catalog) {
        return find(object, catalog).missing;
    }

    /// Returns the objects that a change newly relies on. An object that `before` needs already
    /// counts again if another part or text now names it, because a concurrent DROP or RENAME does
    /// not see that use.
    static Map<Key, CatalogObject> added(
            CatalogObject before, CatalogObject after, CatalogSnapshot catalog) {
        var added = of(after, catalog);
        added.keySet().removeAll(of(before, catalog).keySet());
        var again = new ObjectReferences(catalog);
        var known = Set.copyOf(ObjectDependencies.of(before, catalog));
        // SQL also names the labels of an enum, which have no dependencies of their own.
        boolean hasNewText = !texts(before).containsAll(texts(after));
        for (var edge : ObjectDependencies.of(after, catalog)) {
            if (!known.contains(edge)
                    || (hasNewText && edge.on().catalog() == BuiltInObjects.CLASS_TYPE)) {
                again.add(edge);
            }
        }
        added.putAll(again.found);
        added.remove(after.key());
        return added;
    }

    /// Returns the stored SQL that can be replaced in place. A new check or index has new
    /// dependencies instead.
    private static Set<String> texts(CatalogObject object) {
        var texts = new HashSet<String>();
        switch (object) {
            case Relation relation -> {
                texts.add("definition " + relation.definition());
                relation.columns().stream()
                        .filter(column -> column.defaultText() != null)
                        .forEach(column -> texts.add(column.number() + " " + column.defaultText()));
                relation.rowSecurity()
                        .policies()
                        .forEach(policy -> texts.add(policy.oid() + " " + policy.conditions()));
                relation.triggers().stream()
                        .filter(trigger -> trigger.condition() != null)
                        .forEach(trigger -> texts.add(trigger.oid() + " " + trigger.condition()));
            }
            case Routine routine -> {
                texts.add("source " + routine.source());
                routine.parameters()
                        .forEach(parameter -> texts.add("default " + parameter.defaultText()));
            }
            case UserType type -> texts.add("default " + type.defaultText());
            default -> {}
        }
        return texts;
    }

    private void add(ObjectDependencies.Edge edge) {
        // The other kinds of edges lead to the object itself.
        if (edge.type() == DependencyType.NORMAL
                || edge.on().catalog() == BuiltInObjects.CLASS_RELATION) {
            add(edge.on().catalog(), edge.on().object());
        }
    }

    private static ObjectReferences find(CatalogObject object, CatalogSnapshot catalog) {
        var references = new ObjectReferences(catalog);
        ObjectDependencies.of(object, catalog).forEach(references::add);
        references.addOthers(object);
        references.found.remove(object.key());
        return references;
    }

    /// Adds the references that `pg_depend` does not list.
    private void addOthers(CatalogObject object) {
        switch (object) {
            case Relation relation -> {
                role(relation.owner());
                relation.rowSecurity()
                        .policies()
                        .forEach(policy -> policy.roles().forEach(this::role));
                relation.columns().stream()
                        .filter(column -> !column.isDropped())
                        .forEach(column -> add(BuiltInObjects.CLASS_TYPE, column.type()));
            }
            case UserType type -> role(type.owner());
            case Routine routine -> role(routine.owner());
            case UserOperator operator -> role(operator.owner());
            case UserCast _ -> {}
            case Extension extension -> role(extension.owner());
            case ExtensionMembership membership -> {
                add(membership.member().catalog(), membership.member().object());
                add(BuiltInObjects.CLASS_EXTENSION, membership.extension());
            }
            case Collation collation -> role(collation.owner());
            case ExtendedStatistics statistics -> role(statistics.owner());
            case TextSearchObject search -> role(search.owner());
            case Publication publication -> role(publication.owner());
            case PublicationMember member -> {
                add(BuiltInObjects.CLASS_PUBLICATION, member.publication());
                if (member.isSchema()) {
                    add(BuiltInObjects.CLASS_NAMESPACE, member.object());
                }
            }
            case Namespace namespace -> role(namespace.owner());
            case Comment comment -> add(comment.catalog(), comment.object());
            case Grants grants -> {
                add(grants.catalog(), grants.object());
                roles(grants.list());
            }
            case DefaultGrants grants -> {
                role(grants.role());
                add(BuiltInObjects.CLASS_NAMESPACE, grants.namespace());
                roles(grants.list());
            }
            case RoleMembership membership -> {
                role(membership.role());
                role(membership.member());
            }
            case RoleSettings settings -> {
                role(settings.role());
                if (settings.database() != RoleSettings.SYSTEM) {
                    add(BuiltInObjects.CLASS_DATABASE, settings.database());
                }
            }
            case Subscription subscription -> {
                role(subscription.owner());
                add(BuiltInObjects.CLASS_DATABASE, subscription.database());
            }
            case PgDatabase database -> role(database.owner());
            // Statistics of a table that is gone are never read, and a key may outlive its role.
            case CtypeMark _, Role _, RoleKey _, TableStatistics _ -> {}
        }
    }

    private void roles(List<Grants.Grant> grants) {
        for (var grant : grants) {
            role(grant.grantee());
            role(grant.grantor());
        }
    }

    private void role(int oid) {
        add(BuiltInObjects.CLASS_ROLE, oid);
    }

    private void add(int kind, int oid) {
        if (kind == Collation.CLASS && !Collation.isUserDefined(oid)) {
            return;
        }
        var object = container(kind, oid);
        if (object == null
                && (CatalogKeys.isUserDefined(oid)
                        || (kind == BuiltInObjects.CLASS_NAMESPACE && oid != 0))) {
            missing.add(new ObjectAddress(kind, oid, 0));
        }
        if (object != null && found.put(object.key(), object) == null) {
            switch (object) {
                case Relation relation -> add(BuiltInObjects.CLASS_NAMESPACE, relation.namespace());
                case UserType type -> add(BuiltInObjects.CLASS_NAMESPACE, type.namespace());
                case Collation collation ->
                        add(BuiltInObjects.CLASS_NAMESPACE, collation.namespace());
                case TextSearchObject s -> add(BuiltInObjects.CLASS_NAMESPACE, s.namespace());
                case Routine routine -> add(BuiltInObjects.CLASS_NAMESPACE, routine.namespace());
                case UserOperator operator ->
                        add(BuiltInObjects.CLASS_NAMESPACE, operator.namespace());
                case Extension extension ->
                        add(BuiltInObjects.CLASS_NAMESPACE, extension.namespace());
                default -> {}
            }
        }
    }

    /// Returns the stored object that has this oid or contains the part with it. Returns null for a
    /// built-in object, which cannot be dropped.
    private @Nullable CatalogObject container(int kind, int oid) {
        if (kind == BuiltInObjects.CLASS_NAMESPACE) {
            return catalog.namespace(oid);
        }
        if (kind == BuiltInObjects.CLASS_DATABASE) {
            return catalog.database(oid);
        }
        if (ExtensionMembers.find(oid) != null) {
            return ExtensionMembers.owner(oid, catalog);
        }
        if (!CatalogKeys.isUserDefined(oid)) {
            return null;
        }
        return switch (kind) {
            case BuiltInObjects.CLASS_RELATION ->
                    catalog.relation(oid) == null
                            ? catalog.tableOfIndex(oid)
                            : catalog.relation(oid);
            case BuiltInObjects.CLASS_TYPE -> ofType(oid);
            case BuiltInObjects.CLASS_PROCEDURE -> catalog.routine(oid);
            case BuiltInObjects.CLASS_EXTENSION -> catalog.extension(oid);
            case BuiltInObjects.CLASS_OPERATOR -> UserOperator.find(catalog, oid);
            case BuiltInObjects.CLASS_CAST -> UserCast.find(catalog, oid);
            case BuiltInObjects.CLASS_SUBSCRIPTION -> Subscription.find(catalog, oid);
            case BuiltInObjects.CLASS_ROLE -> catalog.role(oid);
            case ExtendedStatistics.CLASS -> ExtendedStatistics.find(catalog, oid);
            case Collation.CLASS -> CollationCatalog.of(catalog).find(oid);
            case BuiltInObjects.CLASS_TS_CONFIGURATION, BuiltInObjects.CLASS_TS_DICTIONARY ->
                    TextSearchObject.find(catalog, oid);
            case BuiltInObjects.CLASS_PUBLICATION -> Publication.find(catalog, oid);
            case BuiltInObjects.CLASS_CONSTRAINT,
                    BuiltInObjects.CLASS_TRIGGER,
                    BuiltInObjects.CLASS_POLICY ->
                    tableOfRule(oid);
            default -> null;
        };
    }

    private @Nullable CatalogObject ofType(int oid) {
        var type = catalog.type(oid);
        if (type == null) {
            return null;
        }
        if (type.isArray() && type.kind() != TypeKind.DOMAIN) {
            return ofType(type.element());
        }
        return type.relation() == 0 ? catalog.userType(oid) : catalog.relation(type.relation());
    }

    private @Nullable Relation tableOfRule(int oid) {
        for (var relation : catalog.relationsMentioning(oid)) {
            if (relation.constraints().stream().anyMatch(constraint -> constraint.oid() == oid)
                    || relation.rowSecurity().policy(oid) != null
                    || relation.triggers().stream().anyMatch(trigger -> trigger.oid() == oid)) {
                return relation;
            }
        }
        return null;
    }
}
