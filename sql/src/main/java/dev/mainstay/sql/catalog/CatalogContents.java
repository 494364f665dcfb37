package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// All objects of one catalog state, indexed for the look-ups of statements. Read-only after
/// construction, and thread-safe.
final class CatalogContents {

    /// A schema-qualified name.
    record Name(int namespace, String name) {}

    final Map<Key, CatalogObject> objects;
    final Map<Integer, Relation> relations = new HashMap<>();
    final Map<Name, Relation> relationNames = new HashMap<>();
    final Map<Integer, Relation> indexes = new HashMap<>();
    final Map<Name, Relation> indexNames = new HashMap<>();
    final Map<Integer, List<Relation>> referencing = new HashMap<>();
    final Map<Integer, Namespace> namespaces = new HashMap<>();
    final Map<String, Namespace> namespaceNames = new HashMap<>();
    final Map<Integer, Role> roles = new HashMap<>();
    final Map<String, Role> roleNames = new HashMap<>();
    final Map<Integer, UserType> userTypes = new HashMap<>();
    final Map<Integer, Routine> routines = new HashMap<>();
    final Map<String, List<Routine>> routineNames = new HashMap<>();
    final UserTypes types;
    final Map<String, Object> derived = new ConcurrentHashMap<>();

    /// @param objects by their keys, built-in ones included
    CatalogContents(Map<Key, CatalogObject> objects) {
        this.objects = objects;
        SystemRelations.all().forEach(this::add);
        for (var object : objects.values()) {
            switch (object) {
                case Relation relation -> add(relation);
                case Namespace namespace -> {
                    namespaces.put(namespace.oid(), namespace);
                    namespaceNames.put(namespace.name(), namespace);
                }
                case Role role -> {
                    roles.put(role.oid(), role);
                    roleNames.put(role.name(), role);
                }
                case Routine routine -> {
                    routines.put(routine.oid(), routine);
                    routineNames
                            .computeIfAbsent(routine.name(), _ -> new ArrayList<>())
                            .add(routine);
                }
                case UserType type -> userTypes.put(type.oid(), type);
                case Comment _, Grants _, DefaultGrants _, RoleMembership _, RoleSettings _ -> {}
                case TableStatistics _, Extension _ -> {}
            }
        }
        types = new UserTypes(objects.values());
    }

    private void add(Relation relation) {
        relations.put(relation.oid(), relation);
        relationNames.put(new Name(relation.namespace(), relation.name()), relation);
        for (var index : relation.indexes()) {
            indexes.put(index.oid(), relation);
            indexNames.put(new Name(relation.namespace(), index.name()), relation);
        }
        for (var constraint : relation.constraints()) {
            var foreign = constraint.foreign();
            if (foreign != null) {
                var list = referencing.computeIfAbsent(foreign.table(), _ -> new ArrayList<>());
                if (!list.contains(relation)) {
                    list.add(relation);
                }
            }
        }
    }
}
