package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.CatalogContents.Name;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.DomainCodec;
import dev.mainstay.sql.type.EnumCodec;
import dev.mainstay.sql.type.MultirangeCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RangeCodec;
import dev.mainstay.sql.type.RecordCodec;
import dev.mainstay.sql.type.TextCodec;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The types of one catalog state: built-in types, user-defined types, the row type of each
/// relation, and their array types. Each is built on first use. Thread-safe.
final class UserTypes {

    private static final int NAME_MAX = 63;

    private static final Map<Name, PgType> BUILT_IN = builtIn();

    /// The object from which a type is built; with `isArray`, its array type.
    private record Source(Name name, CatalogObject object, boolean isArray) {}

    /// A type that a user has named, and its array type or 0.
    private record Named(Name name, int oid, int array, CatalogObject object) {}

    /// By the oid of the type and by that of its array type. These three maps are written only
    /// while [CatalogContents#with] builds the state.
    private PersistentMap<Integer, Named> byOid = new PersistentMap<>();

    private PersistentMap<Name, Named> byName = new PersistentMap<>();

    /// The types whose names may be in the way of an array type's name, or be cut off in one.
    private PersistentMap<Name, Named> irregular = new PersistentMap<>();

    /// The array types whose names are not simply an underscore and their element's name.
    ///
    /// @param namesAt18 the names that `pg_type` shows in the shape of 18
    /// @param oids by the names of both shapes, so that a name means the same in every session
    private record ArrayNames(
            Map<Integer, Name> names, Map<Integer, Name> namesAt18, Map<Name, Integer> oids) {}

    /// Volatile: computed by the first session that needs it.
    private volatile @Nullable ArrayNames arrayNames;

    private final Map<Integer, PgType> made = new ConcurrentHashMap<>();

    UserTypes() {}

    UserTypes(UserTypes base) {
        byOid = base.byOid;
        byName = base.byName;
        irregular = base.irregular;
    }

    /// Adds the types of an object, or removes them.
    void index(CatalogObject object, boolean isAdded) {
        if (object instanceof Extension extension) {
            for (var type : ExtensionMembers.types(extension.oid())) {
                var name = new Name(extension.namespace(), type.name());
                index(new Named(name, type.oid(), type.array(), extension), isAdded);
            }
        }
        var named =
                switch (object) {
                    case UserType t ->
                            new Named(new Name(t.namespace(), t.name()), t.oid(), t.array(), t);
                    case Relation r when r.rowType() != 0 ->
                            new Named(
                                    new Name(r.namespace(), r.name()),
                                    r.rowType(),
                                    r.rowArrayType(),
                                    r);
                    default -> null;
                };
        if (named != null) {
            index(named, isAdded);
        }
    }

    private void index(Named named, boolean isAdded) {
        var value = isAdded ? named : null;
        byOid = byOid.with(named.oid, value);
        if (named.array != 0) {
            byOid = byOid.with(named.array, value);
        }
        byName = byName.with(named.name, value);
        if (named.name.name().startsWith("_") || named.name.name().length() >= NAME_MAX - 1) {
            irregular = irregular.with(named.name, value);
        }
    }

    /// Names the array types that compete for names. They yield to explicitly named types, and to
    /// older array types.
    private ArrayNames arrayNames() {
        var known = arrayNames;
        if (known != null) {
            return known;
        }
        var competing = new TreeMap<Integer, Named>();
        for (var named : irregular.values()) {
            competing.put(named.array, named);
            var displaced = element(named.name);
            if (displaced != null) {
                competing.put(displaced.array, displaced);
            }
        }
        competing.remove(0);
        known = new ArrayNames(new HashMap<>(), new HashMap<>(), new HashMap<>());
        for (var named : competing.values()) {
            var name = arrayName(named.name);
            for (int i = 0;
                    i < NAME_MAX && (byName.get(name) != null || known.oids.containsKey(name));
                    i++) {
                name = arrayName(name);
            }
            known.names.put(named.array, name);
            known.oids.put(name, named.array);
        }
        for (var named : competing.values()) {
            var name = numberedName(named, known.oids);
            known.namesAt18.put(named.array, name);
            known.oids.put(name, named.array);
        }
        arrayNames = known;
        return known;
    }

    /// Names an array type as PostgreSQL does since 16, which appends a number to a name that is
    /// taken. An array type that yields to a newer type gets one more underscore first.
    private Name numberedName(Named named, Map<Name, Integer> taken) {
        var usual = arrayName(named.name);
        var rival = byName.get(usual);
        var stem = rival != null && rival.oid > named.oid ? usual : named.name;
        var name = arrayName(stem);
        for (int i = 1; ; i++) {
            boolean isFree = byName.get(name) == null && element(name) == null;
            var owner = taken.get(name);
            if (owner == null ? isFree : owner == named.array) {
                return name;
            }
            name = new Name(name.namespace(), DefaultNames.join("", stem.name(), "" + i));
        }
    }

    /// Returns the name that a type has in `pg_type` in the shape of 18.
    String nameAt18(PgType type) {
        var name = arrayNames().namesAt18.get(type.oid());
        return name == null ? type.name() : name.name();
    }

    private static Name arrayName(Name element) {
        var text = "_" + element.name();
        return new Name(element.namespace(), text.substring(0, Math.min(NAME_MAX, text.length())));
    }

    /// Returns the type whose array type would usually have this name, or null.
    private @Nullable Named element(Name array) {
        return array.name().startsWith("_")
                ? byName.get(new Name(array.namespace(), array.name().substring(1)))
                : null;
    }

    private Source source(int oid, Named named) {
        return oid == named.oid
                ? new Source(named.name, named.object, false)
                : new Source(
                        arrayNames().names.getOrDefault(oid, arrayName(named.name)),
                        named.object,
                        true);
    }

    private static Map<Name, PgType> builtIn() {
        var types = new HashMap<Name, PgType>();
        Types.all().forEach(type -> types.put(new Name(type.namespace(), type.name()), type));
        return Map.copyOf(types);
    }

    @Nullable PgType of(int oid) {
        var type = oid >= 0 && oid < CatalogKeys.FIRST_OID ? Types.of(oid) : made.get(oid);
        if (type == null) {
            var named = byOid.get(oid);
            if (named == null) {
                return null;
            }
            type = make(oid, source(oid, named));
            made.put(oid, type);
        }
        return type;
    }

    @Nullable PgType of(int namespace, String name) {
        var key = new Name(namespace, name);
        var named = byName.get(key);
        if (named != null) {
            return of(named.oid);
        }
        var array = name.startsWith("_") ? arrayNames().oids.get(key) : null;
        if (array != null) {
            return of(array);
        }
        var element = element(key);
        return element != null
                        && element.array != 0
                        && !arrayNames().names.containsKey(element.array)
                ? of(element.array)
                : BUILT_IN.get(key);
    }

    /// Returns the oids, names and objects from which a type and the types within it are built.
    /// Returns null for null.
    @Nullable List<Object> definitions(@Nullable PgType type) {
        if (type == null) {
            return null;
        }
        var found = new ArrayList<Object>(3);
        addDefinitions(type.oid(), found, new HashSet<>());
        return found;
    }

    private void addDefinitions(int oid, List<Object> found, Set<Integer> seen) {
        var named = byOid.get(oid);
        if (named == null || !seen.add(oid)) {
            return;
        }
        found.addAll(List.of(oid, source(oid, named).name, named.object));
        if (oid == named.array) {
            found.add(arrayNames().namesAt18.getOrDefault(oid, named.name));
        }
        if (named.object instanceof UserType type) {
            addDefinitions(type.base(), found, seen);
        } else if (named.object instanceof Relation relation) {
            relation.columns().forEach(column -> addDefinitions(column.type(), found, seen));
        }
    }

    Collection<PgType> all() {
        var all = new ArrayList<>(Types.all());
        for (var named : byName.values()) {
            all.add(get(named.oid));
            if (named.array != 0) {
                all.add(get(named.array));
            }
        }
        all.subList(Types.all().size(), all.size()).sort(Comparator.comparingInt(PgType::oid));
        return List.copyOf(all);
    }

    private PgType get(int oid) {
        var type = of(oid);
        if (type == null) {
            throw new IllegalStateException("the catalog names type " + oid + " and has none");
        }
        return type;
    }

    private PgType make(int oid, Source source) {
        return switch (source.object) {
            case UserType type when source.isArray -> array(oid, source, type.oid());
            case Relation relation when source.isArray -> array(oid, source, relation.rowType());
            case UserType type when type.kind() == TypeKind.ENUM -> enumeration(type);
            case UserType type when type.kind() == TypeKind.DOMAIN -> domain(type);
            case UserType type -> range(type);
            case Relation relation -> composite(relation);
            case Extension extension ->
                    member(extension, Types.get(oid))
                            .renamed(source.name.namespace(), source.name.name());
            default -> throw new IllegalStateException("no type: " + source.object);
        };
    }

    /// Returns a type of an extension with the codec that it has in this database.
    private PgType member(Extension extension, PgType type) {
        if (extension.isAscii() && type.oid() == Oids.CITEXT) {
            return type.withCodec(TextCodec.ASCII_CITEXT);
        }
        return extension.isAscii() && type.element() == Oids.CITEXT
                ? type.withCodec(new ArrayCodec(get(Oids.CITEXT)))
                : type;
    }

    private PgType array(int oid, Source source, int elementOid) {
        var element = get(elementOid);
        return new PgType(
                oid,
                source.name.namespace(),
                source.name.name(),
                TypeKind.BASE,
                -1,
                TypeCategory.ARRAY,
                false,
                element.delimiter(),
                elementOid,
                0,
                0,
                0,
                -1,
                false,
                new ArrayCodec(element));
    }

    private static PgType enumeration(UserType type) {
        return userType(type, 4, TypeCategory.ENUM, ',', new EnumCodec(type.name(), type.labels()));
    }

    private PgType domain(UserType type) {
        var base = get(type.base());
        var codec = new DomainCodec(type.oid(), base, type.baseTypmod());
        return userType(type, base.length(), base.category(), base.delimiter(), codec);
    }

    private PgType range(UserType type) {
        var base = get(type.base());
        var codec =
                type.kind() == TypeKind.RANGE
                        ? new RangeCodec(base, false)
                        : new MultirangeCodec(base, (RangeCodec) base.codec());
        return userType(type, -1, TypeCategory.RANGE, ',', codec);
    }

    private static PgType userType(
            UserType type, int length, TypeCategory category, char delimiter, Codec codec) {
        return new PgType(
                type.oid(),
                type.namespace(),
                type.name(),
                type.kind(),
                length,
                category,
                false,
                delimiter,
                0,
                type.array(),
                0,
                type.kind() == TypeKind.DOMAIN ? type.base() : 0,
                type.baseTypmod(),
                type.isNotNull(),
                codec);
    }

    private PgType composite(Relation relation) {
        var fields = new ArrayList<RecordCodec.Field>();
        for (var column : relation.columns()) {
            int type = column.isDropped() ? Oids.VOID : column.type();
            fields.add(new RecordCodec.Field(get(type), column.typmod()));
        }
        return new PgType(
                relation.rowType(),
                relation.namespace(),
                relation.name(),
                TypeKind.COMPOSITE,
                -1,
                TypeCategory.COMPOSITE,
                false,
                ',',
                0,
                relation.rowArrayType(),
                relation.oid(),
                0,
                -1,
                false,
                new RecordCodec(
                        relation.rowType(),
                        List.copyOf(fields),
                        relation.flags().hasShortValues()));
    }
}
