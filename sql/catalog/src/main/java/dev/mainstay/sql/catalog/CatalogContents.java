package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// All objects of one catalog state, indexed for the look-ups of statements. The next state shares
/// all that has not changed, so a change costs the same in a catalog of any size. The fields are
/// written only while [#with] builds an instance, which is thread-safe from then on.
final class CatalogContents {

    /// A schema-qualified name.
    record Name(int namespace, String name) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            int order = Integer.compare(namespace, other.namespace);
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    /// The key of an index in which several objects can have the same number and name.
    record Listed(int number, String name, Key object) implements Comparable<Listed> {
        @Override
        public int compareTo(Listed other) {
            int order = Integer.compare(number, other.number);
            order = order != 0 ? order : name.compareTo(other.name);
            return order != 0 ? order : object.compareTo(other.object);
        }
    }

    static final int KINDS = CatalogPrefix.LAST_OBJECT - CatalogPrefix.FIRST_OBJECT + 1;

    private static final AtomicLong STATES = new AtomicLong();

    /// The catalog of a new database.
    static final CatalogContents INITIAL = initial();

    PersistentMap<Key, CatalogObject> objects = new PersistentMap<>();
    PersistentMap<Integer, Relation> relations = new PersistentMap<>();
    PersistentMap<Name, Relation> relationNames = new PersistentMap<>();
    PersistentMap<Integer, Relation> indexes = new PersistentMap<>();
    PersistentMap<Name, Relation> indexNames = new PersistentMap<>();
    PersistentMap<Listed, Relation> referencing = new PersistentMap<>();
    PersistentMap<Listed, Relation> children = new PersistentMap<>();
    PersistentMap<Listed, CatalogObject> mentioning = new PersistentMap<>();
    PersistentMap<Listed, CatalogObject> constraintNames = new PersistentMap<>();
    PersistentMap<Integer, Namespace> namespaces = new PersistentMap<>();
    PersistentMap<String, Namespace> namespaceNames = new PersistentMap<>();
    PersistentMap<Integer, Role> roles = new PersistentMap<>();
    PersistentMap<String, Role> roleNames = new PersistentMap<>();
    PersistentMap<Integer, Routine> routines = new PersistentMap<>();
    PersistentMap<Listed, Routine> routineNames = new PersistentMap<>();
    final UserTypes types;
    final DerivedValues derived;

    /// Unique among the states of this node.
    final long number = STATES.incrementAndGet();

    /// For each kind of object, the number of the state that has last changed one.
    final long[] versions;

    private CatalogContents() {
        types = new UserTypes();
        derived = new DerivedValues(null);
        versions = new long[KINDS];
    }

    private CatalogContents(CatalogContents base) {
        objects = base.objects;
        relations = base.relations;
        relationNames = base.relationNames;
        indexes = base.indexes;
        indexNames = base.indexNames;
        referencing = base.referencing;
        children = base.children;
        mentioning = base.mentioning;
        constraintNames = base.constraintNames;
        namespaces = base.namespaces;
        namespaceNames = base.namespaceNames;
        roles = base.roles;
        roleNames = base.roleNames;
        routines = base.routines;
        routineNames = base.routineNames;
        types = new UserTypes(base.types);
        // All databases begin with the same initial state.
        derived = new DerivedValues(base.isInitial() ? null : base.derived);
        versions = base.versions.clone();
        if (base.isInitial()) {
            versions[CatalogPrefix.CTYPE_MARK - CatalogPrefix.FIRST_OBJECT] = number;
        }
    }

    private static CatalogContents initial() {
        var contents = new CatalogContents();
        SystemRelations.all().forEach(relation -> contents.index(relation, relation));
        return contents.with(BuiltInObjects.all().keySet(), BuiltInObjects.all()::get);
    }

    /// Returns the state in which these keys have other objects.
    ///
    /// @param now returns the object under a key, or null if it is dropped
    CatalogContents with(Collection<Key> keys, Function<Key, @Nullable CatalogObject> now) {
        var next = new CatalogContents(this);
        // All old names go first, since one object may take the name of another.
        for (var key : keys) {
            var old = objects.get(key);
            if (old != null) {
                next.index(old, false);
            }
        }
        for (var key : keys) {
            var object = now.apply(key);
            next.objects = next.objects.with(key, object);
            next.versions[key.bytes()[1] - CatalogPrefix.FIRST_OBJECT] = next.number;
            if (object != null) {
                next.index(object, true);
            }
        }
        return next;
    }

    /// Returns whether no build has ever changed the cluster's catalog.
    boolean isInitial() {
        return equals(INITIAL);
    }

    /// See [CatalogView#relationGroup].
    List<Relation> relationGroup(int group) {
        int first = group * CatalogView.GROUP_OIDS;
        int last = first + CatalogView.GROUP_OIDS - 1;
        var found = relations.between(first, last);
        var rest = relations.get(last);
        if (rest != null) {
            found.add(rest);
        }
        return found;
    }

    static <V> List<V> listed(PersistentMap<Listed, V> index, int number, String name) {
        return index.between(
                new Listed(number, name, CatalogKeys.OBJECTS),
                new Listed(number, name, CatalogKeys.OBJECTS_END));
    }

    /// Adds an object to the indexes, or removes it from them.
    private void index(CatalogObject object, boolean isAdded) {
        var key = object.key();
        var value = isAdded ? object : null;
        for (int oid : MentionedOids.of(object)) {
            mentioning = mentioning.with(new Listed(oid, "", key), value);
        }
        types.index(object, isAdded);
        switch (object) {
            case Relation relation -> {
                index(relation, isAdded ? relation : null);
                relation.columns().stream()
                        .map(column -> column.notNull().name())
                        .filter(name -> !name.isEmpty())
                        .forEach(name -> constraint(relation.namespace(), name, key, value));
                relation.constraints()
                        .forEach(c -> constraint(relation.namespace(), c.name(), key, value));
            }
            case UserType type ->
                    type.checks().forEach(c -> constraint(type.namespace(), c.name(), key, value));
            case Namespace namespace -> {
                namespaces = namespaces.with(namespace.oid(), (Namespace) value);
                namespaceNames = namespaceNames.with(namespace.name(), (Namespace) value);
            }
            case Role role -> {
                roles = roles.with(role.oid(), (Role) value);
                roleNames = roleNames.with(role.name(), (Role) value);
            }
            case Routine routine -> {
                routines = routines.with(routine.oid(), (Routine) value);
                routineNames =
                        routineNames.with(new Listed(0, routine.name(), key), (Routine) value);
            }
            case Comment _,
                    Grants _,
                    DefaultGrants _,
                    CtypeMark _,
                    RoleKey _,
                    RoleMembership _,
                    RoleSettings _ -> {}
            case Publication _, PublicationMember _, Subscription _ -> {}
            case UserOperator _, UserCast _ -> {}

            case Collation _, ExtendedStatistics _, ExtensionMembership _ -> {}
            case TableStatistics _, TextSearchObject _, Extension _, PgDatabase _ -> {}
        }
    }

    private void constraint(int namespace, String name, Key key, @Nullable CatalogObject value) {
        constraintNames = constraintNames.with(new Listed(namespace, name, key), value);
    }

    /// @param value the relation, or null to remove it
    private void index(Relation relation, @Nullable Relation value) {
        relations = relations.with(relation.oid(), value);
        relationNames = relationNames.with(new Name(relation.namespace(), relation.name()), value);
        for (int parent : relation.inheritance().parents()) {
            children = children.with(new Listed(parent, "", relation.key()), value);
        }
        for (var index : relation.indexes()) {
            indexes = indexes.with(index.oid(), value);
            indexNames = indexNames.with(new Name(relation.namespace(), index.name()), value);
        }
        for (var constraint : relation.constraints()) {
            var foreign = constraint.foreign();
            if (foreign != null) {
                referencing =
                        referencing.with(new Listed(foreign.table(), "", relation.key()), value);
            }
        }
    }
}
