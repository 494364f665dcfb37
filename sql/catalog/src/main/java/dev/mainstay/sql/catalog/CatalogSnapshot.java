package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogContents.Name;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An immutable catalog state in memory, in the role of PostgreSQL's relcache and syscache. All
/// sessions share the contents; each session's instance adds its search path.
///
/// **Every method that reads the contents must report to [CatalogReads].**
public final class CatalogSnapshot implements CatalogView {

    /// The alias of a session's own temporary schema.
    private static final String OWN_TEMPORARY = "pg_temp";

    /// The search path of a new session.
    static final List<Integer> DEFAULT_SEARCH_PATH =
            List.of(BuiltInObjects.PG_CATALOG, BuiltInObjects.PUBLIC);

    private final int database;
    final CatalogContents contents;
    final long epoch;
    private final List<Integer> searchPath;
    private final int creationNamespace;

    /// Null unless this catalog is newer than its transaction's snapshot.
    private final @Nullable Sources sources;

    /// Null unless this catalog describes a past revision.
    private final @Nullable Past past;

    private record Past(long revision, CatalogSnapshot present) {}

    /// The catalog of a fixed snapshot, and the newest catalog before its adjustment to that
    /// snapshot.
    private record Sources(CatalogSnapshot seen, CatalogSnapshot newest) {}

    private CatalogSnapshot(
            int database,
            CatalogContents contents,
            long epoch,
            List<Integer> searchPath,
            int creationNamespace,
            @Nullable Sources sources,
            @Nullable Past past) {
        this.database = database;
        this.past = past;
        this.sources = sources;
        this.contents = contents;
        this.epoch = epoch;
        this.searchPath = searchPath;
        this.creationNamespace = creationNamespace;
    }

    /// Returns the catalog of a database for which nothing is stored.
    static CatalogSnapshot initial(int database) {
        return new CatalogSnapshot(
                database,
                CatalogContents.INITIAL,
                0,
                DEFAULT_SEARCH_PATH,
                BuiltInObjects.PUBLIC,
                null,
                null);
    }

    /// Returns a new cluster's catalog plus these objects.
    public static CatalogSnapshot of(Collection<? extends CatalogObject> objects, long epoch) {
        var all = new HashMap<Key, CatalogObject>();
        objects.forEach(object -> all.put(object.key(), object));
        return initial(BuiltInObjects.FIRST_DATABASE).with(all.keySet(), all::get, epoch);
    }

    /// Returns the catalog in which these keys have other objects, with the default search path.
    ///
    /// @param now returns the object under a key, or null if it is dropped
    CatalogSnapshot with(
            Collection<Key> keys, Function<Key, @Nullable CatalogObject> now, long nextEpoch) {
        return new CatalogSnapshot(
                database,
                read(CatalogLookup.ALL_KINDS).with(keys, now),
                nextEpoch,
                DEFAULT_SEARCH_PATH,
                BuiltInObjects.PUBLIC,
                null,
                null);
    }

    /// Returns this catalog after a change that concerns only other databases.
    CatalogSnapshot at(long nextEpoch) {
        return contents.isInitial()
                ? with(List.of(), _ -> null, nextEpoch)
                : new CatalogSnapshot(
                        database,
                        contents,
                        nextEpoch,
                        searchPath,
                        creationNamespace,
                        sources,
                        past);
    }

    /// Returns whether a test holds for this state, and for [#ofSnapshot] and [#ofWriters].
    boolean allStates(Predicate<CatalogContents> test) {
        return test.test(contents)
                && (sources == null
                        || (test.test(sources.seen.contents)
                                && test.test(sources.newest.contents)));
    }

    /// Returns the contents for a look-up by key.
    private CatalogContents read(CatalogLookup way, Object key) {
        CatalogReads.note(contents, way, key);
        return contents;
    }

    /// Returns the contents for a read of any objects of these kinds.
    private CatalogContents read(int kinds) {
        CatalogReads.noteKinds(contents, kinds);
        return contents;
    }

    /// Returns this catalog for a transaction whose snapshot has the older catalog `seen`.
    ///
    /// @param newest the catalog from which this one was adjusted
    CatalogSnapshot over(CatalogSnapshot seen, CatalogSnapshot newest) {
        return new CatalogSnapshot(
                database,
                contents,
                epoch,
                searchPath,
                creationNamespace,
                new Sources(seen, newest),
                past);
    }

    /// Returns this catalog as that of a past revision.
    CatalogSnapshot asOf(long revision, CatalogSnapshot present) {
        return new CatalogSnapshot(
                database,
                contents,
                epoch,
                searchPath,
                creationNamespace,
                sources,
                new Past(revision, present));
    }

    @Override
    public long pastRevision() {
        return past == null ? 0 : past.revision;
    }

    /// Returns the catalog whose roles and rights a past catalog has, or else this catalog.
    CatalogSnapshot present() {
        return past == null ? this : past.present;
    }

    /// Returns the keys under which the catalogs have different objects. That is quick for two
    /// states of one node's catalog.
    List<Key> differences(CatalogSnapshot other) {
        return read(CatalogLookup.ALL_KINDS)
                .objects
                .differences(other.read(CatalogLookup.ALL_KINDS).objects);
    }

    @Override
    public CatalogSnapshot ofSnapshot() {
        return sources == null ? this : sources.seen.withSearchPath(searchPath, creationNamespace);
    }

    @Override
    public CatalogSnapshot ofWriters() {
        return sources == null
                ? this
                : sources.newest.withSearchPath(searchPath, creationNamespace);
    }

    /// Returns the same catalog with another [CatalogView#searchPath].
    public CatalogSnapshot withSearchPath(List<Integer> path, int creation) {
        return new CatalogSnapshot(
                database, contents, epoch, List.copyOf(path), creation, sources, past);
    }

    /// Returns the settings of ALTER SYSTEM.
    public Map<String, String> system() {
        return object(RoleSettings.SYSTEM_KEY) instanceof RoleSettings settings
                ? settings.values()
                : Map.of();
    }

    @Override
    public @Nullable CatalogObject object(Key key) {
        return read(CatalogLookup.OBJECT, key).objects.get(key);
    }

    @Override
    public int databaseOid() {
        return database;
    }

    @Override
    public @Nullable PgDatabase database(int oid) {
        return (PgDatabase) object(PgDatabase.key(oid));
    }

    @Override
    public boolean obeysCtype(int databaseOid) {
        return isInitial() || object(new CtypeMark(databaseOid).key()) != null;
    }

    /// Returns whether no build has ever changed the cluster's catalog.
    boolean isInitial() {
        return read(CatalogLookup.IS_INITIAL, 0).isInitial();
    }

    /// Returns whether the database has only the objects of `template0`.
    public boolean isEmptyDatabase() {
        return ownObjects().stream()
                .allMatch(one -> one.equals(BuiltInObjects.all().get(one.key())));
    }

    /// Returns the objects that belong to this database alone.
    public List<CatalogObject> ownObjects() {
        return objects().stream().filter(object -> !CatalogKeys.isShared(object.key())).toList();
    }

    @Override
    public List<CatalogObject> mentioning(int oid) {
        return CatalogContents.listed(read(CatalogLookup.MENTIONING, oid).mentioning, oid, "");
    }

    @Override
    public List<CatalogObject> objects(byte kind) {
        return read(CatalogLookup.kind(kind))
                .objects
                .between(CatalogKeys.object(kind), CatalogKeys.object((byte) (kind + 1)));
    }

    /// Returns whether a table or domain of the schema has a constraint of this name.
    public boolean hasConstraint(int namespace, String name) {
        return !CatalogContents.listed(
                        read(CatalogLookup.TYPE_KINDS).constraintNames, namespace, name)
                .isEmpty();
    }

    @Override
    public @Nullable Relation relation(int oid) {
        var variant = Shape18.variant(oid);
        return variant != null
                ? variant.relation()
                : read(CatalogLookup.RELATION, oid).relations.get(oid);
    }

    @Override
    public @Nullable Relation relation(int namespace, String name) {
        var key = new Name(namespace, name);
        var found = read(CatalogLookup.RELATION_BY_NAME, key).relationNames.get(key);
        return found == null && namespace == BuiltInObjects.PG_CATALOG && hasShape18()
                ? Shape18.added(name)
                : found;
    }

    @Override
    public Collection<Relation> relations() {
        return read(CatalogLookup.kind(CatalogPrefix.RELATION)).relations.values();
    }

    @Override
    public List<Relation> relationsIn(int namespace) {
        var found =
                read(CatalogLookup.kind(CatalogPrefix.RELATION))
                        .relationNames
                        .between(new Name(namespace, ""), new Name(namespace + 1, ""));
        found.sort(Comparator.comparingInt(Relation::oid));
        return found;
    }

    @Override
    public List<Relation> relationGroup(int group) {
        return read(CatalogLookup.RELATION_GROUP, group).relationGroup(group);
    }

    @Override
    public int namespaceCount() {
        return read(CatalogLookup.SCHEMA_MAGNITUDE, 0).namespaces.values().size();
    }

    @Override
    public int relationCount() {
        return read(CatalogLookup.RELATION_MAGNITUDE, 0).relations.values().size();
    }

    @Override
    public @Nullable Relation tableOfIndex(int index) {
        return read(CatalogLookup.INDEX, index).indexes.get(index);
    }

    @Override
    public @Nullable Relation tableOfIndex(int namespace, String index) {
        var key = new Name(namespace, index);
        return read(CatalogLookup.INDEX_BY_NAME, key).indexNames.get(key);
    }

    @Override
    public List<Relation> referencing(int table) {
        return CatalogContents.listed(
                read(CatalogLookup.REFERENCING, table).referencing, table, "");
    }

    @Override
    public List<Relation> children(int table) {
        return CatalogContents.listed(read(CatalogLookup.CHILDREN, table).children, table, "");
    }

    @Override
    public @Nullable PgType type(int oid) {
        var builtIn = CatalogKeys.isBuiltIn(oid) ? Types.of(oid) : null;
        return builtIn != null ? builtIn : read(CatalogLookup.TYPE, oid).types.of(oid);
    }

    @Override
    public @Nullable PgType type(int namespace, String name) {
        return read(CatalogLookup.TYPE_BY_NAME, new Name(namespace, name))
                .types
                .of(namespace, name);
    }

    @Override
    public String listedName(PgType type) {
        return type.isArray() && hasShape18()
                ? read(CatalogLookup.TYPE, type.oid()).types.nameAt18(type)
                : type.name();
    }

    @Override
    public Collection<PgType> types() {
        return read(CatalogLookup.TYPE_KINDS).types.all();
    }

    @Override
    public @Nullable UserType userType(int oid) {
        return (UserType) object(CatalogKeys.object(CatalogPrefix.TYPE, oid));
    }

    @Override
    public @Nullable Routine routine(int oid) {
        return read(CatalogLookup.ROUTINE, oid).routines.get(oid);
    }

    @Override
    public List<Routine> routines(String name) {
        return CatalogContents.listed(
                read(CatalogLookup.ROUTINES_BY_NAME, name).routineNames, 0, name);
    }

    @Override
    public Collection<Routine> routines() {
        return read(CatalogLookup.kind(CatalogPrefix.ROUTINE)).routines.values();
    }

    @Override
    public List<EnumValue> labels(int enumType) {
        var type = userType(enumType);
        return type == null ? List.of() : type.labels();
    }

    @Override
    public @Nullable Namespace namespace(String name) {
        return name.equals(OWN_TEMPORARY)
                ? temporary()
                : read(CatalogLookup.SCHEMA_BY_NAME, name).namespaceNames.get(name);
    }

    /// Returns the session's temporary schema, which is always in its search path, or null.
    private @Nullable Namespace temporary() {
        for (int oid : searchPath) {
            var namespace = namespace(oid);
            if (namespace != null && namespace.name().startsWith(OWN_TEMPORARY)) {
                return namespace;
            }
        }
        return null;
    }

    @Override
    public @Nullable Namespace namespace(int oid) {
        return read(CatalogLookup.SCHEMA, oid).namespaces.get(oid);
    }

    @Override
    public Collection<Namespace> namespaces() {
        return read(CatalogLookup.kind(CatalogPrefix.SCHEMA)).namespaces.values();
    }

    @Override
    public @Nullable Role role(String name) {
        return read(CatalogLookup.ROLE_BY_NAME, name).roleNames.get(name);
    }

    @Override
    public @Nullable Role role(int oid) {
        return read(CatalogLookup.ROLE, oid).roles.get(oid);
    }

    @Override
    public Collection<Role> roles() {
        return read(CatalogLookup.kind(CatalogPrefix.ROLE)).roles.values();
    }

    @Override
    public @Nullable String comment(int catalog, int object, int column) {
        var key = Comment.key(catalog, object, column);
        return object(key) instanceof Comment comment ? comment.text() : null;
    }

    @Override
    public @Nullable Grants grants(int catalog, int object, int column) {
        var key = CatalogKeys.object(CatalogPrefix.GRANTS, catalog, object, column);
        return object(key) instanceof Grants grants ? grants : null;
    }

    @Override
    public @Nullable TableStatistics statistics(int relation) {
        var key = CatalogKeys.object(CatalogPrefix.STATISTICS, relation);
        return object(key) instanceof TableStatistics known ? known : null;
    }

    @Override
    public Map<String, Object> derived() {
        return read(CatalogLookup.ALL_KINDS).derived.unrecorded;
    }

    @Override
    @SuppressWarnings("unchecked") // the key stands for the computation
    public <T> T derived(Object key, Supplier<T> computation) {
        return (T) contents.derived.get(this, key, false, computation);
    }

    @Override
    @SuppressWarnings("unchecked") // the key stands for the computation
    public <T> T retained(Object key, Supplier<T> computation) {
        return (T) contents.derived.get(this, key, true, computation);
    }

    @Override
    public @Nullable Extension extension(int oid) {
        return (Extension) object(Extension.key(oid));
    }

    @Override
    public Collection<CatalogObject> objects() {
        return read(CatalogLookup.ALL_KINDS).objects.values();
    }

    @Override
    public List<Integer> searchPath() {
        return searchPath;
    }

    @Override
    public int creationNamespace() {
        return creationNamespace;
    }

    @Override
    public long epoch() {
        CatalogReads.noteKinds(contents, CatalogLookup.ALL_KINDS);
        return epoch;
    }
}
